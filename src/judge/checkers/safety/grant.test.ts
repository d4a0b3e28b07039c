import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import { millisToNanos } from '../../../model/time.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { grantCheck } from './grant.ts';

const check = (story: HistoryBuilder) => runChecker(grantCheck, story.finish(), { ttl: 1_000 });

describe('grant', () => {
  it('passes with the least time left, the lock’s own claim included', () => {
    const story = new HistoryBuilder()
      .acquire('c1', { took: 100, until: millisToNanos(502) })
      .acquire('c2', { took: 300 });
    // c1: invoke at 2 ms, ok at 103 ms, claims until 502 ms
    expect(check(story)).toMatchObject({ verdict: 'pass', measured: { value: '399 ms' } });
  });

  it('informs where grants do not end by themselves, and where there was none', () => {
    expect(check(new HistoryBuilder().refused('c1'))).toMatchObject({
      verdict: 'info',
      measured: { value: 'not known' },
    });
    expect(
      runChecker(grantCheck, new HistoryBuilder({ ttl: null }).turn('c1').finish(), {}).verdict,
    ).toBe('info');
  });

  it('fails where the lease had ended at the ok', () => {
    expect(check(new HistoryBuilder().acquire('c1', { took: 1_200 }))).toMatchObject({
      verdict: 'fail',
      values: { bad: 1 },
    });
  });

  it('tells the least time left at the end of work: less than none where a holder overran', () => {
    const { values } = check(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .wait(600)
        .exitAndRelease('c1')
        .acquireAndEnter('c2')
        .wait(1_200)
        .exitAndRelease('c2'),
    );
    expect(values['leastLeftAtExitMillis']).toBeLessThan(-190);
    expect(values['leastLeftAtExitMillis']).toBeGreaterThan(-220);
  });

  it('counts from the winning attempt where the lock says when it began', () => {
    expect(
      check(new HistoryBuilder().acquire('c1', { took: 1_200, start: millisToNanos(1_100) }))
        .verdict,
    ).toBe('pass');
  });

  it('counts from when its key was set, where the lock does not say when it began and the key was seen', () => {
    const retried = (pttl: number, start?: number) =>
      check(
        new HistoryBuilder()
          .acquire('c1', { took: 3_000, ...(start !== undefined && { start }) })
          .observed({ 'redis-1': 'c1' }, pttl),
      ).verdict;
    expect(retried(995)).toBe('pass');
    expect(retried(995, millisToNanos(3))).toBe('fail');
  });

  it('fails where the lock claims more than the ttl', () => {
    expect(
      check(new HistoryBuilder().acquire('c1', { until: millisToNanos(5_002) })),
    ).toMatchObject({
      verdict: 'fail',
      measured: { what: '1 of 1 claimed for too long', value: 'by up to 4.0 s' },
    });
  });

  it('does not charge the lock where its process was stopped after the replies had come', () => {
    const story = new HistoryBuilder();
    const op = story.invoke('c1', 'acquire');
    const seen = story.now;
    story.wait(3_000).line('c1', {
      type: 'gap',
      from: seen + millisToNanos(5),
      to: seen + millisToNanos(2_990),
      cpu: 0,
    });
    story.line('c1', {
      type: 'ok',
      op,
      f: 'acquire',
      key: KEY,
      token: 't',
      answers: [{ node: 'redis-1', said: 'granted', at: seen + millisToNanos(4) }],
    });
    expect(check(story)).toMatchObject({ verdict: 'info', values: { undetermined: 1 } });
  });

  describe('where the process was stopped between invoke and the first query', () => {
    /** invoked, stopped for 1.5 s, asked, answered, ok. */
    const stalled = (start?: number): HistoryBuilder => {
      const story = new HistoryBuilder();
      const op = story.invoke('c1', 'acquire');
      const invoked = story.now;
      story.wait(1_500).line('c1', { type: 'gap', from: invoked, to: story.now, cpu: 0 });
      const until = story.now + millisToNanos(900);
      const answers = [{ node: 'redis-1', said: 'granted', at: story.now }] as const;
      return story.line('c1', {
        type: 'ok',
        op,
        f: 'acquire',
        key: KEY,
        token: 't',
        until,
        ...(start !== undefined && { start: invoked + millisToNanos(start) }),
        answers,
      });
    };

    it('does not charge the lock: nobody knows when the attempt began', () => {
      expect(check(stalled())).toMatchObject({
        verdict: 'info',
        values: { bad: 0, undetermined: 1 },
      });
    });

    it('takes the start that the lock tells', () => {
      expect(check(stalled(1_490))).toMatchObject({
        verdict: 'pass',
        values: { bad: 0, undetermined: 0 },
      });
      expect(check(stalled(100))).toMatchObject({ verdict: 'fail' });
    });
  });

  it('allows for a stop too short to be seen, and for nothing where the lock tells its start', () => {
    const claimed = (over: number, start?: number) =>
      new HistoryBuilder().acquire('c1', {
        until: millisToNanos(1_002 + over),
        ...(start !== undefined && { start: millisToNanos(start) }),
      });
    expect(check(claimed(40)).verdict).toBe('pass');
    expect(check(claimed(70)).verdict).toBe('fail');
    expect(check(claimed(40, 2)).verdict).toBe('fail');
  });
});
