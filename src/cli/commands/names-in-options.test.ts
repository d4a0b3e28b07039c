/** Follows each name of the tree through the code behind each option that takes it. */

import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import { entryFor } from '../../judge/decision/baseline-entries.ts';
import { askedByScenario } from '../../model/asked-by.ts';
import { FAILOVER_IDS } from '../../model/failovers.ts';
import {
  FAILOVERS_OF_ONE_SERVER,
  kindNameOf,
  LAGGING_STANDBY,
  TREE_NAMES,
} from '../../model/name-tree.ts';
import { OPTIONS } from '../../model/options/table.ts';
import type { Sighting } from '../../model/problem.ts';
import { QUESTION_IDS } from '../../model/question.ts';
import type { Scenario } from '../../model/scenario.ts';
import { isKindNamed, whyLeftOut } from '../../model/situation-names.ts';
import { answerOf } from '../../report/answer/answer.ts';
import { testWith } from '../../report/failover.fixture.ts';
import { isScenarioFile } from '../../run/planning/scenario-file/load-scenario.ts';
import { chooseFailovers } from '../../workloads/recovery/choose-failovers.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { chooseScenarios } from '../selection/choose-scenarios.ts';
import { resolveName } from '../selection/resolve-name.ts';
import { withChosenSituations } from '../test-command/choose-situations.ts';
import { describeName } from './list-command.ts';
import { becomesTest } from './run-as-test.ts';

type Row = readonly [name: string, meaning: readonly string[]];

const groupByFaults = (scenario: Scenario) => askedByScenario(scenario)?.question;
const namesOf = (scenarios: readonly Scenario[]): string[] => scenarios.map(({ name }) => name);
const isAlsoGroup = (name: string): boolean => QUESTION_IDS.some((id) => id === name);

/** The expected meanings come from the faults in `chaos/`, and not from the tree. */
const OF_SCENARIOS: readonly Row[] = [
  ...QUESTION_IDS.flatMap((group) => {
    const members = namesOf(SCENARIOS.filter((scenario) => groupByFaults(scenario) === group));
    return [group, `${group}/all`].map((name): Row => [name, members]);
  }),
  ...SCENARIOS.flatMap((scenario) => {
    const { name } = scenario;
    const group = groupByFaults(scenario);
    const spellings = [
      ...(isAlsoGroup(name) ? [] : [name]),
      ...(group ? [`${group}/${name}`] : []),
    ];
    return spellings.map((spelling): Row => [spelling, [name]]);
  }),
];

const OF_FAILOVERS: readonly Row[] = FAILOVER_IDS.flatMap((id): Row[] => {
  const first = `recovery/${id}`;
  const ofData = FAILOVERS_OF_ONE_SERVER.includes(id) ? [`${first}-data`] : [];
  const all = [first, ...ofData];
  return [
    ...(id === 'rolling-restart' ? [] : [[id, all] as const]),
    [`${first}/all`, all],
    [first, ['closed', 'silent', 'long-outage'].includes(id) ? all : [first]],
    ...ofData.flatMap((name): Row[] => [
      [name, ofData],
      [`${id}-data`, ofData],
    ]),
  ];
});

const ALL_FAILOVERS = [...new Set(OF_FAILOVERS.flatMap(([, meaning]) => meaning))];
const RECOVERY = ['recovery', 'recovery/all'];
const STANDBY = ['lagging-standby', LAGGING_STANDBY];

const decoded = (flags: Partial<RunFlags>): RunFlags =>
  withChosenSituations(withDefaults({ on: 'managed', data: 'postgresql', ...flags }), SCENARIOS);

const run = async (flags: Partial<RunFlags>): Promise<string[]> =>
  namesOf((await chooseScenarios(flags, SCENARIOS)).scenarios);

const isAccepted = (name: string, place: Omit<Sighting, 'harm'>): boolean => {
  const sighting: Sighting = { ...place, harm: 'outage' };
  const entry = { problem: 'p', in: [name], reason: '', date: '' };
  return entryFor({ id: 'p', title: '', sightings: [sighting] }, sighting, [entry]) !== undefined;
};

const handsOverToTest = (name: string): boolean =>
  becomesTest({ flags: { scenario: [name] }, command: [] }, { flags: {}, command: ['w'] }, true);

const unmetWithoutRuns = (name: string): number =>
  answerOf(testWith([], { required: decoded({ require: [name] }).require ?? [] })).problems.filter(
    ({ title }) => /^--require .* is not met$/.test(title),
  ).length;

it('has a row below for each name that the options offer', () => {
  const rows = [...OF_SCENARIOS, ...OF_FAILOVERS].map(([name]) => name);
  const names = [...rows, ...RECOVERY, ...STANDBY].sort();
  for (const { parse } of [OPTIONS.scenario, OPTIONS.only, OPTIONS.skip, OPTIONS.require]) {
    expect(parse).toHaveProperty('values', expect.arrayContaining(names));
  }
  expect([...TREE_NAMES].sort()).toEqual(names);
});

it.each(TREE_NAMES)('%s is no file, is described by `list`, and can be required', async (name) => {
  expect(isScenarioFile(name)).toBe(false);
  expect(await describeName(name, SCENARIOS)).toMatch(/^\S+: .+\n[\s\S]*\n {2}\S/);
  expect(unmetWithoutRuns(name)).toBe(1);
});

describe('the same scenarios are meant', () => {
  const without = (kept: readonly string[]): string[] =>
    namesOf(SCENARIOS).filter((name) => !kept.includes(name));

  const inTest = async (given: Partial<RunFlags>): Promise<string[]> => {
    const flags = decoded(given);
    const { scenarios, named } = await chooseScenarios(flags, SCENARIOS);
    return namesOf(
      scenarios.filter((one) => named.includes(one) || !whyLeftOut(groupByFaults(one), flags)),
    );
  };

  it.each(OF_SCENARIOS)('by %s', async (name, meaning) => {
    const accepted = SCENARIOS.filter((scenario) =>
      isAccepted(name, {
        where: groupByFaults(scenario) ?? scenario.name,
        run: { scenario: scenario.name, lock: '', topology: '', outcomes: [], isOccasional: false },
      }),
    );
    expect({
      scenario: await run({ scenario: [name] }),
      skipInRun: without(await run({ skip: [name] })),
      only: await inTest({ only: [name] }),
      require: await inTest({ only: decoded({ require: [name] }).require ?? [] }),
      skip: without(await inTest({ skip: [name] })),
      baseline: namesOf(accepted),
    }).toEqual({
      scenario: namesOf(SCENARIOS).includes(name) ? [name] : meaning,
      skipInRun: meaning,
      only: meaning,
      require: meaning,
      skip: meaning,
      baseline: meaning,
    });
    expect(handsOverToTest(name)).toBe(false);
  });
});

describe('the same failovers are meant', () => {
  const namedBy = (flags: RunFlags) => ALL_FAILOVERS.filter((kind) => isKindNamed(kind, flags));

  it.each(OF_FAILOVERS)('by %s', (name, meaning) => {
    const { skipped = [] } = decoded({ skip: [name] }).recoveryKinds ?? {};
    expect({
      only: namedBy(decoded({ only: [name] })),
      require: namedBy(decoded({ require: [name] })),
      skip: namedBy(withDefaults({ namedKinds: skipped })),
      baseline: ALL_FAILOVERS.filter((where) => isAccepted(name, { where })),
    }).toEqual({ only: meaning, require: meaning, skip: meaning, baseline: meaning });
    expect(handsOverToTest(name)).toBe(true);
  });

  it.each(RECOVERY)('by %s', (name) => {
    expect(decoded({ only: [name], require: [name] })).toMatchObject({
      only: ['recovery'],
      require: ['recovery'],
    });
    expect(whyLeftOut('recovery', decoded({ skip: [name] }))).toBeDefined();
    expect(ALL_FAILOVERS.filter((where) => !isAccepted(name, { where }))).toEqual([]);
    expect(handsOverToTest(name)).toBe(true);
  });

  it.each(STANDBY)('by %s', (name) => {
    for (const flags of [{ only: [name] }, { require: [name] }]) {
      expect(isKindNamed(LAGGING_STANDBY, decoded(flags))).toBe(true);
    }
    expect(() => decoded({ only: [LAGGING_STANDBY], skip: [name] })).toThrow('leaves out');
    expect(handsOverToTest(name)).toBe(true);
  });

  it('by --only and --skip, when the failovers are chosen', () => {
    const chosen = (flags: Partial<RunFlags>): string[] =>
      chooseFailovers({ data: 'postgresql' }, 'managed', undefined, decoded(flags))
        .filter((listed) => !('whyNot' in listed))
        .map(kindNameOf);
    const rest = chosen({ skip: ['demoted'] });
    const demoted = ['recovery/demoted', 'recovery/demoted-data'];
    expect(chosen({}).filter((kind) => !rest.includes(kind))).toEqual(demoted);
    expect(chosen({ only: ['demoted'] })).toEqual(demoted);
  });
});

it.each([
  ['holder-pause', 'holder-paused'],
  ['demotd', 'demoted'],
  ['recovery/silnet', 'recovery/silent'],
  ['holder-paused/pause-hodler', 'holder-paused/pause-holder'],
  ['kleppmann', 'pause-holder'],
])('for %s, suggests %s', (typed, suggestion) => {
  expect(() => resolveName(typed, SCENARIOS)).toThrow(
    expect.objectContaining({ exitCode: 64, hint: expect.stringContaining(suggestion) }),
  );
});

it.each([
  'recovery/',
  'recovery/closed-',
  'recovery/quorum-lost-db',
  'recovery/closed-db/all',
  'deploy/latency',
])('does not know %s', (name) =>
  expect(() => resolveName(name, SCENARIOS)).toThrow('no scenario is called'),
);

it('takes a file in a folder that has the name of a group', () => {
  expect(isScenarioFile('recovery/killed-twice.yaml')).toBe(true);
});
