/** The databases, the faults and the fixed names of the test of an application's data. */

import type { QuestionId } from './question.ts';
import type { Millis } from './time.ts';
import type { TopologyKind } from './topology.ts';

/** The name of the server of `--data`. */
export const DATA_NODE = 'data';
export const DATA_PORT = 16_499;

/** The databases that the test can start. `--data` also takes Redis, or a start command. */
export const DATABASES = ['postgresql', 'mysql', 'mongodb'] as const;
export type Database = (typeof DATABASES)[number];

/**
 * Whether the application's data is on the server of `--data`, where no fault of the lock's server
 * can destroy it. Beside a database, a Redis usually has only queues, caches and locks.
 */
export const isDataApart = (data: string | undefined, on: TopologyKind): boolean =>
  data === 'redis' ? !on.startsWith('postgresql') && on !== 'other' : data !== undefined;

/** What the test really starts for each. */
export const DATABASE_NAMES: Readonly<Record<Database, string>> = {
  postgresql: 'PostgreSQL',
  mysql: 'MariaDB',
  mongodb: 'MongoDB',
};

/**
 * The databases that `--on` takes although they have no topology. Such a database is tested like a
 * server of the user, so `--on mysql` is stored as `--server mysql`.
 */
export const STANDALONE_DATABASES = ['mysql', 'mongodb'] as const satisfies readonly Database[];
export type StandaloneDatabase = (typeof STANDALONE_DATABASES)[number];

/** @param value of `--on` or `--server` */
export const standaloneDatabaseIn = (
  value: string | readonly string[] | undefined,
): StandaloneDatabase | undefined => STANDALONE_DATABASES.find((name) => name === String(value));

/** How long a false invariant may take to come true, unless `--settle` says otherwise. */
export const DEFAULT_SETTLE: Millis = 3_000;
export const LONGEST_SETTLE: Millis = 300_000;

/**
 * The faults of the trials. Each lists the questions of the report that it answers. `race` injects
 * no fault, and `lost-write` (see lost-writes.ts) holds no query back.
 */
export const DATA_FAULTS = {
  race: [],
  pause: ['holder-paused'],
  kill: ['holder-dies'],
  'lost-reply': ['slow-request'],
  delay: ['long-work', 'slow-request'],
  cut: ['holder-cut-off'],
  restart: ['server-restart'],
  'clock-jump': ['clock-jump'],
  failover: ['failover'],
  deploy: ['deploy'],
  'lost-write': ['failover'],
  'interrupted-write': ['failover'],
} as const satisfies Readonly<Record<string, readonly QuestionId[]>>;
export type DataFault = keyof typeof DATA_FAULTS;
export const DATA_FAULT_NAMES = Object.keys(DATA_FAULTS) as DataFault[];

/** A connection breaks, or the primary dies, just before a write arrives or before its reply. */
export const INTERRUPTED_WRITE = 'interrupted-write';

export const isServerFault = (fault: string): boolean =>
  fault === 'restart' || fault === 'clock-jump' || fault === 'failover';

export const replacesPrimary = (fault: string): boolean =>
  fault === 'failover' || fault === 'lost-write';

/** These faults end a call or a job early, and need no second call at the same time. */
export const interruptsCall = (fault: string): boolean =>
  fault === 'kill' || fault === 'lost-reply' || fault === 'deploy' || fault === 'interrupted-write';

/** The serial check records its answers like those of an invariant with this text. */
export const SERIAL_CHECK = 'serial check';

/** The scenario of the first run of a command with an invariant. */
export const CALLS_IN_TURN = 'calls-in-turn';

/** The reason that reports give when other faults were skipped because of a race. */
export const RACE_FIRST = 'a race already breaks the data, so fix that first';

/** The reason why no scenario runs for a service whose trials have tested all that applies. */
export const NO_LOCK_SEEN = 'the test saw no request take a lock';

export const AS_IN_TURN = 'as one after the other';
