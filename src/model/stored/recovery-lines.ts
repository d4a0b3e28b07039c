/** The lines that show whether each instance works again after a failover. */

import { z } from 'zod';
import { ephemeralLine } from './session.ts';
import { checkedBy, count, flag, millis, nanos, type Stored, texts, unchecked } from './stored.ts';
import { UNCOUNTED_REASONS, type WorkCount } from './work-count.ts';

/** One request of the steady stream to a web service has ended. */
export interface LoadLine extends Stored<typeof loadLine> {}
const loadLine = z.object({
  type: z.literal('load'),
  instance: z.string(),
  /** Counts the requests to this instance, in the order in which they were sent. */
  number: count,
  /** The name of its `--request` or `--load`, or its recorded route. */
  request: z.string(),
  from: nanos,
  outcome: z.enum(['accepted', 'refused', 'unknown']),
  /** Such as `500` or `no reply`. */
  reply: z.string(),
  /** The command sent no HTTP request. It may have enqueued a job without the instance's help. */
  isIndirect: flag,
  /** The run ended while it was waiting, so it might still have succeeded. */
  isCutOff: flag,
});

/**
 * What a run with the same requests and without a fault has shown about a refusal.
 * - `same`: they end in it too.
 * - `absent`: they do not.
 * - `unknown`: there was no such run, or it did not get far enough.
 */
export const CONTROL_RESULTS = ['same', 'absent', 'unknown'] as const;

export interface ControlResult extends Stored<typeof controlResult> {}
const controlResult = z.object({
  result: z.enum(CONTROL_RESULTS),
  /** The server that fails in this run has had a part in each of those refusals. */
  needsServer: flag,
});

export interface RefusalControl extends Stored<typeof refusalControl> {}
const refusalControl = loadLine.pick({ request: true, reply: true }).extend(controlResult.shape);

/** A lock that has kept the requests out for the whole wait after a failover. */
export interface LeftLock extends Stored<typeof leftLock> {}
const leftLock = z.object({
  key: z.string(),
  /** The rest of its lease at the end of that wait. Absent if it never expires. */
  millisLeft: millis.exactOptional(),
});

/**
 * The steps of the roll call.
 * - `calm`: from now on, these instances show how they usually work.
 * - `aim`: that is over, and the test may hold their commands back until the fault meets them.
 * - `begin`: from now on, these instances must work or exit.
 * - `relapse`: these had seemed to work, but a former primary has rejected a write of theirs, or
 *   their ephemeral key has expired.
 * - `control`: a run without a fault has shown whether a refusal is usual.
 * - `no-replica`: these refuse their work while the new primary has no replica, so the test heals.
 * - `replica`: the test has stopped waiting for that replica.
 * - `unlock`: the wait is over, and these are idle. The test removes the `locks` that keep them out.
 * - `skipped`: the workload cannot be made to work again, for the reason in `why`.
 * - `experiment`: these are still idle. The following lines are evidence for the roll call only.
 * - `alone`: all other instances have been killed.
 * - `overdue`: the wait after a failover is over. These are idle although their servers work, or
 *   have a request that still hangs.
 * - `health`: the test runs the health check of these. That may heal them, so nothing that they do
 *   counts until `end`.
 * - `fresh`: a new process of this instance is started.
 * - `end`: the experiment is over, or is left out.
 * - `cut-short`: the test is ending early. What happens to the instances from now on is its doing.
 */
export const ROLL_CALL_STEPS = [
  'calm',
  'aim',
  'begin',
  'relapse',
  'control',
  'no-replica',
  'replica',
  'unlock',
  'skipped',
  'experiment',
  'alone',
  'overdue',
  'health',
  'fresh',
  'end',
  'cut-short',
] as const;

/**
 * What a roll call watches beyond the first sign of work.
 * - `routine`: it keeps up the load, and waits until each part of the work repeats, and until an
 *   instance writes again on a connection to the former primary.
 * - `outcome`: it plays a control for each new refusal, and waits for work that hangs.
 */
export const ROLL_CALL_ASPECTS = ['routine', 'outcome'] as const;
export type RollCallAspect = (typeof ROLL_CALL_ASPECTS)[number];

export interface RollCallLine extends Stored<typeof rollCallLine> {}
const rollCallLine = z.object({
  type: z.literal('roll-call'),
  step: z.enum(ROLL_CALL_STEPS),
  instances: texts,
  why: z.string().exactOptional(),
  /** skipped: the instances work, but without the server that was to fail. */
  isUnused: flag,
  /** begin: the servers work again for the test itself, and the instances must follow. */
  afterFailover: flag,
  /** calm: the longest period of a part of their work that the test will wait for. */
  partPeriod: millis.exactOptional(),
  /** calm: what the test will not watch, so that the judge must not ask for it. */
  unwatched: z.array(z.enum(ROLL_CALL_ASPECTS)).exactOptional(),
  control: refusalControl.exactOptional(),
  locks: z.array(leftLock).exactOptional(),
});

/** The test has run the health check of an instance, as often as a supervisor would. */
export interface HealthLine extends Stored<typeof healthLine> {}
const healthLine = z.object({
  type: z.literal('health'),
  instance: z.string(),
  /** Absent for the check of a container. */
  path: z.string().exactOptional(),
  /** How its last try ended, as a clause such as `answers 503`. Absent if a try has passed. */
  failure: z.string().exactOptional(),
  /** It has passed only after a try that failed. */
  isRetry: flag,
});

export interface FalseInvariant extends Stored<typeof falseInvariant> {}
const falseInvariant = z.object({
  /** Its text, or the option `--delivery` with its value. */
  invariant: z.string(),
  output: z.string(),
  /** It is the promise of `--delivery`, which a server that has lost a write cannot let anyone keep. */
  isDelivery: unchecked<true>().exactOptional(),
  /**
   * Set if the count has broken it. `count` is the promise of that option, and `confirmation` is
   * that of any service: work that it has confirmed is stored somewhere.
   */
  source: z.enum(['count', 'confirmation']).exactOptional(),
});

/** A history is checked only for what the judge relies on. Version 1 may lack `reason`. */
const essentialsOfCount = z.union([
  z.object({
    kind: z.literal('uncounted'),
    why: z.string(),
    reason: z.enum(UNCOUNTED_REASONS).optional(),
  }),
  z.object({
    kind: z.literal('counted'),
    sent: count,
    confirmed: count,
    measures: z.array(z.object({ name: z.string(), stored: z.number() })).min(1),
    tables: texts.optional(),
    example: z
      .object({
        request: z.string(),
        parts: z.array(z.object({ table: z.string(), stored: count, usual: count })),
      })
      .optional(),
  }),
]);

/** What a web service has stored after the roll call of a failover. */
export interface CountLine extends Stored<typeof countLine> {}
const countLine = z.object({
  type: z.literal('count'),
  work: checkedBy<WorkCount>(essentialsOfCount),
  /** How many requests the stream has sent, also if nothing could be counted. */
  requests: count,
  /** The user's invariants held before the fault, and were checked again. */
  checksInvariants: unchecked<true>().exactOptional(),
  falseInvariant: falseInvariant.exactOptional(),
  /** How long the test has waited in vain for missing work, or for an invariant. */
  waited: millis.exactOptional(),
});

export interface Dependency extends Stored<typeof dependency> {}
const dependency = z.object({
  /** A `ClientId`, or the package of a client that the benchmark lacks. */
  name: z.string(),
  /** `redis`, `postgresql` or `mysql`. */
  product: z.string(),
  /** Such as `package.json`. */
  file: z.string(),
});

/** What decides in which form a project can take a client's settings. */
export interface ProjectTraits extends Stored<typeof projectTraits> {}
const projectTraits = z.object({
  /** The clients and pools that its own source files set up. A package creates any other. */
  clientsInCode: texts,
  /** Its source files use redis-py's client for asyncio. */
  usesAsyncio: flag,
  /** By client: the version that is installed or pinned, or its beginning, such as `4`. */
  versions: z.record(z.string(), z.string()),
  /** The variables in which the instance gets the URL of a server. */
  urlVariables: z.array(z.object({ name: z.string(), product: z.string() })),
  /** The file of Django's settings that has `CACHES`. */
  cacheSettings: z.string().exactOptional(),
  /** The file of Django's settings that has `DATABASES`. */
  databaseSettings: z.string().exactOptional(),
  /** The file of Django's settings from which Celery reads the names with the prefix `CELERY_`. */
  celerySettings: z.string().exactOptional(),
});

/** The client libraries that the project of an instance depends on. */
export interface DependenciesLine extends Stored<typeof dependenciesLine> {}
const dependenciesLine = z.object({
  type: z.literal('dependencies'),
  instance: z.string(),
  clients: z.array(dependency),
  /** Absent if it is unknown. */
  project: projectTraits.exactOptional(),
});

export type RecoveryLine = Stored<(typeof recoveryLines)[number]>;
export const recoveryLines = [
  loadLine,
  rollCallLine,
  healthLine,
  countLine,
  dependenciesLine,
  ephemeralLine,
];
