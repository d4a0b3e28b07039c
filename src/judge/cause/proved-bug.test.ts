import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder, HOLDS, KEY } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';

const NODES = { nodes: ['redis-1'] };

const start = () =>
  new HistoryBuilder({ ttl: 3_000, reference: { lock: 'single', expectation: HOLDS } });

const judged = (story: HistoryBuilder) => checkHistory(bytesOf(story.finish()));

const during = (
  story: HistoryBuilder,
  fault: string,
  target: string,
  length: number,
): HistoryBuilder => {
  const what = { fault, targets: [target], nodes: target.includes('redis-1') ? ['redis-1'] : [] };
  return story
    .fault(fault, 'inject', what)
    .fault(fault, 'proved')
    .wait(length)
    .fault(fault, 'heal')
    .fault(fault, 'healed');
};

describe('two holders inside their leases', () => {
  const overlapAfter = (disturb: (story: HistoryBuilder) => HistoryBuilder) =>
    judged(
      disturb(start().acquireAndEnter('c1', NODES))
        .acquireAndEnter('c2', NODES)
        .exitAndRelease('c1')
        .exitAndRelease('c2'),
    );

  it('prove a bug without a fault', async () => {
    expect(await overlapAfter((story) => story)).not.toHaveProperty('causeUnknown');
  });

  it.each([
    ['a slow link', 'latency', 'c1>redis-1', 2_000],
    ['a short cut of the holder', 'cut', 'c1>redis-1', 200],
    ['a long cut of the second contender', 'cut', 'c2>redis-1', 2_000],
  ])('prove a bug after %s', async (_, fault, target, length) => {
    expect(await overlapAfter((story) => during(story, fault, target, length))).not.toHaveProperty(
      'causeUnknown',
    );
  });

  it.each([
    ['a restart of the server', 'kill', 'redis-1', 100],
    ["a step of the server's clock", 'step-clock', 'redis-1', 100],
    ['a long pause of the holder', 'stop-contender', 'c1', 2_000],
  ])('have an unknown cause after %s, and still fail the run', async (_, fault, target, length) => {
    const result = await overlapAfter((story) => during(story, fault, target, length));
    expect(result).toMatchObject({
      causeUnknown: true,
      verdict: 'violated',
      exitCode: 1,
      mistakes: ['mutual-exclusion:split-brain'],
    });
    expect(result).not.toHaveProperty('advice');
    expect(result.outcome).toEqual([
      expect.stringMatching(/^c2 entered lock:orders at .*, while c1 was still inside\.$/),
      `"${fault} ${target}" can have ended the first lock, so this overlap does not prove a bug.`,
    ]);
  });
});

describe('a standstill after a fault', () => {
  const stalled = (): HistoryBuilder => {
    const story = during(
      start().acquireAndEnter('c1').refused('c2').exitAndRelease('c1'),
      'cut',
      'c2>redis-1',
      100,
    );
    for (let second = 0; second < 20; second += 1) story.refused('c2').wait(1_000);
    return story;
  };

  it('proves a bug if it lasts', async () => {
    const result = await judged(stalled());
    expect(result.mistakes).toEqual(['liveness']);
    expect(result).not.toHaveProperty('causeUnknown');
  });

  it('has an unknown cause if it ends by itself', async () => {
    expect(await judged(stalled().turn('c2', KEY))).toMatchObject({
      mistakes: ['liveness'],
      causeUnknown: true,
      exitCode: 2,
    });
  });
});
