// A recurring job under a plain Redis lock, for a report whose bug is in the client.
import { setTimeout as sleep } from 'node:timers/promises';
import { work } from './work-address.mjs';

const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

/** `send` takes the words of a command, and resolves to its reply. */
export const runForever = async (send) => {
  for (;;) {
    const token = crypto.randomUUID();
    try {
      if (await send('SET', 'report', token, 'NX', 'PX', '6000')) {
        await work('report').finally(() => send('EVAL', RELEASE, '1', 'report', token));
      }
    } catch (error) {
      console.error(error);
    }
    await sleep(300);
  }
};
