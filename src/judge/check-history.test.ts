import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../history/history-builder.fixture.ts';
import type { HistoryEvent } from '../model/event.ts';
import type { Expectation } from '../model/expectation.ts';
import { parseExpect } from '../model/parse-expect.ts';
import { checkHistory } from './check-history.ts';

const check = (lines: readonly (HistoryEvent | string)[], tail = '\n', expectation?: Expectation) =>
  checkHistory(bytesOf(lines, tail), expectation);

/** Two turns with contention: nothing wrong. */
const passingHistory = (): HistoryBuilder =>
  new HistoryBuilder().acquireAndEnter('c1').refused('c2').exitAndRelease('c1').turn('c2');
/** Two holders at once, both leases running. */
const splitBrain = (expectation?: Expectation): HistoryBuilder => {
  const story = new HistoryBuilder(expectation ? { expectation } : {});
  return story
    .acquireAndEnter('c1')
    .refused('c2')
    .acquireAndEnter('c2')
    .exitAndRelease('c1')
    .exitAndRelease('c2');
};

describe('a whole history', () => {
  it('holds', async () => {
    expect(await check(passingHistory().finish())).toMatchObject({
      verdict: 'holds',
      asExpected: true,
      exitCode: 0,
      doubts: [],
      damage: [],
    });
  });

  it('is violated, and that is exit 1 where it was not expected', async () => {
    expect(await check(splitBrain().finish())).toMatchObject({
      verdict: 'violated',
      asExpected: false,
      exitCode: 1,
      violations: ['mutual-exclusion:split-brain'],
    });
  });

  it('is violated as expected', async () => {
    const events = splitBrain({
      kind: 'violations',
      required: [{ check: 'mutual-exclusion', class: 'split-brain' }],
      allowed: [],
    }).finish();
    expect(await check(events)).toMatchObject({
      verdict: 'violated',
      asExpected: true,
      exitCode: 0,
    });
  });

  it('is inconclusive where a holder neither leaves nor dies, and another enters', async () => {
    const judged = await check(
      new HistoryBuilder().acquireAndEnter('c1').refused('c2').turn('c2').finish(),
    );
    expect(judged).toMatchObject({ verdict: 'inconclusive', exitCode: 3, violations: [] });
    expect(judged.doubts).toEqual([
      expect.stringMatching(/c1 entered in line 4, and no line says that it left or died/),
    ]);
    // A holder that is still inside at the end has overlapped with no other.
    expect(
      await check(
        new HistoryBuilder()
          .acquireAndEnter('c1')
          .refused('c2')
          .exitAndRelease('c1')
          .acquireAndEnter('c2')
          .finish(),
      ),
    ).toMatchObject({ exitCode: 0 });
  });

  it("does not count where the machine's wall clock moved, also where it would hold", async () => {
    const events = passingHistory()
      .line('conductor', { type: 'clock', by: -3_000 })
      .turn('c1')
      .finish();
    expect(await check(events)).toMatchObject({
      verdict: 'inconclusive',
      exitCode: 3,
      doubts: [
        "This machine's wall clock moved by 3.0 s: it was suspended, or its clock was set. Run it again.",
      ],
    });
  });

  it('gives the same bytes each time', async () => {
    const events = splitBrain().finish();
    expect(JSON.stringify(await check(events))).toBe(JSON.stringify(await check(events)));
  });
});

describe('damage never leaves holds', () => {
  const without = (events: readonly HistoryEvent[], index: number): HistoryEvent[] =>
    events.filter((_, at) => at !== index);

  it('an empty log', async () => {
    expect(await check([], '')).toMatchObject({
      verdict: 'unknown',
      exitCode: 3,
      damage: [{ kind: 'empty' }],
    });
  });

  it('a missing line, whichever', async () => {
    const events = passingHistory().finish();
    for (let index = 0; index < events.length; index += 1) {
      const judged = await check(without(events, index));
      expect(['unknown', 'inconclusive'], `without line ${index + 1}`).toContain(judged.verdict);
      expect(judged.damage.length).toBeGreaterThan(0);
    }
  });

  it('a doubled line, whichever', async () => {
    const events = passingHistory().finish();
    for (let index = 0; index < events.length; index += 1) {
      const doubled = [...events.slice(0, index + 1), ...events.slice(index)];
      expect((await check(doubled)).verdict, `with line ${index + 1} twice`).toBe('unknown');
    }
  });

  it('two lines of one writer that have changed places', async () => {
    const events = passingHistory().finish();
    const second = events[1];
    const third = events[2];
    if (!second || !third) throw new Error('too short');
    const judged = await check([...events.slice(0, 1), third, second, ...events.slice(3)]);
    expect(judged).toMatchObject({ verdict: 'unknown' });
    expect(judged.damage.map(({ kind }) => kind)).toContain('moved');
  });

  it('a torn last line', async () => {
    const events = passingHistory().finish();
    const last = JSON.stringify(events.at(-1));
    const judged = await check([...events.slice(0, -1), last.slice(0, 30)], '');
    expect(judged.verdict).toBe('unknown');
    expect(judged.damage.map(({ kind }) => kind)).toEqual(['torn', 'no-end']);
  });

  it('two lines run together, with the line number', async () => {
    const events = passingHistory().finish();
    const lines = events.map((event) => JSON.stringify(event));
    const judged = await check([...lines.slice(0, 2), `${lines[2]}${lines[3]}`, ...lines.slice(4)]);
    expect(judged.verdict).toBe('unknown');
    expect(judged.damage).toContainEqual({
      kind: 'unreadable',
      line: 3,
      text: 'two lines have run together',
    });
  });

  it('no end', async () => {
    const judged = await check(passingHistory().events);
    expect(judged).toMatchObject({ verdict: 'unknown', damage: [{ kind: 'no-end' }] });
  });

  it('a line after the end', async () => {
    const story = passingHistory();
    story.finish();
    story.line('c1', { type: 'stopped', pid: 1 });
    expect((await check(story.events)).damage.map(({ kind }) => kind)).toContain('after-end');
  });

  it('a newer version, which it refuses', async () => {
    const [begin, ...events] = passingHistory().finish();
    await expect(check([{ ...begin, version: 3 } as HistoryEvent, ...events])).rejects.toThrow(
      'the history has version 3 of its format, and this release reads up to 2',
    );
  });

  it('fields of the wrong kind, and lines of an unknown type', async () => {
    const events = passingHistory().finish();
    for (const bad of [
      '{"writer":"c1","incarnation":1,"seq":1,"at":1,"type":"toString"}',
      '{"writer":"c1","incarnation":1,"seq":1,"at":"now","type":"enter","op":1,"key":"k"}',
      'null',
      '[]',
      '7',
    ]) {
      expect((await check([...events.slice(0, 1), bad, ...events.slice(1)])).verdict, bad).toBe(
        'unknown',
      );
    }
  });

  it('cannot invent an overlap: a lost exit is no long hold', async () => {
    const events = new HistoryBuilder()
      .acquireAndEnter('c1')
      .refused('c2')
      .exitAndRelease('c1')
      .turn('c2')
      .turn('c1')
      .finish();
    const exit = events.findIndex(({ type }) => type === 'exit');
    expect(await check(without(events, exit))).toMatchObject({
      verdict: 'unknown',
      violations: [],
    });
  });

  it('does not hide a violation that stands in what is left', async () => {
    expect(await check(splitBrain().events)).toMatchObject({ verdict: 'violated', exitCode: 1 });
  });
});

describe('what keeps a run from counting', () => {
  it('an unproved fault: inconclusive, also where the expected violation appeared', async () => {
    const expectation: Expectation = {
      kind: 'violations',
      required: [{ check: 'mutual-exclusion' }],
      allowed: [],
    };
    const story = splitBrain(expectation)
      .fault('kill', 'inject')
      .fault('kill', 'unproved', { detail: 'still answers' });
    const judged = await check(story.finish());
    expect(judged).toMatchObject({ verdict: 'inconclusive', exitCode: 3 });
    expect(judged.doubts.join()).toContain('still answers');
  });

  it('an unproved fault does not excuse a violation that nobody expected', async () => {
    expect(await check(splitBrain().fault('kill', 'unproved').finish())).toMatchObject({
      verdict: 'violated',
      exitCode: 1,
    });
  });

  it('a moment that never came', async () => {
    const story = passingHistory().line('nemesis', {
      type: 'milestone',
      step: 'kill',
      what: 'missed',
      detail: 'nobody entered',
    });
    expect(await check(story.finish())).toMatchObject({ verdict: 'inconclusive', exitCode: 3 });
  });

  it('a moment that never came because the lock stood still is no doubt: the lock was unavailable', async () => {
    const story = passingHistory();
    for (let second = 0; second < 8; second += 1) story.wait(1_000).refused('c2');
    story.line('nemesis', {
      type: 'milestone',
      step: 'turns',
      what: 'missed',
      detail: 'nobody left',
    });
    expect(await check(story.turn('c2').finish())).toMatchObject({
      verdict: 'unavailable',
      exitCode: 2,
      doubts: [],
    });
  });

  it('where a lock is expected to be unavailable, a fault must have come first', async () => {
    const stalled = (story: HistoryBuilder): HistoryBuilder => {
      for (let second = 0; second < 8; second += 1) story.wait(1_000).refused('c2');
      return story
        .line('nemesis', {
          type: 'milestone',
          step: 'turns',
          what: 'missed',
          detail: 'nobody left',
        })
        .turn('c2');
    };
    const expected = parseExpect('unavailable');
    expect(await check(stalled(passingHistory()).finish(), '\n', expected)).toMatchObject({
      verdict: 'inconclusive',
      exitCode: 3,
    });
    const faulty = new HistoryBuilder({ nodes: ['redis-1', 'redis-2', 'redis-3'] })
      .acquireAndEnter('c1')
      .refused('c2');
    faulty.fault('kill', 'inject').fault('kill', 'proved').exitAndRelease('c1');
    expect(await check(stalled(faulty).finish(), '\n', expected)).toMatchObject({
      verdict: 'unavailable',
      exitCode: 0,
    });
  });

  it('a violation that is expected counts only where every moment came, whatever kept it', async () => {
    const story = splitBrain({
      kind: 'violations',
      required: [{ check: 'mutual-exclusion' }],
      allowed: [],
    }).fault('kill', 'inject', {
      nodes: [],
    });
    for (let second = 0; second < 8; second += 1) story.wait(1_000).refused('c2');
    story.line('nemesis', {
      type: 'milestone',
      step: 'turns',
      what: 'missed',
      detail: 'nobody left',
    });
    expect(await check(story.turn('c2').finish())).toMatchObject({
      verdict: 'inconclusive',
      exitCode: 3,
    });
  });

  it('a fault that was not healed', async () => {
    expect(await check(passingHistory().fault('cut', 'unhealed').finish())).toMatchObject({
      verdict: 'inconclusive',
    });
  });

  it('no contention', async () => {
    expect(await check(new HistoryBuilder().turn('c1').finish())).toMatchObject({
      verdict: 'inconclusive',
      exitCode: 3,
    });
  });
});

describe('thresholds', () => {
  it('one that is missed is exit 2, also where a violation came out as expected', async () => {
    const expectation: Expectation = {
      kind: 'violations',
      required: [{ check: 'mutual-exclusion' }],
      allowed: [],
    };
    const story = new HistoryBuilder({ expectation, thresholds: ['left.min > 2 s'] })
      .acquireAndEnter('c1')
      .refused('c2')
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    const judged = await check(story.finish());
    expect(judged).toMatchObject({ verdict: 'violated', asExpected: false, exitCode: 2 });
    expect(judged.outcome.join(' ')).toContain('A threshold was missed: left.min > 2 s: it was');
  });

  it.each([
    // c1 overruns for 200 ms without a lost signal; the node that was cut off is healed 300 ms
    // before the next grant.
    ['lost.max < 9 s', 'lost.max < 9 s: a holder was never told.'],
    ['recovery.max < 400 ms', ''],
    ['recovery.max < 100 ms', /^recovery.max < 100 ms: it was 3\d\d ms\.$/],
    ['ungranted.max < 2 s', ''],
    ['ungranted.max < 200 ms', /it was 1\.5 s/],
    ['left.min > 900 ms', ''],
    ['left.min > 2 s', /it was (1\.0 s|99\d ms)/],
    ['rate > 0.5 /s', ''],
    ['rate > 900 /s', /it was [\d.]+ a second/],
  ] as const)('limits what other checks measure: %s', async (threshold, missed) => {
    const story = new HistoryBuilder({ thresholds: [threshold] })
      .acquireAndEnter('c1')
      .refused('c2')
      .wait(1_200)
      .exitAndRelease('c1');
    const events = story
      .fault('cut', 'inject')
      .fault('cut', 'healed')
      .refused('c2')
      .wait(300)
      .turn('c2')
      .finish();
    const { checks } = await check(events);
    const found = checks
      .find(({ name }) => name === 'thresholds')
      ?.findings.map(({ text }) => text);
    expect(found).toEqual(missed === '' ? [] : [expect.stringMatching(missed)]);
  });
});

describe('expectations', () => {
  const missedRecovery = () =>
    passingHistory()
      .line('nemesis', {
        type: 'milestone',
        step: 'recovery',
        what: 'missed',
        detail: '0 of 2 grants',
      })
      .finish();

  it('unavailable is exit 2, and 0 where expected', async () => {
    expect(await check(missedRecovery())).toMatchObject({ verdict: 'unavailable', exitCode: 2 });
    expect(await check(missedRecovery(), '\n', parseExpect('unavailable'))).toMatchObject({
      asExpected: true,
      exitCode: 0,
    });
  });

  it('any takes each of the three, and not inconclusive', async () => {
    for (const events of [passingHistory().finish(), splitBrain().finish(), missedRecovery()]) {
      expect((await check(events, '\n', parseExpect('any'))).exitCode).toBe(0);
    }
    expect(
      (await check(new HistoryBuilder().turn('c1').finish(), '\n', parseExpect('any'))).exitCode,
    ).toBe(3);
  });

  it('what was expected and did not appear is exit 3', async () => {
    expect(await check(passingHistory().finish(), '\n', parseExpect('violated'))).toMatchObject({
      verdict: 'holds',
      exitCode: 3,
    });
    expect(
      await check(splitBrain().finish(), '\n', parseExpect('violated:mutual-exclusion:overrun')),
    ).toMatchObject({
      verdict: 'violated',
      exitCode: 1,
    });
  });

  it('violated takes any safety violation', async () => {
    expect((await check(splitBrain().finish(), '\n', parseExpect('violated'))).exitCode).toBe(0);
    expect(
      (
        await check(
          splitBrain().finish(),
          '\n',
          parseExpect('violated:mutual-exclusion:split-brain'),
        )
      ).exitCode,
    ).toBe(0);
  });

  it('a loss inside an overlap that does not count counts no more than that', async () => {
    // c1 overruns, and nothing was done to it: the machine was too slow.
    const story = new HistoryBuilder({ ttl: 1_000 })
      .acquireAndEnter('c1')
      .read('c1', '')
      .refused('c2')
      .wait(1_500)
      .acquireAndEnter('c2')
      .read('c2', '')
      .write('c2', 'b', '', '')
      .write('c1', 'a', '', 'b')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(await check(story.finish())).toMatchObject({
      verdict: 'inconclusive',
      exitCode: 3,
      violations: [],
    });
  });

  it('a loss inside an expected overlap belongs to it, one outside does not', async () => {
    const expected = parseExpect('violated:mutual-exclusion:split-brain');
    const inside = new HistoryBuilder()
      .acquireAndEnter('c1')
      .read('c1', '')
      .refused('c3')
      .acquireAndEnter('c2')
      .read('c2', '')
      .write('c2', 'b', '', '')
      .write('c1', 'a', '', 'b')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(await check(inside.finish(), '\n', expected)).toMatchObject({
      exitCode: 0,
      violations: ['mutual-exclusion:split-brain', 'ledger'],
    });
    const outside = splitBrain()
      .acquireAndEnter('c1')
      .write('c1', 'x', '', '')
      .exitAndRelease('c1')
      .acquireAndEnter('c2')
      .write('c2', 'y', '', 'x')
      .exitAndRelease('c2');
    expect(await check(outside.finish(), '\n', expected)).toMatchObject({ exitCode: 1 });
  });
});
