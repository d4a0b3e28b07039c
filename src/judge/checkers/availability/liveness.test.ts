import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { Liveness } from './liveness.ts';

const check = (story: HistoryBuilder, topology = 'independent') =>
  runChecker(Liveness, story.finish(), {
    ttl: 1_000,
    topology,
    nodes: ['redis-1', 'redis-2', 'redis-3'],
  });

describe('liveness', () => {
  it('passes, and tells the first grant after a promotion', () => {
    const story = new HistoryBuilder()
      .turn('c1')
      .line('nemesis', {
        type: 'milestone',
        step: 'promotion',
        what: 'promoted',
        node: 'redis-7',
        detail: '',
      })
      .wait(97)
      .turn('c2');
    expect(check(story)).toMatchObject({
      verdict: 'pass',
      measured: { what: 'from promotion to the next grant', value: '99 ms' },
    });
  });

  it('says that it was the new primary that granted, and measures nothing where its promotion was seen too late', () => {
    const promoted = (story: HistoryBuilder): HistoryBuilder =>
      story.line('nemesis', {
        type: 'milestone',
        step: 'promotion',
        what: 'promoted',
        node: 'redis-7',
        detail: '',
      });
    const by = (story: HistoryBuilder, who: string, node: string): HistoryBuilder =>
      story
        .wait(90)
        .acquireAndEnter(who, { nodes: [node] })
        .exitAndRelease(who);
    // The old primary goes on granting for a while.
    const old = by(
      by(promoted(by(new HistoryBuilder(), 'c1', 'redis-6')), 'c2', 'redis-6'),
      'c1',
      'redis-7',
    );
    expect(check(old).measured).toEqual({
      what: 'from promotion to its first grant',
      value: '188 ms',
    });
    expect(
      check(by(promoted(new HistoryBuilder()), 'c1', 'redis-7'), 'etcd').measured,
    ).toMatchObject({
      what: 'from promotion to its first grant',
    });
    const late = by(
      promoted(by(by(new HistoryBuilder(), 'c1', 'redis-6'), 'c2', 'redis-7')),
      'c1',
      'redis-7',
    );
    expect(check(late)).toMatchObject({ values: { firstGrantAfterPromotionMillis: null } });
  });

  it('tells how soon after the last healing the lock worked again', () => {
    const story = new HistoryBuilder()
      .turn('c1')
      .fault('cut', 'inject')
      .fault('cut', 'healed')
      .turn('c2')
      .fault('kill', 'inject')
      .fault('kill', 'healed')
      .wait(250)
      .turn('c3');
    expect(check(story)).toMatchObject({
      verdict: 'pass',
      measured: { what: 'first grant after the last fault' },
    });
    expect(Number(check(story).values['firstGrantAfterHealingMillis'])).toBeGreaterThanOrEqual(250);
  });

  it('tells for each healing how soon the lock worked again', () => {
    const story = new HistoryBuilder()
      .turn('c1')
      .fault('cut', 'inject')
      .fault('cut', 'healed')
      .wait(40)
      .turn('c2')
      .fault('kill', 'inject')
      .fault('kill', 'healed')
      .wait(250)
      .turn('c3')
      .fault('last', 'inject')
      .fault('last', 'healed');
    const { by } = check(story);
    expect(by?.['cut']?.['firstGrantAfterHealingMillis']).toBeLessThan(60);
    expect(by?.['kill']?.['firstGrantAfterHealingMillis']).toBeGreaterThanOrEqual(250);
    expect(by?.['last']).toEqual({ firstGrantAfterHealingMillis: null });
  });

  it('informs where nobody was granted the lock', () => {
    expect(check(new HistoryBuilder().refused('c1')).verdict).toBe('info');
  });

  it('counts the wait for the first grant, and what others asked for in vain after the last, into the longest stretch without one', () => {
    const late = new HistoryBuilder().refused('c1').wait(700).turn('c1').wait(300).turn('c2');
    expect(check(late).values['longestWithoutGrantMillis']).toBeGreaterThanOrEqual(700);
    const stuck = new HistoryBuilder().turn('c1').wait(5_000).refused('c2').wait(900).refused('c2');
    expect(check(stuck).values['longestWithoutGrantMillis']).toBeGreaterThanOrEqual(900);
    expect(check(stuck).values['longestWithoutGrantMillis']).toBeLessThan(1_000);
    const died = new HistoryBuilder().turn('c1').refused('c2').death('c2').wait(9_000).turn('c1');
    expect(check(died).values['longestWithoutGrantMillis']).toBeLessThan(100);
  });

  it('measures how long nobody had the lock after a fault, while somebody wanted it', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').refused('c2').wait(5_000);
    story.fault('crash', 'inject', { fault: 'kill-contender', nodes: [], targets: ['c1'] });
    story.kill('c1').death('c1').wait(700).refused('c2').wait(200).turn('c2');
    story.wait(3_000).turn('c2');
    const { longestWithoutHolderMillis, leaseMillis } = check(story).values;
    expect(longestWithoutHolderMillis).toBeGreaterThanOrEqual(900);
    expect(longestWithoutHolderMillis).toBeLessThan(1_000);
    expect(leaseMillis).toBe(1_000);
  });

  it('blames nobody for what a dead one may have left, nor for the time in which an asker did not run', () => {
    const dying = new HistoryBuilder().acquireAndEnter('c1').death('c1');
    dying.line('nemesis', {
      type: 'milestone',
      step: 'recovery',
      what: 'missed',
      detail: '0 of 2 grants',
    });
    expect(check(dying)).toMatchObject({
      verdict: 'inconclusive',
      findings: [{ counts: false, why: expect.stringContaining('that died') }],
    });
    // Without a server it does not matter what a dead one has left.
    const down = new HistoryBuilder()
      .acquireAndEnter('c1')
      .death('c1')
      .fault('crash', 'inject', { nodes: ['redis-1', 'redis-2'] })
      .fault('crash', 'proved');
    const missed = {
      type: 'milestone',
      step: 'recovery',
      what: 'missed',
      detail: '0 of 2 grants',
    } as const;
    expect(check(down.line('nemesis', missed)).verdict).toBe('fail');
    const stopped = new HistoryBuilder();
    const op = stopped.invoke('c1', 'acquire');
    const from = stopped.now;
    stopped.wait(4_000).line('c1', { type: 'gap', from, to: stopped.now, cpu: 0 });
    stopped.line('c1', { type: 'ok', op, f: 'acquire', key: KEY, token: 'c1' });
    expect(check(stopped).verdict).toBe('pass');
  });

  describe('with the key of a session', () => {
    const missed = {
      type: 'milestone',
      step: 'recovery',
      what: 'missed',
      detail: '0 of 2 grants',
    } as const;
    const blocked = (cause: 'fault' | 'death' | 'nothing', pttl?: number) => {
      const nodes = { 'node-1': { value: 'a session', ...(pttl !== undefined && { pttl }) } };
      const story = new HistoryBuilder({ ttl: null })
        .turn('c1')
        .line('conductor', { type: 'observed', on: 'test', key: KEY, from: 0, nodes });
      if (cause === 'fault') {
        story
          .fault('hit', 'inject', { fault: 'refuse', targets: ['c1>node-1'], nodes: ['node-1'] })
          .fault('hit', 'healed', { fault: 'refuse' });
      }
      if (cause === 'death') story.death('c1');
      return story;
    };
    const verdictOf = (story: HistoryBuilder, begin: Partial<Begin>) =>
      runChecker(Liveness, story.finish(), { session: 6_000, nodes: ['node-1'], ...begin }).verdict;
    const verdictAfter = (
      wait: number,
      begin: Partial<Begin>,
      cause: 'fault' | 'death' | 'nothing' = 'fault',
      pttl?: number,
    ) => verdictOf(blocked(cause, pttl).wait(wait).line('nemesis', missed), begin);
    const zookeeper = { topology: 'zookeeper-single' };
    const consul = { topology: 'consul-single' };

    it.each(['fault', 'death'] as const)(
      'is excused for two sessions after a %s, and no longer',
      (cause) => {
        expect([11_000, 13_000].map((wait) => verdictAfter(wait, zookeeper, cause))).toEqual([
          'inconclusive',
          'fail',
        ]);
      },
    );

    it("adds the servers' lock delay: the recorded one, or else their default", () => {
      expect([26_000, 28_000].map((wait) => verdictAfter(wait, consul))).toEqual([
        'inconclusive',
        'fail',
      ]);
      expect(
        [45_000, 47_000].map((wait) => verdictAfter(wait, { ...consul, lockDelay: 40_000 })),
      ).toEqual(['inconclusive', 'fail']);
    });

    it('decides an excused miss by the second wait, which undoes no failure', () => {
      const recovered = { ...missed, what: 'recovered', detail: '2 more grants' } as const;
      const afterMiss = (cause: 'fault' | 'nothing') =>
        blocked(cause).wait(5_000).line('nemesis', missed);
      expect(
        verdictOf(afterMiss('fault').wait(6_000).turn('c2').line('nemesis', recovered), zookeeper),
      ).toBe('pass');
      expect(verdictOf(afterMiss('fault').wait(15_000).line('nemesis', missed), zookeeper)).toBe(
        'fail',
      );
      expect(
        verdictOf(
          afterMiss('nothing').wait(6_000).turn('c2').line('nemesis', recovered),
          zookeeper,
        ),
      ).toBe('fail');
    });

    it('has no excuse without a fault, or if the key never expires', () => {
      expect([verdictAfter(0, consul, 'nothing'), verdictAfter(0, consul, 'fault', -1)]).toEqual([
        'fail',
        'fail',
      ]);
    });
  });

  it('fails where the lock did not work again', () => {
    const story = new HistoryBuilder().turn('c1').line('nemesis', {
      type: 'milestone',
      step: 'recovery',
      what: 'missed',
      detail: '0 of 2 grants',
    });
    expect(check(story).verdict).toBe('fail');
  });

  it('speaks of no healing where nothing was broken', () => {
    const story = new HistoryBuilder().turn('c1').wait(29_000);
    const detail = '3 of 25 grants within 30000 ms after everything was healed';
    expect(
      check(story.line('nemesis', { type: 'milestone', step: 'recovery', what: 'missed', detail })),
    ).toMatchObject({
      measured: { what: 'working to the end', value: 'no' },
      findings: [
        { text: 'The lock stopped working, and no fault had hit it: 3 of 25 grants came in 30 s.' },
      ],
    });
  });

  it('does not say that a lock has stopped if it only missed its number of grants', () => {
    const story = new HistoryBuilder().turn('c1').wait(50).turn('c2').wait(50).turn('c1');
    const detail = '3 of 25 grants within 1000 ms after everything was healed';
    expect(
      check(story.line('nemesis', { type: 'milestone', step: 'recovery', what: 'missed', detail })),
    ).toMatchObject({
      verdict: 'fail',
      findings: [{ text: expect.stringContaining('worked to the end, but was slower') }],
    });
  });

  describe('where too few grants came after the faults', () => {
    const missed = (story: HistoryBuilder): HistoryBuilder =>
      story.line('nemesis', {
        type: 'milestone',
        step: 'recovery',
        what: 'missed',
        detail: '0 of 2 grants within 5000 ms after everything was healed',
      });
    /** c1 is inside for so long, and extends in time. */
    const inside = (story: HistoryBuilder, seconds: number): HistoryBuilder => {
      story.acquireAndEnter('c1');
      for (let second = 0; second < seconds; second += 1) {
        story.wait(900).extend('c1').refused('c2');
      }
      return story;
    };

    it('passes if somebody was inside with a running lease for most of that time', () => {
      expect(check(missed(inside(new HistoryBuilder(), 6)))).toMatchObject({
        verdict: 'pass',
        findings: [],
      });
      expect(
        check(
          missed(
            inside(
              new HistoryBuilder().fault('cut', 'inject').fault('cut', 'healed'),
              4,
            ).exitAndRelease('c1'),
          ),
        ),
      ).toMatchObject({
        verdict: 'pass',
      });
    });

    it('counts the time from the grant on, and not only from when its holder entered', () => {
      const story = new HistoryBuilder({ ttl: 9_000 })
        .fault('cut', 'healed')
        .acquire('c1')
        .wait(4_500)
        .enter('c1')
        .wait(400)
        .refused('c2');
      const result = runChecker(Liveness, missed(story).finish(), {
        ttl: 9_000,
        topology: 'independent',
        nodes: ['redis-1'],
      });
      expect(result).toMatchObject({ verdict: 'pass', findings: [] });
    });

    it('fails if nobody was for most of it, or whose lease had ended', () => {
      expect(
        check(
          missed(inside(new HistoryBuilder(), 2).exitAndRelease('c1').wait(2_900).refused('c2')),
        ).verdict,
      ).toBe('fail');
      expect(
        check(missed(new HistoryBuilder().acquireAndEnter('c1').wait(5_000).refused('c2'))).verdict,
      ).toBe('fail');
    });

    it('is inconclusive if the lock has neither granted nor extended anything since the last fault', () => {
      const story = inside(new HistoryBuilder({ ttl: 9_000 }), 1)
        .fault('cut', 'inject')
        .fault('cut', 'healed')
        .wait(5_000);
      const result = runChecker(Liveness, missed(story).finish(), {
        ttl: 9_000,
        topology: 'independent',
        nodes: ['redis-1'],
      });
      expect(result).toMatchObject({
        verdict: 'inconclusive',
        findings: [{ counts: false, why: expect.stringContaining('running lease') }],
      });
    });

    it('is inconclusive if its programs had been restarted once, and had only just asked for it', () => {
      const restarted = (story: HistoryBuilder, startsFor: number) => {
        story.death('c1').restart('c1').wait(startsFor).invoke('c1', 'acquire');
        return story;
      };
      const story = () =>
        new HistoryBuilder().turn('c1').fault('crash', 'inject').fault('crash', 'healed');
      expect(check(missed(restarted(story(), 4_500)))).toMatchObject({
        verdict: 'inconclusive',
        findings: [{ why: 'its programs had been restarted, and had only just asked for it' }],
      });
      expect(check(missed(restarted(story(), 2_000).wait(2_500))).verdict).toBe('fail');
      expect(check(missed(restarted(restarted(story(), 2_000), 2_000))).verdict).toBe('fail');
    });

    it('takes no step of the story for the recovery, whatever its name', () => {
      const detail = 'the moment of step "recovery" did not come within 10000 ms';
      expect(
        check(
          new HistoryBuilder()
            .turn('c1')
            .line('nemesis', { type: 'milestone', step: 'recovery', what: 'missed', detail }),
        ),
      ).toMatchObject({
        verdict: 'pass',
        findings: [],
      });
    });
  });

  it('fails for an attempt pending for over a lease and a backoff while nobody was inside', () => {
    const story = new HistoryBuilder();
    const op = story.invoke('c1', 'acquire');
    story.wait(6_500).line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'late' });
    expect(check(story)).toMatchObject({ verdict: 'fail', values: { standstills: 1 } });
  });

  it('lets an attempt wait for as long as another is inside', () => {
    const story = new HistoryBuilder().acquireAndEnter('c2');
    const op = story.invoke('c1', 'acquire');
    story
      .wait(8_000)
      .exitAndRelease('c2')
      .line('c1', { type: 'ok', op, f: 'acquire', key: KEY, token: 'c1' });
    expect(check(story).verdict).toBe('pass');
  });

  it('lets an attempt fail late while another has been inside all along', () => {
    const story = new HistoryBuilder().acquireAndEnter('c2');
    const op = story.invoke('c1', 'acquire');
    story.wait(8_000).line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'late' });
    expect(check(story).verdict).toBe('pass');
  });

  it('lets an attempt wait for as long as another has a running lease, also where that has not entered', () => {
    const waits = (extensions: number): HistoryBuilder => {
      const story = new HistoryBuilder().acquire('c2');
      const op = story.invoke('c1', 'acquire');
      for (let extended = 0; extended < extensions; extended += 1) story.wait(900).extend('c2');
      return story
        .wait(8_000 - 900 * extensions)
        .line('c1', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'late' });
    };
    expect(check(waits(3)).verdict).toBe('pass');
    expect(check(waits(0)).verdict).toBe('fail');
    const story = new HistoryBuilder().acquire('c2');
    const op = story.invoke('c1', 'acquire');
    story.wait(7_500).line('c1', { type: 'ok', op, f: 'acquire', key: KEY, token: 'c1' });
    const result = check(story);
    expect(result).toMatchObject({ verdict: 'fail', values: { hanging: 1 } });
    expect(result.findings[0]?.text).toMatch(
      /^Nobody was granted lock:orders for 6\.5 s, though c1 wanted it/,
    );
  });

  it('fails for one that is still pending at the end', () => {
    const story = new HistoryBuilder();
    story.invoke('c1', 'acquire');
    expect(check(story.wait(7_000).refused('c2')).verdict).toBe('fail');
  });
});
