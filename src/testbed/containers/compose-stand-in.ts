/**
 * The program that runs in place of `docker compose` in the user's commands. It hands its arguments
 * and its input to the main process (compose-commands.ts), and prints what comes back.
 */

import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { COMPOSE_VARIABLE, type ComposeAnswer, type ComposeCall } from './compose-protocol.ts';

const port = Number.parseInt(process.env[COMPOSE_VARIABLE] ?? '', 10);
const call: ComposeCall = { words: process.argv.slice(2), environment: process.env };
const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true });

// Unless an exit code arrives, the run has ended in the meantime.
process.exitCode = 1;
socket.write(`${JSON.stringify(call)}\n`);
process.stdin.pipe(socket);
for await (const line of createInterface({ input: socket })) {
  const answer = JSON.parse(line) as ComposeAnswer;
  if ('exitCode' in answer) process.exitCode = answer.exitCode;
  else process[answer.stream].write(Buffer.from(answer.base64, 'base64'));
}
process.stdin.destroy();
socket.destroy();
