import { describe, expect, it } from 'vitest';
import { type DataFault, RACE_FIRST } from '../../../../model/data.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { namesOf, place, profileOf, SERVICE, serviceOn } from '../../service/service.fixture.ts';
import { caseOf } from './plan-data.ts';
import { type FaultPlanning, injectedFaultsOf, planFault, sharedAmong } from './plan-faults.ts';

const PROFILE = profileOf(['read', 'write', 'write', 'commit', 'cache', 'cache', 'command']);

/** A lock in Redis has kept the rival out at every query, and lasts for 4 s. */
const locked = (profile: CallProfile = PROFILE): FaultPlanning => ({
  service: SERVICE,
  fewestServers: 'single',
  profile,
  barriers: ['redis-1'],
  safePlaces: profile.requests.map((at) => ({ at, barrier: 'redis-1', keptOut: 'refused' })),
  hasRace: false,
  takeover: { kind: 'after', delay: 4_000 },
});
const UNLOCKED: FaultPlanning = {
  ...locked(),
  barriers: [],
  safePlaces: PROFILE.requests.map((at) => ({ at })),
  takeover: { kind: 'after', delay: 0 },
};

const namesFor = (fault: DataFault, planning: FaultPlanning): string[] =>
  namesOf(planFault(fault, planning).cases);
const firstTrialOf = (fault: DataFault, planning: FaultPlanning) =>
  planFault(fault, planning).cases[0]?.trial.data;
const faultsTriedWith = (planning: FaultPlanning): DataFault[] =>
  injectedFaultsOf(SERVICE)
    // Its moments depend on the writes alone, and not on a lock or a race.
    .filter((fault) => fault !== 'interrupted-write')
    .filter((fault) => planFault(fault, planning).skipped === undefined);

it('kills a call before each effect, and before the first write to a cache after one', () => {
  expect(namesFor('kill', UNLOCKED)).toEqual([
    'kill-at-4-commit',
    'kill-at-5-cache',
    'kill-at-7-command',
  ]);
});

it("kills a call with an API's answer held back, if no write follows that answer", () => {
  const charge = place('command', { node: WORK_NODE, shape: 'POST /charges' });
  expect([
    namesFor('kill', locked(profileOf(['commit', charge]))),
    namesFor('kill', locked(profileOf([charge, 'commit']))),
  ]).toEqual([
    ['kill-at-1-commit', 'kill-at-2-post-charges', 'kill-at-2-post-charges-before-its-reply'],
    ['kill-at-1-post-charges', 'kill-at-2-commit'],
  ]);
});

it("restarts a database with the reply to a holder's read held back, if it has the lock too", () => {
  const underLock = { node: 'db', isLocked: true } as const;
  const profile = profileOf([place('read', underLock), place('statement', underLock)]);
  const holdsReply = (barrier: string): boolean =>
    namesFor('restart', { ...locked(profile), barriers: [barrier] }).includes(
      'restart-at-1-read-before-its-reply',
    );
  expect([holdsReply('db'), holdsReply('redis-1')]).toEqual([true, false]);
});

it('loses the reply to each effect', () => {
  expect(namesFor('lost-reply', UNLOCKED)).toEqual([
    'lost-reply-at-4-commit',
    'lost-reply-at-7-command',
  ]);
});

it('counts the queries that are too many for a fault', () => {
  const { cases, leftOut } = planFault('cut', locked(profileOf(Array(10).fill('command'))));
  expect([cases.length, leftOut]).toEqual([4, 6]);
});

describe('under a lock', () => {
  it('pauses a call at its first write and its effects, for longer than the lock lasts', () => {
    expect(namesFor('pause', locked())).toEqual([
      'pause-at-7-command',
      'pause-at-2-write',
      'pause-at-4-commit',
    ]);
    expect(firstTrialOf('pause', locked())?.patience).toBeGreaterThan(4_000);
  });

  it('delays a query past --ttl too', () => {
    const planning = { ...locked(), service: { ...SERVICE, ttl: 30_000 } };
    expect(firstTrialOf('delay', planning)?.patience).toBeGreaterThan(30_000);
  });

  it('leaves out the faults that could only repeat a known race', () => {
    const planning = { ...locked(), hasRace: true };
    expect(faultsTriedWith(planning)).toEqual(['pause', 'kill', 'lost-reply']);
  });

  it('needs no answer from the faults that cannot outlast the lock', () => {
    const planning: FaultPlanning = { ...locked(), takeover: { kind: 'never' } };
    expect(faultsTriedWith(planning)).toEqual(['kill', 'lost-reply', 'restart', 'clock-jump']);
    expect(namesFor('pause', planning)).toEqual([]);
  });

  it('still owes those answers if its own measurement has failed', () => {
    const takeover = { kind: 'unmeasured', cause: 'redis-1 did not start.' } as const;
    const { cases, skipped } = planFault('pause', { ...locked(), takeover });
    expect(cases).toHaveLength(3);
    expect(skipped).toMatch(/own measurement.*redis-1 did not start$/);
  });
});

describe('without a lock', () => {
  it("holds each effect past the application's timeouts, and pauses only at the last", () => {
    expect(namesFor('delay', UNLOCKED)).toEqual(['delay-at-7-command', 'delay-at-4-commit']);
    expect(firstTrialOf('delay', UNLOCKED)?.holdsFor).toBeGreaterThan(SERVICE.ttl);
    expect(namesFor('pause', UNLOCKED)).toEqual(['pause-at-7-command']);
  });

  it('hits no server', () => {
    expect(faultsTriedWith(UNLOCKED)).toEqual(['pause', 'kill', 'lost-reply', 'delay', 'cut']);
  });

  it('pauses nothing after a race, or where the race gave no answer', () => {
    expect(planFault('pause', { ...UNLOCKED, hasRace: true }).skipped).toBe(RACE_FIRST);
    expect(planFault('pause', { ...UNLOCKED, safePlaces: [] }).skipped).toContain('gave no result');
  });
});

describe('the trials of a fault for several pairs of requests', () => {
  const planOf = (count: number, isLeased = false) => ({
    cases: Array.from({ length: count }, () => caseOf({ fault: 'kill' }, PROFILE)),
    isLeased,
  });
  const countsOf = (fault: DataFault, ...plans: Parameters<typeof sharedAmong>[1]) =>
    sharedAmong(fault, plans).map(({ cases, leftOut = 0 }) => [cases.length, leftOut]);

  it('are shared equally, and the trials beyond a share are counted as left out', () => {
    expect(countsOf('kill', { ...planOf(24), leftOut: 6 }, planOf(3))).toEqual([
      [12, 18],
      [3, 0],
    ]);
  });

  it('leave each pair at least one', () => {
    const plans = Array.from({ length: 20 }, () => planOf(2));
    expect(countsOf('lost-reply', ...plans)).toEqual(plans.map(() => [1, 1]));
  });

  it('are not shared with a pair that has none, or that skips the fault', () => {
    const plans = [planOf(24), planOf(0), { ...planOf(9), skipped: 'no takeover' }];
    expect(sharedAmong('pause', plans)).toEqual(plans);
  });

  it('pause every pair with a lease, and only the first without one', () => {
    expect(countsOf('pause', planOf(3), planOf(3), planOf(3, true))).toEqual([
      [1, 2],
      [0, 3],
      [3, 0],
    ]);
  });
});

it('misses no failover if requests only wait for rows, which it cannot take away', () => {
  const profile = profileOf([place('lock')], { sqlServers: ['data'] });
  const service = serviceOn('managed', 'postgresql');
  expect(planFault('failover', { ...locked(profile), service, barriers: ['data'] })).toMatchObject({
    cases: [],
    isMoot: true,
  });
});
