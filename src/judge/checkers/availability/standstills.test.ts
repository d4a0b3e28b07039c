import { describe, expect, it } from 'vitest';
import { HistoryBuilder, KEY } from '../../../history/history-builder.fixture.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { runChecker } from '../run-checker.fixture.ts';
import { Liveness } from './liveness.ts';

const check = (story: HistoryBuilder, topology: Begin['topology'] = 'independent') =>
  runChecker(Liveness, story.finish(), {
    ttl: 1_000,
    topology,
    nodes: ['redis-1', 'redis-2', 'redis-3'],
  });

describe('a standstill', () => {
  /** Asks for so many seconds, once a second, and is refused each time. */
  const asks = (
    story: HistoryBuilder,
    seconds: number,
    ...who: readonly string[]
  ): HistoryBuilder => {
    for (let second = 0; second < seconds; second += 1) {
      story.wait(1_000);
      for (const writer of who) story.refused(writer);
    }
    return story;
  };
  const promoted = (story: HistoryBuilder, node: string): HistoryBuilder =>
    story.line('nemesis', {
      type: 'milestone',
      step: 'promotion',
      what: 'promoted',
      node,
      detail: '',
    });

  it('is found while a fault lasts that leaves a majority, and ends with the next grant', () => {
    const story = asks(new HistoryBuilder().turn('c1').fault('kill', 'inject'), 8, 'c2', 'c3').turn(
      'c1',
    );
    const { verdict, values, findings } = check(asks(story, 2, 'c2'));
    expect({ verdict, values }).toMatchObject({ verdict: 'fail', values: { standstills: 1 } });
    expect(findings.map(({ text }) => text)).toEqual([
      'Nobody was granted lock:orders for 7.0 s, though c2 and c3 wanted it and a majority of servers was up.',
    ]);
  });

  it('is none while a waiter may back off: for a lease and 5 s', () => {
    const waits = (seconds: number) =>
      check(asks(new HistoryBuilder().turn('c1'), seconds, 'c2').turn('c2')).verdict;
    expect([waits(6), waits(8)]).toEqual(['pass', 'fail']);
  });

  it('does not say that every lease had ended where somebody had left a key', () => {
    const story = asks(new HistoryBuilder().turn('c1'), 8, 'c2');
    const finding = {
      check: 'residue',
      text: '',
      key: KEY,
      contenders: [],
      lines: [],
      counts: true,
    } as const;
    const residue = {
      name: 'residue',
      verdict: 'fail',
      measured: { what: '', value: '' },
      values: {},
      findings: [finding],
    } as const;
    expect(
      runChecker(Liveness, story.finish(), { topology: 'single' }, [residue]).findings.map(
        ({ text }) => text,
      ),
    ).toEqual([
      'Nobody was granted lock:orders for 7.0 s, though c2 wanted it and the server was up.',
    ]);
  });

  it('is not blamed on the entries that the kills at the end of the run leave in the queue', () => {
    const story = asks(new HistoryBuilder().turn('c1'), 8, 'c3');
    story
      .line('conductor', { type: 'kill', contender: 'c3', of: 1, reason: 'did not end' })
      .death('c3')
      .leftInQueue('c3', 'queue 17');
    expect(check(story).findings.map(({ text }) => text)).toEqual([
      expect.stringMatching(/a majority of servers was up\.$/),
    ]);
  });

  it("is excused after a server's clock went back, for as long as the key then has to live", () => {
    const afterStep = (seconds: number) => {
      const story = new HistoryBuilder().turn('c1');
      for (const phase of ['inject', 'proved', 'heal', 'healed'] as const) {
        story.fault('jump', phase, { fault: 'step-clock' });
      }
      return check(asks(story.observed({ 'redis-1': 'c1' }, 10_000), seconds, 'c3').turn('c3'))
        .verdict;
    };
    expect([afterStep(11), afterStep(16)]).toEqual(['pass', 'fail']);
  });

  it('names what a dead contender has left in the queue', () => {
    const story = new HistoryBuilder()
      .acquireAndEnter('c1')
      .kill('c2')
      .death('c2')
      .exitAndRelease('c1')
      .leftInQueue('c2', 'queue 17');
    expect(check(asks(story, 8, 'c3')).findings.map(({ text }) => text)).toEqual([
      expect.stringMatching(
        /c3 wanted it and a majority of servers was up\. c2 had died in the queue and left "queue 17" on redis-1\.$/,
      ),
    ]);
  });

  it('is none while a majority is gone, and counts anew from its return', () => {
    const cut = () =>
      asks(
        new HistoryBuilder().turn('c1').fault('cut', 'inject', { nodes: ['redis-1', 'redis-2'] }),
        8,
        'c2',
      );
    expect(check(cut()).verdict).toBe('pass');
    expect(check(asks(cut().fault('cut', 'healed'), 2, 'c2').turn('c2')).verdict).toBe('pass');
    expect(check(asks(cut().fault('cut', 'healed'), 8, 'c2').turn('c2')).values).toMatchObject({
      standstills: 1,
    });
  });

  it('is none where a new leader of servers that decide together has given the lease of a dead holder its whole time again', () => {
    const two = (topology: string): HistoryBuilder => {
      const story = new HistoryBuilder({ topology })
        .acquireAndEnter('c1')
        .kill('c1')
        .death('c1')
        .wait(800);
      const elected = promoted(
        story.fault('kill', 'inject', { nodes: ['redis-1'] }),
        'redis-2',
      ).wait(2_500);
      return asks(promoted(elected, 'redis-3'), 8, 'c2').turn('c2');
    };
    expect(check(two('etcd'), 'etcd').verdict).toBe('pass');
    expect(check(two('independent')).values).toMatchObject({ standstills: 1 });
    expect(check(asks(two('etcd'), 12, 'c3').turn('c3'), 'etcd').values).toMatchObject({
      standstills: 1,
    });
  });

  it('is none on Sentinel before a replica was promoted, and one if the lock stops after that', () => {
    const killed = () => asks(new HistoryBuilder().turn('c1').fault('kill', 'inject'), 8, 'c2');
    expect(check(killed(), 'sentinel').verdict).toBe('pass');
    expect(check(asks(promoted(killed(), 'redis-2'), 8, 'c2'), 'sentinel').verdict).toBe('fail');
    expect(check(asks(promoted(killed(), 'redis-1'), 8, 'c2'), 'sentinel').verdict).toBe('pass');
  });

  it('is none while a lease runs, a dead one may have left its key, or somebody is inside', () => {
    const extended = new HistoryBuilder().turn('c1');
    for (let second = 0; second < 8; second += 1) asks(extended.extend('c1'), 1, 'c2');
    expect(check(extended).verdict).toBe('pass');
    const inside = asks(new HistoryBuilder().acquireAndEnter('c1'), 8, 'c2').exitAndRelease('c1');
    expect(check(inside).verdict).toBe('pass');
    const dying = new HistoryBuilder().turn('c1');
    for (const name of ['c3', 'c4', 'c5']) {
      dying.invoke(name, 'acquire');
      asks(dying.death(name), 3, 'c2');
    }
    expect(check(dying.turn('c2')).verdict).toBe('pass');
  });

  it('is one while a holder outstays its lease, if no server has its key any more', () => {
    const outstayed = (key: string | null) => {
      const story = new HistoryBuilder().acquireAndEnter('c1').observed({ 'redis-1': 'c1' });
      asks(story.wait(1_000).observed({ 'redis-1': key }), 8, 'c2');
      return check(story.exitAndRelease('c1').turn('c2'), 'single').values;
    };
    expect(outstayed(null)).toMatchObject({ standstills: 1 });
    expect(outstayed('c1')).toMatchObject({ standstills: 0 });
  });

  it('is not known where the machine did not run the proxy for much of the time', () => {
    const withPauses = (length: number) => {
      const story = new HistoryBuilder().turn('c1');
      for (let second = 0; second < 8; second += 1) {
        asks(story, 1, 'c2').line('tap', {
          type: 'gap',
          from: story.now - length * 1e6,
          to: story.now,
          cpu: 0,
        });
      }
      return check(story.turn('c1')).verdict;
    };
    expect([100, 400].map(withPauses)).toEqual(['fail', 'inconclusive']);
  });

  it('is not known where servers without a fault were silent', () => {
    const silent = (story: HistoryBuilder, seconds: number): HistoryBuilder => {
      for (let second = 0; second < seconds; second += 1) {
        const op = story.wait(1_000).invoke('c2', 'acquire');
        const answers = ['redis-1', 'redis-2'].map((node) => ({
          node,
          said: 'timeout' as const,
          at: story.now,
        }));
        const rest = {
          reason: 'too few said yes',
          answers: [...answers, { node: 'redis-3', said: 'granted' as const, at: story.now }],
        };
        story.line('c2', { type: 'fail', op, f: 'acquire', key: KEY, ...rest });
      }
      return story;
    };
    const busy = check(silent(new HistoryBuilder().turn('c1'), 8).turn('c1'));
    expect(busy).toMatchObject({
      verdict: 'inconclusive',
      values: { standstills: 0 },
      findings: [{ counts: false }],
    });
    // A lock that does not connect again after a fault is to blame for that.
    const touched = (nodes: readonly string[]): HistoryBuilder =>
      silent(
        new HistoryBuilder()
          .turn('c1')
          .fault('reset', 'inject', { nodes })
          .fault('reset', 'healed', { nodes }),
        8,
      );
    expect(check(touched(['redis-1']).turn('c1')).verdict).toBe('fail');
    expect(check(touched(['redis-3']).turn('c1')).verdict).toBe('inconclusive');
    // A reply after the fault shows that it has.
    const heard = new HistoryBuilder()
      .turn('c1')
      .fault('reset', 'inject', { nodes: ['redis-1'] })
      .fault('reset', 'healed', { nodes: ['redis-1'] });
    heard
      .wait(10)
      .line('tap', { type: 'reply', by: 'c2', node: 'redis-1', connection: 1, text: 'nil' });
    expect(check(silent(heard, 8).turn('c1')).verdict).toBe('inconclusive');
    // It was refused for most of the time.
    expect(
      check(asks(silent(new HistoryBuilder().turn('c1'), 2), 8, 'c2').turn('c1')).verdict,
    ).toBe('fail');
  });

  it.each([
    ['all', 8, 'inconclusive'],
    ['only its first', 1, 'fail'],
  ])(
    'is judged by the proxy where a program gives up %s queries before their reply',
    (_, timeouts, verdict) => {
      const story = new HistoryBuilder().turn('c1');
      for (let id = 1; id <= 8; id += 1) {
        const where = { by: 'c2', node: 'redis-1', connection: id };
        if (id <= timeouts) {
          story.line('tap', {
            type: 'request',
            ...where,
            id,
            topic: 'other',
            text: 'HELLO',
            shape: 'HELLO',
          });
        }
        asks(story, 1, 'c2').line('tap', { type: 'connection', ...where, state: 'closed' });
      }
      expect(check(story.turn('c1')).verdict).toBe(verdict);
    },
  );

  it('is none where nobody asks: kept at a gate, resting, or not running', () => {
    const keptWaiting = asks(new HistoryBuilder().turn('c1'), 1, 'c2').line('c2', {
      type: 'gate',
      gate: 'acquire',
      state: 'waiting',
    });
    expect(check(keptWaiting.wait(9_000).refused('c2').turn('c2')).verdict).toBe('pass');
    const stopped = new HistoryBuilder().turn('c1');
    const op = stopped.invoke('c2', 'acquire');
    const from = stopped.now;
    stopped.wait(9_000).line('c2', { type: 'gap', from, to: stopped.now, cpu: 0 });
    stopped.line('c2', { type: 'fail', op, f: 'acquire', key: KEY, reason: 'held by another' });
    expect(check(stopped.turn('c2')).verdict).toBe('pass');
  });

  it('explains a moment of the story that did not come: its line is part of the evidence', () => {
    const story = asks(new HistoryBuilder().turn('c1').fault('kill', 'inject'), 8, 'c2');
    story.line('nemesis', {
      type: 'milestone',
      step: 'turns',
      what: 'missed',
      detail: 'nobody left',
    });
    const line = story.events.length;
    expect(check(story.turn('c2')).findings[0]?.lines).toContain(line);
  });

  it('is none where somebody comes back after a long while and gets it', () => {
    expect(
      check(new HistoryBuilder().turn('c1').refused('c2').wait(6_000).turn('c2')).verdict,
    ).toBe('pass');
  });

  it('is none on Sentinel while all sentinels are dead, or once the promoted one is hit as well', () => {
    const blind = new HistoryBuilder()
      .turn('c1')
      .fault('kill', 'inject', { nodes: [], targets: ['sentinel-1', 'sentinel-2', 'sentinel-3'] });
    expect(check(asks(blind, 8, 'c2'), 'sentinel').verdict).toBe('pass');
    const again = promoted(
      new HistoryBuilder().turn('c1').fault('first', 'inject', { nodes: ['redis-1'] }),
      'redis-2',
    );
    again
      .fault('second', 'inject', { nodes: ['redis-2'] })
      .fault('second', 'healed', { nodes: ['redis-2'] });
    expect(check(asks(again, 8, 'c2'), 'sentinel').verdict).toBe('pass');
  });

  it("is none after nodes' clocks were set right, until the next grant: what they were given before may live for longer", () => {
    const set = () =>
      new HistoryBuilder()
        .turn('c1')
        .fault('jump', 'inject', { fault: 'step-clock' })
        .fault('jump', 'healed', { fault: 'step-clock' });
    expect(check(asks(set(), 8, 'c2')).verdict).toBe('pass');
    expect(check(asks(set().turn('c1'), 8, 'c2')).verdict).toBe('fail');
  });
});
