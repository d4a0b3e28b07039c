/**
 * The program that runs in place of `docker` and its like in the user's commands. It hands its
 * arguments to the conductor (docker-guard.ts), and does what that answers.
 */

import { spawn } from 'node:child_process';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { NOT_RUN, type StandInAnswer, type StandInCall } from './stand-in-protocol.ts';

const [path = '', ...words] = process.argv.slice(2);

const runRealProgram = (PATH: string): void => {
  const [program = '', ...rest] = words;
  const child = spawn(program, rest, { stdio: 'inherit', env: { ...process.env, PATH } });
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
    process.on(signal, () => child.kill(signal));
  }
  child.once('error', ({ message }) => process.stderr.write(`${message}\n`));
  child.once('exit', (code, signal) => {
    process.exitCode = signal ? 128 + constants.signals[signal] : (code ?? NOT_RUN);
  });
};

const call: StandInCall = { words, environment: process.env };
const socket = connect({ path, allowHalfOpen: true });
let hasReadInput = false;

// This code stays if the run ends before the conductor has answered.
process.exitCode = NOT_RUN;
socket.write(`${JSON.stringify(call)}\n`);
for await (const line of createInterface({ input: socket })) {
  const answer = JSON.parse(line) as StandInAnswer;
  if ('realPath' in answer) {
    runRealProgram(answer.realPath);
  } else if ('wantsInput' in answer) {
    hasReadInput = true;
    process.stdin.pipe(socket);
  } else if ('exitCode' in answer) {
    process.exitCode = answer.exitCode;
  } else {
    process[answer.stream].write(Buffer.from(answer.base64, 'base64'));
  }
}
if (hasReadInput) process.stdin.destroy();
socket.destroy();
