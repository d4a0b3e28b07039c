import { describe, expect, it } from 'vitest';
import { LOCKS } from '../../../locks/built-in/catalogue.ts';
import { castOf } from '../../../model/trial.ts';
import { findByName } from '../../../run/planning/find-by-name.ts';
import { mistakesIn } from '../../../run/planning/scenario-file/check-scenario.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import { planStory } from '../../../search/story-runner.ts';
import { TrialQueue } from '../../../search/trial-queue.ts';
import { workloadOf } from '../../catalogue.ts';
import { huntProfileOf } from '../hunt/profile.ts';
import type { LearnedLock, LearnedQuery } from './learn.ts';
import { furtherTrials, singleFaults } from './plan-trials.ts';
import { storyOfTrials } from './trial-story.ts';

const query = (
  phase: LearnedQuery['phase'],
  shape: string,
  ...effects: ('created' | 'deleted')[]
): LearnedQuery => ({
  phase,
  number: 1,
  isHeartbeat: false,
  shape,
  effects: new Set(effects),
});

const LEARNED: LearnedLock = {
  queries: [
    query('acquiring', 'SET NX', 'created'),
    query('waiting', 'GET'),
    query('releasing', 'script 1', 'deleted'),
  ],
  leftOut: 0,
  renews: false,
  expires: true,
  listens: false,
  ttl: 1_000,
  startTime: 1_000,
  warmUp: 500,
};

const lockOf = (name: string) => findByName('lock', name, LOCKS);
const singleFaultsOn = (name: string) =>
  singleFaults(LEARNED, huntProfileOf(lockOf(name), undefined));

describe('the trials of a sweep', () => {
  it('give a query only the errors that Redis can give it', () => {
    const errors = singleFaultsOn('single').flatMap(({ trial: { phase, fault } }) =>
      /^[A-Z]+$/.test(String(fault)) ? `${phase} ${fault}` : [],
    );
    expect(errors.toSorted()).toEqual([
      'acquiring LOADING',
      'acquiring OOM',
      'acquiring READONLY',
      'releasing LOADING',
      'releasing NOSCRIPT',
      'releasing READONLY',
      'waiting LOADING',
    ]);
    expect(singleFaultsOn('etcd').filter(({ trial }) => trial.fault === 'LOADING')).toEqual([]);
  });

  it('let a second thread ask after a late release, if the lock has threads', () => {
    const trialsWith = (hasSiblings: boolean) =>
      singleFaults(LEARNED, { ...huntProfileOf(lockOf('single'), undefined), hasSiblings })
        .map(({ trial }) => trial)
        .filter(({ siblingFollows }) => siblingFollows);
    expect(trialsWith(true)).toMatchObject([
      { phase: 'releasing', fault: 'late-request', lasts: 'lease' },
    ]);
    expect(trialsWith(false)).toEqual([]);
  });

  it('kill a worker at its maintenance lock, unless no job ever comes back', () => {
    const learned = { ...LEARNED, maintenanceLocks: ['SETNX'] };
    const trialsAtLock = (lacksTakeover: boolean) =>
      singleFaults(learned, {
        ...huntProfileOf(lockOf('single'), undefined),
        lacksTakeover,
      }).filter(({ trial }) => trial.shape === 'SETNX');
    expect(trialsAtLock(false)).toMatchObject([
      { isAlone: true, trial: { fault: { kind: 'kill-contender' }, probe: 'takeover' } },
    ]);
    expect(trialsAtLock(true)).toEqual([]);
  });

  it('let a writer meet a reader, and another writer once it has lost its lock', () => {
    const lock = lockOf('read-write');
    const profile = huntProfileOf(lock, undefined);
    const learned = {
      ...LEARNED,
      renews: true,
      queries: [{ ...query('releasing', 'DEL', 'deleted'), victim: 'c2' }],
    };
    const late = singleFaults(learned, profile).filter(
      ({ trial }) => trial.fault === 'late-request' && trial.lasts === 'lease',
    );
    const { roles } = planStory(
      storyOfTrials(late, profile, true),
      { workload: workloadOf(lock), topology: 'single' },
      'seed',
    ).story.workload;
    expect(
      late.map(({ trial }) =>
        castOf(trial).map((name) => (roles?.[name]?.shared ? 'reader' : 'writer')),
      ),
    ).toEqual([
      ['writer', 'reader'],
      ['writer', 'writer'],
    ]);
  });

  it("give an application's query each fault as a holder and as a waiter, but no error that it cannot get", () => {
    const profile = {
      ...huntProfileOf(lockOf('single'), undefined),
      ownWork: 200,
      isApplication: true,
    };
    const trials = singleFaults({ ...LEARNED, queries: [query('working', 'script 1')] }, profile);
    const rivalsAt = (fault: string) =>
      trials.filter(({ trial }) => trial.fault === fault).map(({ trial }) => trial.rival);
    expect(['close-after', 'OOM'].map(rivalsAt)).toEqual([[undefined, 'inside'], []]);
  });

  it("leave the other senders of an application's query to the further stage", () => {
    const profile = {
      ...huntProfileOf(lockOf('single'), undefined),
      ownWork: 200,
      isApplication: true,
    };
    const queries = [
      { ...query('working', 'take'), senders: ['holder' as const] },
      { ...query('working', 'add'), senders: [] },
    ];
    const namesIn = (plan: typeof singleFaults) =>
      plan({ ...LEARNED, queries }, profile).flatMap(({ name, trial }) =>
        trial.fault === 'LOADING' ? name : [],
      );
    expect(namesIn(singleFaults)).toEqual(['working-take-loading']);
    expect(namesIn(furtherTrials)).toEqual([
      'working-take-loading-inside',
      'working-add-loading',
      'working-add-loading-inside',
    ]);
  });

  it('kill no holder whose takeover has been awaited in vain', () => {
    const trials = singleFaults(LEARNED, {
      ...huntProfileOf(lockOf('single'), undefined),
      lacksTakeover: true,
    });
    expect(trials.flatMap(({ name, trial }) => (name.includes('kill') ? trial.phase : []))).toEqual(
      ['waiting'],
    );
  });

  it("have names of their own, also for an application's bursts and for similar shapes", () => {
    const profile = {
      ...huntProfileOf(lockOf('single'), undefined),
      ownWork: 200,
      isApplication: true,
    };
    const bursts = [1, 2].map((number) => ({
      ...query('working', 'burst'),
      number,
      isBurst: true as const,
    }));
    const trials = singleFaults(
      { ...LEARNED, queries: [...bursts, query('working', 'a_b'), query('working', 'a.b')] },
      profile,
    );
    expect(new Set(trials.flatMap(({ trial }) => trial.request ?? []))).toEqual(new Set([1, 2]));
    expect(new Set(trials.map(({ name }) => name)).size).toBe(trials.length);
  });

  it('begin with the queries that change the lock', () => {
    const phases = singleFaultsOn('single').flatMap(({ trial }) =>
      trial.request ? trial.phase : [],
    );
    expect(phases.slice(0, 5)).toEqual([
      'acquiring',
      'releasing',
      'acquiring',
      'releasing',
      'waiting',
    ]);
  });

  it('hit all independent servers, one, and a majority', () => {
    const trials = singleFaultsOn('redlock').filter(({ name }) =>
      name.startsWith('releasing-1-late-request-lease'),
    );
    expect(trials.map(({ trial }) => trial.nodes?.length)).toEqual([5, 1, 3]);
  });

  it.each(['single', 'sentinel', 'redlock', 'etcd', 'zookeeper', 'consul'])(
    'have names of their own, and make valid files for %s',
    (name) => {
      const lock = lockOf(name);
      const profile = huntProfileOf(lock, undefined);
      const renewing = { ...LEARNED, renews: true };
      const trials = [...singleFaults(renewing, profile), ...furtherTrials(renewing, profile)];
      expect(new Set(trials.map((trial) => trial.name)).size).toBe(trials.length);
      const story = storyOfTrials(trials, profile, false);
      expect(mistakesIn({ name: 'sweep', stories: { [profile.topology]: story } })).toEqual([]);
      expect(() =>
        planStory(story, { workload: workloadOf(lock), topology: profile.topology }, '1'),
      ).not.toThrow();
    },
  );
});

const batchesOf = (profile = huntProfileOf(lockOf('etcd'), undefined)) => {
  const queue = new TrialQueue(
    singleFaults({ ...LEARNED, renews: true, ttl: profile.ttl }, profile),
    {
      timeOf: () => 1,
      startTime: 1_000,
    },
  );
  const batches = [];
  for (let batch = queue.open(); batch; batch = queue.open()) batches.push(batch.planned);
  return batches;
};

it('lets no probe of health follow a kill, and no probe a fault', () => {
  const letterOf = ({ trial: { probe, fault } }: PlannedTrial) => {
    if (!probe) return '.';
    return fault ? 'F' : probe[0];
  };
  const orders = batchesOf().map((trials) => trials.map(letterOf).join(''));
  expect(orders.filter((order) => !/^(?:n|(?:h*t*|F)\.*)$/.test(order))).toEqual([]);
  expect(orders).toContainEqual(expect.stringMatching(/^hhttt\.+$/));
});

it('starts a third contender of a queue only for the trials that use it', () => {
  const profile = huntProfileOf(lockOf('etcd'), undefined);
  const batches = batchesOf(profile);
  const contendersOf = (trials: readonly PlannedTrial[]) =>
    storyOfTrials(trials, profile, true).workload.contenders;
  const withWaiters = batches.filter((trials) =>
    trials.some(({ name }) => name === 'waiting-1-late-request-lease'),
  );
  expect([contendersOf(batches[0] ?? []), withWaiters.map(contendersOf)]).toEqual([2, [3]]);
});
