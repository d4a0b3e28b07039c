/**
 * A program with a correct lock on one Redis, which renews its lease early. SILENT decides what it
 * does when its server is silent. By default it keeps working. With `tells` it reports that the
 * lock is lost. With `another-way` it connects past its link, to the server's own port.
 */
export const RENEWING_LOCK = `
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

const { REDIS_URL, CONTENDER, LOCK_TTL_MS, SILENT } = process.env;
const { hostname, port } = new URL(REDIS_URL);
const pause = (time) => new Promise((resolve) => setTimeout(resolve, time));

const open = (port) => {
  const waiting = [];
  const socket = connect(port, hostname);
  socket.on('data', (data) => {
    for (const line of String(data).split('\\r\\n').filter(Boolean)) waiting.shift()?.(line);
  });
  const answer = () => new Promise((resolve) => waiting.push(resolve));
  return { answer, ask: (command) => (socket.write(command + '\\r\\n'), answer()) };
};
let redis = open(port);
const { ask, answer } = redis;
const [, , , , directPort] = await Promise.all([ask('CONFIG GET port'), answer(), answer(), answer(), answer()]);

const ifOurs = (call) => 'EVAL "return redis.call(\\'get\\', KEYS[1]) == ARGV[1] and redis.call(' + call + ') or 0" 1 orders ' + CONTENDER;
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
while (true) {
  console.log('try orders');
  await lines.next();
  while ((await redis.ask('SET orders ' + CONTENDER + ' NX PX ' + LOCK_TTL_MS)) !== '+OK') await pause(20);
  console.log('enter orders');
  const leave = lines.next();
  while ((await Promise.race([leave, pause(LOCK_TTL_MS / 10)])) === undefined) {
    const renewed = redis.ask(ifOurs("'pexpire', KEYS[1], " + LOCK_TTL_MS));
    const silent = SILENT === undefined ? [] : [pause(LOCK_TTL_MS / 6)];
    if ((await Promise.race([leave, renewed, ...silent])) !== undefined) continue;
    if (SILENT === 'another-way') redis = open(directPort);
    else {
      console.log('lost orders its server is silent');
      break;
    }
  }
  await leave;
  await redis.ask(ifOurs("'del', KEYS[1]"));
}`;
