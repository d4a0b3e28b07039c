/**
 * Two scripts for the tests of `--server`: a tiny lock server, and a program that takes its lock.
 * The server answers only `TAKE` and `FREE`, and stays silent on anything else, such as a probe for
 * its protocol.
 */

/**
 * `node server.mjs HOST PORT FOLDER`. Under root it drops its privileges before it writes to its
 * folder.
 */
export const SILENT_SERVER = `
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';

const [host, port, folder] = process.argv.slice(2);
if (process.getuid() === 0) {
  process.setgroups([]);
  process.setgid(65534);
  process.setuid(65534);
}
writeFileSync(folder + '/started', '');
let owner;
createServer((socket) =>
  socket.on('error', () => {}).on('data', (data) => {
    const [verb, who] = String(data).split(' ');
    if (verb === 'TAKE') socket.write((owner ??= who) === who ? 'yes' : 'no');
    if (verb === 'FREE' && owner === who) owner = undefined;
    if (verb === 'FREE') socket.write('yes');
  }),
).listen(port, host);`;

/** The client, which opens a new connection for each query. */
export const SILENT_SERVER_LOCK = `
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';

const [host, port] = process.env.SERVER.split(':');
const ask = (verb) =>
  new Promise((resolve) => {
    const socket = connect(port, host).on('error', () => {}).on('close', () => resolve(false));
    socket.on('data', (data) => (resolve(String(data) === 'yes'), socket.end())).write(verb + ' ' + process.env.CONTENDER);
  });
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
while (true) {
  console.log('try orders');
  await lines.next();
  if (!(await ask('TAKE'))) continue;
  console.log('enter orders');
  await lines.next();
  while (!(await ask('FREE'))) await pause(20);
}`;
