/**
 * What the probes must not take for a bug. The recorded histories in tests/net have the bugs
 * themselves.
 */
import { describe, expect, it } from 'vitest';
import { RENEWED, Talk } from '../talk.fixture.ts';

/** A lock that renews, on a server that nothing watches. */
class Probe extends Talk {
  constructor() {
    super({ ttl: 3_000, renewed: true, nodes: [] });
  }

  /** c1 dies after its work, and c2 asks a lease later. It is refused for `refused`, and then sleeps. */
  takeover(work: number, refused: number, sleep = 500): this {
    this.ask('c1').enter('c1').wait(work);
    this.during(
      'c1',
      () => this.line('conductor', { type: 'kill', contender: 'c1', of: 1, reason: '' }),
      'kill-contender',
    );
    return this.wait(3_000)
      .ask('c2')
      .wait(refused)
      .send('c2', 'SET', 'nil')
      .wait(sleep)
      .enter('c2')
      .give('c2')
      .wait(10);
  }

  loss(meanwhile: (probe: this) => unknown = () => {}): this {
    this.wait(10).ask('c1').enter('c1').wait(2_000);
    meanwhile(this);
    return this.lose('c1').wait(10);
  }
}

describe('a slow takeover after long work', () => {
  it.each([
    [
      'is a bug if it grows with the work',
      { short: 3_000, fresh: 0, long: 9_000, sleep: 500 },
      ['residue:growing-lease'],
    ],
    ['is none if it does not grow', { short: 3_000, fresh: 0, long: 3_500, sleep: 500 }, []],
    [
      'is none if the rival only slept for longer',
      { short: 3_000, fresh: 0, long: 3_000, sleep: 4_500 },
      [],
    ],
    [
      'is none within the spread of fresh takeovers',
      { short: 3_000, fresh: 2_000, long: 9_000, sleep: 500 },
      [],
    ],
  ])('%s', (_, { short, fresh, long, sleep }, breaches) => {
    const probe = new Probe().takeover(3_000, short).takeover(10, 0).takeover(10, fresh);
    expect(probe.takeover(9_000, long, sleep).breaches).toEqual(breaches);
  });
});

describe('a reported loss', () => {
  it('is a bug only if it repeats', () => {
    expect(new Probe().loss().breaches).toEqual([]);
    expect(new Probe().loss().loss().breaches).toEqual(['continuity:needless-loss']);
  });

  it.each<[string, (probe: Probe) => unknown]>([
    ['a fault', (probe) => probe.disconnect('c1')],
    ['a slow reply', (probe) => probe.send('c1', 'PEXPIRE', undefined).wait(900).answer('c1', '1')],
  ])('is none after %s', (_, disturb) => {
    expect(new Probe().loss().loss(disturb).breaches).toEqual([]);
  });
});

describe('a loss that is reported while the key is there', () => {
  const reported = (
    before: (talk: Talk) => unknown,
    during: (talk: Talk) => unknown = () => {},
  ) => {
    const talk = new Talk();
    before(talk);
    during(talk.take('c1'));
    return talk.lose('c1').breaches;
  };
  const nothing = () => {};

  it('is a bug at once, in any run', () => {
    expect(reported(nothing)).toEqual(['continuity:needless-loss']);
    const longAfterFault = (talk: Talk) => talk.disconnect('c1').wait(2_000);
    expect(reported(longAfterFault)).toEqual(['continuity:needless-loss']);
  });

  it.each<[string, (talk: Talk) => unknown]>([
    ['its lease is half over', (talk) => talk.wait(600)],
    ['it may have given up a renewal', (talk) => talk.send('c1', 'PEXPIRE', '1', RENEWED)],
    ['it has lost a connection', (talk) => talk.disconnect('c1')],
  ])('is none if %s', (_, during) => {
    expect(reported(nothing, during)).toEqual([]);
  });

  it('is none just after a fault, of which its client may only now have learnt', () => {
    expect(reported((talk) => talk.disconnect('c1'))).toEqual([]);
  });
});
