import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import type { HistoryEvent } from '../../model/event.ts';
import { millisToNanos, nanosToMillis } from '../../model/time.ts';
import { buildTimeline, type Timeline, type TimelineLane, workloadStart } from './timeline.ts';

const lane = (timeline: Timeline, contender: string): TimelineLane => {
  const found = timeline.keys[0]?.lanes.find((one) => one.contender === contender);
  if (!found) throw new Error(`no lane of ${contender}`);
  return found;
};

/** `holding 3-5`: kinds with their milliseconds since the workload began. */
const inWords = (
  timeline: Timeline,
  parts: readonly { kind: string; from: number; to: number }[],
): string[] =>
  parts.map(
    ({ kind, from, to }) =>
      `${kind} ${nanosToMillis(from - timeline.from)}-${nanosToMillis(to - timeline.from)}`,
  );

const overlapsOf = (events: Iterable<HistoryEvent>) =>
  buildTimeline(events).keys.flatMap(({ overlaps }) => overlaps);

const stampedLater = (
  events: readonly HistoryEvent[],
  writer: string,
  by: number,
): HistoryEvent[] =>
  events.map((event) =>
    event.writer === writer ? { ...event, at: event.at + millisToNanos(by) } : event,
  );

describe('overlaps', () => {
  it('exist where one enters between the enter and the exit of another, in file order', () => {
    const events = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(50)
      .acquireAndEnter('c2')
      .wait(40)
      .exitAndRelease('c1')
      .exitAndRelease('c2')
      .finish();
    const enters = events.filter(({ type }) => type === 'enter');
    const exit = events.find(({ type }) => type === 'exit');
    expect(overlapsOf(events)).toEqual([
      { key: KEY, contenders: ['c1', 'c2'], from: enters[1]?.at, to: exit?.at, certain: true },
    ]);
  });

  it('do not where one leaves before the other enters, whatever the stamps say', () => {
    const events = new HistoryBuilder().turn('c1').turn('c2').finish();
    expect(overlapsOf(events)).toEqual([]);
    expect(overlapsOf(stampedLater(events, 'c2', -4))).toEqual([]); // stamped into c1's stay
  });

  it('do where stamps deny it, and then take no time', () => {
    const events = new HistoryBuilder()
      .acquireAndEnter('c1')
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2')
      .finish();
    const [overlap] = overlapsOf(stampedLater(events, 'c2', 100));
    expect(overlap).toMatchObject({ contenders: ['c1', 'c2'], certain: true });
    expect(overlap?.to).toBe(overlap?.from);
  });

  it('are every pair of three', () => {
    const events = new HistoryBuilder()
      .acquireAndEnter('c1')
      .acquireAndEnter('c2')
      .acquireAndEnter('c3')
      .exitAndRelease('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c3')
      .finish();
    expect(overlapsOf(events).map(({ contenders }) => contenders.join())).toEqual([
      'c1,c2',
      'c1,c3',
      'c2,c3',
    ]);
  });

  it('are not certain between the last line of a dead holder and its recorded death', () => {
    const after = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(50)
      .acquireAndEnter('c2')
      .wait(50)
      .death('c1')
      .exitAndRelease('c2')
      .finish();
    expect(overlapsOf(after)).toMatchObject([{ contenders: ['c1', 'c2'], certain: false }]);
    const before = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(50)
      .acquireAndEnter('c2')
      .wait(50)
      .kill('c1')
      .death('c1')
      .exitAndRelease('c2')
      .finish();
    expect(overlapsOf(before)).toMatchObject([{ contenders: ['c1', 'c2'], certain: true }]);
    const freed = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(50)
      .death('c1')
      .acquireAndEnter('c2')
      .exitAndRelease('c2')
      .finish();
    expect(overlapsOf(freed)).toEqual([]);
  });

  it('are of one key', () => {
    const events = new HistoryBuilder()
      .acquireAndEnter('c1')
      .acquireAndEnter('c2', { key: 'lock:bills' })
      .exitAndRelease('c1')
      .exitAndRelease('c2', 'lock:bills')
      .finish();
    const timeline = buildTimeline(events);
    expect(
      timeline.keys.map(({ key, lanes }) => [key, lanes.map(({ contender }) => contender).join()]),
    ).toEqual([
      [KEY, 'c1'],
      ['lock:bills', 'c2'],
    ]);
    expect(timeline.keys.flatMap(({ overlaps }) => overlaps)).toEqual([]);
  });
});

describe('a lane', () => {
  it('waits from the first attempt to the grant, holds from enter to exit', () => {
    const timeline = buildTimeline(
      new HistoryBuilder()
        .refused('c1')
        .wait(10)
        .refused('c1')
        .acquireAndEnter('c1')
        .wait(20)
        .exitAndRelease('c1')
        .finish(),
    );
    expect(inWords(timeline, lane(timeline, 'c1').segments)).toEqual([
      'waiting 0-15',
      'holding 16-37',
    ]);
  });

  it('is past its lease from ttl after the start of the winning attempt, or from the claimed end where that is earlier', () => {
    const ttl = buildTimeline(
      new HistoryBuilder({ ttl: 100 })
        .acquire('c1', { took: 30 })
        .enter('c1')
        .wait(200)
        .exitAndRelease('c1')
        .finish(),
    );
    expect(inWords(ttl, lane(ttl, 'c1').segments)).toEqual([
      'waiting 0-31',
      'holding 32-100',
      'past-lease 100-233',
    ]);
    const claimed = new HistoryBuilder({ ttl: 100 });
    claimed
      .acquire('c1', { until: millisToNanos(62) })
      .enter('c1')
      .wait(200)
      .exitAndRelease('c1');
    const timeline = buildTimeline(claimed.finish());
    expect(inWords(timeline, lane(timeline, 'c1').segments)[2]).toBe('past-lease 60-203');
  });

  it('is past its lease from the start where the lease had ended before it entered', () => {
    const timeline = buildTimeline(
      new HistoryBuilder({ ttl: 100 })
        .acquire('c1', { took: 200 })
        .enter('c1')
        .wait(20)
        .exitAndRelease('c1')
        .finish(),
    );
    expect(inWords(timeline, lane(timeline, 'c1').segments)).toEqual([
      'waiting 0-201',
      'past-lease 202-223',
    ]);
  });

  it('is indeterminate from its last own line, or from its kill, to the recorded death', () => {
    const own = buildTimeline(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .wait(50)
        .read('c1', '')
        .wait(40)
        .death('c1')
        .finish(),
    );
    expect(inWords(own, lane(own, 'c1').segments).slice(1)).toEqual([
      'holding 2-54',
      'indeterminate 54-95',
    ]);
    const killed = buildTimeline(
      new HistoryBuilder().acquireAndEnter('c1').wait(50).kill('c1').wait(40).death('c1').finish(),
    );
    expect(inWords(killed, lane(killed, 'c1').segments).slice(1)).toEqual([
      'holding 2-53',
      'indeterminate 53-94',
    ]);
  });

  it('is indeterminate to the end where the file was cut off', () => {
    const timeline = buildTimeline(
      new HistoryBuilder().acquireAndEnter('c1').wait(50).read('c1', '').wait(40).refused('c2')
        .events,
    );
    expect(inWords(timeline, lane(timeline, 'c1').segments).at(-1)).toBe('indeterminate 54-96');
  });

  it('ends its wait with its death', () => {
    const timeline = buildTimeline(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .refused('c2')
        .wait(10)
        .death('c2')
        .wait(50)
        .exitAndRelease('c1')
        .finish(),
    );
    expect(inWords(timeline, lane(timeline, 'c2').segments)).toEqual(['waiting 3-15']);
  });

  it('shows gates, and whether a gap was a stop or a busy loop', () => {
    const story = new HistoryBuilder()
      .line('c1', { type: 'gate', gate: 'acquire', state: 'waiting' })
      .wait(10);
    story.line('c1', { type: 'gate', gate: 'acquire', state: 'passed' }).acquireAndEnter('c1');
    story.line('c1', { type: 'gate', gate: 'exit', state: 'waiting' }).wait(60);
    const from = story.now - millisToNanos(60);
    const to = story.now;
    story
      .line('c1', { type: 'gap', from, to, cpu: millisToNanos(1) })
      .line('c1', { type: 'gap', from, to, cpu: millisToNanos(59) });
    story.line('c1', { type: 'gate', gate: 'exit', state: 'passed' }).exitAndRelease('c1');
    const timeline = buildTimeline(story.finish());
    expect(inWords(timeline, lane(timeline, 'c1').pauses)).toEqual([
      'gate -12--1',
      'stopped 3-63',
      'blocked 3-63',
      'kept 3-66',
    ]);
  });
});

describe('the nemesis lane', () => {
  const marks = (story: HistoryBuilder): string[] =>
    buildTimeline(story.finish()).nemesis.map(({ kind, label }) => `${kind}: ${label}`);
  const cut = { fault: 'cut-replication', detail: 'cut primary > replicas' };

  it('has stretches from injection to healing, and moments', () => {
    const story = new HistoryBuilder()
      .turn('c1')
      .fault('cut', 'inject', cut)
      .wait(20)
      .fault('cut', 'proved', cut);
    story
      .fault('dead', 'inject', { nodes: ['redis-6'] })
      .fault('dead', 'proved')
      .wait(10);
    story.line('nemesis', {
      type: 'milestone',
      step: 'p',
      what: 'promoted',
      node: 'redis-7',
      detail: '',
    });
    story
      .fault('cut', 'heal')
      .fault('cut', 'healed')
      .fault('dead', 'heal')
      .fault('dead', 'healed')
      .turn('c2');
    const { nemesis } = buildTimeline(story.finish());
    expect(nemesis.map(({ kind, label }) => `${kind}: ${label}`)).toEqual([
      'span: cut primary > replicas',
      'kill: kill redis-6',
      'promoted: promoted redis-7',
      'back: redis-6 back',
    ]);
    expect(nanosToMillis((nemesis[0]?.to ?? 0) - (nemesis[0]?.from ?? 0))).toBe(36);
  });

  it('shows a promotion by the time the new primary granted, however late it was seen', () => {
    const promoted = (story: HistoryBuilder, node: string): HistoryBuilder =>
      story.line('nemesis', { type: 'milestone', step: 'p', what: 'promoted', node, detail: '' });
    const turn = (story: HistoryBuilder, node: string): HistoryBuilder =>
      story
        .wait(500)
        .acquireAndEnter('c1', { nodes: [node] })
        .exitAndRelease('c1');
    const story = promoted(
      turn(turn(new HistoryBuilder(), 'redis-6'), 'redis-7').wait(3_000),
      'redis-7',
    );
    // What was a primary before may have gone on granting: of it that proves nothing.
    const { nemesis, from } = buildTimeline(
      promoted(turn(story, 'redis-6').wait(1_000), 'redis-6').finish(),
    );
    expect(
      nemesis.map((mark) => [mark.label, Math.round(nanosToMillis(mark.from - from))]),
    ).toEqual([
      ['promoted redis-7', 507],
      ['promoted redis-6', 5_019],
    ]);
  });

  it('goes on to the end where nothing was healed, and says what was not proved', () => {
    const story = new HistoryBuilder()
      .turn('c1')
      .fault('cut', 'inject', cut)
      .fault('cut', 'unproved', cut)
      .fault('cut', 'heal')
      .fault('cut', 'unhealed');
    const timeline = buildTimeline(story.turn('c2').finish());
    expect(timeline.nemesis).toMatchObject([
      { kind: 'span', label: 'cut primary > replicas (not proved)', to: timeline.to },
    ]);
  });

  it('tells of a killed contender once', () => {
    expect(marks(new HistoryBuilder().acquireAndEnter('c1').kill('c1').death('c1'))).toEqual([
      'kill: kill c1',
    ]);
    const faulted = new HistoryBuilder().acquireAndEnter('c1').fault('k', 'inject', {
      fault: 'kill-contender',
      targets: ['c1'],
      nodes: [],
      detail: 'kill c1',
    });
    expect(marks(faulted.kill('c1').death('c1'))).toEqual(['kill: kill c1']);
  });
});

it("counts from the workload's start, to the last line that tells something", () => {
  const story = new HistoryBuilder()
    .wait(2_000)
    .line('c1', { type: 'started', pid: 1 })
    .wait(10)
    .turn('c1');
  const start = story.events.find(({ type }) => type === 'invoke')?.at ?? 0;
  const last = story.now;
  const events = story.wait(500).line('c1', { type: 'stopped', pid: 1 }).finish();
  expect(workloadStart(events)).toBe(start);
  // an iterable that can be read once
  expect(buildTimeline(events.values())).toMatchObject({ from: start, to: last });
});

it('counts from the first stay where no attempt is told, whatever clock that is on', () => {
  const line = (writer: string, type: 'enter' | 'exit', at: number): HistoryEvent => ({
    writer,
    incarnation: 1,
    seq: 0,
    at,
    type,
    op: 0,
    key: 'k',
  });
  const timeline = buildTimeline([line('a', 'enter', 7e15), line('a', 'exit', 7e15 + 1e9)]);
  expect(timeline).toMatchObject({ zero: 7e15, from: 7e15, to: 7e15 + 1e9 });
});

it('comes to an end for very many keys', { tags: ['full'] }, () => {
  const story = new HistoryBuilder();
  for (let key = 0; key < 40_000; key += 1) {
    const who = key % 2 === 0 ? 'c1' : 'c2';
    story.acquireAndEnter(who, { key: `k${key}` }).exit(who, `k${key}`);
  }
  expect(buildTimeline(story.events).keys).toHaveLength(40_000);
});

it('is empty where the workload never began', () => {
  expect(buildTimeline(new HistoryBuilder().finish()).keys).toEqual([]);
  expect(buildTimeline([]).keys).toEqual([]);
});
