/**
 * A program of its own is inside, and its contender writes the lines: what proves that it still is.
 */
import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { millisToNanos } from '../../../model/time.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { MutualExclusion } from './mutual-exclusion.ts';

const check = (events: readonly HistoryEvent[]) => {
  const [begin] = events;
  if (begin?.type !== 'begin') throw new Error('a story begins');
  return runChecker(MutualExclusion, events, begin);
};

/** c1 is a program. The caller adds its next events, and c2 enters meanwhile. */
const story = (then: (story: HistoryBuilder) => HistoryBuilder): HistoryBuilder =>
  then(
    new HistoryBuilder()
      .acquire('c1')
      .line('c1', { type: 'enter', op: 1, key: KEY, program: true })
      .read('c1', ''),
  );

describe('that it is inside', () => {
  it('is proved by what was written before it was looked after, and then told to leave', () => {
    const history = story((one) =>
      one
        .acquireAndEnter('c2')
        .exitAndRelease('c2')
        .write('c1', 'a', '', '')
        .line('c1', { type: 'exit', op: 1, key: KEY }),
    );
    expect(check(history.finish())).toMatchObject({
      verdict: 'fail',
      values: { 'split-brain': 1 },
    });
  });

  it('is proved where it had said nothing when it went on after a stop, though it left then', () => {
    const left = { type: 'exit', op: 1, key: KEY, left: true } as const;
    const history = story((one) =>
      one
        .acquireAndEnter('c2')
        .exitAndRelease('c2')
        .line('c1', { type: 'inside', op: 1, key: KEY })
        .line('c1', left),
    );
    expect(check(history.finish())).toMatchObject({
      verdict: 'fail',
      values: { 'split-brain': 1 },
    });
    // It says nothing about another hold.
    const other = story((one) =>
      one
        .acquireAndEnter('c2')
        .exitAndRelease('c2')
        .line('c1', { type: 'inside', op: 7, key: KEY })
        .line('c1', left),
    );
    expect(check(other.finish()).verdict).toBe('inconclusive');
  });

  it('is not proved by a gap, or by the exit itself', () => {
    const gap = { type: 'gap', from: 0, to: 1, cpu: 0 } as const;
    const history = story((one) =>
      one
        .acquireAndEnter('c2')
        .exitAndRelease('c2')
        .line('c1', gap)
        .line('c1', { type: 'exit', op: 1, key: KEY }),
    );
    expect(check(history.finish())).toMatchObject({
      verdict: 'inconclusive',
      values: { indeterminate: 1 },
    });
  });

  it.each([
    // Perhaps long after the other had come.
    [
      'it has left by itself',
      'inconclusive',
      (one: HistoryBuilder) => one.line('c1', { type: 'exit', op: 1, key: KEY, left: true }),
    ],
    ['it has died with its contender', 'pass', (one: HistoryBuilder) => one.kill('c1').death('c1')],
    ['the history ends', 'inconclusive', (one: HistoryBuilder) => one],
  ])('is not known where %s: %s', (_, verdict, end) => {
    const history = story((one) =>
      end(one.acquireAndEnter('c2').exitAndRelease('c2').write('c1', 'a', '', '')),
    );
    expect(check(history.finish())).toMatchObject({
      verdict,
      values: { indeterminate: 1, 'split-brain': 0 },
    });
  });
});

describe('whose lease was over when it entered', () => {
  const late = (history: HistoryBuilder, after = 2_000): HistoryBuilder => {
    const since = history.now;
    const op = history.invoke('c1', 'acquire');
    history.wait(after).acquireAndEnter('c2');
    const reason = 'its lease was over when it said that it had the lock';
    history.line('c1', { type: 'info', op, f: 'acquire', key: KEY, reason, since });
    return history
      .line('c1', { type: 'enter', op, key: KEY, program: true })
      .read('c1', '')
      .line('c1', { type: 'exit', op, key: KEY })
      .exitAndRelease('c2');
  };

  it('has overrun it where a fault had held it up', () => {
    const history = new HistoryBuilder().fault('stop', 'inject', {
      fault: 'stop-contender',
      targets: ['c1'],
      nodes: [],
    });
    const result = check(
      late(history)
        .fault('stop', 'healed', { fault: 'stop-contender', targets: ['c1'], nodes: [] })
        .finish(),
    );
    expect(result).toMatchObject({ verdict: 'fail', values: { overrun: 1 } });
    expect(result.findings[0]).toMatchObject({ contenders: ['c1', 'c2'], counts: true });
  });

  it('is excused for one second if the history does not record the pauses of programs', () => {
    expect(check(late(new HistoryBuilder(), 1_900).finish())).toMatchObject({
      verdict: 'inconclusive',
      values: { overrun: 1 },
    });
    expect(check(late(new HistoryBuilder(), 2_100).finish())).toMatchObject({
      verdict: 'fail',
      values: { overrun: 1 },
    });
  });

  it('counts where every stop of it would stand in the history, and none does', () => {
    const result = check(late(new HistoryBuilder({ allGaps: true })).finish());
    expect(result).toMatchObject({ verdict: 'fail', values: { overrun: 1 } });
    expect(result.findings[0]).toMatchObject({ contenders: ['c1', 'c2'] });
  });

  it('proves nothing where its program did not run meanwhile', () => {
    const history = new HistoryBuilder({ allGaps: true });
    const from = history.now;
    const gap = {
      type: 'gap',
      from,
      to: from + millisToNanos(1_900),
      cpu: 0,
      program: true,
    } as const;
    expect(check(late(history).line('c1', gap).finish()).verdict).toBe('inconclusive');
  });

  it('never had one where another has had the lock since before it asked: it is the intruder, and nothing excuses it', () => {
    const history = new HistoryBuilder({ allGaps: true }).acquireAndEnter('c2').wait(100);
    const since = history.now;
    const op = history.invoke('c1', 'acquire');
    for (let renewal = 0; renewal < 5; renewal += 1) history.wait(500).extend('c2');
    history.line('c1', { type: 'gap', from: since, to: history.now, cpu: 0, program: true });
    history.line('c1', {
      type: 'info',
      op,
      f: 'acquire',
      key: KEY,
      reason: 'its lease was over',
      since,
    });
    history
      .line('c1', { type: 'enter', op, key: KEY, program: true })
      .read('c1', '')
      .line('c1', { type: 'exit', op, key: KEY });
    const result = check(history.exitAndRelease('c2').finish());
    expect(result).toMatchObject({ verdict: 'fail', values: { 'split-brain': 1, overrun: 0 } });
    expect(result.findings[0]).toMatchObject({ contenders: ['c2', 'c1'] });
    expect(result.findings[0]?.text).toContain('c1 had no key of its own');
  });
});

describe('that no server can have granted it the lock', () => {
  const asks = (story: HistoryBuilder) =>
    ['c1', 'c2'].map((writer) => ({ writer, op: story.invoke(writer, 'acquire') }));
  const enter = (story: HistoryBuilder, asked: ReturnType<typeof asks>) => {
    for (const { writer, op } of asked) {
      story
        .line(writer, {
          type: 'info',
          op,
          f: 'acquire',
          key: KEY,
          reason: 'not every server told who has the lock',
        })
        .line(writer, { type: 'enter', op, key: KEY });
    }
    return check(story.read('c1', '').read('c2', '').exit('c1').exit('c2').finish());
  };
  const down = (story = new HistoryBuilder({ topology: 'single' })) =>
    story.fault('crash', 'inject').fault('crash', 'proved');

  it('is known where every server was down since it had asked', () => {
    const story = down();
    expect(enter(story, asks(story))).toMatchObject({
      verdict: 'fail',
      values: { 'split-brain': 1 },
    });
  });

  it('is not known where it had asked before, or a server was back', () => {
    const before = new HistoryBuilder({ topology: 'single' });
    const withAttempts = asks(before);
    expect(enter(down(before), withAttempts)).toMatchObject({ values: { undetermined: 1 } });
    const back = down();
    expect(enter(back.fault('crash', 'heal'), asks(back))).toMatchObject({
      values: { undetermined: 1 },
    });
  });
});
