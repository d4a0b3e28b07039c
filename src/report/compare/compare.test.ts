import { describe, expect, it } from 'vitest';
import type { CheckResult, RunResult } from '../../model/verdict.ts';
import { check, result } from '../result.fixture.ts';
import { styleOf } from '../text/style.ts';
import { bugListOf, choicesOf } from './choices.ts';
import { comparisonPage } from './comparison-page.ts';
import { drawComparison } from './draw-comparison.ts';
import {
  bugsIn,
  type Comparison,
  gapIn,
  type Holders,
  holdersDuringWorkIn,
  holdersIn,
  type LockFigures,
} from './figures.ts';

const liveness = (time: number, verdict: CheckResult['verdict'] = 'pass'): CheckResult => ({
  ...check('liveness', verdict, '', ''),
  values: { longestWithoutHolderMillis: time },
});
const run = (checks: CheckResult[], more: Partial<RunResult> = {}): RunResult =>
  result({ verdict: 'holds', doubts: [], checks, ...more });
const UNPROVED = { verdict: 'inconclusive', doubts: ['The fault took no effect.'] } as const;

describe('the figures', () => {
  it('gives the range of the runs that went as planned', () => {
    const runs = [run([liveness(2_100)]), run([liveness(9_000)], UNPROVED), run([liveness(1_900)])];
    expect(gapIn(runs)).toEqual({ kind: 'measured', least: 1_900, most: 2_100 });
  });

  it('does not hide a lock that stayed stuck behind one that came back', () => {
    const stuck = run([liveness(17_000, 'fail')], { verdict: 'unavailable' });
    expect(gapIn([run([liveness(2_000)]), stuck])).toEqual({ kind: 'stuck', atLeast: 17_000 });
  });

  it('tells a run that proved nothing from a fault that no run had', () => {
    const unproved = run([liveness(5)], UNPROVED);
    expect(gapIn([unproved])).toMatchObject({ kind: 'open', why: 'The fault took no effect.' });
    expect(holdersIn([unproved])).toMatchObject({ kind: 'open' });
    expect([gapIn([]).kind, holdersIn([]).kind]).toEqual(['open', 'open']);
    expect([gapIn(undefined), holdersIn(undefined)]).toEqual([
      { kind: 'untested' },
      { kind: 'untested' },
    ]);
  });

  it('does not count work that its lock has stopped as one holder', () => {
    const signal = (early: number) => ({
      ...check('lost-signal', 'info', '', ''),
      values: { early },
    });
    expect(holdersDuringWorkIn([run([signal(1)])])).toEqual({ kind: 'gives-up' });
    expect(holdersDuringWorkIn([run([signal(0)])])).toEqual({ kind: 'one' });
  });

  it('does not call data safe that has survived two holders by luck', () => {
    const overlap = check('mutual-exclusion', 'fail', '', '');
    const withLedger = (verdict: CheckResult['verdict']) =>
      holdersIn([run([overlap, check('ledger', verdict, '', '')], { verdict: 'violated' })]);
    expect(withLedger('pass')).toEqual({ kind: 'two', data: 'unharmed' });
    expect(withLedger('fail')).toEqual({ kind: 'two', data: 'wrong' });
  });
});

const ONE: Holders = { kind: 'one' };
const WRONG: Holders = { kind: 'two', data: 'wrong' };
const PROTECTED: Holders = { kind: 'two', data: 'protected' };
const UNTESTED = { kind: 'untested' } as const;

const withLease = (lease: number, work: Holders): LockFigures['leases'][number] => ({
  lease,
  work,
  holderDies: { kind: 'measured', least: lease - 100, most: lease },
  serverDies: { kind: 'measured', least: 1_200, most: 1_240 },
  serverFreezes: { kind: 'stuck', atLeast: lease + 15_000 },
});
const lock = (name: string, medianWait: number, more: Partial<LockFigures> = {}): LockFigures => ({
  name,
  servers: 'one Redis',
  isFenced: false,
  speed: { medianWait, p99Wait: 3 * medianWait, grantsPerSecond: 500 / medianWait },
  leases: [withLease(2_000, ONE), withLease(5_000, ONE)],
  failover: ONE,
  restart: UNTESTED,
  pause: WRONG,
  bugs: [],
  ...more,
});
const comparisonOf = (...locks: LockFigures[]): Comparison => ({
  work: 4_000,
  roundTrip: 0,
  wasBusy: false,
  trials: 2,
  locks,
});
const unrenewed = lock('mine', 1.2, {
  source: 'node <lock>.mjs',
  leases: [withLease(2_000, WRONG), withLease(5_000, ONE)],
});
const etcd = lock('etcd', 3, { isFenced: true, pause: PROTECTED });

describe('the choices', () => {
  it('names only the leases that kept one holder, and the quickest lock first', () => {
    const [saving, protecting] = choicesOf(comparisonOf(etcd, unrenewed));
    expect(saving?.locks).toEqual([
      'mine (1.2 ms), with a lease of 5 s, although it stayed unusable after a fault',
      'etcd (3 ms), with a lease of 2 s or 5 s, although it stayed unusable after a fault',
    ]);
    expect(protecting?.locks).toEqual([
      'etcd (3 ms), with a lease of 2 s or 5 s, if your data checks its fencing token',
    ]);
  });

  it('names a bug, and recommends no lease with which it has shown', () => {
    const breach = { name: 'continuity:needless-loss', title: 'It stops too early' };
    const findings = [{ breach, counts: true }] as never;
    const failed = run([{ ...check('continuity', 'fail', '', ''), findings }], { folder: 'a run' });
    const comparison = comparisonOf({ ...etcd, bugs: bugsIn([failed, failed], 2_000) });
    expect([...bugListOf(comparison), ...choicesOf(comparison)].map(({ locks }) => locks)).toEqual([
      [
        "etcd, with a lease of 2 s: It stops too early. The proof: `npx redlock-chaos report 'a run'`",
      ],
      ['etcd (3 ms), with a lease of 5 s, although it has a bug'],
      [],
    ]);
  });

  it.each<Partial<LockFigures>>([
    { failover: PROTECTED },
    { failover: { kind: 'open', why: '', folder: '' } },
    { failover: UNTESTED, restart: UNTESTED },
    { restart: WRONG },
    { leases: [{ ...withLease(2_000, ONE), holderDies: { kind: 'stuck', atLeast: 17_000 } }] },
    { pause: UNTESTED },
    { pause: { kind: 'two', data: 'unharmed' } },
  ])('does not recommend a lock for data after %j', (figures) => {
    expect(choicesOf(comparisonOf({ ...etcd, ...figures }))[1]?.locks).toEqual([]);
  });
});

describe('the table', () => {
  const style = styleOf({ width: 60, color: false, unicode: true });

  it('continues below where the locks do not fit beside each other', () => {
    const text = drawComparison(comparisonOf(unrenewed, etcd, lock('single', 0.1)), style);
    expect(text.match(/The wait for a free lock/g)).toHaveLength(2);
    expect(text).toContain('   lease 2 s        1.9 to 2.0 s     1.9 to 2.0 s');
    expect(text).toContain('   lease 5 s        ✗ over 20 s      ✗ over 20 s');
    expect(text.split('\n').filter((line) => line.length > 60)).toEqual([]);
  });

  it("draws each figure on the page, and keeps the user's command as text", () => {
    const page = comparisonPage(comparisonOf(unrenewed, etcd), '1.0.0');
    expect(page).toContain('<code>node &lt;lock&gt;.mjs</code>');
    // The longest wait is the p99 of etcd, with 9 ms.
    expect(page).toContain('1.2 ms</div><p class="track"><i style="width:13.3%">');
  });
});
