/**
 * The tree of names that `--scenario`, `--only`, `--skip`, `--require` and the baseline take.
 *
 * A *full name* is a group (`holder-paused`), a scenario (`holder-paused/pause-holder`), or a
 * failover with its server (`recovery/demoted/all`, `recovery/demoted-data`). `fullNameOf` turns
 * each spelling into one.
 */

import { DATA_NODE } from './data.ts';
import {
  FAILOVER_IDS,
  type FailoverCase,
  type FailoverId,
  type FailoverName,
  failoverCaseOf,
  failoverNameOf,
  INTERRUPTION_IDS,
  isInterruption,
} from './failovers.ts';
import { QUESTION_IDS, type QuestionId, SITUATION_IDS, type SituationId } from './question.ts';

/** A scenario stands in the group that its faults test. A unit test compares this with `chaos/`. */
const SCENARIOS_BY_GROUP = {
  'long-work': ['long-work'],
  'holder-dies': ['kill-holder', 'holder-power-loss', 'crash-while-acquiring'],
  'holder-paused': [
    'pause-holder',
    'fenced-holder',
    'late-release',
    'late-extend',
    'event-loop-block',
  ],
  'holder-cut-off': [
    'minority-extend',
    'cut-off-briefly',
    'lost-connection',
    'cut-off-holder',
    'refused-holder',
  ],
  'slow-request': [
    'latency',
    'impatient-waiter',
    'pause-node-majority',
    'slow-quorum',
    'pause-holder-before',
    'reachable-quorum',
    'partition',
    'partition-asymmetric',
    'even-quorum',
    'ghost-acquire',
    'ignore-validity',
    'delayed-release',
    'aftermath',
    'retry-storm',
    'retry-storm-fixed',
  ],
  'server-restart': [
    'node-crash-majority',
    'crash-restart',
    'crash-restart-empty',
    'fenced-crash-restart',
    'crash-restart-delayed',
    'crash-restart-aof',
    'crash-restart-truncated',
    'crash-restart-torn',
    'crash-restart-slow-disk',
    'aof-restart',
    'aof-slow-disk',
    'idle-restart',
    'rolling-restart',
    'start-while-down',
    'start-while-others-down',
  ],
  failover: [
    'node-crash-minority',
    'failover',
    'failover-renewing',
    'failover-wait',
    'failover-wait-all',
    'failover-min-replicas',
    'failover-min-replicas-lag',
    'planned-failover',
    'primary-isolated',
    'split-brain',
    'split-brain-min-replicas',
    'frozen-primary',
    'each-in-turn',
    'last-one-standing',
    'pause-node',
    'split-vote',
    'split-vote-crash',
    'split-vote-return',
  ],
  'clock-jump': [
    'clock-jump',
    'clock-jump-minority',
    'clock-jump-majority',
    'clock-jump-backward',
    'clock-skew',
    'client-clock-jump',
  ],
  deploy: ['deploy', 'deploy-timeout'],
  'work-fails': ['work-fails'],
  eviction: ['eviction'],
} as const satisfies Record<QuestionId, readonly string[]>;

const SCENARIOS_WITHOUT_GROUP = [
  'baseline',
  'lost-update',
  'pooled-connections',
  'failover-min-replicas-late',
  'late-turn',
  'waiter-dies',
  'waiter-dies-early',
  'random',
] as const;

/** The standby of a database lacks the last commits. It runs only if the user names it. */
export const LAGGING_STANDBY = 'failover/lagging-standby';

type InGroup<Group extends QuestionId> = (typeof SCENARIOS_BY_GROUP)[Group][number];

export type CatalogueName = InGroup<QuestionId> | (typeof SCENARIOS_WITHOUT_GROUP)[number];

type GroupOrScenario =
  | CatalogueName
  | { [Group in QuestionId]: Group | `${Group}/${InGroup<Group> | 'all'}` }[QuestionId];

/** A built-in scenario or group, or the path of your own scenario file, relative to the working folder. */
export type ScenarioName =
  GroupOrScenario | `${string}.yaml` | `${string}.yml` | `${string}.ts` | `${string}.mjs`;

/** A group, a scenario or a failover, as `redlock-chaos list` prints them. */
export type TreeName =
  | GroupOrScenario
  | FailoverId
  | `${FailoverId}-data`
  | 'recovery'
  | `recovery/${FailoverName | 'all' | `${FailoverId}/all`}`
  | 'lagging-standby'
  | typeof LAGGING_STANDBY;

/** These may hit one of several servers, whose name then follows. */
export const FAILOVERS_OF_ONE_SERVER: readonly FailoverId[] = [
  'killed',
  'slow-election',
  'demoted',
  'frozen',
  'vanished',
  'planned',
  'twice',
  ...INTERRUPTION_IDS,
];

const FULL_NAMES_OF_SCENARIOS = new Map<string, string>([
  ...QUESTION_IDS.flatMap((group) =>
    SCENARIOS_BY_GROUP[group].map((name) => [name, `${group}/${name}`] as const),
  ),
  ...SCENARIOS_WITHOUT_GROUP.map((name) => [name, name] as const),
]);

export const onEachServer = (failover: FailoverId): string => `recovery/${failover}/all`;

/** Each full name with the short one that may stand for it. Of two with one short name, the later has it. */
const BRANCHES: readonly (readonly [short: string, full: string])[] = [
  ...FAILOVERS_OF_ONE_SERVER.map(
    (id) => [`${id}-${DATA_NODE}`, `recovery/${id}-${DATA_NODE}`] as const,
  ),
  ...FAILOVER_IDS.map((id) => [id, onEachServer(id)] as const),
  ['lagging-standby', LAGGING_STANDBY],
  ...FULL_NAMES_OF_SCENARIOS,
  ...SITUATION_IDS.map((id) => [id, id] as const),
];

const FULL_NAMES = new Map<string, string>([
  ...BRANCHES,
  ...BRANCHES.map(([, full]) => [full, full] as const),
  ...FAILOVER_IDS.map((id) => [`recovery/${id}`, `recovery/${id}`] as const),
  ...SITUATION_IDS.map((id) => [`${id}/all`, id] as const),
]);

/** Every spelling, except those with the name of one of the user's servers. */
export const TREE_NAMES: readonly string[] = [...FULL_NAMES.keys()];

export const kindNameOf = (failover: FailoverCase): string =>
  `recovery/${failoverNameOf(failover)}`;

/** The failover that a full name means. Undefined for a group or a scenario. */
export const failoverIn = (fullName: string): FailoverCase | undefined => {
  const name = /^recovery\/([^/]+)(?:\/all)?$/.exec(fullName)?.[1];
  return name === undefined ? undefined : failoverCaseOf(name as FailoverName);
};

/** Undefined if the tree has no such name. */
export const fullNameOf = (typed: string): string | undefined => {
  const name = typed.trim().toLowerCase();
  const known = FULL_NAMES.get(name);
  if (known !== undefined) return known;
  const named = failoverIn(name);
  const isOfServer = named?.server && FAILOVERS_OF_ONE_SERVER.includes(named.failover);
  return isOfServer && name === kindNameOf(named) ? name : undefined;
};

/**
 * The full name of a run's scenario, or of a value of `--scenario`. Six scenarios have the name of
 * their group, such as `failover`, and in these two places that word means the scenario.
 */
export const fullNameOfScenario = (name: string): string =>
  FULL_NAMES_OF_SCENARIOS.get(name.toLowerCase()) ?? fullNameOf(name) ?? name;

/** The built-in scenario that the name means. Undefined for a group or a failover. */
export const scenarioIn = (name: string): string | undefined => {
  const fullName = fullNameOf(name);
  return [...FULL_NAMES_OF_SCENARIOS].find(([, full]) => full === fullName)?.[0];
};

/** The group that the name means, or in which it stands. */
export const groupOf = (name: string): SituationId | undefined => {
  const [first] = (fullNameOf(name) ?? name).split('/');
  return SITUATION_IDS.find((id) => id === first);
};

export const isGroup = (name: string): boolean =>
  SITUATION_IDS.some((id) => id === fullNameOf(name));

/** Whether the name means `recovery` or a single failover. Only a test has those. */
export const needsTest = (name: string): boolean => {
  const fullName = fullNameOf(name);
  return fullName === LAGGING_STANDBY || (fullName !== undefined && groupOf(name) === 'recovery');
};

/**
 * Whether the first name includes the second, in any spelling. `recovery/closed` includes that
 * interruption on each server. `recovery/killed` is about the servers of `--on`, so it includes
 * each Redis of a compose file, but not `recovery/killed-data`.
 */
export const covers = (one: string, other: string): boolean => {
  const name = fullNameOf(one) ?? one;
  const part = fullNameOf(other) ?? other;
  if (name === part || name === groupOf(part)) return true;
  const { failover, server } = failoverIn(part) ?? {};
  if (failover === undefined) return false;
  if (name === onEachServer(failover)) return true;
  const isOfOn = server !== DATA_NODE && part !== onEachServer(failover);
  return name === `recovery/${failover}` && (isInterruption(failover) || isOfOn);
};
