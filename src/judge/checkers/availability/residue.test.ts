import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { residueCheck } from './residue.ts';

const check = (story: HistoryBuilder, topology: 'independent' | 'sentinel' = 'independent') =>
  runChecker(residueCheck, story.finish(), { topology });

const left = (story: HistoryBuilder) => story.turn('c1').wait(600).observed({ 'redis-1': 'c1' });

describe('residue', () => {
  it('passes where what is there belongs to a holder, or was released less than half a second ago', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(800)
      .observed({ 'redis-1': 'c1' })
      .exitAndRelease('c1')
      .wait(400)
      .observed({ 'redis-1': 'c1' });
    expect(check(story)).toMatchObject({ verdict: 'pass', values: { left: 0 } });
  });

  it('does not blame the lock for a key while the machine hardly ran the proxy', () => {
    const story = new HistoryBuilder().turn('c1').wait(600);
    story
      .line('tap', { type: 'gap', from: story.now - 400e6, to: story.now, cpu: 0 })
      .observed({ 'redis-1': 'c1' });
    expect(check(story).values).toMatchObject({ left: 0 });
  });

  it('takes no key for left behind that stays when the lock is free', () => {
    const story = left(new HistoryBuilder())
      .observed({ 'redis-1': 'nobody' })
      .wait(600)
      .observed({ 'redis-1': 'nobody' })
      .finish();
    const result = runChecker(residueCheck, story, { topology: 'single', staysWhenFree: true });
    expect(result).toMatchObject({ verdict: 'info', findings: [] });
  });

  it('finds a key half a second after its owner has released it, once for each node', () => {
    const result = check(
      left(new HistoryBuilder()).wait(10).observed({ 'redis-1': 'c1', 'redis-2': 'c1' }, 300),
    );
    expect(result).toMatchObject({ verdict: 'fail', values: { left: 2, withoutTtl: 0 } });
    expect(result.findings[0]?.text).toMatch(
      /^lock:orders on redis-1 was still there 6\d\d ms after c1 had finished with the lock\.$/,
    );
  });

  it('asks the primary where others copy it: these may be late', () => {
    const late = (
      nodes: Readonly<Record<string, string>>,
      missing: Readonly<Record<string, null>>,
    ): HistoryBuilder => {
      const story = new HistoryBuilder()
        .acquireAndEnter('c1', { nodes: ['redis-1'] })
        .exitAndRelease('c1')
        .wait(600);
      const there = Object.fromEntries(
        Object.entries(nodes).map(([node, value]) => [node, { value, pttl: 900 }]),
      );
      return story.line('conductor', {
        type: 'observed',
        on: 'end',
        key: KEY,
        from: story.now,
        nodes: { ...there, ...missing },
      });
    };
    // redis-1 gave the grant.
    expect(check(late({ 'redis-2': 'c1' }, { 'redis-1': null }), 'sentinel').values).toMatchObject({
      left: 0,
    });
    expect(check(late({ 'redis-1': 'c1' }, { 'redis-2': null }), 'sentinel').values).toMatchObject({
      left: 1,
    });
    expect(check(late({ 'redis-2': 'c1' }, { 'redis-1': null })).values).toMatchObject({ left: 1 });
  });

  it('finds what a refused attempt has left', () => {
    const story = new HistoryBuilder();
    const op = story.invoke('c1', 'acquire');
    story
      .observed({ 'redis-1': 'ghost' })
      .line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'no majority' });
    expect(check(story.wait(600).observed({ 'redis-1': 'ghost' })).findings[0]?.text).toContain(
      'No instance was granted it',
    );
  });

  it('does not blame one that goes on waiting inside its lock, and finds what that has left when it gives up', () => {
    const tries = (...each: readonly ('waits' | 'gives up')[]): HistoryBuilder => {
      const story = new HistoryBuilder();
      for (const then of each) {
        const op = story.invoke('c1', 'acquire');
        story.observed({ 'redis-1': 'x' });
        story.line('c1', {
          type: 'fail',
          op,
          f: 'acquire',
          key: KEY,
          reason: 'no majority',
          ...(then === 'waits' && { waits: true }),
        });
        story.observed({ 'redis-1': 'x' }).wait(600);
      }
      return story.observed({ 'redis-1': 'x' });
    };
    expect(check(tries('waits', 'waits')).verdict).toBe('pass');
    expect(check(tries('waits', 'gives up')).verdict).toBe('fail');
  });

  it('waits for the attempt that may be its owner', () => {
    const story = new HistoryBuilder();
    story.invoke('c1', 'acquire');
    expect(
      check(story.observed({ 'redis-1': 'x' }).wait(900).observed({ 'redis-1': 'x' })).verdict,
    ).toBe('pass');
  });

  it('finds a key without a TTL at the end, and says whose it may be', () => {
    const story = new HistoryBuilder();
    story.invoke('c1', 'acquire');
    const result = check(story.death('c1').wait(600).observed({ 'redis-1': 'x' }, -1));
    expect(result).toMatchObject({ verdict: 'fail', values: { left: 1, withoutTtl: 1 } });
    expect(result.findings[0]?.text).toBe(
      'lock:orders on redis-1 has no expiry and is never freed. c1 left it behind.',
    );
  });

  it('finds a key without a TTL of whichever lock was looked at last', () => {
    const looked = (
      ...looks: readonly (readonly [key: string, value: string | null])[]
    ): HistoryBuilder => {
      const story = new HistoryBuilder().turn('c1', 'lock:a').turn('c1', 'lock:b').wait(600);
      for (const [key, value] of looks) {
        story.line('conductor', {
          type: 'observed',
          on: 'end',
          key,
          from: story.now,
          nodes: { 'redis-1': value === null ? null : { value, pttl: -1 } },
        });
      }
      return story;
    };
    expect(check(looked(['lock:a', 'x'], ['lock:b', null]))).toMatchObject({
      verdict: 'fail',
      values: { left: 1, withoutTtl: 1 },
    });
    expect(check(looked(['lock:a', 'x'], ['lock:b', 'x'])).values).toMatchObject({
      left: 2,
      withoutTtl: 2,
    });
    expect(check(looked(['lock:a', 'x'], ['lock:b', null], ['lock:a', null])).values).toMatchObject(
      { withoutTtl: 0 },
    );
  });

  it('does not know what became of a key without a TTL that was released after the last look at it', () => {
    const story = new HistoryBuilder({ ttl: null })
      .acquireAndEnter('c1')
      .observed({ 'redis-1': 'c1' }, -1);
    expect(check(story.exitAndRelease('c1')).verdict).toBe('pass');
  });

  it('finds each of several keys that one contender has done with, also where it writes the same value into all', () => {
    const both = (token: (key: string) => string): HistoryBuilder => {
      const story = new HistoryBuilder();
      for (const key of ['lock:a', KEY]) story.acquireAndEnter('c1', { key, token: token(key) });
      story
        .exitAndRelease('c1', 'lock:a')
        .exitAndRelease('c1')
        .wait(600)
        .observed({ 'redis-1': token(KEY) });
      const nodes = { 'redis-1': { value: token('lock:a'), pttl: 900 } };
      return story.line('conductor', {
        type: 'observed',
        on: 'end',
        key: 'lock:a',
        from: story.now,
        nodes,
      });
    };
    expect(check(both(() => 'c1')).values).toMatchObject({ left: 2 });
    const story = new HistoryBuilder()
      .acquireAndEnter('c1', { token: 'one' })
      .acquireAndEnter('c1', { key: 'lock:b', token: 'two' });
    story.exit('c1');
    for (const [key, token] of [[KEY, 'one'] as const, ['lock:b', 'two'] as const]) {
      const op = story.invoke('c1', 'release', { key, token });
      story.line('c1', { type: 'ok', op, f: 'release', key });
    }
    expect(check(story.wait(600).observed({ 'redis-1': 'one' })).values).toMatchObject({ left: 1 });
  });

  it.each<[string, HistoryBuilder, 'independent' | 'sentinel']>([
    [
      'one that writes the same value into all its keys, and has done with another of them',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .acquireAndEnter('c1', { key: 'lock:b' })
        .exitAndRelease('c1', 'lock:b')
        .wait(600)
        .observed({ 'redis-1': 'c1' }),
      'independent',
    ],
    [
      'one that was refused because it is inside itself',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .refused('c1')
        .wait(600)
        .observed({ 'redis-1': 'c1' }),
      'independent',
    ],
    [
      'one whose release of an earlier grant was answered late',
      (() => {
        const s = new HistoryBuilder()
          .acquireAndEnter('c1', { token: 'one' })
          .exit('c1')
          .acquireAndEnter('c1', { token: 'two' });
        const op = s.invoke('c1', 'release', { token: 'one' });
        return s
          .line('c1', { type: 'ok', op, f: 'release', key: KEY })
          .wait(600)
          .observed({ 'redis-1': 'two' });
      })(),
      'independent',
    ],
    [
      'one that shares its value with another, who died inside',
      (() => {
        const s = new HistoryBuilder()
          .acquireAndEnter('c1', { token: '1' })
          .acquireAndEnter('c2', { token: '1' });
        s.exit('c2');
        const op = s.invoke('c2', 'release', { token: '1' });
        return s
          .line('c2', { type: 'ok', op, f: 'release', key: KEY })
          .death('c1')
          .wait(600)
          .observed({ 'redis-1': '1' });
      })(),
      'independent',
    ],
    [
      'a dead holder',
      new HistoryBuilder()
        .acquireAndEnter('c1')
        .death('c1')
        .wait(600)
        .observed({ 'redis-1': 'c1' }),
      'independent',
    ],
    [
      'one whose node a fault had',
      left(new HistoryBuilder().fault('f', 'inject'))
        .fault('f', 'healed')
        .wait(600)
        .observed({ 'redis-1': 'c1' }),
      'independent',
    ],
    [
      'one that asked for it, or gave it back, while a fault had its node, and was told so afterwards',
      (() => {
        const story = new HistoryBuilder().fault('f', 'inject').acquireAndEnter('c1').exit('c1');
        const op = story.invoke('c1', 'release');
        story.fault('f', 'healed').wait(10).line('c1', { type: 'ok', op, f: 'release', key: KEY });
        return story.wait(600).observed({ 'redis-1': 'c1' });
      })(),
      'independent',
    ],
    [
      'one that asked for it while a fault had its node, and has had it by another token since',
      (() => {
        const turn = (story: HistoryBuilder, token: string): HistoryBuilder => {
          story.acquireAndEnter('c1', { token }).exit('c1');
          const op = story.invoke('c1', 'release', { token });
          return story.line('c1', { type: 'ok', op, f: 'release', key: KEY });
        };
        const story = turn(new HistoryBuilder().fault('f', 'inject'), 'one').fault('f', 'healed');
        return turn(story, 'two').wait(600).observed({ 'redis-1': 'one' });
      })(),
      'independent',
    ],
    [
      'one that began to wait for it while a fault had its node, and got it afterwards',
      (() => {
        const story = new HistoryBuilder().fault('f', 'inject');
        const op = story.invoke('c1', 'acquire');
        story
          .line('c1', {
            type: 'fail',
            op,
            f: 'acquire',
            key: KEY,
            reason: 'no majority',
            waits: true,
          })
          .fault('f', 'healed');
        return left(story);
      })(),
      'independent',
    ],
    [
      'one whose client sends what it could not send before, once its node is back',
      (() => {
        const story = new HistoryBuilder()
          .fault('f', 'inject')
          .refused('c1')
          .fault('f', 'healed')
          .observed({ 'redis-1': null });
        return story.observed({ 'redis-1': 'ghost' }).wait(600).observed({ 'redis-1': 'ghost' });
      })(),
      'independent',
    ],
    [
      'one that has been granted it again',
      new HistoryBuilder().turn('c1').wait(600).acquireAndEnter('c1').observed({ 'redis-1': 'c1' }),
      'independent',
    ],
    [
      'one that is just acquiring again',
      (() => {
        const s = new HistoryBuilder().turn('c1').wait(600);
        s.invoke('c1', 'acquire');
        return s.observed({ 'redis-1': 'c1' });
      })(),
      'independent',
    ],
    [
      'one whose command waited in a node that stood still, and came to pass when that went on',
      (() => {
        const s = new HistoryBuilder().observed({}).fault('f', 'inject', { nodes: ['redis-1'] });
        const op = s.invoke('c1', 'acquire');
        s.line('c1', { type: 'info', op, f: 'acquire', key: KEY, reason: 'no answer' })
          .wait(1_000)
          .fault('f', 'healed', { nodes: ['redis-1'] });
        return s.observed({ 'redis-1': 'ghost' }).wait(600).observed({ 'redis-1': 'ghost' });
      })(),
      'independent',
    ],
    [
      'one that was refused another lock meanwhile',
      (() => {
        const s = new HistoryBuilder().acquireAndEnter('c1');
        const op = s.invoke('c1', 'acquire', { key: 'lock:b' });
        return s
          .line('c1', { type: 'fail', op, f: 'acquire', key: 'lock:b', reason: 'held' })
          .wait(600)
          .observed({ 'redis-1': 'c1' });
      })(),
      'independent',
    ],
    [
      'one whose token is that of another, who has done with it',
      (() => {
        const s = new HistoryBuilder()
          .acquireAndEnter('c2', { token: '1' })
          .exitAndRelease('c2')
          .acquireAndEnter('c1', { token: '1' })
          .refused('c2');
        return s.wait(600).observed({ 'redis-1': '1' });
      })(),
      'independent',
    ],
    [
      'a primary that was lost with its release',
      left(new HistoryBuilder().fault('f', 'inject', { nodes: ['redis-6'] })),
      'sentinel',
    ],
  ])('does not blame %s', (_, story, topology) => {
    expect(check(story, topology).values).toMatchObject({ left: 0 });
  });

  it('a fault of another node, or of a contender, is no excuse', () => {
    expect(
      check(left(new HistoryBuilder().fault('f', 'inject', { nodes: ['redis-2'] }))).verdict,
    ).toBe('fail');
    expect(
      check(
        left(new HistoryBuilder().fault('f', 'inject', { nodes: [], targets: ['c2'] })),
        'sentinel',
      ).verdict,
    ).toBe('fail');
  });

  it('informs where nobody looked', () => {
    expect(check(new HistoryBuilder().turn('c1')).verdict).toBe('info');
  });

  it('finds a key that a dead contender has left for longer than a lease', () => {
    const left = (pttl: number, after = 600): CheckResult => {
      const story = new HistoryBuilder({ ttl: 3_000 });
      story.invoke('c1', 'acquire');
      story.kill('c1').death('c1').wait(after).observed({ 'redis-1': 'its key' }, pttl);
      return runChecker(residueCheck, story.finish(), { topology: 'single', ttl: 3_000 });
    };
    expect(left(299_000)).toMatchObject({ verdict: 'fail', values: { left: 1 } });
    expect(left(299_000).findings[0]?.text).toBe(
      'c1 died while acquiring, and left lock:orders on redis-1 for 299 s: a lease is 3.0 s.',
    );
    expect(left(2_400).verdict).toBe('pass');
    expect(left(299_000, 100).verdict).toBe('pass');
  });

  describe('where a fault may have held up a query', () => {
    const TTL = 10_000;
    const judged = (story: HistoryBuilder) =>
      runChecker(residueCheck, story.finish(), { topology: 'single', ttl: TTL });
    /**
     * c1 asked and was not answered; the server is back since, and has a key that was set so long
     * ago.
     */
    const strayed = (story: HistoryBuilder, age = 3_000): HistoryBuilder => {
      const op = story.invoke('c1', 'acquire');
      const answers = [{ node: 'redis-1', said: 'timeout', at: story.now } as const];
      return story
        .line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'no answer', answers })
        .fault('kill', 'inject')
        .fault('kill', 'healed')
        .wait(4_000)
        .observed({ 'redis-1': 'late' }, TTL - age);
    };

    it('shows a key that nobody was granted, and does not count it', () => {
      const result = judged(
        strayed(new HistoryBuilder({ ttl: TTL })).observed({ 'redis-1': 'late' }, TTL - 3_001),
      );
      expect(result).toMatchObject({
        verdict: 'info',
        values: { left: 0, strays: 1 },
        measured: { value: '1 key never granted' },
      });
      expect(result.findings).toMatchObject([
        {
          counts: false,
          text: `${KEY} was on redis-1 for 4.0 s, and nobody was granted it.`,
        },
      ]);
    });

    it('takes no key for one that may be the next grant, or that its holder may have renewed by another value', () => {
      const asking = new HistoryBuilder({ ttl: TTL });
      asking.invoke('c2', 'acquire');
      expect(judged(strayed(asking)).verdict).toBe('pass');
      const holding = new HistoryBuilder({ ttl: TTL }).acquireAndEnter('c2');
      expect(judged(strayed(holding)).verdict).toBe('pass');
    });
  });
});
