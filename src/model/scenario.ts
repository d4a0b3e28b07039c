/**
 * The types of a scenario, which is plain data with one story for each topology that it supports.
 *
 * Each step of a story waits for a trigger, and then acts: for example, "when c1 enters, kill the
 * primary". A fault is injected, proved to have taken effect, and later healed. After the steps
 * comes the recovery, in which the lock must work again.
 */

import type { Expectation } from './expectation.ts';
import type { FailoverId } from './failovers.ts';
import { effectsOf, type FaultSpec } from './fault-kinds.ts';
import { replicationCutOf } from './lost-writes.ts';
import type { CoverageDemand } from './stored/begin-line.ts';
import type { GateName, OperationKind } from './stored/contender-lines.ts';
import type { Contract } from './stored/contract.ts';
import type { DataTrial } from './stored/data-trial.ts';
import type { Millis } from './time.ts';
import { type Ability, hasAbility, TOPOLOGY_KINDS, type TopologyKind } from './topology.ts';
import type { Trial } from './trial.ts';

/**
 * A range of durations, both ends included. Each use picks a random value from it, by the run's
 * seed.
 */
export type Range = readonly [min: Millis, max: Millis];

/** How a holder keeps its lease going. */
export interface Extension {
  readonly every: Millis;
  /** `leave`: the holder leaves as soon as an extension is refused. `stay`: it works on. */
  readonly onRefusal: 'leave' | 'stay';
}

/** What one contender does differently from the others. */
export interface Behaviour {
  /** `hold`, `think`, `retry` and `extend` replace those of `ContenderSettings`. */
  readonly hold?: Range;
  readonly think?: Range;
  readonly retry?: Range;
  /**
   * The number of attempts, granted or not, that it may make before the recovery. Default: no
   * limit.
   */
  readonly attempts?: number;
  readonly extend?: Extension;
  /**
   * It connects its lock only when a step lets it in, so it sees the servers as they are at that
   * time.
   */
  readonly connects?: 'late';
  /** It is an instance whose program is not started, so that only its `--load` runs. */
  readonly onlySubmits?: true;
  /** It is a reader of a read-write lock. */
  readonly shared?: true;
  /** It takes a lock of another name. */
  readonly otherName?: true;
  /** Its work is due once in each period, and its timer fires this long after the period begins. */
  readonly timer?: Millis;
  /**
   * How many of its threads or tasks ask for the lock. Default: 1. The second of c1 is called
   * `c1/2`, and may have a behaviour of its own.
   */
  readonly askers?: number;
}

/** What the contenders do. They are called c1, c2, … */
export interface ContenderSettings {
  readonly contenders: number;
  /** The resource they all want. Default `orders`. */
  readonly resource?: string;
  /** The lease that they ask for. */
  readonly ttl: Millis;
  /**
   * The resource checks fencing tokens: it refuses any that is lower than an earlier one. Only for
   * locks with fencing tokens.
   */
  readonly fenced?: true;
  /** Time inside the critical section. */
  readonly hold: Range;
  /** Time between a release and the next attempt. */
  readonly think: Range;
  /** Time between a refusal and the next attempt. */
  readonly retry: Range;
  readonly extend?: Extension;
  /** The behaviours of single contenders, by their names. */
  readonly roles?: Readonly<Record<string, Behaviour>>;
  /**
   * Contenders skip the warm-up, in which they take a custom lock once before the run. On servers
   * of an unknown kind they cannot skip it, since only a grant shows that those are ready.
   */
  readonly cold?: true;
  /** Contenders that make no attempt before a `let` step names them. */
  readonly waiting?: readonly string[];
  /** What the lock promises. Absent for a mutex. */
  readonly contract?: Contract;
  /** Contenders that take the other permits of a semaphore while the holder of a step is inside. */
  readonly companions?: readonly string[];
}

export const CONTENDER_NAME = /^c[1-9]\d*$/;
export const isContenderName = (name: string): boolean => CONTENDER_NAME.test(name);
export const contenderNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `c${index + 1}`);

/** The first asker has its contender's name, and the others are `c1/2`, `c1/3`, … */
export const ASKER_NAME = /^c[1-9]\d*(?:\/[2-9])?$/;
export const MOST_ASKERS = 9;

export const askersOf = (
  { roles }: Pick<ContenderSettings, 'roles'>,
  contender: string,
): string[] =>
  Array.from({ length: roles?.[contender]?.askers ?? 1 }, (_, index) =>
    index === 0 ? contender : `${contender}/${index + 1}`,
  );

export const askerNames = (workload: Pick<ContenderSettings, 'contenders' | 'roles'>): string[] =>
  contenderNames(workload.contenders).flatMap((contender) => askersOf(workload, contender));

/**
 * One node or several: names, or words such as `primary`, `replicas`, `majority`, `votes of c1`.
 * See `docs/reference/scenario-file.md`.
 */
export type NodeSelector = string | readonly string[];

/** `ttl` is one lease, and `renewal` lasts until a new holder's first renewal is overdue. */
export type Delay = Millis | 'ttl' | 'renewal';

/** A moment in the history. Counting starts when the preceding step is done. */
export type Trigger =
  /**
   * When the preceding step has taken effect, plus a delay. After a delay of `ttl`, every lease
   * granted before has ended.
   */
  | { readonly on: 'previous'; readonly plus?: Delay }
  /**
   * The `count`-th line of this type, optionally only those of one contender or about one key. `f`
   * is the operation of `ok`, `fail`, `info`, `done` and `invoke` lines, by default acquire.
   */
  | {
      readonly on: 'event';
      readonly type: TriggerEvent;
      readonly f?: OperationKind;
      readonly by?: string;
      readonly key?: string;
      /** Only lines of other contenders, about the key that the holder has. */
      readonly held?: true;
      readonly count?: number;
    }
  /**
   * The acquire gate closes after `after` exits. The step begins when all contenders wait there,
   * and the gate opens again after it.
   */
  | { readonly on: 'gate'; readonly gate: 'acquire'; readonly after: number }
  /**
   * The lock's key is on all of these nodes, or on none of them. This can be in the middle of an
   * acquire whose answers are held back.
   */
  | { readonly on: 'key'; readonly nodes: NodeSelector; readonly state: 'present' | 'absent' }
  /** This long after the contenders began to compete. */
  | { readonly on: 'time'; readonly at: Millis }
  /** This long before the next period of `--once-per` begins. */
  | { readonly on: 'period'; readonly before: Millis }
  /**
   * After the preceding step, as long as the longest session of an instance lasts, and `plus` more.
   * The wait is never shorter than `atLeast`.
   */
  | { readonly on: 'session'; readonly plus: Millis; readonly atLeast?: Millis }
  /** A random time from this range after the preceding step. */
  | { readonly on: 'chance'; readonly between: Range };

/** The types of line that a step can wait for. `done` stands for any of `ok`, `fail` and `info`. */
export const TRIGGER_EVENTS = [
  'invoke',
  'ok',
  'fail',
  'info',
  'done',
  'enter',
  'exit',
  'gap',
  'started',
  'death',
  'rerun',
] as const;
export type TriggerEvent = (typeof TRIGGER_EVENTS)[number];

/**
 * Keeps the contender whose `enter` triggered the step in its critical section. The exit gates of
 * all contenders that can trigger the step close in advance, so that none leaves too early.
 */
export interface Detain {
  readonly gate: Extract<GateName, 'exit'>;
  /**
   * It stays until any other contender has left, until a named one has, or until the step is done.
   * With `time-up`, it stays for all of `atMost`, even beside another holder. With `end`, it stays
   * until the last step is done, and each fault with a duration is over.
   */
  readonly until: 'another-exit' | `exit of ${string}` | 'done' | 'end' | 'time-up';
  /**
   * The holder leaves by itself after this time. It must be less than the lease, or the holder
   * overruns that.
   */
  readonly atMost: Millis;
}

/** Whether another contender's exit ends the detention. */
export const awaitsExit = (until: Detain['until']): boolean =>
  until === 'another-exit' || until.startsWith('exit of ');

/** Whether the steps themselves end the detention, so that it adds no time to the run. */
export const endsWithStep = (until: Detain['until']): boolean =>
  until === 'done' || until === 'end';

export type { FaultSpec };

export type Action =
  /**
   * Injects a fault. With `for`, it is healed that long after it was proved, while later steps go
   * on.
   */
  | { readonly inject: FaultSpec; readonly for?: Millis | 'ttl' }
  /**
   * Waits until another server has become the primary or leader, or until the old one follows it.
   * `primary` waits until there is a working primary, which may be the same as before.
   */
  | { readonly await: 'promotion' | 'demotion' | 'primary' }
  /** Heals earlier steps by name. */
  | { readonly heal: readonly string[] }
  /**
   * Lets waiting contenders make their attempts. With an empty list, the step only waits for its
   * trigger.
   */
  | { readonly let: readonly string[] }
  /**
   * Keeps contenders from making attempts until a `let` step releases them, or the faults are over.
   */
  | { readonly keep: readonly string[] }
  /**
   * Directs all contenders through one trial, which is one fault at one query. They wait at their
   * gates afterwards, until a step or the recovery lets them go on.
   */
  | { readonly trial: Trial };

/** The default for a step's `limit`. */
export const DEFAULT_LIMIT: Millis = 10_000;

/** This outlasts the retries of a usual client. */
const LONGEST_OVERDUE: Millis = 4_500;
/** A shutdown and a promotion add about this much to an outage. */
const HANDOVER_TIME: Millis = 1_500;

/**
 * The length of an outage that meets a new holder's first renewal, and leaves it two thirds of the
 * remaining lease to try again.
 * @param renewsAfter the share of its lease after which it renews
 */
export const untilRenewalIsOverdue = (ttl: Millis, renewsAfter = 1 / 3): Millis => {
  const dueAt = renewsAfter * ttl;
  const overdue = Math.min(LONGEST_OVERDUE, (ttl - dueAt) / 3 - HANDOVER_TIME);
  return Math.max(0, Math.round(dueAt + overdue));
};

export const inMillis = (time: Delay, ttl: Millis): Millis => {
  if (time === 'renewal') return untilRenewalIsOverdue(ttl);
  return time === 'ttl' ? ttl : time;
};

export type Step = {
  readonly name: string;
  readonly when: Trigger;
  readonly detain?: Detain;
  /**
   * How long to wait for the trigger and then, separately, for the action to take effect. Default
   * 10 s.
   */
  readonly limit?: Millis;
  /**
   * The step begins after this time even if its trigger has not come. This is for events that
   * depend on the lock, such as the next holder's `enter`.
   */
  readonly atLatest?: Millis;
  /**
   * The fault must take effect within this time after its event, or after the query that led to an
   * `enter`. Otherwise the run proves nothing. This is for a short-lived weakness, such as a write
   * that is not on disk yet.
   */
  readonly landsWithin?: Millis;
  /**
   * The servers that this step heals must come back without the lock's key. Otherwise the run
   * proves nothing.
   */
  readonly losesKey?: true;
  /**
   * If the trigger does not come, the scenario does not fit the lock, and the run is skipped with
   * this reason.
   */
  readonly leftOut?: string;
  /**
   * If the trigger does not come because the lock refuses everybody, the step begins without a
   * holder. A lock that blocks never refuses, so a wait until `atLatest` counts as a refusal too.
   */
  readonly refusable?: true;
  /**
   * On Redis Cluster, the step is about this one of the shards that the instances use, of which 1 is
   * the busiest. It is skipped if they use fewer.
   */
  readonly shard?: number;
} & Action;

/**
 * Faults that are picked at random, one at a time, by the run's seed. They are turned into steps
 * before the run begins.
 */
export interface RandomFaults {
  readonly faults: readonly FaultSpec[];
  /** How many faults are injected. */
  readonly times: number;
  /** From the healing of one to the next. */
  readonly every: Range;
  /** How long each fault lasts. */
  readonly for: Range;
}

/** Changes to the servers of docker-compose.yml. */
export interface Servers {
  /** The number of independent Redis servers. */
  readonly independent?: number;
  /** Settings of every node that keeps the lock's keys: redis.conf names and values. */
  readonly redis?: Readonly<Record<string, string>>;
  /** Further settings of single nodes, by the node's name. */
  readonly nodes?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /**
   * Timing parameters of the sentinels in milliseconds, by their names in SENTINEL DEBUG. They
   * apply to the whole run, and the report lists them.
   */
  readonly sentinel?: Readonly<Record<string, Millis>>;
  /** How long a Redis primary is down before its failover begins. Default: 1 s, or 2 s if managed. */
  readonly promoteAfter?: Millis;
  /** PostgreSQL confirms a commit only when its standby has it, so that a failover loses no row. */
  readonly synchronous?: true;
}

/** The `grants` of a recovery that waits for none, as when the work does not come again. */
export const NO_FURTHER_GRANTS = 0;

/** After the faults the lock must be seen to work again. */
export interface Recovery {
  /** The number of further grants that prove it. */
  readonly grants: number;
  /** The time limit for these grants. */
  readonly within: Millis;
  /** These grants must come before the faults are healed. */
  readonly unhealed?: true;
  /**
   * The time limits of this story are not strict. If the user's lock misses one, the run waits well
   * past it, and reports a lock that comes late as slow.
   */
  readonly mayBeLate?: true;
  /**
   * The steps play this kind of failover. The run is then judged only by whether each instance of
   * the user's code works again.
   */
  readonly failover?: FailoverId;
  /** The server that `failover` hits, if the program has several. */
  readonly server?: string;
  /** The topology that the steps act on. Default: that of the story. */
  readonly failingTopology?: TopologyKind;
  /** Each instance must work this soon after `failover`. */
  readonly limit?: Millis;
  /** Work that comes as rarely as this must go on after `failover` too. */
  readonly period?: Millis;
}

/**
 * Kinds of lock that may have their own expectation. A `fenced` lock hands out fencing tokens, a
 * `lease` lock ends by itself after some time, and a `session` lock does not.
 */
export const LOCK_KINDS = ['fenced', 'lease', 'session'] as const;
export type LockKind = (typeof LOCK_KINDS)[number];

/**
 * What only some locks do: `gives-up` waiting, has a `queue` on the servers, sends `WAIT`, keeps
 * its lease going by `renewal`, has a `key` that the test has found on the servers, or is on a Redis
 * whose policy allows the `eviction` of keys. A `module` connects at the moment that a story
 * chooses, whereas a program first has to start.
 */
export const LOCK_FEATURES = [
  'gives-up',
  'queue',
  'WAIT',
  'renewal',
  'key',
  'eviction',
  'module',
] as const;
export type LockFeature = (typeof LOCK_FEATURES)[number];

/** What happens on one kind of topology. */
export interface Story {
  /**
   * Features of the lock that the story tests. The story is skipped for a custom lock that lacks
   * them.
   */
  readonly needs?: readonly LockFeature[];
  readonly servers?: Servers;
  /**
   * Lock options. A lock ignores those that it does not have, and options on the command line take
   * precedence.
   */
  readonly options?: Readonly<Record<string, string>>;
  readonly workload: ContenderSettings;
  readonly steps: readonly Step[];
  /**
   * The steps are repeated for each of the user's servers. In them, `this server` names it, and
   * `the others` the rest.
   */
  readonly inTurn?: true;
  readonly random?: RandomFaults;
  readonly recovery: Recovery;
  /** What the run must have seen in order to count, such as a fault while the lock is held. */
  readonly coverage: CoverageDemand;
  /** What any lock on this topology is expected to do, unless the scenario names the lock. */
  readonly expect: Expectation;
  /**
   * The expectations for kinds of lock that differ from `expect`. The first kind in `LOCK_KINDS`
   * that fits the lock applies.
   */
  readonly expectOf?: Readonly<Partial<Record<LockKind, Expectation>>>;
  /** Limits on what was measured, such as `wait.p99 < 500 ms`. */
  readonly thresholds?: readonly string[];
}

/** A known-broken lock that must fail this scenario. This tests the checks themselves. */
export interface BrokenLock {
  readonly lock: string;
  readonly expect: Expectation;
}

export interface Scenario {
  readonly name: string;
  /** One sentence for `redlock-chaos list`. */
  readonly sentence: string;
  /** A description of what happens, in a few sentences. */
  readonly story: string;
  /** Papers, articles, issues. */
  readonly sources: readonly string[];
  /** The locks that are run, in this order, if the user names none. Those of `broken` follow. */
  readonly locks: readonly string[];
  readonly stories: Partial<Readonly<Record<TopologyKind, Story>>>;
  /** Expectations of locks by name, where they differ from their story's. */
  readonly expect?: Readonly<Record<string, Expectation>>;
  /** Known-broken locks, and the violations that they must show. */
  readonly broken?: readonly BrokenLock[];
  /** Set when it is loaded from a user's file. Only its author knows the names of its steps. */
  readonly isFromFile?: true;
}

/**
 * Uses one story for all topologies with these abilities, including kinds of server that are added
 * later. Spread the result into `stories`, where a later entry replaces an earlier one:
 *
 *     { ...wherever(['consensus'], story), consul: slower }
 */
export const wherever = (
  abilities: readonly Ability[],
  story: Story,
  { except = [] }: { readonly except?: readonly TopologyKind[] } = {},
): Scenario['stories'] => {
  const able = TOPOLOGY_KINDS.filter(
    (topology) =>
      abilities.every((ability) => hasAbility(topology, ability)) && !except.includes(topology),
  );
  return Object.fromEntries(able.map((topology) => [topology, story]));
};

/**
 * Whether the story has no fault, but work that takes longer than the lease. It tests whether the
 * lock is renewed.
 */
export const isLongWork = (story: Story): boolean =>
  faultsOf(story).length === 0 && longestHold(story) > story.workload.ttl;

export const hasTrials = ({ steps }: Story): boolean => steps.some((step) => 'trial' in step);

/** The trials that check the user's data, and not the lock. */
export const dataTrialsIn = ({ steps }: Story): DataTrial[] =>
  steps.flatMap((step) => ('trial' in step && step.trial.data) || []);

/**
 * Whether the story tests the user's data. It then records no holds, and is judged only by the
 * checks of the data.
 */
export const testsData = (story: Story): boolean => dataTrialsIn(story).length > 0;

export const longestHold = ({ workload: { hold, roles = {} } }: Story): Millis =>
  Math.max(hold[1], ...Object.values(roles).map((behaviour) => behaviour.hold?.[1] ?? 0));

const faultsOfStep = (step: Step): FaultSpec[] => {
  if ('inject' in step) return [step.inject];
  // A trial's fault may also be a string, such as `late-reply`. The proxy applies that to one
  // query, and it has no `FaultSpec`.
  if (!('trial' in step) || typeof step.trial.fault !== 'object') return [];
  // A replica that lags alone needs links of its own, which must be known when the servers start.
  const { laggingReplica } = step.trial.data ?? {};
  return [...(laggingReplica ? [replicationCutOf(laggingReplica)] : []), step.trial.fault];
};

/** All faults of a story: those that may be picked at random, and those of its steps. */
export const faultsOf = ({ random, steps }: Story): FaultSpec[] => [
  ...(random?.faults ?? []),
  ...steps.flatMap(faultsOfStep),
];

/**
 * Whether the story kills a Redis that has no primary to copy its keys from. Its own disk then
 * decides whether it still has the lock's keys.
 */
export const restartsFromDisk = (topology: TopologyKind, story: Story): boolean =>
  (topology === 'single' || topology === 'independent') &&
  faultsOf(story).some(({ kind }) => effectsOf(kind).losesKeys);

/**
 * A story can provoke failures although none of its steps is a fault: its work may outlast the
 * lease, or it may have trials.
 */
const provokesFailure = (story: Story): boolean => isLongWork(story) || hasTrials(story);

/** `story.random` would add faults that are chosen during the run. */
export const isFaultless = (story: Story): boolean =>
  !provokesFailure(story) && !story.random && faultsOf(story).length === 0;

/** Each contender is a process with its own links, so more would only exhaust the machine. */
export const MOST_CONTENDERS = 200;
