import { describe, expect, it } from 'vitest';
import { HistoryBuilder } from '../../../history/history-builder.fixture.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { continuityCheck } from './continuity.ts';

const check = (story: HistoryBuilder) =>
  runChecker(continuityCheck, story.finish(), { topology: 'single', ttl: 1_000 });

describe('continuity', () => {
  it('passes where a lease that nobody took is extended', () => {
    const result = check(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .refused('c2')
        .extend('c1')
        .exitAndRelease('c1')
        .acquireAndEnter('c2')
        .extend('c2')
        .exitAndRelease('c2'),
    );
    expect(result).toMatchObject({ verdict: 'pass', values: { extensions: 2, bridged: 0 } });
  });

  it('fails where another was inside before the extension was sent', () => {
    const result = check(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .wait(1_100)
        .acquireAndEnter('c2')
        .exitAndRelease('c2')
        .extend('c1'),
    );
    expect(result).toMatchObject({ verdict: 'fail', values: { bridged: 1 } });
    expect(result.findings[0]).toMatchObject({
      text: "c1's extension of lock:orders succeeded, though c2 had held it since it was granted.",
      contenders: ['c1', 'c2'],
      lines: [3, 7, 12],
    });
  });

  it.each([
    [1, 'pass'],
    [2, 'fail'],
  ])(
    'after another was inside, %i reported renewals are a %s: the first report may be late',
    (reports, verdict) => {
      const story = new HistoryBuilder()
        .acquireAndEnter('c1')
        .wait(1_100)
        .acquireAndEnter('c2')
        .exitAndRelease('c2');
      for (let count = 0; count < reports; count += 1) story.extend('c1', 'ok', { reported: true });
      expect(check(story).verdict).toBe(verdict);
    },
  );

  it('fails where the key was seen, and then was on no node', () => {
    const result = check(
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .observed({ 'redis-1': 'c1' })
        .observed({ 'redis-1': null })
        .extend('c1'),
    );
    expect(result.findings[0]?.text).toContain('though the key was gone from every node');
  });

  it.each<[string, HistoryBuilder]>([
    [
      'its extension was refused',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .wait(1_100)
        .acquireAndEnter('c2')
        .extend('c1', 'fail'),
    ],
    [
      'its extension has no answer',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .wait(1_100)
        .acquireAndEnter('c2')
        .extend('c1', 'info'),
    ],
    [
      'the other had been granted before',
      new HistoryBuilder().acquireAndEnter('c2').wait(1_100).acquireAndEnter('c1').extend('c1'),
    ],
    [
      'the other had been granted before, and entered only now',
      new HistoryBuilder().acquire('c2').wait(1_100).acquireAndEnter('c1').enter('c2').extend('c1'),
    ],
    [
      'a node did not answer',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .observed({ a: 'c1' })
        .observed({ a: { error: 'no' } })
        .extend('c1'),
    ],
    [
      'one node still has it',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .observed({ a: 'c1', b: 'c1' })
        .observed({ a: null, b: 'c1' })
        .extend('c1'),
    ],
    [
      'its value was never seen, so that its absence means nothing',
      new HistoryBuilder().acquireAndEnter('c1').observed({ a: 'hash' }).extend('c1'),
    ],
    [
      'the key was gone of an earlier grant',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .observed({ a: 'c1' })
        .exitAndRelease('c1')
        .observed({ a: null })
        .acquireAndEnter('c1')
        .extend('c1'),
    ],
  ])('says nothing where %s', (_, story) => {
    expect(check(story).verdict).not.toBe('fail');
  });

  it('does not decide whose turn it was where the other entered while the extension was under way', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1');
    const op = story.invoke('c1', 'extend', { token: 'c1' });
    story.acquireAndEnter('c2').line('c1', { type: 'ok', op, f: 'extend', key: 'lock:orders' });
    expect(check(story).verdict).toBe('pass');
  });

  it('informs where nothing was extended', () => {
    expect(check(new HistoryBuilder().turn('c1')).verdict).toBe('info');
  });
});
