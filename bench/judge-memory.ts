/**
 * The memory that the judge needs for the largest histories: `node bench/judge-memory.ts
 * lock|service [megabytes]`. The proxy's lines fill their limit, and the other writers go on until
 * the history has this size. The default is an hour of a busy lock.
 * - `lock`: contenders take turns at one key, and each hold has a refused rival and one reading of
 *   the key.
 * - `service`: each hold has a new key.
 */
import { KEY } from '../src/history/history-builder.fixture.ts';
import { checkHistory } from '../src/judge/check-history.ts';
import { CREATED, DELETED, Talk } from '../src/judge/duties/talk.fixture.ts';
import { MOST_PROXY_MEGABYTES, PROXY } from '../src/model/conversation.ts';

const MEGABYTE = 2 ** 20;

const [kind = 'lock', megabytes = '180'] = process.argv.slice(2);
const talk = new Talk(kind === 'service' ? { work: true, lockPer: 'key', witness: 'log' } : {});
const bytes = { all: 0, proxy: 0 };
let isProxyFull = false;

const send: Talk['send'] = (...request) => (isProxyFull ? talk : talk.send(...request));

const hold = (number: number): void => {
  const holder = `c${(number % 3) + 1}`;
  const rival = `c${((number + 1) % 3) + 1}`;
  const key = kind === 'service' ? `order:${number}` : KEY;
  const value = number.toString(16).padStart(32, '0');
  const set = { text: `SET ${key} ${value} PX 1000 NX` };
  const del = { text: `DEL ${key}` };
  if (kind === 'service') {
    send(holder, 'SET', 'OK', { ...CREATED, key, value }, set).line(`${holder}/1`, {
      type: 'enter',
      op: number,
      key,
    });
    send(rival, 'SET', 'nil', undefined, set).line(`${holder}/1`, {
      type: 'exit',
      op: number,
      key,
    });
    send(holder, 'DEL', '1', { ...DELETED, key }, del);
    return;
  }
  const op = talk.invoke(holder, 'acquire');
  send(holder, 'SET', 'OK', { ...CREATED, value }, set);
  talk.line(holder, {
    type: 'ok',
    op,
    f: 'acquire',
    key,
    token: value,
    answers: [{ node: 'redis-1', said: 'granted', at: talk.now }],
  });
  talk.line(holder, { type: 'enter', op, key }).observed({ 'redis-1': value });
  send(rival, 'SET', 'nil', undefined, set).refused(rival);
  talk.give(holder, () => send(holder, 'DEL', '1', DELETED, del));
};

const newLines = (): Uint8Array => {
  const lines = talk.events.splice(0).map((event) => {
    const line = `${JSON.stringify(event)}\n`;
    bytes.all += line.length;
    if (event.writer === PROXY) bytes.proxy += line.length;
    return line;
  });
  return Buffer.from(lines.join(''));
};

let holds = 0;

async function* history(): AsyncGenerator<Uint8Array> {
  while (bytes.all < Number(megabytes) * MEGABYTE) {
    hold(++holds);
    if (!isProxyFull && bytes.proxy > MOST_PROXY_MEGABYTES * MEGABYTE) {
      isProxyFull = true;
      talk.line(PROXY, { type: 'tap-full' });
    }
    yield newLines();
  }
  talk.finish();
  yield newLines();
}

const { verdict, events } = await checkHistory(history());
const { maxRSS, userCPUTime } = process.resourceUsage();
console.log(
  `${holds} holds, ${events} lines, ${verdict}: ${Math.round(maxRSS / 1_024)} MB resident, ${Math.round(userCPUTime / 1e6)} s of CPU time`,
);
