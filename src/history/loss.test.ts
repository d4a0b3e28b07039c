import { describe, expect, it } from 'vitest';
import { PROXY } from '../model/conversation.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { ChangeLine } from '../model/stored/conversation.ts';
import { nanosToMillis } from '../model/time.ts';
import { HistoryBuilder, KEY } from './history-builder.fixture.ts';
import { earlyLossOf, lossOf } from './loss.ts';
import { RunState } from './run-state.ts';

const recordOf = (story: HistoryBuilder): RunState => {
  const events = story.finish();
  const [begin] = events;
  const run = new RunState(begin?.type === 'begin' ? begin : undefined);
  for (const [index, event] of events.entries()) run.observe(event, index + 1);
  run.entries.finish(story.now);
  return run;
};

/** Who lost the lock, and where its key was missing. */
const losses = (story: HistoryBuilder): readonly string[] => {
  const run = recordOf(story);
  return run.holds.all.flatMap((hold) => {
    const loss = earlyLossOf(hold, run);
    return loss ? `${hold.contender}: ${loss.without.join(' ')}` : [];
  });
};

const promoted = (story: HistoryBuilder, node: string): HistoryBuilder =>
  story.line('nemesis', {
    type: 'milestone',
    step: 'promotion',
    what: 'promoted',
    node,
    detail: '',
  });
const SILENT = { error: 'no answer' };

describe('a lock on one server', () => {
  const held = (ttl: number | null = 10_000): HistoryBuilder =>
    new HistoryBuilder({ ttl, topology: 'single' })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .observed({ 'redis-1': 'c1' });

  it('is lost once its key is gone, and that is told once', () => {
    expect(losses(held().observed({ 'redis-1': null }).observed({ 'redis-1': null }))).toEqual([
      'c1: redis-1',
    ]);
  });

  it('is not lost where its lease has ended, or may have by the clock of the server', () => {
    expect(losses(held(1_000).wait(980).observed({ 'redis-1': null }))).toEqual([]);
    expect(
      losses(held(1_000).wait(500).extend('c1').wait(600).observed({ 'redis-1': null })),
    ).toEqual(['c1: redis-1']);
  });

  it('is not lost where its holder has left, or gives it back inside', () => {
    expect(losses(held().exit('c1').observed({ 'redis-1': null }))).toEqual([]);
    const released = held();
    released.invoke('c1', 'release', { token: 'c1' });
    expect(losses(released.observed({ 'redis-1': null }))).toEqual([]);
  });

  it('is not lost where the server did not answer, or its holder may have changed the value', () => {
    expect(losses(held().observed({ 'redis-1': SILENT }))).toEqual([]);
    expect(losses(held().observed({ 'redis-1': 'c1, renewed' }))).toEqual([]);
  });

  it('is lost where the server came back from a crash, and has the key of somebody else', () => {
    const crashed = held().fault('kill', 'inject').fault('kill', 'heal').fault('kill', 'healed');
    expect(losses(crashed.observed({ 'redis-1': 'a late request' }))).toEqual(['c1: redis-1']);
  });

  it('is not judged by a look that began before the grant, nor where keys do not hold the tokens that the lock tells', () => {
    const early = new HistoryBuilder({ ttl: 10_000, topology: 'single' })
      .turn('c2')
      .observed({ 'redis-1': null });
    const from = early.now;
    early.acquireAndEnter('c1').line('conductor', {
      type: 'observed',
      on: 'told',
      key: KEY,
      from,
      nodes: { 'redis-1': null },
    });
    expect(losses(early)).toEqual([]);
    const hidden = new HistoryBuilder({ ttl: 10_000, topology: 'single' })
      .acquireAndEnter('c1')
      .observed({ 'redis-1': 'a hash' });
    expect(losses(hidden.observed({ 'redis-1': null }))).toEqual([]);
  });

  it('without a ttl is lost with its server, and not with the connection of its holder', () => {
    expect(
      losses(
        held(null).fault('kill', 'inject').fault('kill', 'healed').observed({ 'redis-1': null }),
      ),
    ).toEqual(['c1: redis-1']);
    const cutOff = held(null).fault('cut', 'inject', { fault: 'cut', targets: ['c1>redis-1'] });
    expect(losses(cutOff.observed({ 'redis-1': null }))).toEqual([]);
  });
});

describe('a lock under Sentinel', () => {
  const held = (copied: boolean): HistoryBuilder =>
    new HistoryBuilder({
      ttl: 10_000,
      topology: 'sentinel',
      nodes: ['redis-6', 'redis-7', 'redis-8'],
    })
      .acquireAndEnter('c1', { nodes: ['redis-6'] })
      .observed({
        'redis-6': 'c1',
        'redis-7': copied ? 'c1' : null,
        'redis-8': copied ? 'c1' : null,
      });
  const killed = (copied: boolean): HistoryBuilder =>
    held(copied).fault('kill', 'inject', { nodes: ['redis-6'] });

  it('is lost where the new primary does not have the key, or has that of somebody else', () => {
    const looks = { 'redis-6': SILENT, 'redis-7': null, 'redis-8': null };
    expect(losses(promoted(killed(false), 'redis-8').observed(looks))).toEqual(['c1: redis-8']);
    expect(
      losses(promoted(killed(false), 'redis-8').observed({ ...looks, 'redis-8': 'a stray' })),
    ).toEqual(['c1: redis-8']);
  });

  it('is not lost as long as no other primary is known, whatever the replicas lack', () => {
    expect(
      losses(killed(false).observed({ 'redis-6': SILENT, 'redis-7': null, 'redis-8': null })),
    ).toEqual([]);
  });

  it('is not lost where the new primary has the key', () => {
    expect(
      losses(
        promoted(killed(true), 'redis-8').observed({
          'redis-6': SILENT,
          'redis-7': null,
          'redis-8': 'c1',
        }),
      ),
    ).toEqual([]);
  });

  it('is kept by the old primary until that hears of its successor, unless it is cut off', () => {
    const looks = { 'redis-6': 'c1', 'redis-7': null, 'redis-8': null };
    expect(losses(promoted(held(false), 'redis-8').observed(looks))).toEqual([]);
    expect(
      losses(promoted(held(false), 'redis-8').observed({ ...looks, 'redis-6': null })),
    ).toEqual(['c1: redis-8']);
    const isolated = held(false).fault('isolate', 'inject', {
      fault: 'isolate-primary',
      nodes: ['redis-6'],
    });
    expect(losses(promoted(isolated, 'redis-8').observed(looks))).toEqual(['c1: redis-8']);
  });
});

describe('a lock that servers vote on', () => {
  const NODES = ['redis-1', 'redis-2', 'redis-3', 'redis-4', 'redis-5'];
  const looks = (...having: readonly string[]): Record<string, string | null> =>
    Object.fromEntries(NODES.map((node) => [node, having.includes(node) ? 'c1' : null]));
  const held = (): HistoryBuilder =>
    new HistoryBuilder({ ttl: 10_000, nodes: NODES })
      .acquireAndEnter('c1', { nodes: NODES })
      .observed(looks(...NODES));

  it('is lost where the others could grant it again, and not before', () => {
    expect(losses(held().observed(looks('redis-1', 'redis-2', 'redis-3')))).toEqual([]);
    expect(losses(held().observed(looks('redis-1', 'redis-2')))).toEqual([
      'c1: redis-3 redis-4 redis-5',
    ]);
    expect(losses(held().observed({ ...looks('redis-1', 'redis-2'), 'redis-3': SILENT }))).toEqual(
      [],
    );
  });
});

describe('a lock on servers that decide together', () => {
  const NODES = ['etcd-1', 'etcd-2', 'etcd-3'];
  const held = (...having: readonly string[]): HistoryBuilder =>
    new HistoryBuilder({ ttl: 10_000, topology: 'etcd', nodes: NODES })
      .acquireAndEnter('c1', { nodes: ['etcd-1'] })
      .observed(
        Object.fromEntries(NODES.map((node) => [node, having.includes(node) ? 'c1' : null])),
      );
  const none = { 'etcd-1': SILENT, 'etcd-2': null, 'etcd-3': null };

  it('is lost where most of them had the key and lack it, and not where they may be late', () => {
    expect(losses(held(...NODES).observed(none))).toEqual(['c1: etcd-2 etcd-3']);
    expect(losses(held('etcd-1', 'etcd-2').observed(none))).toEqual([]);
  });
});

describe('a lock on a watched server', () => {
  type Write = Omit<ChangeLine, 'type' | 'key'>;

  class Watched extends HistoryBuilder {
    #queries = 0;

    constructor(options: ConstructorParameters<typeof HistoryBuilder>[0] = {}) {
      super({ ttl: 60_000, topology: 'single', nodes: ['redis-1'], ...options });
      for (const node of options.nodes ?? ['redis-1']) {
        this.line(PROXY, { type: 'watch', node, state: 'on' });
      }
    }

    /** The Unix time that many milliseconds from now. */
    in(delay: number): number {
      return Math.round(
        Date.parse((this.events[0] as Begin).startedAt) + nanosToMillis(this.now) + delay,
      );
    }

    writes(by: string, ...writes: Write[]): this {
      const id = ++this.#queries;
      this.line(PROXY, {
        type: 'request',
        by,
        node: 'redis-1',
        connection: 1,
        id,
        topic: 'lock',
        text: '',
        shape: 'script',
        keys: [KEY],
      });
      for (const write of writes) {
        this.line(PROXY, { type: 'change', node: 'redis-1', key: KEY, by, request: id, ...write });
      }
      return this;
    }

    takes(by: string, ...writes: Write[]): this {
      return this.writes(by, ...writes).line(by, { type: 'enter', op: 1, key: KEY });
    }

    /** How the last hold lost its key, and after how many tenths of a second. */
    get loss(): string | undefined {
      const run = recordOf(this.exit('c1'));
      const hold = run.holds.all.at(-1);
      const loss = hold && lossOf(hold, run);
      return loss && `${loss.how} ${Math.round(nanosToMillis(loss.at - hold.enterAt) / 100)}`;
    }
  }

  const row = (owner: string | null, until: number): string =>
    JSON.stringify({ locked_by: owner, lock_until: new Date(until).toISOString() });

  it('is lost when a query removes its key, or when its time to live has run out unreported', () => {
    const held = (): Watched =>
      new Watched().takes('c1', { what: 'created', ttl: 1_000 }).wait(500);
    expect(held().loss).toBeUndefined();
    expect(held().writes('c2', { what: 'deleted' }).loss).toBe('removed 5');
    expect(held().wait(2_000).loss).toBe('expired 10');
    expect(held().writes('c1', { what: 'renewed', ttl: 3_000 }).wait(2_000).loss).toBeUndefined();
  });

  it('is not lost while the watch is off', () => {
    const story = new Watched().takes('c1', { what: 'created', ttl: 1_000 });
    expect(
      story.line(PROXY, { type: 'watch', node: 'redis-1', state: 'off' }).wait(2_000).loss,
    ).toBeUndefined();
  });

  it.each<[string, (end: number) => Write[]]>([
    ['a string', (end) => [{ what: 'created', value: `${end / 1_000}` }]],
    ['a score', (score) => [{ what: 'created', entry: 'c1', score, ttl: 60_000 }]],
    ['a row', (end) => [{ what: 'overwritten', value: row('c1', end) }]],
    [
      'a hash',
      (end) => [
        { what: 'created', entry: 'owner', value: 'c1' },
        { what: 'created', entry: 'until', value: `${end}` },
      ],
    ],
  ])('lapses at the time in %s', (_, writesOf) => {
    const story = new Watched();
    expect(story.takes('c1', ...writesOf(story.in(2_000))).wait(3_000).loss).toBe('lapsed 20');
  });

  it('does not lapse at a time that only repeats its first time to live', () => {
    const story = new Watched();
    const value = `c1 ${story.in(2_000)}`;
    story
      .takes('c1', { what: 'created', value, ttl: 2_000 })
      .wait(400)
      .writes('c1', { what: 'renewed', value, ttl: 2_000 });
    expect(story.wait(1_800).loss).toBeUndefined();
  });

  it('is lost when its row is marked as free', () => {
    const story = new Watched();
    const end = story.in(5_000);
    story.takes('c1', { what: 'overwritten', value: row('c1', end) }).wait(300);
    expect(story.writes('c2', { what: 'overwritten', value: row(null, end) }).loss).toBe(
      'removed 3',
    );
  });

  it('rests on the last try of its attempt, even if that change is written after the entry', () => {
    const story = new Watched()
      .writes('c1', { what: 'created' })
      .writes('c1', { what: 'deleted' })
      .takes('c1');
    story.line(PROXY, {
      type: 'change',
      node: 'redis-1',
      key: KEY,
      by: 'c1',
      request: 3,
      what: 'created',
      ttl: 1_000,
    });
    expect(story.wait(2_000).loss).toBe('expired 10');
  });

  it('survives on a new primary that has a copy of its key', () => {
    const failover = (copies: Write[]): Watched => {
      const story = new Watched({ topology: 'sentinel', nodes: ['redis-1', 'redis-2'] }).takes(
        'c1',
        { what: 'created', ttl: 1_000 },
      );
      for (const copy of copies) story.line(PROXY, { type: 'change', key: KEY, ...copy });
      promoted(story, 'redis-2');
      return story.wait(2_000);
    };
    expect(failover([{ node: 'redis-2', what: 'created', replicated: true }]).loss).toBeUndefined();
    expect(failover([]).loss).toBe('expired 10');
  });
});
