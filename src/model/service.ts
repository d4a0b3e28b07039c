/**
 * Describes a service. `ServiceOptions` is what the user states, and `ServiceTraits` is what the
 * preflight finds out.
 */

import type { AppRequest } from './app-request.ts';
import type { ApplicationTraits } from './application.ts';
import type { Delivery } from './delivery.ts';
import { parseTime, type TimeLimits } from './length-of-time.ts';
import { matchesStars } from './matches-stars.ts';
import type { Millis } from './time.ts';

/**
 * Stands for a free port of each instance, in the command, in `--load` and in the values of
 * `--env`.
 */
export const LISTEN = '{listen}';

/** The default of `--start-timeout`. */
const SERVICE_START_LIMIT: Millis = 300_000;

export interface ServiceOptions {
  /** A shell command that makes an instance take its lock. */
  readonly load?: string;
  /** The keys of its locks on Redis, such as `order:*`. */
  readonly key?: string;
  /** Its messages for a grant and for a release, as the command `check` takes them. */
  readonly enter?: readonly string[];
  readonly exit?: readonly string[];
  /**
   * The route that it calls under its lock on the work address, such as
   * `POST /orders/{key}/charge`. Default: every call, and its path is the key.
   */
  readonly call?: string;
  /** The field of such a call that has the key, such as `body.order`. */
  readonly callKey?: string;
  /** The body of every answer. Default: `{}`. */
  readonly callAnswer?: string;
  /** What it promises about its jobs. Each key of its work is then one job. */
  readonly delivery?: Delivery;
  /** How long a job may wait for its next try, such as `90s`. Default: the wait for a takeover. */
  readonly jobDeadline?: string;
  /**
   * The time between SIGTERM and SIGKILL for work that outlasts it, such as `30s`. Default: 2 s.
   */
  readonly grace?: string;
  /** Its invariants: queries that return true, and shell commands that exit with 0. */
  readonly verifySql?: readonly string[];
  readonly verify?: readonly string[];
  /** The tables that have the work of its requests, which a failover must neither lose nor repeat. */
  readonly count?: readonly string[];
  /** The path of its health check, such as `/health`. */
  readonly health?: string;
  /** How long a false invariant may take to come true. Default: 3 s. */
  readonly settle?: Millis;
  /** How long an instance may take to start, in milliseconds. Default: 5 minutes. */
  readonly startTimeout?: Millis;
  /**
   * What a test of the data sends: each `--request`, and then each `--load`. Read it through
   * `appRequestsOf`, because a single `--load` is stored only in `load`. For a recorded client, it
   * has only the routes, and is absent until the first run has learned them.
   */
  readonly requests?: readonly AppRequest[];
  /** A shell command whose HTTP requests are recorded and raced, such as `npx playwright test`. */
  readonly client?: string;
  /** The user sends the requests to record, usually from a browser. */
  readonly record?: true;
  /** Patterns such as `POST /orders/*`, which choose among the recorded requests. */
  readonly route?: readonly string[];
  readonly skipRoute?: readonly string[];
  /** The port on which the requests are recorded. Default: a free one. */
  readonly recordPort?: number;
  /** A shell command that runs once before each experiment. Both sides get its values. */
  readonly prepare?: string;
  /** The default for each request that has no `refusedIf` of its own. */
  readonly refusedIf?: string;
  /** The serial check is on: requests at once must end as they do one after the other. */
  readonly verifySerial?: true;
  /** A shell command that prints data for the serial check as JSON. */
  readonly state?: string;
  /** What the serial check leaves out, such as `column:orders.views` or `table:audit_log`. */
  readonly ignoredData?: readonly string[];
  /** Reports and run folders may contain the values of rows. */
  readonly showValues?: true;
}

/** Empty for an application that works by itself. */
export const appRequestsOf = ({ requests, load }: ServiceOptions): readonly AppRequest[] =>
  requests ?? (load === undefined ? [] : [{ name: '--load', command: load }]);

export const recordsClient = ({
  client,
  record,
}: Pick<ServiceOptions, 'client' | 'record'>): boolean => client !== undefined || record === true;

/** Whether the application works by itself, and gets no request from the test. */
export const isSelfDriven = (options: ServiceOptions): boolean =>
  appRequestsOf(options).length === 0 && !recordsClient(options);

/** How long an instance may take until it listens, or asks for its lock. */
export const startLimitOf = ({ startTimeout }: ServiceOptions): Millis =>
  startTimeout ?? SERVICE_START_LIMIT;

export const hasInvariant = ({
  verify,
  verifySql,
}: Pick<ServiceOptions, 'verify' | 'verifySql'>): boolean =>
  verify !== undefined || verifySql !== undefined;

export const checksData = (options: ServiceOptions): boolean =>
  hasInvariant(options) || options.verifySerial === true;

/**
 * What shows the holds of a service.
 * - `work`: its calls to the work address. A hold lasts from the arrival of a call to its answer.
 * - `events`: the file in REDLOCK_CHAOS_EVENTS, to which it writes its holds, if no server shows
 *   its lock.
 * - `log`: its own output. A hold lasts from the message for the grant to the message for the
 *   release.
 * - `requests`: its queries to Redis. A hold lasts from the reply that grants the key to the query
 *   that releases it.
 */
export const WITNESSES = ['work', 'events', 'log', 'requests'] as const;
export type Witness = (typeof WITNESSES)[number];

/** The locks of a service on Redis. */
export interface ServiceLocks {
  /** Their keys, with at most one `*`. */
  readonly pattern: string;
  /**
   * The numbers of parts (see `countParts`) of the keys that were seen. A key with another number
   * is not one of its locks. Absent if they are unknown.
   */
  readonly parts?: readonly number[];
  /** The shapes of the queries that were seen to acquire such a key. Absent if they are unknown. */
  readonly acquires?: readonly string[];
  /**
   * The shapes of the queries with which a release begins or ends. Empty if no such query names its
   * key.
   */
  readonly releases: readonly string[];
}

/** How to read the holds of a service from its log. */
export interface ServiceLog {
  /** Lines that it logged during the preflight. Each run recognises the format from them. */
  readonly sample: readonly string[];
  /**
   * What turns the name in a message into the key on Redis, such as the `lock:` of `lock:orders`.
   */
  readonly prefix: string;
  readonly suffix: string;
  /** According to its log, a hold ends long after the lock was released. */
  readonly outlastsRelease?: true;
  /** The median length of its holds. Only for an application. */
  readonly usualHold?: Millis;
  /**
   * It has a leader, which stays inside. `repeating`: the leader says so again and again. `silent`:
   * it logs only its changes.
   */
  readonly leader?: 'repeating' | 'silent';
}

export interface ServiceTraits {
  /** It takes its lock without `--load`. */
  readonly hasOwnWork: boolean;
  /**
   * A key that it takes again and again. Scenarios are about this key. Absent if keys seldom
   * repeat, or the test cannot hold its instances back.
   */
  readonly busiestKey?: string;
  /** Set only if its lock is on Redis. */
  readonly locks?: ServiceLocks;
  /** Set if its log is the witness. */
  readonly log?: ServiceLog;
  /** The work address is the witness. */
  readonly callsWork?: true;
  /** Set if it is judged by its work alone. */
  readonly application?: ApplicationTraits;
}

/**
 * A service that is judged by its work, and neither calls the work address nor logs its holds,
 * reports them in the events file.
 */
export const witnessOf = ({ callsWork, log, application }: ServiceTraits): Witness => {
  if (callsWork) return 'work';
  if (log) return 'log';
  return application ? 'events' : 'requests';
};

/** Whether the key matches a pattern such as `order:*`. */
export const matchesPattern = (pattern: string, key: string): boolean =>
  matchesStars(pattern.split('*'), key);

/**
 * Splits a key, and keeps the separators: `order:7` gives `order`, `:` and `7`. `-` and `_`
 * separate only a name from a number, as in `order-7`.
 */
export const partsOf = (key: string): string[] => key.split(/([:/{}|#.]|(?<=\D)[-_](?=\d))/);

/**
 * The number of parts of a key. Unlike `partsOf`, it splits only at separators that do not occur
 * inside an ID, so that all keys of one lock have the same number.
 */
export const countParts = (key: string): number => key.split(/[:/|#]/).length;

export const isLockKey = ({ pattern, parts }: ServiceLocks, key: string): boolean =>
  matchesPattern(pattern, key) && (parts?.includes(countParts(key)) ?? true);

/** The file in a folder of logs that has everything that this instance prints. */
export const serviceOutputOf = (instance: string): string => `${instance}.out`;

/** The limits of `--job-deadline` and `--grace`, which a run stores as text. */
export const JOB_TIME: TimeLimits = { least: 1_000, most: 1_800_000 };

/**
 * Parses the value of one of those two options, such as `30s`.
 * @throws UsageError if it is unreadable or out of range
 */
export const timeIn = (option: string, text: string | undefined): Millis | undefined =>
  text === undefined ? undefined : parseTime(option, text, JOB_TIME);
