// node as-application.mjs WORKER...: turns a program into an application. It gives the orders
// itself, and calls the work address during each hold.
import { spawn } from 'node:child_process';
import { get } from 'node:http';
import { createInterface } from 'node:readline';

const [command, ...args] = process.argv.slice(2);
const worker = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] }).on('exit', (code) =>
  process.exit(code ?? 1),
);
const goOn = () => worker.stdin.write('\n');
let call;

for await (const line of createInterface({ input: worker.stdout })) {
  const [word] = line.split(' ');
  if (word === 'try') setTimeout(goOn, 100 + 200 * Math.random());
  if (word === 'lost') call?.destroy();
  if (word === 'enter') {
    call = get(`${process.env.WORK_URL}/job`, (reply) => reply.resume())
      .on('error', () => {})
      .on('close', goOn);
  }
}
