/** The end-to-end tests leave out no story, and the full check leaves out no mechanism. */
import { expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { faultsOf, type Story } from '../../src/model/scenario.ts';
import { ARRANGEMENTS } from '../../src/model/topology.ts';
import { kindsOf } from '../../src/servers/kinds.ts';
import { CUSTOM_LOCK_STORIES } from './custom-lock-stories.fixture.ts';
import { DETAILS } from './details.fixture.ts';
import {
  groupOf,
  isMechanism,
  MECHANISMS,
  nameOf,
  needsProgram,
  PAIRS,
  type Pair,
  SAMPLE,
} from './pairs.fixture.ts';

it('runs every story on every kind of server', () => {
  const run = new Set([
    ...PAIRS.filter(groupOf).map(({ scenario, topology }) => `${scenario.name} on ${topology}`),
    ...Object.entries(CUSTOM_LOCK_STORIES).flatMap(([topology, stories]) =>
      Object.keys(stories).map((name) => `${name} on ${topology}`),
    ),
  ]);
  const all = SCENARIOS.filter((scenario) => !needsProgram(scenario)).flatMap(({ name, stories }) =>
    Object.keys(stories).map((topology) => `${name} on ${topology}`),
  );
  expect(all.filter((story) => !run.has(story))).toEqual([]);
});

it('leaves no file of stories empty in the full check', () => {
  expect(new Set([...SAMPLE].map(groupOf))).toEqual(new Set(PAIRS.map(groupOf)));
});

it('names only pairs that run', () => {
  const names = PAIRS.map(nameOf);
  expect([...MECHANISMS, ...Object.keys(DETAILS)].filter((name) => !names.includes(name))).toEqual(
    [],
  );
});

const mechanismsOf = ({ scenario, topology }: Pair): string[] => {
  const story = scenario.stories[topology] as Story;
  return [
    ...kindsOf(ARRANGEMENTS[topology].roles).map(({ name }) => `server ${name}`),
    // Tests in src/faults prove the faults that only the scenario `random` draws.
    ...(story.random ? [] : faultsOf(story)).map(({ kind }) => `fault ${kind}`),
    ...story.steps.map(({ when }) => `trigger ${when.on}`),
  ];
};

it('uses every kind of server, fault and trigger in the full check', () => {
  const used = new Set(
    PAIRS.filter((pair) => isMechanism(pair) && SAMPLE.has(pair)).flatMap(mechanismsOf),
  );
  expect(
    [...new Set(PAIRS.flatMap(mechanismsOf))].filter((mechanism) => !used.has(mechanism)),
  ).toEqual([]);
});

it('has a quick pair on a database and on a consensus server', () => {
  const quickPairs = PAIRS.filter((pair) => groupOf(pair) === 'quick');
  expect(new Set(quickPairs.map(({ topology }) => topology))).toEqual(
    new Set(['postgresql', 'etcd']),
  );
});

it('has a known-broken lock in each scenario that has built-in locks', () => {
  expect(
    SCENARIOS.filter(({ locks, broken = [] }) => locks.length > 0 && broken.length === 0).map(
      ({ name }) => name,
    ),
    // Its correct lock must already fail every check that a broken one could.
  ).toEqual(['fenced-crash-restart']);
});
