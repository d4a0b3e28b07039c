/**
 * Validates a scenario that comes from a user's file or from a stored run, and fills in its
 * defaults. All mistakes are collected, each with its path in the file, so that the user can mend
 * them in one go.
 */

import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import { UsageError } from '../../../model/errors.ts';
import { isRecord } from '../../../model/is-record.ts';
import type { Scenario, Trigger } from '../../../model/scenario.ts';
import { parseThreshold } from '../../../model/threshold.ts';
import type { Millis } from '../../../model/time.ts';
import {
  FAILING_TOPOLOGIES,
  hasAbility,
  TOPOLOGY_KINDS,
  type TopologyKind,
} from '../../../model/topology.ts';
import { type FileMistake, findMistakes } from './mistakes.ts';
import { at, below, entriesOf, storiesIn } from './raw-scenario.ts';
import { defaultStepName, impossiblePromotions, unknownReferences } from './references.ts';
import {
  faultSchema,
  keyLocationOf,
  type ParsedScenario,
  type ParsedStory,
  scenarioSchema,
} from './schema.ts';

/**
 * Checks the faults in all three places where a story can have them. The story is raw input, so any
 * field may be missing or have a wrong type.
 */
const mistakesOfFaults = (story: Readonly<Record<string, unknown>>): FileMistake[] => {
  const check = (path: FileMistake['path'], fault: unknown): FileMistake[] =>
    isRecord(fault) ? below(path, findMistakes(faultSchema, fault, keyLocationOf)) : [];
  const steps = entriesOf(story.steps);
  return [
    ...steps.flatMap(([index, step]) => check(['steps', index, 'inject'], at(step, 'inject'))),
    ...steps.flatMap(([index, step]) =>
      check(['steps', index, 'trial', 'fault'], at(at(step, 'trial'), 'fault')),
    ),
    ...entriesOf(at(story.random, 'faults')).flatMap(([index, fault]) =>
      check(['random', 'faults', index], fault),
    ),
  ];
};

const mistakesOfThresholds = ({ thresholds }: Readonly<Record<string, unknown>>): FileMistake[] =>
  entriesOf(thresholds).flatMap(([index, threshold]): FileMistake[] => {
    try {
      if (typeof threshold === 'string') parseThreshold(threshold);
      return [];
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      return [{ path: ['thresholds', index], message: error.sentence }];
    }
  });

const failingTopologyIn = ({ recovery }: Readonly<Record<string, unknown>>) =>
  FAILING_TOPOLOGIES.find((kind) => isRecord(recovery) && recovery['failingTopology'] === kind);

const mistakesOfStory = (topology: TopologyKind, story: unknown): FileMistake[] =>
  isRecord(story)
    ? [
        ...mistakesOfFaults(story),
        ...unknownReferences(story),
        ...impossiblePromotions(failingTopologyIn(story) ?? topology, story),
        ...mistakesOfThresholds(story),
      ]
    : [];

/**
 * All mistakes of a scenario, except in names of locks and servers, which wrong-names.ts checks.
 */
export const mistakesIn = (value: unknown): FileMistake[] => [
  ...findMistakes(scenarioSchema, value, keyLocationOf),
  ...storiesIn(value).flatMap(([topology, story]) =>
    below(['stories', topology], mistakesOfStory(topology, story)),
  ),
];

/** A failover takes seconds, and a lease that ends sooner would show nothing. */
const defaultTtlFor = (topology: TopologyKind): Millis => {
  const hasFailover = hasAbility(topology, 'succession');
  return hasFailover ? 10_000 : 2_000;
};

/**
 * By default the first step waits until a contender enters the critical section. But if all are
 * listed as `waiting`, none can enter before a step lets it, so the step begins at once
 * (`previous`).
 */
const defaultFirstTrigger = ({
  contenders,
  roles: behaviours = {},
  waiting = [],
}: ParsedStory['workload']): Trigger => {
  const extraThreads = Object.values(behaviours).reduce(
    (sum, { askers = 1 }) => sum + askers - 1,
    0,
  );
  const doAllWait = new Set(waiting).size >= contenders + extraThreads;
  return doAllWait ? { on: 'previous' } : { on: 'event', type: 'enter' };
};

/** Adds the defaults that depend on the topology, the lease and the order of steps. */
const completeStory = (
  topology: TopologyKind,
  { workload, steps, recovery, ...otherFields }: ParsedStory,
): object => {
  const ttl = workload.ttl ?? defaultTtlFor(topology);
  return {
    ...otherFields,
    workload: { ...workload, ttl },
    steps: steps.map((step, index) => ({
      ...step,
      name: step.name ?? defaultStepName(index),
      // A trial directs the contenders itself, so it does not wait for a holder.
      when:
        step.when ??
        (index === 0 && !step.trial ? defaultFirstTrigger(workload) : { on: 'previous' }),
    })),
    recovery: recovery ?? { grants: 3, within: ttl + 20_000 },
  };
};

/**
 * The default for `locks`: the first correct built-in lock for these servers, if there is one. It
 * must have fencing tokens if the story needs them.
 */
const defaultLockNames = (topology: TopologyKind, { workload }: ParsedStory): string[] => {
  const lock = SOUND_LOCKS.find(
    ({ topologies, fenced }) => topologies.includes(topology) && (!workload.fenced || fenced),
  );
  return lock ? [lock.name] : [];
};

/** Adds all defaults, and drops `$schema`, which is only for editors. */
const withDefaults = ({ $schema: _, stories, locks, ...otherFields }: ParsedScenario): Scenario => {
  const topologyStories = TOPOLOGY_KINDS.flatMap((topology) => {
    const story = stories[topology];
    return story ? [[topology, story] as const] : [];
  });
  const completed = {
    ...otherFields,
    locks: locks ?? [
      ...new Set(topologyStories.flatMap(([topology, story]) => defaultLockNames(topology, story))),
    ],
    stories: Object.fromEntries(
      topologyStories.map(([topology, story]) => [topology, completeStory(topology, story)]),
    ),
  };
  // A module may set a field to `undefined`. The round trip through JSON removes such fields.
  return JSON.parse(JSON.stringify(completed)) as Scenario;
};

/** `value` must have passed `mistakesIn`. */
export const completeScenario = (value: unknown): Scenario =>
  withDefaults(scenarioSchema.parse(value));

/**
 * Checks the scenario of a run folder.
 * @throws UsageError naming the file and the first mistake in it
 */
export const checkStoredScenario = (value: unknown, file: string): Scenario => {
  const [mistake] = mistakesIn(value);
  if (mistake) {
    throw new UsageError(`${file}: ${['scenario', ...mistake.path].join('.')}: ${mistake.message}`);
  }
  return completeScenario(value);
};
