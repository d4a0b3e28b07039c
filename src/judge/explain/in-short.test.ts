import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import type { Expectation } from '../../model/expectation.ts';
import { parseExpect } from '../../model/parse-expect.ts';
import { millisToNanos } from '../../model/time.ts';
import { checkHistory } from '../check-history.ts';
import { acceptingLosses } from '../verdict/accepted-losses.ts';

const short = async (
  story: HistoryBuilder,
  expectation?: Expectation,
): Promise<string | undefined> =>
  (await checkHistory(bytesOf(story.finish()), expectation)).inShort;
const both = (story: HistoryBuilder): HistoryBuilder =>
  story.wait(50).exitAndRelease('c1').exitAndRelease('c2');

/** c1 stays for longer than its lease of a second. */
const overrun = (): HistoryBuilder =>
  new HistoryBuilder({ ttl: 1_000 })
    .acquireAndEnter('c1')
    .fault('stop', 'inject', { fault: 'stop', targets: ['c1'], nodes: [] })
    .refused('c3')
    .wait(1_500)
    .acquireAndEnter('c2');

it('says where no lock with a lease would have helped', async () => {
  const late = ' So c2 rightly got the lock at 1.51 s.';
  const stood = overrun().line('c1', {
    type: 'gap',
    from: millisToNanos(100),
    to: millisToNanos(1_200),
    cpu: 0,
  });
  expect(await short(both(stood))).toBe(
    `c1 was paused from 0.10 s to 1.20 s, and its lease ended meanwhile.${late} No lock with a lease survives this by itself.`,
  );
  expect(await short(both(overrun()))).toBe(`c1 stayed inside after its lease had ended.${late}`);
});

it("leaves out an accepted overrun, if its holder also deleted another's key", async () => {
  const nodes = ['redis-1'];
  const deletesKeyOf = (): HistoryBuilder => {
    const story = new HistoryBuilder({ ttl: 1_000, nodes })
      .acquireAndEnter('c1', { nodes })
      .refused('c2')
      .fault('stop', 'inject', { fault: 'stop', targets: ['c1'], nodes: [] })
      .fault('stop', 'proved', { fault: 'stop', targets: ['c1'], nodes: [] })
      .wait(1_500)
      .acquireAndEnter('c2', { nodes })
      .wait(50)
      .exit('c1');
    const op = story.invoke('c1', 'release', { token: 'c1' });
    return story
      .line('c1', {
        type: 'ok',
        op,
        f: 'release',
        key: KEY,
        answers: [{ node: 'redis-1', said: '1', at: story.now }],
      })
      .exitAndRelease('c2');
  };
  const holds = parseExpect('holds');
  const overrun = {
    expectation: holds,
    reference: { expectation: parseExpect('violated:mutual-exclusion:overrun') },
  };
  expect(await short(deletesKeyOf(), acceptingLosses(overrun, 'jobs are idempotent'))).toBe(
    "c1 deleted lock:orders on redis-1, and the key was c2's.",
  );
});

it('does not call a contender with an expired grant a holder', async () => {
  const story = new HistoryBuilder({ ttl: 1_000 })
    .acquireAndEnter('c1', { took: 1_400 })
    .refused('c3')
    .acquireAndEnter('c2');
  expect(await short(both(story))).toMatch(
    /^c1 asked for lock:orders at .*, and was granted it at .*, but its lease had ended at /,
  );
});

it('leaves out the earlier grant', async () => {
  const nodes = ['redis-1', 'redis-2', 'redis-3'];
  const story = new HistoryBuilder({ ttl: 10_000, nodes })
    .acquireAndEnter('c1', { nodes: ['redis-1', 'redis-2'] })
    .refused('c3')
    .fault('restart', 'inject', { nodes: ['redis-2'] })
    .wait(100)
    .fault('restart', 'healed', { nodes: ['redis-2'] })
    .acquireAndEnter('c2', { nodes: ['redis-2', 'redis-3'] });
  expect(await short(both(story))).toMatch(
    /^c2 got the lock while c1 had it\. redis-2 went down at .* s, and came back without c1's key\./,
  );
});

it('names only the contender that entered without a key', async () => {
  const story = new HistoryBuilder({ ttl: 10_000, nodes: ['redis-1'] }).refused('c3');
  const op = story.invoke('c1', 'acquire');
  story
    .line('c1', {
      type: 'info',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'no server has its key',
      since: story.now,
    })
    .line('c1', { type: 'enter', op, key: KEY })
    .acquireAndEnter('c2', { nodes: ['redis-1'] })
    .wait(50)
    .line('c1', { type: 'exit', op, key: KEY })
    .exitAndRelease('c2');
  expect(await short(story)).toBe(
    'c1 entered, but no server had its key. The history does not show whether it was ever granted the lock.',
  );
});

it('is absent without an overlap', async () => {
  expect(await short(new HistoryBuilder({ ttl: 1_000 }).turn('c1').turn('c2'))).toBeUndefined();
});
