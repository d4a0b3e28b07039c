/**
 * The names that `--only`, `--require` and `--skip` take. Each is a situation, such as `recovery`,
 * or one *kind* of a situation, such as `recovery/demoted`.
 */

import { DATA_NODE } from './data.ts';
import { UsageError } from './errors.ts';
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
import { isChosen, SITUATION_IDS, type SituationId } from './question.ts';

/** PostgreSQL's standby lacks the last commits. It is played only if the user names it. */
export const LAGGING_STANDBY = 'failover/lagging-standby';

export type KindName = `recovery/${FailoverName}` | typeof LAGGING_STANDBY;
export type SituationName = SituationId | KindName;

/** The kinds that may hit one of several servers, whose name then follows. */
const KINDS_OF_ONE_SERVER: readonly FailoverId[] = [
  'killed',
  'slow-election',
  'demoted',
  'frozen',
  'vanished',
  'planned',
  'twice',
  ...INTERRUPTION_IDS,
];

/** Any other kind has the name of a server in it, which only the test knows. */
const KIND_NAMES: readonly KindName[] = [
  ...FAILOVER_IDS.map((id) => `recovery/${id}` as const),
  ...KINDS_OF_ONE_SERVER.map((id) => `recovery/${id}-data` as const),
  LAGGING_STANDBY,
];

export const SITUATION_NAMES: readonly SituationName[] = [...SITUATION_IDS, ...KIND_NAMES];

/** `--only` and `--require` also take a kind as the table of the answer names its row. */
export const CHOOSABLE_NAMES: readonly string[] = [...SITUATION_NAMES, ...FAILOVER_IDS];

/** `--skip` takes scenarios too. Given alone, each of these names means the scenario there. */
export const ALSO_SCENARIOS: readonly string[] = [
  'long-work',
  'failover',
  'clock-jump',
  'deploy',
  'work-fails',
  'eviction',
];

/** As in `failover/all`, which always means the whole situation. */
const ALL_KINDS = 'all';

/** The kind on each server, which is a whole row of the answer's table. */
const rowNameOf = (failover: FailoverId): string => `recovery/${failover}/${ALL_KINDS}`;

export const SKIPPABLE_NAMES: readonly string[] = SITUATION_NAMES.map((name) =>
  ALSO_SCENARIOS.includes(name) ? `${name}/${ALL_KINDS}` : name,
);

export const isKind = (name: string): boolean => name.includes('/');

export const situationIn = (name: string): string => name.replace(/\/.*/, '');

export const kindNameOf = (failover: FailoverCase): KindName =>
  `recovery/${failoverNameOf(failover)}`;

const caseOfKind = (name: string): FailoverCase =>
  failoverCaseOf(name.replace('recovery/', '') as FailoverName);

/** Whether a value of `--skip` is meant for a situation or a kind, and not for a scenario. */
export const skipsSituation = (name: string): boolean =>
  SITUATION_IDS.some((id) => id === situationIn(name)) && !ALSO_SCENARIOS.includes(name);

/**
 * Whether the first name includes the second. `recovery/closed` includes the same kind on each
 * server, such as `recovery/closed-data`. `recovery/killed` is about the servers of `--on`, so it
 * includes each Redis of a compose file, but not `recovery/killed-data`.
 */
export const covers = (name: string, other: string): boolean => {
  if (name === other.toLowerCase() || name === situationIn(other)) return true;
  if (situationIn(other) !== 'recovery') return false;
  const { failover, server } = caseOfKind(other);
  if (name === rowNameOf(failover)) return true;
  return name === `recovery/${failover}` && (isInterruption(failover) || server !== DATA_NODE);
};

const isKnownKind = (name: string): boolean => {
  if (KIND_NAMES.some((kind) => kind === name)) return true;
  const { failover, server } = caseOfKind(name);
  return (
    situationIn(name) === 'recovery' && KINDS_OF_ONE_SERVER.includes(failover) && Boolean(server)
  );
};

const hintFor = (name: string): string => {
  const situation = situationIn(name);
  if (!SITUATION_IDS.some((id) => id === situation))
    return `One of: ${SITUATION_IDS.join(', ')}, or a kind of failover, such as demoted.`;
  const kinds = KIND_NAMES.filter((kind) => situationIn(kind) === situation);
  return kinds.length > 0
    ? `One of: ${kinds.join(', ')}.`
    : `The situation ${situation} has no kinds.`;
};

/** @throws UsageError */
export const situationNamed =
  (flag: '--require' | '--only' | '--skip') =>
  (typed: string): string => {
    const name = typed.trim().toLowerCase();
    const whole = SITUATION_IDS.find((id) => name === id || name === `${id}/${ALL_KINDS}`);
    if (whole) return whole;
    const row = FAILOVER_IDS.find((id) => name === id || name === rowNameOf(id));
    if (row) return rowNameOf(row);
    const kind = [name, `recovery/${name}`].find(isKnownKind);
    if (kind) return kind;
    throw new UsageError(`${flag} ${name}: not known`, { hint: hintFor(name) });
  };

/** The options of a test, or its stored facts. */
export interface SituationChoice {
  readonly only?: readonly string[] | undefined;
  readonly require?: readonly string[] | undefined;
  /** The kinds in `--only` and `--require`, once those two have been reduced to situations. */
  readonly namedKinds?: readonly string[] | undefined;
  /** The whole situations in `--skip`. */
  readonly skippedSituations?: readonly string[] | undefined;
  /** Without `only`, no kind of `recovery` is left out but the skipped ones. */
  readonly recoveryKinds?: {
    readonly only?: readonly string[];
    readonly skipped: readonly string[];
  };
}

/** Whether `--only` or `--require` names this very kind. Naming its situation is not enough. */
export const isKindNamed = (
  kind: KindName,
  { only = [], require: required = [], namedKinds = [] }: SituationChoice,
): boolean =>
  [...only, ...required, ...namedKinds].some((name) => isKind(name) && covers(name, kind));

export const LEFT_OUT_BY_ONLY = '--only leaves that out';
export const LEFT_OUT_BY_SKIP = '--skip leaves that out';

/** Undefined if the situation is a part of the test. */
export const whyLeftOut = (
  id: SituationId | undefined,
  { only, skippedSituations = [] }: SituationChoice,
): string | undefined => {
  if (!isChosen(id, only)) return LEFT_OUT_BY_ONLY;
  return id !== undefined && skippedSituations.includes(id) ? LEFT_OUT_BY_SKIP : undefined;
};

/** The situations that remain after `--only` and `--skip`. Undefined if neither leaves one out. */
export const remainingSituations = (choice: SituationChoice): readonly string[] | undefined =>
  choice.skippedSituations ? SITUATION_IDS.filter((id) => !whyLeftOut(id, choice)) : choice.only;
