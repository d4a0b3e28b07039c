/** Waiting with a limit, by a process that may be held up itself. */
import { stat } from 'node:fs/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { abortedAfter, pause, until, within } from './deadline.ts';

it('an answer that came in time counts, also where it is read late', async () => {
  const answer = stat('/').then(() => 'there');
  const waiting = within(20, 'work', answer);
  for (const end = performance.now() + 200; performance.now() < end;);
  await expect(waiting).resolves.toBe('there');
});

it('asks for no more than half of the time', async () => {
  let attempts = 0;
  const slowly = async (): Promise<undefined> => {
    attempts += 1;
    await pause(100);
  };
  await expect(until(1_000, 'nothing', slowly)).rejects.toThrow('nothing: not within 1000 ms');
  expect(attempts).toBeLessThanOrEqual(7);
});

// Node ends a process for a rejection that nobody handles.
it.each(['before', 'while'])(
  'gives up %s waiting, and whatever the work then comes to',
  async (when) => {
    const unhandled: unknown[] = [];
    const listen = (error: unknown): void => void unhandled.push(error);
    process.on('unhandledRejection', listen);
    const stop = new AbortController();
    const enough = new Error('enough');
    if (when === 'before') stop.abort(enough);
    let fail = (_: Error): void => {};
    const work = new Promise<never>((_, reject) => {
      fail = reject;
    });
    const waiting = within(60_000, 'work', work, stop.signal);
    stop.abort(enough);
    await expect(waiting).rejects.toBe(enough);
    fail(new Error('too late'));
    // Node tells of it after all that was due
    await new Promise((resolve) => setTimeout(resolve, 0));
    process.off('unhandledRejection', listen);
    expect(unhandled).toEqual([]);
  },
);

it('aborts in time, also when the garbage has been collected since', async () => {
  setFlagsFromString('--expose-gc');
  const other = new AbortController();
  const aborted = new Promise((resolve) =>
    abortedAfter(100, other.signal).addEventListener('abort', resolve, { once: true }),
  );
  await pause(10);
  runInNewContext('gc')();
  await expect(within(10_000, 'aborting', aborted)).resolves.toMatchObject({ type: 'abort' });
});
