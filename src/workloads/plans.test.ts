/**
 * Pins the plan of every scenario with every built-in lock, and with typical custom locks. After an
 * intended change of a scenario or of the planner, run
 * `npx vitest run --project unit plans.test --update` and review the diff of `plans/`.
 */

import { expect, it } from 'vitest';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { expectationInWords } from '../judge/verdict/expectation-in-words.ts';
import { LOCKS } from '../locks/built-in/catalogue.ts';
import type { LockTraits, Source } from '../model/custom-lock.ts';
import { UsageError } from '../model/errors.ts';
import type { LockDefinition } from '../model/lock.ts';
import type { Scenario } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import type { RunPlan } from '../run/planning/plan-run.ts';
import { inline, isEmpty } from './inline.fixture.ts';
import { customLockDefinition } from './lock/planning/custom-lock-definition.ts';
import { planRun } from './plan-run.fixture.ts';

const PROGRAM: Source = { kind: 'program', command: ['worker'] };
const MODULE: Source = { kind: 'module', file: 'lock.mjs' };

const customLock = (
  source: Source,
  on: TopologyKind,
  traits: Partial<LockTraits> = {},
): LockDefinition =>
  customLockDefinition({
    source,
    on,
    traits: {
      key: 'orders',
      word: 'orders',
      extends: false,
      sameValue: false,
      fenced: false,
      ...traits,
    },
  });

const LOCKS_OF_SERVICE = { pattern: 'order:*', releases: ['DEL'] };

const CUSTOM_LOCKS: Readonly<Record<string, LockDefinition>> = {
  program: customLock(PROGRAM, 'single'),
  'program-on-three-servers': customLock(PROGRAM, 'independent', { servers: 3, ownTtl: 30_000 }),
  'program-with-wait': customLock(PROGRAM, 'sentinel', { waitsForReplicas: true, givesUp: true }),
  module: customLock(MODULE, 'independent', { extends: true, fenced: true }),
  renewing: customLock(PROGRAM, 'consul', {
    renews: true,
    ownTtl: 10_000,
    delay: 15_000,
    staysWhenFree: true,
  }),
  session: customLock(PROGRAM, 'zookeeper', { renews: true, ownTtl: 6_000, queues: true }),
  connection: customLock(PROGRAM, 'postgresql', { ownTtl: null }),
  'job-queue': customLock(PROGRAM, 'sentinel', { jobDuration: 2_000 }),
  service: customLock(PROGRAM, 'sentinel', {
    ownTtl: 3_000,
    jobDuration: 200,
    service: { hasOwnWork: false, busiestKey: 'order:7', locks: LOCKS_OF_SERVICE },
  }),
  'service-with-own-work': customLock(PROGRAM, 'single', {
    jobDuration: 200,
    service: {
      hasOwnWork: true,
      busiestKey: 'order:7',
      locks: LOCKS_OF_SERVICE,
      log: { sample: [], prefix: '', suffix: '' },
    },
  }),
  'unknown-server': customLock(PROGRAM, 'other', {
    ownTtl: 7_500,
    askedTtl: 7_000,
    serverNames: ['a', 'b'],
  }),
};

const storyLines = ({ story, needs }: RunPlan): string[] => {
  const { workload, steps, recovery, coverage, servers, thresholds } = story;
  return [
    `  ${inline(workload)}`,
    ...steps.map(
      ({ name, when, ...action }) => `    ${name}: ${inline(when)} -> ${inline(action)}`,
    ),
    `    then ${inline({ recovery, coverage, servers, thresholds, needs })}`,
  ];
};

const outcomeOf = ({ topology, expectation, reference, lockOptions }: RunPlan): string => {
  const options = isEmpty(lockOptions) ? '' : ` with ${inline(lockOptions)}`;
  const ofReference = reference
    ? ` (${reference.lock}: ${expectationInWords(reference.expectation)})`
    : '';
  return `on ${topology}${options}: ${expectationInWords(expectation)}${ofReference}`;
};

const planOrRefusal = (scenario: Scenario, lock: LockDefinition): RunPlan | UsageError => {
  try {
    return planRun(scenario, lock, { lockOptions: {} }, 'seed');
  } catch (error) {
    if (error instanceof UsageError) return error;
    throw error;
  }
};

const groupedBy = (
  plans: readonly RunPlan[],
  keyOf: (plan: RunPlan) => string,
): [string, RunPlan[]][] =>
  [...new Set(plans.map(keyOf))].map((key) => [key, plans.filter((plan) => keyOf(plan) === key)]);

/** Locks with the same story share its lines. Locks for other servers are not listed. */
const scenarioLines = (scenario: Scenario, locks: readonly LockDefinition[]): string[] => {
  const results = locks
    .filter(({ topologies }) => topologies.some((topology) => scenario.stories[topology]))
    .map((lock) => planOrRefusal(scenario, lock));
  if (results.length === 0) return [];
  const plans = results.filter((result): result is RunPlan => !(result instanceof UsageError));
  const planned = groupedBy(plans, (plan) => storyLines(plan).join('\n')).flatMap(
    ([story, ofStory]) => [
      story,
      ...groupedBy(ofStory, outcomeOf).map(
        ([outcome, alike]) =>
          `    = ${alike.map(({ workload }) => workload.name).join(', ')} ${outcome}`,
      ),
    ],
  );
  const refused = results.flatMap((result) =>
    result instanceof UsageError ? [`  refused: ${result.message}`] : [],
  );
  return [scenario.name, ...planned, ...new Set(refused), ''];
};

it.each([
  ['built-in-locks', LOCKS] as const,
  ...Object.entries(CUSTOM_LOCKS).map(([name, lock]) => [name, [lock]] as const),
])('plans every scenario as pinned: %s', async (name, locks) => {
  const lines = SCENARIOS.flatMap((scenario) => scenarioLines(scenario, locks));
  await expect(lines.join('\n')).toMatchFileSnapshot(`plans/${name}.txt`);
});
