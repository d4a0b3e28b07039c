import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import { PROXY } from '../../../model/conversation.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { MutualExclusion } from './mutual-exclusion.ts';

const check = (events: readonly HistoryEvent[]) => {
  const [begin] = events;
  if (begin?.type !== 'begin') throw new Error('a story begins');
  return runChecker(MutualExclusion, events, begin);
};

describe('mutual-exclusion', () => {
  it('passes where holds only touch: exit stands before the next enter', () => {
    const result = check(new HistoryBuilder().turn('c1').turn('c2').turn('c1').finish());
    expect(result.verdict).toBe('pass');
    expect(result.measured).toEqual({ what: 'holds compared', value: '3, none overlap' });
  });

  it('has nothing to say where nobody was inside', () => {
    expect(check(new HistoryBuilder().refused('c1').refused('c2').finish()).verdict).toBe('info');
  });

  it('fails as split-brain where both leases run', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(100)
      .acquireAndEnter('c2')
      .wait(200)
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    const result = check(story.finish());
    expect(result.verdict).toBe('fail');
    expect(result.values).toMatchObject({ 'split-brain': 1, overrun: 0, chained: 0 });
    const [finding] = result.findings;
    expect(finding).toMatchObject({ class: 'split-brain', contenders: ['c1', 'c2'], counts: true });
    // enter c2 to exit c1: 200 ms and the line of the exit itself
    expect((finding?.to ?? 0) - (finding?.from ?? 0)).toBe(millisToNanos(201));
  });

  it('calls one key for two holders a split brain, unless one of them may have had an earlier lease', () => {
    const sameKey = (story: HistoryBuilder, waited: number) => {
      const seen = {
        token: 'one',
        start: story.now + millisToNanos(waited),
        until: story.now + millisToNanos(waited + 1_000),
        nodes: ['redis-1'],
      };
      story.acquireAndEnter('c1', { ...seen, took: waited }).acquireAndEnter('c2', seen);
      return check(story.wait(50).exitAndRelease('c1').exitAndRelease('c2').finish()).values;
    };
    expect(sameKey(new HistoryBuilder(), 0)).toMatchObject({ undetermined: 0, 'split-brain': 1 });
    expect(sameKey(new HistoryBuilder(), 2_000)).toMatchObject({
      undetermined: 1,
      'split-brain': 0,
    });
  });

  it('goes by the order in the file, whatever the stamps say', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1').exitAndRelease('c1');
    story.line('c2', { type: 'invoke', op: 1, f: 'acquire', key: KEY }, 0);
    story.line('c2', { type: 'ok', op: 1, f: 'acquire', key: KEY, token: 'c2' }, 0);
    // stamped long before c1's exit, and written after it
    story.line('c2', { type: 'enter', op: 1, key: KEY }, 0);
    story.exit('c2');
    expect(check(story.finish()).verdict).toBe('pass');
  });

  it('counts each pair of three nested holds', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .acquireAndEnter('c2')
      .acquireAndEnter('c3')
      .exitAndRelease('c3')
      .exitAndRelease('c2')
      .exitAndRelease('c1');
    expect(check(story.finish()).values['split-brain']).toBe(3);
  });

  it('keeps two keys apart', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1', { key: 'lock:a' })
      .acquireAndEnter('c2', { key: 'lock:b' })
      .exitAndRelease('c1', 'lock:a')
      .exitAndRelease('c2', 'lock:b');
    expect(check(story.finish()).verdict).toBe('pass');
  });

  it('sees a holder of two keys in both', () => {
    const story = new HistoryBuilder().acquireAndEnter('c1', { key: 'lock:a' });
    story
      .acquireAndEnter('c1', { key: 'lock:b' })
      .exitAndRelease('c1', 'lock:b')
      .acquireAndEnter('c2', { key: 'lock:a' });
    story.line('c1', { type: 'exit', op: 1, key: 'lock:a' }).exitAndRelease('c2', 'lock:a');
    expect(check(story.finish()).values['split-brain']).toBe(1);
  });

  it('keeps the first hundred of a class, and counts all', () => {
    const story = new HistoryBuilder({ ttl: 100_000 });
    for (let round = 0; round < 150; round += 1) {
      story.acquireAndEnter('c1').acquireAndEnter('c2').exitAndRelease('c1').exitAndRelease('c2');
    }
    const result = check(story.finish());
    expect(result.values['split-brain']).toBe(150);
    expect(result.findings).toHaveLength(100);
  });

  describe('where one stays for very long', () => {
    const turns = (story: HistoryBuilder, many: number): HistoryBuilder => {
      for (let turn = 0; turn < many; turn += 1) story.turn('c2');
      return story;
    };

    it('forgets no other overlap, however late its proof comes', () => {
      const story = new HistoryBuilder({ ttl: null })
        .acquireAndEnter('c4')
        .acquireAndEnter('c1', { key: 'lock:a' })
        .acquireAndEnter('c3', { key: 'lock:a' });
      turns(story, 2_000).exitAndRelease('c1', 'lock:a').exitAndRelease('c3', 'lock:a');
      expect(check(story.finish()).values).toMatchObject({
        'split-brain': 1,
        indeterminate: 2_000,
      });
    });

    it('counts all whom it met, up to its last sign of life', () => {
      const story = turns(new HistoryBuilder({ ttl: null }).acquireAndEnter('c1'), 700);
      turns(story.read('c1', ''), 500);
      expect(check(story.finish()).values).toMatchObject({
        'split-brain': 700,
        indeterminate: 500,
      });
      const left = turns(
        new HistoryBuilder({ ttl: null }).acquireAndEnter('c1'),
        700,
      ).exitAndRelease('c1');
      expect(check(turns(left, 3).finish()).values).toMatchObject({
        'split-brain': 700,
        indeterminate: 0,
      });
    });
  });

  describe('the death of a holder', () => {
    it('is certain up to the kill line, so an overlap before it counts', () => {
      const story = new HistoryBuilder()
        .acquireAndEnter('c1')
        .acquireAndEnter('c2')
        .kill('c1')
        .death('c1')
        .exitAndRelease('c2');
      expect(check(story.finish()).values['split-brain']).toBe(1);
    });

    it('is indeterminate between its last line and its recorded death: shown, and not counted', () => {
      const story = new HistoryBuilder()
        .acquireAndEnter('c1')
        .acquireAndEnter('c2')
        .death('c1')
        .exitAndRelease('c2');
      const result = check(story.finish());
      expect(result.verdict).toBe('pass');
      expect(result.values).toMatchObject({ indeterminate: 1, 'split-brain': 0 });
      expect(result.findings[0]).toMatchObject({ counts: false });
    });

    it('does not hide an overlap that its own later line proves', () => {
      const story = new HistoryBuilder()
        .acquireAndEnter('c1')
        .acquireAndEnter('c2')
        .read('c1', '')
        .death('c1')
        .exitAndRelease('c2');
      expect(check(story.finish()).values['split-brain']).toBe(1);
    });

    it('does not make a holder of its next life', () => {
      const story = new HistoryBuilder()
        .acquireAndEnter('c1')
        .kill('c1')
        .death('c1')
        .restart('c1')
        .acquireAndEnter('c1')
        .exitAndRelease('c1');
      expect(check(story.finish()).verdict).toBe('pass');
    });
  });

  it('calls it expired-grant where a lease had ended at its own ok', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1', { took: 1_500 })
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    const result = check(story.finish());
    expect(result.values).toMatchObject({ 'expired-grant': 1, overrun: 0 });
    expect(result.verdict).toBe('fail');
  });

  it('knows of an extension also where its holder has had hundreds of other locks meanwhile', () => {
    const story = new HistoryBuilder({ ttl: 2_000 }).acquireAndEnter('c1');
    for (let other = 0; other < 200; other += 1) story.turn('c1', `lock:${other}`);
    story
      .extend('c1')
      .wait(1_900)
      .acquireAndEnter('c2')
      .line('c1', { type: 'exit', op: 1, key: KEY })
      .exitAndRelease('c2');
    expect(check(story.finish()).values).toMatchObject({ 'split-brain': 1, overrun: 0 });
  });

  it('calls it overrun where the earlier lease had ended, and doubts it where nobody held the holder up', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .wait(1_500)
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(check(story.finish())).toMatchObject({
      verdict: 'inconclusive',
      values: { overrun: 1 },
    });
  });

  it('counts an overrun where a fault held the holder up, or the expectation names it', () => {
    const held = new HistoryBuilder()
      .acquireAndEnter('c1')
      .fault('stop', 'inject', { fault: 'stop', targets: ['c1'] })
      .wait(1_500)
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(check(held.finish()).verdict).toBe('fail');
    const named = new HistoryBuilder({
      expectation: {
        kind: 'violations',
        required: [{ check: 'mutual-exclusion', class: 'overrun' }],
        allowed: [],
      },
    });
    named
      .acquireAndEnter('c1')
      .wait(1_500)
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(check(named.finish()).verdict).toBe('fail');
  });

  it('counts an overrun of one that extends, unless the machine did not let it run for a good part of its lease', () => {
    /** It stands still for so long of a lease of a second, and uses so much of that itself. */
    const overrun = (millis: number, cpu: number) => {
      const story = new HistoryBuilder().acquireAndEnter('c1').extend('c1');
      const from = story.now;
      story
        .wait(1_500)
        .acquireAndEnter('c2')
        .line('c1', {
          type: 'gap',
          from,
          to: from + millisToNanos(millis),
          cpu: millisToNanos(cpu),
        });
      return check(story.exitAndRelease('c1').exitAndRelease('c2').finish()).verdict;
    };
    expect(overrun(1_500, 0)).toBe('inconclusive');
    expect(overrun(700, 10)).toBe('inconclusive');
    expect(overrun(60, 0)).toBe('fail');
    expect(overrun(1_500, 1_400)).toBe('fail');
  });

  it('doubts an overrun after a fault that was to be short, and lasted for most of the lease', () => {
    const overrun = (meantFor: number | undefined, lasted: number) => {
      const story = new HistoryBuilder({ ttl: 1_000 }).acquireAndEnter('c1', {
        nodes: ['redis-1'],
      });
      const cut = {
        type: 'fault',
        step: 'cut',
        fault: 'cut',
        targets: ['c1>redis-1'],
        nodes: ['redis-1'],
        detail: 'cut c1',
      } as const;
      story
        .line('nemesis', { ...cut, phase: 'inject', ...(meantFor !== undefined && { meantFor }) })
        .line('nemesis', { ...cut, phase: 'proved' });
      story
        .wait(lasted)
        .line('nemesis', { ...cut, phase: 'healed' })
        .wait(1_100 - lasted);
      story
        .extend('c1', 'fail')
        .acquireAndEnter('c2')
        .wait(50)
        .exitAndRelease('c1')
        .exitAndRelease('c2');
      return check(story.finish());
    };
    expect(overrun(100, 900)).toMatchObject({
      verdict: 'inconclusive',
      findings: [
        {
          why: '"cut c1" was to last 100 ms and lasted 902 ms on this machine, too long for a lock that ends after 1.0 s of silence',
        },
      ],
    });
    expect(overrun(100, 150).verdict).toBe('fail');
    expect(overrun(900, 900).verdict).toBe('fail');
    expect(overrun(undefined, 900).verdict).toBe('fail');
  });

  it('counts an overrun after such a fault had ended before the holder asked for the lock', () => {
    const cut = {
      type: 'fault',
      step: 'cut',
      fault: 'cut',
      targets: ['c1>redis-1'],
      nodes: ['redis-1'],
      detail: 'cut c1',
    } as const;
    const story = new HistoryBuilder({ ttl: 1_000, allGaps: true }).line('nemesis', {
      ...cut,
      phase: 'inject',
      meantFor: 100,
    });
    story
      .wait(900)
      .line('nemesis', { ...cut, phase: 'healed' })
      .turn('c1')
      .turn('c2');
    story
      .acquireAndEnter('c1')
      .wait(1_100)
      .acquireAndEnter('c2')
      .wait(50)
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(check(story.finish()).verdict).toBe('fail');
  });

  it('doubts an overrun long after the fault of its holder was healed', () => {
    const stop = { fault: 'stop', targets: ['c1'], nodes: [] };
    const story = new HistoryBuilder()
      .fault('stop', 'inject', stop)
      .turn('c1')
      .fault('stop', 'healed', stop);
    story
      .acquireAndEnter('c1')
      .wait(1_500)
      .acquireAndEnter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(check(story.finish()).verdict).toBe('inconclusive');
  });

  describe('an overrun without a fault, where the history shows every stop of a holder', () => {
    const LATE = 500;
    const start = (): HistoryBuilder => new HistoryBuilder({ allGaps: true }).acquireAndEnter('c1');
    /** c1 works for half a second longer than its lease of a second lasts. */
    const outstays = (story: HistoryBuilder, before = story.now) =>
      check(
        story
          .wait(1_000 - (story.now - before) / 1e6)
          .acquireAndEnter('c2')
          .wait(LATE)
          .exitAndRelease('c1')
          .exitAndRelease('c2')
          .finish(),
      );
    const stands = (
      story: HistoryBuilder,
      forMillis: number,
      { cpu = 0, program = false } = {},
    ): HistoryBuilder => {
      const from = story.now;
      return story.wait(forMillis).line('c1', {
        type: 'gap',
        from,
        to: story.now,
        cpu: millisToNanos(cpu),
        ...(program && { program }),
      });
    };

    it('counts: its work is longer than its lease, and nothing kept it from renewing that', () => {
      const result = outstays(start());
      expect(result).toMatchObject({ verdict: 'fail', values: { overrun: 1 } });
      expect(result.findings[0]).toMatchObject({ contenders: ['c1', 'c2'], counts: true });
    });

    it.each([
      ['its contender did not run for as long as it was late', 600, {}, 'inconclusive'],
      [
        'its program did not run for as long as it was late',
        600,
        { program: true },
        'inconclusive',
      ],
      ['it stood still for much less', 200, {}, 'fail'],
      ['it was at work', 600, { cpu: 500 }, 'fail'],
    ] as const)('where %s: %s ms', (_, forMillis, more, verdict) => {
      const story = start();
      const before = story.now;
      const result = outstays(stands(story, forMillis, more), before);
      expect(result.verdict).toBe(verdict);
      if (verdict === 'inconclusive') {
        expect(result.findings[0]?.why).toBe('the machine was too slow: c1 did not run for 600 ms');
      }
    });

    it('counts where its renewal died, and not where the machine kept it from renewing', () => {
      const renewing = (): HistoryBuilder => start().wait(300).extend('c1');
      expect(
        check(
          renewing()
            .wait(1_000)
            .acquireAndEnter('c2')
            .wait(3_000)
            .exitAndRelease('c1')
            .exitAndRelease('c2')
            .finish(),
        ).verdict,
      ).toBe('fail');
      const starved = stands(renewing(), 400, { program: true });
      expect(
        check(
          starved
            .wait(600)
            .acquireAndEnter('c2')
            .wait(3_000)
            .exitAndRelease('c1')
            .exitAndRelease('c2')
            .finish(),
        ).verdict,
      ).toBe('inconclusive');
    });

    it.each([
      [250, 'inconclusive'],
      [50, 'fail'],
    ])('where the proxy stood still for %s ms before a late renewal: %s', (stall, verdict) => {
      const story = start().wait(300).extend('c1');
      const from = story.wait(1_000 - stall).now;
      story
        .wait(stall)
        .line(PROXY, { type: 'gap', from, to: story.now, cpu: 0 })
        .line(PROXY, {
          ...{ type: 'request', id: 1, by: 'c1', node: 'redis-1', connection: 1, topic: 'lock' },
          ...{ text: `PEXPIRE ${KEY} 1000`, shape: 'PEXPIRE', keys: [KEY], setsExpiry: true },
        })
        .wait(10)
        .acquireAndEnter('c2')
        .wait(3_000)
        .exitAndRelease('c1')
        .exitAndRelease('c2');
      expect(check(story.finish()).verdict).toBe(verdict);
    });

    it('is the doing of the test where that kept it inside, unless it renews its lease', () => {
      const repeated = (story: HistoryBuilder) =>
        check(
          story
            .line('c1', { type: 'gate', gate: 'exit', state: 'waiting' })
            .wait(1_100)
            .acquireAndEnter('c2')
            .line('c1', { type: 'gate', gate: 'exit', state: 'passed' })
            .exitAndRelease('c1')
            .exitAndRelease('c2')
            .finish(),
        );
      const result = repeated(start());
      expect(result.verdict).toBe('inconclusive');
      expect(result.findings[0]?.why).toBe(
        'the test kept c1 inside until its lease was over. Try a longer --ttl',
      );
      expect(repeated(start().extend('c1')).verdict).toBe('fail');
      expect(
        repeated(new HistoryBuilder({ allGaps: true, renewed: true }).acquireAndEnter('c1'))
          .verdict,
      ).toBe('fail');
    });

    it('is none where the servers still show the key of the first: who came then is the intruder', () => {
      const story = start().wait(1_100).acquireAndEnter('c2').observed({ 'redis-1': 'c1' }, 700);
      expect(check(story.exitAndRelease('c1').exitAndRelease('c2').finish())).toMatchObject({
        verdict: 'fail',
        values: { 'split-brain': 1, overrun: 0 },
      });
    });
  });

  describe('a holder that had released the lock before it left', () => {
    const released = (answered: 'ok' | 'info', late = false) => {
      const story = new HistoryBuilder().acquireAndEnter('c1');
      const op = story.invoke('c1', 'release', { token: 'c1' });
      const answer = { op, f: 'release', key: KEY } as const;
      const tells = () =>
        story.line(
          'c1',
          answered === 'ok'
            ? { type: 'ok', ...answer }
            : { type: 'info', ...answer, reason: 'timeout' },
        );
      if (!late) tells();
      story.acquireAndEnter('c2');
      if (late) tells();
      return check(story.exit('c1').exitAndRelease('c2').finish());
    };

    it('has overrun: the lock was free', () => {
      expect(released('ok')).toMatchObject({
        verdict: 'fail',
        values: { overrun: 1, 'split-brain': 0 },
      });
    });

    it('is not charged to the lock where nobody knows whether it was free by then', () => {
      expect(released('info').values).toMatchObject({ undetermined: 1, 'split-brain': 0 });
      expect(released('ok', true).values).toMatchObject({ undetermined: 1, 'split-brain': 0 });
    });
  });

  it('has a lease although its key never expires, if the next one got in when that was over', () => {
    const takeover = (after: number) =>
      check(
        new HistoryBuilder({ ttl: null, longWork: true, askedTtl: 7_000 })
          .acquireAndEnter('c1')
          .observed({ 'redis-1': 'c1' }, -1)
          .wait(after)
          .acquireAndEnter('c2')
          .observed({ 'redis-1': 'c2' }, -1)
          .exitAndRelease('c1')
          .exitAndRelease('c2')
          .finish(),
      ).values;
    expect(takeover(7_000)).toMatchObject({ overrun: 1, 'split-brain': 0 });
    expect(takeover(500)).toMatchObject({ overrun: 0, 'split-brain': 1 });
  });

  describe('a lock without a ttl whose key was seen to be gone', () => {
    /** The key is seen, something is hit, and it is seen no more; then the next comes in. */
    const lost = (
      hit: { targets: readonly string[]; nodes?: readonly string[] } | undefined,
      then: string | null = null,
    ) => {
      const story = new HistoryBuilder({ ttl: null })
        .acquireAndEnter('c1')
        .observed({ 'redis-1': 'c1' }, -1);
      if (hit) story.fault('hit', 'inject', { nodes: [], ...hit });
      return check(
        story
          .observed({ 'redis-1': then }, -1)
          .acquireAndEnter('c2')
          .exitAndRelease('c1')
          .exitAndRelease('c2')
          .finish(),
      );
    };

    it('was over by then where its holder, or a link of it, was hit', () => {
      const overrun = { verdict: 'fail', values: { overrun: 1, 'split-brain': 0 } };
      expect(lost({ targets: ['c1'] })).toMatchObject(overrun);
      expect(lost({ targets: ['c1>redis-1'] })).toMatchObject(overrun);
    });

    it('had a session that the machine kept from being renewed, where nothing was hit and no server told its end', () => {
      const looked = (value: string | null) =>
        ({
          type: 'observed',
          on: 'told',
          key: KEY,
          nodes: { 'consul-1': value === null ? null : { value } },
        }) as const;
      const story = new HistoryBuilder({ ttl: null, nodes: ['consul-1'] }).acquireAndEnter('c1');
      story.line('conductor', { ...looked('c1'), from: story.now }).acquireAndEnter('c2');
      story.line('conductor', { ...looked('c2'), from: story.now });
      const result = check(story.exitAndRelease('c1').exitAndRelease('c2').finish());
      expect(result).toMatchObject({
        verdict: 'inconclusive',
        values: { overrun: 1, 'split-brain': 0 },
      });
    });

    it('had a session that ended with its holder stopped, though nobody looked before that had left', () => {
      const story = new HistoryBuilder({ ttl: null, nodes: ['consul-1'] }).acquireAndEnter('c1');
      story.line('conductor', {
        type: 'observed',
        on: 'told',
        key: KEY,
        nodes: { 'consul-1': { value: 'c1' } },
        from: story.now,
      });
      story.fault('stop', 'inject', { targets: ['c1'], nodes: [] }).acquireAndEnter('c2');
      expect(check(story.exitAndRelease('c2').exitAndRelease('c1').finish()).values).toMatchObject({
        overrun: 1,
        'split-brain': 0,
      });
    });

    it('was over before the next grant where the next look shows the key of the other', () => {
      const shown = (value: string) => {
        const story = new HistoryBuilder({ ttl: null })
          .acquireAndEnter('c1')
          .observed({ 'redis-1': 'c1' }, -1);
        story
          .fault('hit', 'inject', { targets: ['c1'], nodes: [] })
          .acquireAndEnter('c2')
          .observed({ 'redis-1': value }, -1);
        return check(story.exitAndRelease('c1').exitAndRelease('c2').finish()).values;
      };
      expect(shown('c2')).toMatchObject({ overrun: 1, 'split-brain': 0 });
      expect(shown('c1')).toMatchObject({ overrun: 0, 'split-brain': 1 });
    });

    it('failed where a server was hit, or nothing, or where the key was still there', () => {
      expect(lost({ targets: ['redis-1'] }).values).toMatchObject({ 'split-brain': 1 });
      expect(lost(undefined).values).toMatchObject({ 'split-brain': 1 });
      expect(lost({ targets: ['c1'] }, 'c1').values).toMatchObject({ 'split-brain': 1 });
    });
  });

  it('takes the start of an attempt from the time that its key has left, where the lock does not tell it', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1', { took: 3_000 })
      .observed({ 'redis-1': 'c1' }, 995);
    expect(
      check(story.acquireAndEnter('c2').exitAndRelease('c1').exitAndRelease('c2').finish()).values,
    ).toMatchObject({
      'split-brain': 1,
      'expired-grant': 0,
    });
  });

  describe('an extension without an answer', () => {
    const NODES = ['redis-1', 'redis-2', 'redis-3'];
    /**
     * c1 is granted the lock everywhere, and `answers` come of its extension; c2 is granted it by
     * `nodes` when the first lease is over.
     */
    const extended = (
      answers: readonly NodeAnswer['said'][],
      nodes: readonly string[],
      wait = 600,
    ) => {
      const story = new HistoryBuilder({ nodes: NODES })
        .acquireAndEnter('c1', { nodes: NODES })
        .wait(900);
      const op = story.invoke('c1', 'extend', { token: 'c1' });
      const nodeAnswers = answers.map((said, index) => ({
        node: NODES[index] ?? '',
        said,
        at: story.now,
      }));
      story.line('c1', {
        type: 'info',
        op,
        f: 'extend',
        key: KEY,
        reason: 'timeout',
        answers: nodeAnswers,
      });
      return story.wait(wait).acquireAndEnter('c2', { nodes });
    };
    const values = (story: HistoryBuilder) =>
      check(story.exitAndRelease('c1').exitAndRelease('c2').finish()).values;

    it('may have been applied or not where nothing tells, also where its sender did not live to see it', () => {
      const story = new HistoryBuilder().acquireAndEnter('c1').wait(900);
      story.invoke('c1', 'extend', { token: 'c1' });
      story.wait(600).acquireAndEnter('c2').kill('c1').death('c1').exitAndRelease('c2');
      expect(check(story.finish())).toMatchObject({
        verdict: 'inconclusive',
        values: { undetermined: 1, overrun: 0, 'split-brain': 0 },
      });
    });

    it('did not run where the nodes that were silent granted the lock to the other', () => {
      expect(values(extended(['1', 'timeout', 'timeout'], ['redis-2', 'redis-3']))).toMatchObject({
        overrun: 1,
        undetermined: 0,
      });
    });

    it('may have run where one of them may have been made to forget', () => {
      const killed = extended(['1', 'timeout', 'timeout'], ['redis-2', 'redis-3']).fault(
        'kill',
        'inject',
        { nodes: ['redis-2'] },
      );
      expect(values(killed)).toMatchObject({ overrun: 1 });
      const before = new HistoryBuilder({ nodes: NODES }).fault('kill', 'inject', {
        nodes: ['redis-2'],
      });
      before
        .acquireAndEnter('c1', { nodes: NODES })
        .wait(900)
        .extend('c1', 'info')
        .wait(600)
        .acquireAndEnter('c2', { nodes: ['redis-1', 'redis-2'] });
      expect(values(before)).toMatchObject({ overrun: 0, undetermined: 1 });
    });

    it('makes no difference while the first lease runs, or once its own would be over', () => {
      expect(values(extended(['1', 'timeout', 'timeout'], [], 50))).toMatchObject({
        'split-brain': 1,
      });
      expect(values(extended(['1', 'timeout', 'timeout'], [], 1_100))).toMatchObject({
        overrun: 1,
      });
    });
  });

  it('calls it chained where the key had been removed by somebody who did not own it', () => {
    const story = new HistoryBuilder({ ttl: 10_000 })
      .acquire('c1', { nodes: ['redis-1'] })
      .enter('c1')
      .wait(10);
    const op = story.invoke('c3', 'release', { token: 'old' });
    story.line('c3', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at: story.now }],
    });
    story
      .acquire('c2', { nodes: ['redis-1'] })
      .enter('c2')
      .exitAndRelease('c1')
      .exitAndRelease('c2');
    expect(check(story.finish()).values).toMatchObject({ chained: 1, 'split-brain': 0 });
  });

  it('calls it chained also where the line that tells of the removal was written after both had left', () => {
    const story = new HistoryBuilder({ ttl: 10_000 })
      .acquire('c1', { nodes: ['redis-1'] })
      .enter('c1')
      .wait(10);
    const op = story.invoke('c3', 'release', { token: 'old' });
    const at = story.wait(1).now;
    story.acquireAndEnter('c2').exitAndRelease('c1').exitAndRelease('c2');
    story.line('c3', {
      type: 'ok',
      op,
      f: 'release',
      key: KEY,
      answers: [{ node: 'redis-1', said: '1', at }],
    });
    expect(check(story.finish()).values).toMatchObject({ chained: 1, 'split-brain': 0 });
  });

  describe('undetermined', () => {
    const stopped = (from: number, to: number) => {
      const story = new HistoryBuilder();
      const op = story.invoke('c1', 'acquire');
      const seen = story.now;
      story.wait(2_000);
      story.line('c1', {
        type: 'gap',
        from: seen + millisToNanos(from),
        to: seen + millisToNanos(to),
        cpu: 0,
      });
      story.line('c1', {
        type: 'ok',
        op,
        f: 'acquire',
        key: KEY,
        token: 'c1',
        answers: [{ node: 'redis-1', said: 'granted', at: seen + millisToNanos(10) }],
      });
      return story.enter('c1').acquireAndEnter('c2').exitAndRelease('c1').exitAndRelease('c2');
    };

    it('is a stop between the deciding reply and the ok: never charged to the lock', () => {
      expect(check(stopped(20, 1_900).finish())).toMatchObject({
        verdict: 'inconclusive',
        values: { undetermined: 1, 'expired-grant': 0 },
      });
    });

    it('is not a stop before the reply was seen', () => {
      expect(check(stopped(-1_000, 12).finish())).toMatchObject({
        verdict: 'fail',
        values: { undetermined: 0, 'expired-grant': 1 },
      });
    });

    it('is not a stop that made no difference: the lease ran on all the same', () => {
      const story = new HistoryBuilder();
      const granted = (who: string, op: number, at: Nanos): HistoryBuilder =>
        story
          .line(who, {
            type: 'ok',
            op,
            f: 'acquire',
            key: KEY,
            token: who,
            answers: [{ node: 'redis-1', said: 'granted', at }],
          })
          .enter(who);
      const slow = story.invoke('c1', 'acquire');
      const quick = story.wait(1_100).invoke('c2', 'acquire');
      const seen = story.now;
      story.wait(60).line('c2', {
        type: 'gap',
        from: seen + millisToNanos(2),
        to: seen + millisToNanos(58),
        cpu: 0,
      });
      granted('c2', quick, seen + millisToNanos(1));
      granted('c1', slow, story.now).exitAndRelease('c2').exitAndRelease('c1');
      expect(check(story.finish())).toMatchObject({
        verdict: 'fail',
        values: { undetermined: 0, 'expired-grant': 1 },
      });
    });

    it('is a lease whose end nobody knows', () => {
      const story = new HistoryBuilder()
        .line('c1', { type: 'enter', op: 1, key: KEY })
        .acquireAndEnter('c2')
        .line('c1', { type: 'exit', op: 1, key: KEY })
        .exitAndRelease('c2');
      expect(check(story.finish()).values['undetermined']).toBe(1);
    });
  });

  it('takes enter and exit alone for a lock without a ttl: both were inside', () => {
    const story = new HistoryBuilder({ ttl: null })
      .line('c1', { type: 'enter', op: 1, key: KEY })
      .line('c2', { type: 'enter', op: 1, key: KEY });
    story
      .line('c1', { type: 'exit', op: 1, key: KEY })
      .line('c2', { type: 'exit', op: 1, key: KEY });
    expect(check(story.finish()).values['split-brain']).toBe(1);
  });

  it("excuses an overlap if the host's wall clock moved during a lease, and no later one", () => {
    const moved = (story: HistoryBuilder) => story.line('conductor', { type: 'clock', by: 3_000 });
    const overlap = (story: HistoryBuilder) =>
      check(story.acquireAndEnter('c2').exitAndRelease('c1').exitAndRelease('c2').finish());
    expect(overlap(moved(new HistoryBuilder().acquireAndEnter('c1')))).toMatchObject({
      verdict: 'inconclusive',
      values: { 'split-brain': 1 },
    });
    expect(overlap(moved(new HistoryBuilder()).acquireAndEnter('c1')).verdict).toBe('fail');
  });

  it('does not count an overlap either that is over before the move of the wall clock is noticed', () => {
    const late = (after: number) =>
      check(
        new HistoryBuilder()
          .acquireAndEnter('c1')
          .acquireAndEnter('c2')
          .exitAndRelease('c1')
          .exitAndRelease('c2')
          .wait(after)
          .line('conductor', { type: 'clock', by: 3_000 })
          .finish(),
      );
    expect(late(200).verdict).toBe('inconclusive');
    expect(late(5_000).verdict).toBe('fail');
  });

  it('does not take a lost exit for a long hold', () => {
    const events = new HistoryBuilder()
      .acquireAndEnter('c1')
      .exitAndRelease('c1')
      .turn('c2')
      .turn('c1')
      .finish();
    const damaged = events.filter(
      (event) => !(event.type === 'exit' && event.writer === 'c1' && event.seq === 4),
    );
    expect(check(damaged).verdict).toBe('pass');
  });
});
