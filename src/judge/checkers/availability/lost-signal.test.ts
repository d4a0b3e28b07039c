import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { lostSignalCheck } from './lost-signal.ts';

const check = (story: HistoryBuilder) => runChecker(lostSignalCheck, story.finish());

const overran = () => new HistoryBuilder().acquireAndEnter('c1').wait(1_200);

describe('lost-signal', () => {
  it('tells how long a holder went on before its extension was refused', () => {
    const result = check(
      overran().acquireAndEnter('c2').extend('c1', 'fail').exit('c1').exitAndRelease('c2'),
    );
    expect(result).toMatchObject({ verdict: 'info', values: { lost: 1, told: 1, never: 0 } });
    expect(result.values['longestMillis']).toBeGreaterThanOrEqual(200);
    expect(result.measured.value).toMatch(/^told within 2\d\d ms$/);
  });

  it('never is not zero', () => {
    const result = check(overran().acquireAndEnter('c2').exit('c1').exitAndRelease('c2'));
    expect(result).toMatchObject({
      verdict: 'info',
      values: { lost: 1, never: 1, longestMillis: null },
    });
    expect(result.findings[0]).toMatchObject({ counts: false, contenders: ['c1'] });
    expect(result.findings[0]?.text).toMatch(/without being told/);
  });

  it('an extension without an answer tells nothing', () => {
    expect(check(overran().extend('c1', 'info').wait(1_200).exit('c1')).values).toMatchObject({
      lost: 1,
      never: 1,
    });
  });

  it('forgets that an extension was refused once a later one has succeeded', () => {
    const back = () => new HistoryBuilder().acquireAndEnter('c1').extend('c1', 'fail').extend('c1');
    expect(check(back().wait(3_000).exit('c1')).values).toMatchObject({
      lost: 1,
      told: 0,
      never: 1,
    });
    const notified = check(back().wait(1_500).extend('c1', 'fail').exit('c1'));
    expect(notified.values).toMatchObject({ lost: 1, told: 1, never: 0 });
    expect(notified.values['longestMillis']).toBeGreaterThanOrEqual(500);
  });

  it('remembers that a holder was told of another, also where a later extension succeeds', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .acquireAndEnter('c2')
      .extend('c1', 'fail')
      .extend('c1')
      .exit('c1')
      .exitAndRelease('c2');
    expect(check(story).values).toMatchObject({ lost: 1, told: 1, never: 0 });
  });

  it('counts whoever was robbed with its lease still running', () => {
    const result = check(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .acquireAndEnter('c2')
        .exit('c1')
        .exitAndRelease('c2'),
    );
    expect(result.values).toMatchObject({ lost: 1, never: 1 });
  });

  it('counts whoever lost its key with its lease still running, and met nobody', () => {
    const story = new HistoryBuilder({ topology: 'single' })
      .acquireAndEnter('c1', { nodes: ['redis-1'] })
      .observed({ 'redis-1': 'c1' });
    const result = check(story.wait(100).observed({ 'redis-1': null }).wait(300).exit('c1'));
    expect(result.values).toMatchObject({ lost: 1, never: 1 });
    expect(result.findings[0]?.text).toMatch(/inside for another 30\d ms without being told/);
  });

  it('takes the word of a lock that says by itself that it is lost, and says where that came too early', () => {
    const leaves = (story: HistoryBuilder) =>
      story.line('c1', { type: 'exit', op: 1, key: KEY, lost: true });
    const notified = check(leaves(overran()));
    expect(notified.values).toMatchObject({ lost: 1, told: 1, never: 0, early: 0 });
    expect(notified.values['longestMillis']).toBeGreaterThanOrEqual(200);
    const early = check(leaves(new HistoryBuilder().acquireAndEnter('c1').wait(300)));
    expect(early.values).toMatchObject({ lost: 0, told: 0, early: 1 });
    expect(early.findings[0]?.text).toMatch(
      /^c1 was told that it had lost lock:orders 69\d ms before its lease ended\.$/,
    );
    expect(early.measured.value).toBe('1 notified before any loss');
  });

  it('has nothing to tell where nobody lost anything', () => {
    expect(
      check(new HistoryBuilder().turn('c1').acquireAndEnter('c2').extend('c2').wait(900).exit('c2'))
        .values,
    ).toMatchObject({
      lost: 0,
    });
  });
});
