import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../history/history-builder.fixture.ts';
import { parseExpect } from '../model/parse-expect.ts';
import { checkHistory, type Judged } from './check-history.ts';
import { acceptingLosses } from './verdict/accepted-losses.ts';

const HOLDS = parseExpect('holds');
const REFERENCE = {
  lock: 'sentinel',
  expectation: parseExpect('violated:mutual-exclusion:split-brain'),
};

/**
 * c1 has the lock of redis-1, which then becomes a replica. c2 gets that of redis-2, unless c1 has
 * `released` its own.
 */
const exchange = (released?: 'released'): HistoryBuilder => {
  const milestone = (what: 'promoted' | 'demoted', node: string) =>
    ({ type: 'milestone', step: what, what, node, detail: '' }) as const;
  const story = new HistoryBuilder({
    topology: 'sentinel',
    ttl: 10_000,
    nodes: ['redis-1', 'redis-2'],
    reference: REFERENCE,
  })
    .fault('exchange', 'inject', { fault: 'planned-failover' })
    .fault('exchange', 'proved', { fault: 'planned-failover' })
    .line('nemesis', milestone('promoted', 'redis-2'))
    .acquireAndEnter('c1', { nodes: ['redis-1'] })
    .refused('c2');
  if (released) story.exitAndRelease('c1');
  story
    .line('nemesis', milestone('demoted', 'redis-1'))
    .fault('exchange', 'healed', { fault: 'planned-failover' })
    .wait(10);
  return released ? story : story.acquireAndEnter('c2', { nodes: ['redis-2'] });
};

const leaving = (story: HistoryBuilder): HistoryBuilder =>
  story.wait(50).exitAndRelease('c1').exitAndRelease('c2');

/** These contenders enter one after the other, and no server has a key of theirs. */
const withIntruders = (story: HistoryBuilder, ...names: readonly string[]): HistoryBuilder => {
  const since = story.now;
  const ops = names.map((name) => [name, story.wait(10).invoke(name, 'acquire')] as const);
  for (const [name, op] of ops) {
    story
      .line(name, {
        type: 'info',
        op,
        f: 'acquire',
        key: KEY,
        reason: 'no server has its key',
        since,
      })
      .line(name, { type: 'enter', op, key: KEY });
  }
  story.wait(50);
  for (const [name, op] of ops) story.line(name, { type: 'exit', op, key: KEY });
  return story;
};

const judged = (story: HistoryBuilder, accepted = false): Promise<Judged> =>
  checkHistory(
    bytesOf(story.finish()),
    accepted ? acceptingLosses({ expectation: HOLDS, reference: REFERENCE }, 'known') : HOLDS,
  );

it('names a program that treats an error as a grant, which no failover excuses', async () => {
  const { outcome, mistakes } = await judged(leaving(withIntruders(exchange(), 'c3')));
  expect(outcome[0]).toBe(
    'c3 entered though redis-2, the new primary, had granted the lock to c2: it treats an error as a grant.',
  );
  expect(mistakes).toEqual(['mutual-exclusion:split-brain']);
  expect(await judged(leaving(withIntruders(exchange(), 'c3')), true)).toMatchObject({
    verdict: 'violated',
    exitCode: 1,
  });
});

it('names one of two that enter without a key at once, though the old primary can have let in only one', async () => {
  const { outcome } = await judged(withIntruders(exchange('released'), 'c2', 'c3'));
  expect(outcome[0]).toMatch(
    /^c3 entered while c2 was inside, and the old primary cannot have granted the lock to both/,
  );
});

it('excuses two holders where each primary has granted the lock to one', async () => {
  expect(await judged(leaving(exchange()))).toMatchObject({ verdict: 'violated', mistakes: [] });
});
