import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';

const NODES = { nodes: ['redis-1'] };

/** The classes of its overlaps that no fault caused. */
const withoutFault = async (story: HistoryBuilder): Promise<(string | undefined)[]> => {
  const { checks } = await checkHistory(bytesOf(story.finish()));
  const found = checks.flatMap(({ name, findings }) =>
    name === 'mutual-exclusion' ? findings : [],
  );
  expect(found.length).toBeGreaterThan(0);
  return found.filter((finding) => finding.withoutFault).map((finding) => finding.class);
};

const restart = (story: HistoryBuilder): HistoryBuilder =>
  story
    .fault('kill', 'inject')
    .fault('kill', 'proved')
    .fault('kill', 'heal')
    .fault('kill', 'healed');
const stopped = (story: HistoryBuilder, contender: string): HistoryBuilder =>
  story
    .fault('stop', 'inject', { fault: 'stop-contender', nodes: [], targets: [contender] })
    .fault('stop', 'proved');
const both = (story: HistoryBuilder): HistoryBuilder =>
  story.acquireAndEnter('c2', NODES).exitAndRelease('c1').exitAndRelease('c2');

describe('a split brain', () => {
  const first = () => new HistoryBuilder().acquireAndEnter('c1', NODES).refused('c3');

  it('is caused by a fault if the server restarted between the two grants', async () => {
    expect(await withoutFault(both(restart(first())))).toEqual([]);
  });

  it('is not, before the first fault or if no fault hit that server', async () => {
    expect(await withoutFault(restart(both(first())))).toEqual(['split-brain']);
    expect(
      await withoutFault(both(restart(new HistoryBuilder()).acquireAndEnter('c1', NODES))),
    ).toEqual(['split-brain']);
    expect(await withoutFault(both(stopped(first(), 'c1')))).toEqual(['split-brain']);
  });

  it('is judged and explained after more than a thousand other overlaps', {
    tags: ['full'],
  }, async () => {
    const story = restart(new HistoryBuilder());
    for (let overrun = 0; overrun < 1_100; overrun += 1) {
      both(story.acquireAndEnter('c1', NODES).wait(1_100));
    }
    both(story.acquireAndEnter('c1', NODES));
    const { checks, outcome } = await checkHistory(bytesOf(story.finish()));
    expect(checks[0]?.findings.at(-1)).toMatchObject({ class: 'split-brain', withoutFault: true });
    expect(outcome.join(' ')).toContain("c1's key disappeared from redis-1.");
  });

  it('is not caused by a fault of a contender if a program entered without a key', async () => {
    const story = stopped(first(), 'c1');
    const since = story.now;
    const op = story.invoke('c2', 'acquire');
    story
      .line('c2', { type: 'info', op, f: 'acquire', key: KEY, reason: 'it had no key', since })
      .line('c2', { type: 'enter', op, key: KEY });
    expect(
      await withoutFault(story.exitAndRelease('c1').line('c2', { type: 'exit', op, key: KEY })),
    ).toEqual(['split-brain']);
  });
});

it('a grant that is lost during a handover is caused by the failover', async () => {
  const exchange = {
    fault: 'planned-failover',
    targets: ['redis-1'],
    nodes: ['redis-1', 'redis-2'],
  } as const;
  const story = new HistoryBuilder({
    topology: 'sentinel',
    ttl: 10_000,
    nodes: ['redis-1', 'redis-2'],
  })
    .fault('exchange', 'inject', exchange)
    .fault('exchange', 'proved', exchange)
    .wait(5_000)
    .acquireAndEnter('c1', { nodes: ['redis-2'] });
  const since = story.now;
  const op = story.invoke('c2', 'acquire');
  story
    .line('c2', { type: 'info', op, f: 'acquire', key: KEY, reason: 'it had no key', since })
    .line('c2', { type: 'enter', op, key: KEY })
    .wait(50)
    .fault('exchange', 'healed', exchange)
    .exitAndRelease('c1')
    .line('c2', { type: 'exit', op, key: KEY });
  expect(await withoutFault(story)).toEqual([]);
});

describe('an overrun', () => {
  const late = (story: HistoryBuilder): HistoryBuilder => both(story.wait(1_500));

  it('is caused by a fault of its holder, and not by one of another contender', async () => {
    expect(
      await withoutFault(late(stopped(new HistoryBuilder().acquireAndEnter('c1', NODES), 'c1'))),
    ).toEqual([]);
    const other = stopped(
      new HistoryBuilder({
        expectation: {
          kind: 'violations',
          required: [],
          allowed: [{ check: 'mutual-exclusion', class: 'overrun' }],
        },
      }).acquireAndEnter('c1', NODES),
      'c3',
    );
    expect(await withoutFault(late(other))).toEqual(['overrun']);
  });

  it('is caused by a scenario of long work, which excuses no other class', async () => {
    const start = (longWork?: true) =>
      new HistoryBuilder({ ...(longWork && { longWork }), allGaps: true }).acquireAndEnter(
        'c1',
        NODES,
      );
    expect(await withoutFault(late(start(true)))).toEqual([]);
    expect(await withoutFault(late(start()))).toEqual(['overrun']);
    expect(await withoutFault(both(start(true)))).toEqual(['split-brain']);
  });

  it('is caused by the test if it detained the holder until the next one entered', async () => {
    const kept = (state: 'waiting' | 'passed') =>
      new HistoryBuilder({ allGaps: true })
        .acquireAndEnter('c1', NODES)
        .line('c1', { type: 'gate', gate: 'exit', state: 'waiting' })
        .line('c1', { type: 'gate', gate: 'exit', state });
    expect(await withoutFault(late(kept('waiting')))).toEqual([]);
    expect(await withoutFault(late(kept('passed')))).toEqual(['overrun']);
  });
});
