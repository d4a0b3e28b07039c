/** What a client must change to come through a failover, and how the test has recognised it. */

import type { Remedy } from './clients/remedy.ts';

/** What a query reveals about the code that has sent it. */
export interface ClientClue {
  /** The library's own name for itself, such as `ioredis`. */
  readonly library?: string;
  readonly version?: string;
  /** The query names a key as this job queue names its own. */
  readonly queue?: 'bullmq' | 'celery';
}

/** The `application_name` of PostgreSQL's JDBC driver. The other drivers send none by default. */
export const JDBC_DRIVER = 'PostgreSQL JDBC Driver';

/** The client libraries that the project of an instance depends on. */
export interface DependenciesLine {
  readonly type: 'dependencies';
  readonly instance: string;
  readonly clients: readonly {
    /** A `ClientId`, or the package of a client that the benchmark lacks. */
    readonly name: string;
    /** `redis` or `postgresql`. */
    readonly product: string;
    /** Such as `package.json`. */
    readonly file: string;
  }[];
}

export interface RecognisedClient {
  /** Such as `BullMQ`. */
  readonly name: string;
  /** A clause, such as `it is a dependency in package.json`. */
  readonly evidence: string;
  /** The evidence also fits another client. */
  readonly isUncertain?: true;
}

/** What any client must do. Each text follows "The client must". */
export const CLIENT_NEEDS = {
  'leave-read-only':
    'close a connection on which the server says that it is read-only, and open a new one',
  'time-out': 'close a connection that stays silent for some seconds, and open a new one',
  reconnect:
    'connect again for as long as it takes, with short pauses, and look up the server before each attempt',
  'stay-up':
    'report a lost connection or a failed query to code that handles the error, so that the process does not exit',
} as const;
export type ClientNeed = keyof typeof CLIENT_NEEDS;

export interface RecoveryAdvice {
  readonly need: ClientNeed;
  /** Absent if the test has not recognised it. */
  readonly client?: RecognisedClient;
  /** What the benchmark has seen of this client in this kind of failover. */
  readonly remedy: Remedy;
}
