import { describe, expect, it } from 'vitest';
import type { Begin } from '../model/stored/begin-line.ts';
import type { NodeAnswer } from '../model/stored/contender-lines.ts';
import { millisToNanos } from '../model/time.ts';
import { HistoryBuilder, KEY } from './history-builder.fixture.ts';
import { RunState } from './run-state.ts';

const NODES = ['redis-1'];

const runOf = (story: HistoryBuilder, ttl: number | undefined = 10_000): RunState => {
  const events = story.finish();
  const run = new RunState({
    ...(events[0] as Begin),
    topology: 'single',
    ttl,
    nodes: ['redis-1'],
  });
  for (const [index, event] of events.entries()) run.observe(event, index + 1);
  return run;
};
const thefts = (story: HistoryBuilder): readonly string[] => {
  const run = new RunState({ ...(story.events[0] as Begin), ttl: 10_000 });
  for (const [index, event] of story.events.entries()) run.observe(event, index + 1);
  run.finish(story.now);
  return run.thefts.map(
    ({ thief, victim, entry }) => `${thief} took ${victim.asker}'s on ${entry.node}`,
  );
};

/** A release with this answer from each node. */
const releases = (
  story: HistoryBuilder,
  who: string,
  said: NodeAnswer['said'],
  nodes: readonly string[] = NODES,
): HistoryBuilder => {
  const op = story.invoke(who, 'release', { token: who });
  const answers = nodes.map((node) => ({ node, said, at: story.now }));
  return story.line(who, { type: 'ok', op, f: 'release', key: KEY, answers });
};

describe('the owner of a key', () => {
  it('is remembered while its lease runs, however many other keys the holder acquires meanwhile', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1', { nodes: NODES });
    for (let other = 0; other < 300; other += 1) story.turn('c1', `lock:${other}`);
    expect(thefts(releases(story, 'c1', '1'))).toEqual([]);
    const robbed = new HistoryBuilder().acquireAndEnter('c1', { nodes: NODES });
    for (let other = 0; other < 300; other += 1) robbed.turn('c3', `lock:${other}`);
    expect(thefts(releases(robbed, 'c2', '1'))).toEqual(["c2 took c1's on redis-1"]);
  });
});

describe('the owner of a key on a node', () => {
  const TWO = ['redis-1', 'redis-2'];
  const saying = (story: HistoryBuilder, said: NodeAnswer['said'], nodes = TWO): NodeAnswer[] =>
    nodes.map((node) => ({ node, said, at: story.now }));

  it('changes when a failed attempt was granted there', () => {
    const story = new HistoryBuilder({ nodes: TWO }).acquireAndEnter('c1', { nodes: TWO });
    const op = story.invoke('c2', 'acquire');
    const answers = [
      ...saying(story, 'granted', ['redis-1']),
      ...saying(story, 'refused', ['redis-2']),
    ];
    story.line('c2', {
      type: 'fail',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'held by another',
      answers,
    });
    expect(thefts(releases(story, 'c2', '1', TWO))).toEqual(["c2 took c1's on redis-2"]);
  });

  it('goes by the times of the answers, not by the order of the lines', () => {
    const story = new HistoryBuilder();
    const late = story.invoke('c2', 'acquire');
    const answers = saying(story, 'granted', NODES);
    story
      .acquireAndEnter('c1', { nodes: NODES })
      .line('c2', { type: 'ok', op: late, f: 'acquire', key: KEY, token: 'c2', answers });
    expect(thefts(releases(story, 'c1', '1'))).toEqual([]);
  });

  it('ends with the lease there, which an extension may not have reached', () => {
    const story = new HistoryBuilder({ nodes: TWO })
      .acquireAndEnter('c1', { nodes: TWO })
      .wait(9_000);
    const op = story.invoke('c1', 'extend');
    const answers = [...saying(story, '1', ['redis-1']), ...saying(story, 'timeout', ['redis-2'])];
    story.line('c1', { type: 'ok', op, f: 'extend', key: KEY, answers }).wait(5_000);
    expect(thefts(releases(story, 'c2', '1', TWO))).toEqual(["c2 took c1's on redis-1"]);
  });
});

describe('a lease', () => {
  const granted = (story: HistoryBuilder) => runOf(story, 1_000).grants.all;

  it('runs from the query, even if its answer came after a timeout', () => {
    const story = new HistoryBuilder();
    const op = story.invoke('c1', 'acquire');
    const { now } = story;
    story.wait(500).line('c1', { type: 'info', op, f: 'acquire', key: KEY, reason: 'timeout' });
    story.wait(2_000).line('c1', { type: 'ok', op, f: 'acquire', key: KEY, token: 'c1' });
    expect(granted(story)).toMatchObject([{ start: now, leaseEnd: now + millisToNanos(1_000) }]);
  });

  it('runs from the extension that was sent last, in whatever order the answers arrive', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1');
    const first = story.invoke('c1', 'extend');
    const last = story.wait(300).invoke('c1', 'extend');
    const { now } = story;
    for (const op of [last, first]) story.line('c1', { type: 'ok', op, f: 'extend', key: KEY });
    expect(granted(story)).toMatchObject([{ leaseEnd: now + millisToNanos(1_000) }]);
  });
});

describe('a hold', () => {
  it('ends with an exit of any number', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .line('c1', { type: 'exit', op: 2, key: KEY });
    expect(runOf(story).holds.all).toMatchObject([{ contender: 'c1', end: 'exit', endLine: 5 }]);
  });

  it('does not end with the exit of an earlier hold', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').acquireAndEnter('c1');
    for (const op of [1, 2]) story.line('c1', { type: 'exit', op, key: KEY });
    const ends = runOf(story).holds.all.map(({ op, end, endLine }) => `${op} ${end} ${endLine}`);
    expect(ends).toEqual(['1 death 6', '2 exit 9']);
  });
});
