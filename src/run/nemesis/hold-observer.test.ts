/** Whether a detained holder has tested the lock, event by event. */
import { expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import { HoldObserver } from './hold-observer.ts';

const WORKLOAD: ContenderSettings = {
  contenders: 3,
  ttl: 1_000,
  hold: [1, 1],
  think: [1, 1],
  retry: [1, 1],
};
const ANOTHER = 'another-exit';
const C3 = 'exit of c3';

class Observer extends HoldObserver {
  readonly #run = new RunState();
  #lines = 0;

  override see(event: HistoryEvent): void {
    this.#run.observe(event, ++this.#lines);
    super.see(event, this.#run.turns);
  }
}

/** c1 holds the lock; then `tell` adds events. */
const after = (tell: (story: HistoryBuilder) => unknown, workload = WORKLOAD): HoldObserver => {
  const story = new HistoryBuilder().turn('c1').turn('c2').acquireAndEnter('c1');
  tell(story);
  const observer = new Observer(workload);
  for (const event of story.events) observer.see(event);
  return observer;
};

const goesOn = (story: HistoryBuilder): HistoryBuilder =>
  story.line('c1', { type: 'gate', gate: 'exit', state: 'passed' });
const noConnection = (story: HistoryBuilder, writer: string): HistoryBuilder => {
  const op = story.invoke(writer, 'acquire');
  const answers = [{ node: 'redis-1', said: 'unsent', at: story.now }] as const;
  return story.line(writer, {
    type: 'fail',
    op,
    f: 'acquire',
    key: KEY,
    reason: 'no connection',
    answers,
  });
};

it('stays until another has left, or the one that is waited for', () => {
  const observer = after((story) => story.turn('c2'));
  expect([observer.isOver('c1', ANOTHER), observer.isOver('c1', C3)]).toEqual([true, false]);
  expect(after(() => {}).isOver('c1', ANOTHER)).toBe(false);
});

it('says that nothing was tested if the holder was released before any server had answered another contender', () => {
  const killed = (story: HistoryBuilder): HistoryBuilder =>
    story.refused('c2').fault('kill', 'inject').fault('kill', 'proved');
  const vain =
    'c1 had to leave before any server had answered another instance. Try a longer --ttl, or raise `atMost` in a scenario file';
  expect(
    after((story) => goesOn(noConnection(killed(story), 'c2'))).whyUntested('c1', ANOTHER),
  ).toBe(vain);
  expect(after((story) => goesOn(killed(story)).turn('c2')).whyUntested('c1', ANOTHER)).toBe(vain);
  // Also where it is looked at so late that it wants the lock again.
  expect(
    after((story) => noConnection(goesOn(killed(story)).exitAndRelease('c1'), 'c1')).whyUntested(
      'c1',
      ANOTHER,
    ),
  ).toBe(vain);
  expect(
    after((story) => goesOn(killed(story).refused('c2'))).whyUntested('c1', ANOTHER),
  ).toBeUndefined();
  expect(after((story) => goesOn(killed(story).refused('c2'))).whyUntested('c1', C3)).toBe(
    vain.replace('another instance', 'c3'),
  );
});

it('an answer to who had asked before a fault landed may come from a server that is gone', () => {
  const late = (phase: 'proved' | 'heal') => (story: HistoryBuilder) => {
    const op = story.invoke('c2', 'acquire');
    if (phase === 'proved') story.fault('kill', 'proved');
    else story.fault('kill', 'heal');
    return goesOn(
      story.line('c2', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'held by another' }),
    );
  };
  expect(after(late('proved')).whyUntested('c1', ANOTHER)).toBeDefined();
  expect(after(late('heal')).whyUntested('c1', ANOTHER)).toBeUndefined();
});

it('what befalls a contender takes no server away', () => {
  const stopped = (story: HistoryBuilder) => {
    const op = story.invoke('c2', 'acquire');
    story.fault('stop', 'proved', { targets: ['c3'], nodes: [] });
    return goesOn(
      story.line('c2', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'its time was over' }),
    );
  };
  expect(
    after((story) => stopped(story.fault('hold', 'proved'))).whyUntested('c1', ANOTHER),
  ).toBeUndefined();
});

it('has tested enough where another has been inside with it', () => {
  expect(
    after((story) => goesOn(story.fault('kill', 'proved').acquireAndEnter('c2'))).whyUntested(
      'c1',
      ANOTHER,
    ),
  ).toBeUndefined();
  const second = after((story) =>
    story
      .fault('kill', 'proved')
      .acquireAndEnter('c2')
      .line('c2', { type: 'gate', gate: 'exit', state: 'passed' }),
  );
  expect(second.whyUntested('c2', ANOTHER)).toBeUndefined();
});

it('who leaves by itself or dies had no time that was up', () => {
  expect(after((story) => story.exitAndRelease('c1')).whyUntested('c1', ANOTHER)).toBeUndefined();
  const early = (story: HistoryBuilder) =>
    story.line('c1', { type: 'gate', gate: 'exit', state: 'passed', early: true });
  expect(
    after((story) => early(story.fault('kill', 'proved'))).whyUntested('c1', ANOTHER),
  ).toBeUndefined();
  const dead = after((story) => story.kill('c1').death('c1'));
  expect([dead.isOver('c1', ANOTHER), dead.whyUntested('c1', ANOTHER)]).toEqual([true, undefined]);
});

it('stays no longer than anybody else can come', () => {
  const workload: ContenderSettings = {
    ...WORKLOAD,
    contenders: 2,
    roles: { c2: { attempts: 2 } },
  };
  const waits = (story: HistoryBuilder): HistoryBuilder =>
    story.line('c2', { type: 'gate', gate: 'acquire', state: 'waiting' });
  // A contender that still waits at its gate has not asked, and may do so later.
  const c3 = (story: HistoryBuilder): HistoryBuilder =>
    story.line('c3', { type: 'gate', gate: 'acquire', state: 'waiting' });
  expect(after((story) => c3(waits(story.refused('c2')))).isOver('c1', ANOTHER)).toBe(false);
  // Its first attempt was before c1 entered.
  expect(after((story) => waits(story), workload).isOver('c1', ANOTHER)).toBe(false);
  const all = after((story) => waits(story.refused('c2').fault('kill', 'proved')), workload);
  expect([all.isOver('c1', ANOTHER), all.whyUntested('c1', ANOTHER)]).toEqual([true, undefined]);
});

it('until a step is done: in vain where it had gone on before, also if it is inside again', () => {
  const observer = new Observer(WORKLOAD);
  const story = new HistoryBuilder().acquireAndEnter('c1');
  const see = (): void => {
    for (const event of story.events.splice(0)) observer.see(event);
  };
  see();
  const hadToGo = observer.endedBeforeFault('c1');
  expect(hadToGo()).toBeUndefined();
  goesOn(story).exitAndRelease('c1').acquireAndEnter('c1');
  see();
  expect([hadToGo(), observer.endedBeforeFault('c1')()]).toEqual([
    'c1 had left before the fault landed',
    undefined,
  ]);
});

it('judges the hold that was detained, even if the holder has entered again since', () => {
  const story = new HistoryBuilder().acquireAndEnter('c1');
  const observer = new Observer(WORKLOAD);
  const { length } = story.events;
  for (const event of story.events) observer.see(event);
  observer.detain('c1');
  for (const event of goesOn(story.refused('c2'))
    .exitAndRelease('c1')
    .acquireAndEnter('c1')
    .events.slice(length)) {
    observer.see(event);
  }
  expect([observer.isOver('c1', ANOTHER), observer.whyUntested('c1', ANOTHER)]).toEqual([
    true,
    undefined,
  ]);
});
