import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { failoverNameOf } from '../../model/failovers.ts';
import { LAGGING_STANDBY } from '../../model/name-tree.ts';
import { isKindNamed } from '../../model/situation-names.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { testWith } from '../../report/failover.fixture.ts';
import { chooseFailovers } from '../../workloads/recovery/choose-failovers.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { shardOptionsOf } from '../selection/shard-options.ts';
import { withChosenSituations } from './choose-situations.ts';
import { checkOnly, checkRecoverWithin } from './only.ts';

type Flags = Partial<RunFlags>;

const decoded = (flags: Flags): RunFlags => withChosenSituations(withDefaults(flags), SCENARIOS);

const failoversWith = (given: Flags) => {
  const flags = decoded(given);
  checkOnly(flags);
  checkRecoverWithin(flags);
  return chooseFailovers({ data: 'postgresql' }, flags.on ?? 'single', undefined, flags);
};

const DATABASE_KINDS = 'killed-data slow-election-data demoted-data frozen-data';
const OUTAGES = 'long-outage long-outage-data';

describe('the kinds of recovery', () => {
  it.each<[Flags, string]>([
    [{ on: 'managed', only: ['recovery/demoted'] }, 'demoted'],
    [{ only: ['recovery/silent'] }, 'silent silent-data'],
    [{ only: ['recovery/closed-data'], require: ['recovery/closed-data'] }, 'closed-data'],
    [{ only: ['recovery/closed'], skip: ['recovery/closed-data'] }, 'closed'],
    [
      { only: ['recovery', 'recovery/closed'] },
      `${DATABASE_KINDS} closed silent closed-data ${OUTAGES}`,
    ],
    [{ require: ['recovery'], skip: ['recovery/silent'] }, `${DATABASE_KINDS} closed ${OUTAGES}`],
    [{ on: 'managed', only: ['recovery/killed-data'] }, 'killed-data'],
    [{ on: 'sentinel', only: ['recovery/frozen'] }, 'frozen'],
    [{ skip: ['recovery/closed'] }, DATABASE_KINDS],
    [{ require: ['silent'] }, `${DATABASE_KINDS} closed silent silent-data`],
    [{ require: ['demoted'] }, `${DATABASE_KINDS} closed`],
    [{ on: 'sentinel', only: ['frozen'], skip: ['recovery/demoted'] }, 'frozen frozen-data'],
    [{ on: 'managed', only: ['Killed'] }, 'killed killed-data'],
  ])('with %j are "%s"', (flags, kinds) => {
    const played = failoversWith(flags).filter((listed) => !('whyNot' in listed));
    expect(played.map(failoverNameOf).join(' ')).toBe(kinds);
  });

  it('that are left out share one entry', () => {
    const untried = failoversWith({ on: 'managed', only: ['recovery/demoted'] }).flatMap(
      (listed) =>
        'whyNot' in listed
          ? {
              failover: failoverNameOf(listed),
              why: listed.whyNot,
              reason: listed.reason ?? 'unsupported',
            }
          : [],
    );
    const results = testWith([], { only: ['recovery'], recovery: { planned: [], untried } });
    expect(answerOf(results).gaps.filter(({ text }) => text.includes('left out by'))).toEqual([
      {
        text: 'the other failovers (left out by `only` in your command or configuration)',
        isUsual: false,
      },
    ]);
  });
});

it.each<[Flags, string]>([
  [{ skip: ['recovery/silnet'] }, 'no scenario is called "recovery/silnet"'],
  [{ skip: ['recovry'] }, 'no scenario is called "recovry"'],
  [{ skip: ['latencyy'] }, 'no scenario is called "latencyy"'],
  [{ only: ['recovery/closed-dta'] }, 'these servers have no such failover'],
  [
    { on: 'sentinel', only: ['recovery/demoted'] },
    'recovery/demoted cannot be tested: Sentinel closes',
  ],
  [{ only: ['recovery/closed-data'], skip: ['recovery/closed'] }, 'asks for what --skip'],
  [{ require: ['failover'], skip: ['failover/all'] }, '--require failover asks for what'],
  [
    {
      only: ['recovery'],
      skip: `closed silent ${DATABASE_KINDS} ${OUTAGES}`.split(' ').map((id) => `recovery/${id}`),
    },
    'leaves no failover',
  ],
  [{ only: ['recovery/closed'], require: ['recovery/silent'] }, 'is not among --only'],
  [
    { only: ['recovery'], require: ['failover'] },
    '--require failover is not among --only recovery',
  ],
  [{ only: ['pause-holder'], skip: ['holder-paused'] }, '--only pause-holder asks for what'],
  [{ skip: ['recovery'], recoverWithin: 5_000 }, '--skip recovery leaves it out'],
  [{ on: 'managed', require: [LAGGING_STANDBY] }, 'needs PostgreSQL or MySQL with a standby'],
])('refuses %j', (flags, message) => {
  expect(() => failoversWith(flags)).toThrow(message);
});

it('turns the lagging standby on only by its own name', () => {
  const flags = decoded({ on: 'postgresql', require: [LAGGING_STANDBY] });
  expect([flags.require, isKindNamed(LAGGING_STANDBY, flags)]).toEqual([['failover'], true]);
  expect(isKindNamed(LAGGING_STANDBY, decoded({ only: ['failover'] }))).toBe(false);
});

it.each([
  ['a lock', undefined, ['It needs a service with requests.']],
  ['no trial', { trials: 0, held: 0, skipped: 'it writes nothing' }, ['It writes nothing.']],
  ['trials of Redis alone', { trials: 1, held: 1, untried: 'no standby' }, ['No standby.']],
  ['a trial of the standby', { trials: 1, held: 1 }, undefined],
])('demands a result for the lagging standby, with %s', (_, trials, effects) => {
  const data = trials && { data: { requests: 1, faults: { 'lost-write': trials } } };
  const results = testWith([], { only: ['failover'], namedKinds: [LAGGING_STANDBY], ...data });
  const problem = answerOf(results).problems.find(({ id }) => id.endsWith(LAGGING_STANDBY));
  expect(problem?.effects).toEqual(effects);
});

it('lets `merge` compare the kinds', () => {
  const flags = decoded({ only: ['recovery/closed'], skip: ['recovery/closed-data'] });
  expect(flags.only).toEqual(['recovery']);
  expect(shardOptionsOf(flags, undefined)).toMatchObject({
    only: 'recovery/closed',
    skip: 'recovery/closed-data',
  });
});

it('lets a typed kind win over a skip of the configuration', () => {
  const { flags } = withConfiguration(
    { flags: { only: ['recovery/silent'] }, command: [] },
    { flags: { skip: ['recovery/all', 'recovery/closed', 'latency'] }, command: [] },
  );
  expect(flags.skip).toEqual(['recovery/closed', 'latency']);
});

it('leaves nothing out for --only all, and still tests the names beside it', () => {
  expect(decoded({ only: ['all'] })).toEqual(decoded({}));
  expect(decoded({ only: ['all', 'long-outage'] })).toEqual(decoded({ require: ['long-outage'] }));
});
