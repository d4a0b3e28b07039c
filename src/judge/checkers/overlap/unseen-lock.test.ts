import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import type { Millis } from '../../../model/time.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { MutualExclusion } from './mutual-exclusion.ts';

const LEASE: Millis = 3_000;

/** The overlap of c1's hold and a later one of c2, on a server that does not show the lock. */
const overlapAfter = (
  time: Millis,
  begin: Pick<Begin, 'session' | 'renewed'>,
  fault?: string,
): string | undefined => {
  const story = new HistoryBuilder({
    ttl: null,
    nodes: ['server'],
    topology: 'other',
  }).acquireAndEnter('c1');
  const spec = { fault: fault ?? '', targets: ['c1'], nodes: [] };
  if (fault) story.fault('step', 'inject', spec).fault('step', 'proved', spec);
  story.wait(time).acquireAndEnter('c2').wait(100);
  if (fault) story.fault('step', 'healed', spec);
  const [first, ...events] = story.exitAndRelease('c1').exitAndRelease('c2').finish();
  const seenBegin = { ...first, keys: [], unseen: true, ...begin } as Extract<
    HistoryEvent,
    { type: 'begin' }
  >;
  return runChecker(MutualExclusion, [seenBegin, ...events], seenBegin).findings[0]?.class;
};

it.each([
  ['split-brain', 'both had just been given the lock', 100, { session: LEASE }, undefined],
  ['overrun', 'the lease was over, and nobody renews it', 2_900, { session: LEASE }, undefined],
  ['split-brain', 'the lease is renewed', 2_900, { session: LEASE, renewed: true }, undefined],
  [
    'overrun',
    'the holder was stopped for most of its lease',
    2_900,
    { session: LEASE, renewed: true },
    'stop-contender',
  ],
  [
    'split-brain',
    'the fault was much too short for the lease',
    500,
    { session: LEASE, renewed: true },
    'stop-contender',
  ],
  ['split-brain', 'the lock never ends by itself', 60_000, {}, undefined],
  [
    'overrun',
    'the lock belongs to a connection, which a fault may have ended',
    500,
    {},
    'stop-contender',
  ],
  ['split-brain', 'a slow network ends no connection', 500, {}, 'latency'],
] as const)('%s: %s', (expected, _, time, begin, fault) => {
  expect(overlapAfter(time, begin, fault)).toBe(expected);
});

/**
 * The class of the overlap after `wait`, during which c2 asks for a renewed lock. c2 then enters
 * beside c1.
 */
const lateEntry = (wait: (story: HistoryBuilder) => void): string | undefined => {
  const story = new HistoryBuilder({
    ttl: null,
    session: LEASE,
    renewed: true,
    topology: 'single',
  }).wait(5_000);
  story
    .line('tap', {
      type: 'reply',
      by: 'c2',
      node: 'redis-1',
      connection: 1,
      request: 1,
      text: 'OK',
    })
    .wait(10);
  const op = story.invoke('c2', 'acquire');
  wait(story);
  story
    .line('c2', { type: 'ok', op, f: 'acquire', key: 'lock:orders', token: 'c2' })
    .enter('c2')
    .wait(200);
  const [first, ...events] = story.exitAndRelease('c1').exitAndRelease('c2').finish();
  const begin = { ...first, unseen: true, contract: { readWrite: true } } as Extract<
    HistoryEvent,
    { type: 'begin' }
  >;
  return runChecker(MutualExclusion, [begin, ...events], begin).findings[0]?.class;
};

it('takes no timeout for a late grant: the attempt got no reply', () => {
  const fault = { fault: 'close-before', targets: ['c2>redis-1'] };
  expect(
    lateEntry((story) =>
      story
        .acquireAndEnter('c1')
        .fault('f', 'inject', fault)
        .fault('f', 'proved', fault)
        .wait(2_900),
    ),
  ).toBe('split-brain');
});

it('allows that a session ends sooner after a grant than its whole length', () => {
  const freeze = (story: HistoryBuilder): void => {
    const from = story.now;
    story
      .wait(2_200)
      .acquireAndEnter('c1')
      .wait(200)
      .line('c2', { type: 'gap', from, to: story.now, cpu: 0 });
  };
  expect(lateEntry(freeze)).toBe('undetermined');
});
