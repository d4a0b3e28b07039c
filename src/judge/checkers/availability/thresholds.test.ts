import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import { parseThreshold } from '../../../model/threshold.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { Distribution } from './distribution.ts';
import { thresholdsCheck } from './thresholds.ts';

const check = (story: HistoryBuilder, ...thresholds: readonly string[]) =>
  runChecker(thresholdsCheck, story.finish(), { thresholds });

const lost = (values: CheckResult['values']): CheckResult => ({
  name: 'lost-signal',
  verdict: 'info',
  measured: { what: '', value: '' },
  values,
  findings: [],
});

/** c1 is refused once and granted 400 ms after it had first asked. */
const late = (): HistoryBuilder => {
  const story = new HistoryBuilder();
  const op = story.invoke('c1', 'acquire');
  story.wait(100).line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'held' });
  return story.wait(300).turn('c1');
};

describe('thresholds', () => {
  it('informs where none is set', () => {
    expect(check(late())).toMatchObject({
      verdict: 'info',
      values: { waits: 1, successPercent: 50 },
    });
  });

  it('tells waits of each contender, and grants per second', () => {
    const { by, values } = check(late().wait(1_000).turn('c2').wait(1_000).turn('c2'));
    expect(by?.['c1']?.['p95Millis']).toBeGreaterThanOrEqual(400);
    expect(by?.['c2']).toMatchObject({ waits: 2 });
    expect(by?.['c2']?.['maxMillis']).toBeLessThan(10);
    expect(values['grantsPerSecond']).toBeCloseTo(1, 0);
  });

  it('counts a wait from the first attempt, and judges it by the limit', () => {
    expect(check(late(), 'wait.p99 < 500 ms')).toMatchObject({ verdict: 'pass' });
    expect(check(late(), 'wait.p99 < 300 ms')).toMatchObject({
      verdict: 'fail',
      findings: [{ text: expect.stringMatching(/wait.p99 < 300 ms: it was 4\d\d ms/) }],
    });
    expect(check(late(), 'success > 60 %', 'wait.max < 1 s')).toMatchObject({
      verdict: 'fail',
      measured: { value: '1 of 2 missed' },
    });
  });

  it('counts whoever still waits once it has waited for longer than the others', () => {
    const story = late();
    story.invoke('c2', 'acquire');
    story.wait(5_000).turn('c1');
    expect(check(story, 'wait.max < 1 s').verdict).toBe('fail');
  });

  it('compares with what was measured, and not with what is shown of it', () => {
    const slow = new HistoryBuilder().turn('c1').wait(16_000).turn('c1');
    expect(check(slow, 'rate > 0.09 /s')).toMatchObject({
      verdict: 'fail',
      values: { grantsPerSecond: 0.1 },
    });
  });

  it('counts who was told to finish while it waited, and not the time at a gate', () => {
    const keptWaiting = new HistoryBuilder()
      .turn('c1')
      .refused('c2')
      .line('c2', { type: 'gate', gate: 'acquire', state: 'waiting' });
    expect(
      check(keptWaiting.wait(5_000).line('c2', { type: 'stopped', pid: 2 })).values['maxMillis'],
    ).toBeLessThan(10);
    const held = new HistoryBuilder()
      .turn('c1')
      .refused('c2')
      .wait(5_000)
      .line('c2', { type: 'gate', gate: 'acquire', state: 'waiting' });
    expect(check(held.turn('c2')).values['maxMillis']).toBeGreaterThan(4_900);
    const waiting = new HistoryBuilder()
      .turn('c1')
      .refused('c2')
      .wait(5_000)
      .line('c2', { type: 'stopped', pid: 2 });
    expect(check(waiting).values['maxMillis']).toBeGreaterThan(4_900);
  });

  it('counts everybody who still waits, as one that waits for no less', () => {
    const story = new HistoryBuilder().turn('c1').turn('c1');
    for (const name of ['c2', 'c3', 'c4', 'c5']) story.invoke(name, 'acquire');
    const { verdict, by } = check(story.wait(5_000).turn('c1'), 'wait.p50 < 1 s');
    expect(verdict).toBe('fail');
    for (const name of ['c2', 'c3', 'c4', 'c5']) {
      expect(by?.[name]?.['p50Millis'], name).toBeGreaterThanOrEqual(5_000);
    }
  });

  it('takes nobody for quick who has only just begun to wait', () => {
    const story = late();
    for (const name of ['c2', 'c3', 'c4']) story.invoke(name, 'acquire');
    expect(check(story, 'wait.p50 < 300 ms').verdict).toBe('fail');
  });

  it('neither keeps nor misses a limit on what did not happen', () => {
    for (const limit of [
      'wait.p99 < 1 s',
      'rate > 0.01 /s',
      'lost.max < 1 s',
      'recovery.max < 1 s',
    ]) {
      expect([limit, check(new HistoryBuilder(), limit)]).toMatchObject([
        limit,
        { verdict: 'info', measured: { value: '1 threshold, nothing to measure' } },
      ]);
    }
    expect(check(late(), 'wait.p99 < 9 s', 'lost.max < 1 s').measured.value).toBe(
      '1 limit kept, 1 with nothing to measure',
    );
    expect(check(late(), 'wait.p99 < 9 ms', 'lost.max < 1 s').measured.value).toBe(
      '1 of 2 missed, 1 with nothing to measure',
    );
  });

  it('limits how long a holder was not told that it had lost the lock: never is more than any limit', () => {
    const limited = (values: CheckResult['values']) =>
      runChecker(thresholdsCheck, late().finish(), { thresholds: ['lost.max < 1 s'] }, [
        lost(values),
      ]).verdict;
    expect(
      [
        { never: 0, longestMillis: 20 },
        { never: 1, longestMillis: 20 },
        { never: 0, longestMillis: null },
      ].map(limited),
    ).toEqual(['pass', 'fail', 'info']);
  });

  it('misses a rate where all asked in vain', () => {
    expect(check(new HistoryBuilder().refused('c1'), 'rate > 0.01 /s').verdict).toBe('fail');
  });
});

describe('parseThreshold', () => {
  it('reads units', () => {
    expect(parseThreshold('wait.p99<2 s')).toMatchObject({
      metric: 'wait.p99',
      below: true,
      limit: 2_000,
    });
    expect(parseThreshold('success > 12.5 %')).toMatchObject({ below: false, limit: 12.5 });
    expect(parseThreshold('rate > 5 /s')).toMatchObject({ metric: 'rate', limit: 5 });
  });

  it.each([
    '',
    'wait.p99',
    'wait.p99 < 5',
    'wait.p99 < 5 %',
    'success > 5 ms',
    'speed > 5 ms',
    'toString > 5 ms',
    'rate > 5 %',
    'wait.p99 = 5 ms',
  ])('refuses "%s"', (text) => {
    expect(() => parseThreshold(text)).toThrow(/cannot be read/);
  });
});

describe('Distribution', () => {
  it('gives quantiles to one per cent, and the exact maximum', () => {
    const all = new Distribution();
    for (let value = 1; value <= 1_000; value += 1) all.add(value);
    expect(all.quantile(0.5)).toBeGreaterThan(494);
    expect(all.quantile(0.5)).toBeLessThan(506);
    expect(all.quantile(0.99)).toBeGreaterThan(979);
    expect(all.quantile(0.99)).toBeLessThan(1_000.1);
    expect(all.max).toBe(1_000);
    expect(new Distribution().quantile(0.5)).toBeUndefined();
  });
});
