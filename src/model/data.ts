/**
 * The types of the test of an application's data, and the lines that it writes into a history.
 * These types are stored, so some fields named `request` or `requests` are about queries.
 */

import type { FollowUp, Pair, RequestIdentity, Side } from './app-request.ts';
import type { WorkHarm } from './harm.ts';
import type { BackgroundLock, Interruption, LeaderChange, LeaderLock } from './interrupted-writes.ts';
import type { QuestionId } from './question.ts';
import type { RecordedCall, RecordedPair } from './recording.ts';
import type { Difference } from './stored/difference.ts';
import type { LostWrites } from './stored/lost-writes.ts';
import type { LockingMethod } from './stored/query-traits.ts';
import type { Millis, Nanos } from './time.ts';
import type { TopologyKind } from './topology.ts';
import { type RepeatedCall, WORK_NODE } from './work-route.ts';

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

export const isServerFault = (fault: string): boolean =>
  fault === 'restart' || fault === 'clock-jump' || fault === 'failover';

export const replacesPrimary = (fault: string): boolean =>
  fault === 'failover' || fault === 'lost-write';

/** These faults end a call or a job early, and need no second call at the same time. */
export const interruptsCall = (fault: string): boolean =>
  fault === 'kill' || fault === 'lost-reply' || fault === 'deploy' || fault === 'interrupted-write';

/**
 * What a query does in its call, which decides the trials that it gets.
 * - `commit`: it commits a transaction that has written.
 * - `statement`: an SQL statement that may write, outside a transaction. It commits itself.
 * - `write`: an SQL statement that may write, inside a transaction.
 * - `command`: it may write to another kind of server, such as Redis, and takes effect at once.
 * - `cache`: a command that stores a value with a time to live, after a read has missed that key,
 *   or one that removes such a key.
 * - `lock`: it takes a lock.
 * - `read`: it reads a table or key that the call also writes, so a second call can affect it.
 * - `other`: any other read, or the release of a lock.
 */
export const QUERY_PURPOSES = [
  'commit',
  'statement',
  'write',
  'command',
  'cache',
  'lock',
  'read',
  'other',
] as const;
export type QueryPurpose = (typeof QUERY_PURPOSES)[number];

/**
 * A query of a call, described so that it can be found again in the next call. A trap then holds it
 * back.
 */
export interface CallQuery {
  /** The server that gets it. The name of a lone etcd, ZooKeeper or Consul stands for any member. */
  readonly node: string;
  readonly shape: string;
  /** Which of the call's queries of this shape it is, from 1. */
  readonly count: number;
  /**
   * Set if the query to hold back looks the same as a query of the background, as every `COMMIT`
   * does. This field then has its shape, and the other fields describe an earlier statement of the
   * call. The trap first finds that statement, and then holds back the query that follows on the
   * same connection.
   */
  readonly followedBy?: string;
  /**
   * Patterns of keys, such as `worker:*:alive`, that the trap must ignore, because idle instances
   * send the same query on them.
   */
  readonly notOn?: readonly string[];
  /** It may change data. */
  readonly writes?: true;
  /** Its purpose, if that is known. */
  readonly role?: QueryPurpose;
  /** Background work sends the same query, so a trap may catch that one instead. */
  readonly isShared?: true;
  /** The call has a lock at this point, which its queries show. */
  readonly isLocked?: true;
  /** The kind of lock that it takes, unless it does so with a script. */
  readonly takesLock?: LockingMethod;
  /** It releases a lock that the call has taken. */
  readonly releasesLock?: true;
  /**
   * It reads from the server of the call's lock, after the call has asked for that lock and before
   * it writes its data. So it may fetch a fencing token.
   */
  readonly mayReadToken?: true;
  /** Only the very first call of an instance sends it, so its trials need fresh instances. */
  readonly isFirstOnly?: true;
  /** The tables and key patterns that it names. Absent if it names none. */
  readonly touches?: readonly string[];
  /** The role whose instances send it as a part of the call's job. Absent if web sends it. */
  readonly worker?: string;
  /** It is a command with which that worker manages its queue, such as an acknowledgement. */
  readonly isQueue?: true;
}

/**
 * The kinds of query with which a race can open, so that the rival does harm if it runs after that
 * query.
 * - `stale-read`: a read whose answer the rival changes.
 * - `old-snapshot`: the first read of a transaction, which hides the rival's writes from later
 *   ones.
 * - `exposure`: any other query, such as the release of a lock, or a write that shows too early.
 */
export const CAUSE_KINDS = ['stale-read', 'old-snapshot', 'exposure'] as const;

/**
 * The queries of the held call between which the rival does harm. They are found by letting the
 * rival run just before a query, and just after it. In a trial, the numbers are positions in that
 * call's profile. In a history, they are the ids of queries.
 */
export interface RaceCause {
  readonly kind: (typeof CAUSE_KINDS)[number];
  /** The rival does harm just after this query, and none just before it. */
  readonly opensWith: number;
  /** The rival does harm just before this query, and none just after it. */
  readonly closesWith?: number | undefined;
  /**
   * For `old-snapshot`: the later read whose answer the snapshot has changed, if there is only one.
   */
  readonly read?: number | undefined;
  /** The write that depends on the opening read. */
  readonly write?: number | undefined;
  /** Among parallel branches: the queries around all stops with the harm. They give the alias. */
  readonly window?:
    | { readonly opensWith?: number | undefined; readonly closesWith?: number | undefined }
    | undefined;
  /** A digest of what the write changes. It tells this mistake from others on the same tables. */
  readonly subject?: string | undefined;
  /** The same request of this pair has a clearer mistake, with a finding of its own. */
  readonly isFurther?: true;
}

/** The part of a trial that is about the data. */
export interface DataTrial {
  /** `learn`: no fault. The calls are made one after the other, to see which queries they send. */
  readonly fault: DataFault | 'learn';
  /**
   * The query to hold back. Without it, the two calls of a `race` simply begin at once, and any
   * other fault comes between two calls, which shows whether it destroys data by itself.
   */
  readonly at?: CallQuery;
  /** The rival is held back at this write, until the first call has gone on as far as it can. */
  readonly rivalAt?: CallQuery;
  /** The statement `at` runs, and only its commit is held back. */
  readonly beforeCommit?: true;
  /** The query `at` arrives, and the fault comes while its reply is held back. */
  readonly beforeReply?: true;
  /** Both calls go to the same instance. */
  readonly oneInstance?: true;
  /** How long a rival that is kept out goes on trying. */
  readonly patience?: Millis;
  /**
   * After its `patience`, the rival tries for this long while an invariant is false, since a late
   * retry may mend the data.
   */
  readonly repairTime?: Millis;
  /** The query is held back for this long, even if nothing keeps the rival out. */
  readonly holdsFor?: Millis;
  /**
   * The fault hits a worker, and there is no rival. The trial waits up to this long for the job to
   * be done again.
   */
  readonly jobDeadline?: Millis;
  /** Only this replica lags, and it is the one that takes over. Default: all replicas lag. */
  readonly laggingReplica?: string;
  /** In a trial `lost-write`, the primary dies after the request's job, and not while that waits. */
  readonly afterJob?: true;
  /** A trial `failover` takes away the lock `leader` of the profile, and has no rival request. */
  readonly ofLeader?: true;
  /** It takes away this lock of a scheduled task instead. `at` is the first query of each round. */
  readonly taskLock?: BackgroundLock;
  /** Read it through `followUpOf`, which knows the default of each fault. */
  readonly followUp?: FollowUp;
  /** The trial is played this often, or until an invariant fails. Default: once. */
  readonly rounds?: number;
  /** The trial is a control: these instances each make a call, one after the other. */
  readonly inTurn?: readonly string[];
  /** The side of each call in `inTurn`. Default: 1 for `c1`, and 2 for `c2`. */
  readonly sides?: readonly Side[];
  /** The two `--request`s that meet. Default: the first one meets itself. */
  readonly pair?: Pair;
  /** The side whose call begins, and is held back. Default: 1. */
  readonly heldSide?: Side;
  /**
   * The pair has a confirmed race, and this trial only looks for its cause. It proves nothing, so
   * its checks look for no innocent reason for a failure.
   */
  readonly isProbe?: true;
  /** What other trials have shown about the failure that this one proves. */
  readonly cause?: RaceCause;
}

/** A client whose request was cut short, or may have been forgotten, sends it again. */
export const followUpOf = ({
  fault,
  followUp,
}: Pick<DataTrial, 'fault' | 'followUp'>): FollowUp | undefined =>
  followUp ?? (interruptsCall(fault) || fault === 'lost-write' ? 'retry' : undefined);

/** The tables and key patterns, such as `cart:*`, that a call uses. */
export interface DataAccess {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** It may use any others too, through a function, a view, a trigger or an unknown protocol. */
  readonly isOpen?: true;
  /**
   * The request changes nothing on the data of `--setup`, although it may after another request.
   */
  readonly isIdle?: true;
}

/** What the first run has learned by making calls one after the other. */
export interface CallProfile {
  /**
   * The queries at which a call can be held back. The list is empty if the test cannot tell one
   * call from the next.
   */
  readonly requests: readonly CallQuery[];
  /** The start of the call's first SQL transaction, if it has one. */
  readonly begin?: CallQuery;
  /** The signatures of a call on the data of `--setup`. */
  readonly first: readonly string[];
  /** The signatures of the call after it. */
  readonly second: readonly string[];
  /**
   * The second call was seen to change data too. Redeeming a voucher again, for example, does not.
   */
  readonly repeats: boolean;
  /** Absent if the test cannot make a new request of this kind, or has not tried to. */
  readonly identity?: RequestIdentity;
  /** The signatures of the queries that idle instances send, such as polls. */
  readonly background: readonly string[];
  /** The key patterns of those queries. The same command on another key belongs to a call. */
  readonly idleKeys?: readonly string[];
  /** The longest time between two queries of a call. */
  readonly gap: Millis;
  /** How long a usual call takes until it returns, if that was measured. */
  readonly duration?: Millis;
  /** The work goes on after the reply, perhaps in another instance. */
  readonly isAsync: boolean;
  /** Only workers do that work, so the other web instance has no part in a call. */
  readonly isAsyncInWorkers?: true;
  /**
   * The polls with which the workers find the call's work. They are not among `requests`, since a
   * trap cannot tell them from the polls that find nothing.
   */
  readonly jobPolls?: readonly Required<Pick<CallQuery, 'worker' | 'node' | 'shape'>>[];
  /** The tables and key patterns in which jobs wait, or are kept until they are done. */
  readonly queues?: readonly string[];
  /** The roles that ignore SIGTERM, each with the reason as a clause. */
  readonly deafRoles?: Readonly<Record<string, string>>;
  /** The data can be restored under running instances. Otherwise each trial needs fresh servers. */
  readonly restores: boolean;
  /**
   * The tables and keys that a restore leaves alone. An instance writes them in its first call and
   * then remembers the result, as when it reserves a block of ids.
   */
  readonly remembered?: readonly string[];
  /**
   * The query with which each round of the application's loop begins. Only a self-driven
   * application has one. One round then counts as one call.
   */
  readonly loop?: CallQuery;
  /** The invariant also holds while a self-driven instance works. */
  readonly isSteady?: true;
  /** The call reaches the work address. */
  readonly callsWork?: true;
  /**
   * A second call has the same effect at the work address as the first, such as another deposit to
   * one account.
   */
  readonly repeatsWork?: true;
  /** The call takes a lock that its queries show. */
  readonly locks?: true;
  /** The longest time to live of such a lock. */
  readonly lease?: Millis;
  /** Its work after the reply is done by a background loop that holds this lock. */
  readonly leader?: LeaderLock;
  /** The servers to which it speaks the protocol of PostgreSQL or MySQL. */
  readonly sqlServers?: readonly string[];
  /** Why `restores` is false, as a clause. A self-driven application has `whyNoLoop` instead. */
  readonly whyNoRestore?: string;
  /** Why a self-driven application has no `loop`, as a clause. */
  readonly whyNoLoop?: string;
  /** Why the test could not check whether a call changes the data, as a clause. */
  readonly whyNoComparison?: string;
  /** The longest time between two writes of background jobs. Absent if they write nothing. */
  readonly writesEvery?: Millis;
  /** Its preparation leaves work behind, which pauses for up to this long between two queries. */
  readonly preparationGap?: Millis;
  /** It uses up something of its preparation that no restore brings back, such as a file. */
  readonly needsPreparing?: true;
  /** How many HTTP requests its command sends. Absent unless that is more than one. */
  readonly steps?: number;
  /** Set only in a test of several `--request`s. */
  readonly access?: DataAccess;
  readonly recorded?: RecordedCall;
  /**
   * The pairs to race, the most promising first. Only the first profile of a recording has them.
   */
  readonly recordedPairs?: readonly RecordedPair[];
  /** This is the profile of the first `--request`, and these are the profiles of the others. */
  readonly others?: readonly CallProfile[];
}

/** The profile of each `--request`, in their order. */
export const profilesIn = (profile: CallProfile): CallProfile[] => {
  const { others = [], ...first } = profile;
  return [first, ...others];
};

/** Whether any request's usual call has an effect at the work address, such as a charge. */
export const hasWorkEffects = (profile: CallProfile): boolean =>
  profilesIn(profile).some(({ requests: queries }) =>
    queries.some(({ node, writes }) => node === WORK_NODE && writes),
  );

/** The profiles of the call that a trial holds back, and of its rival. */
export const profilesOfTrial = (
  profile: CallProfile,
  { pair = [0, 0], heldSide = 1 }: Pick<DataTrial, 'pair' | 'heldSide'>,
): { held: CallProfile; rival: CallProfile } => {
  const profiles = profilesIn(profile);
  const [held = profile, rival = profile] = (heldSide === 1 ? pair : pair.toReversed()).map(
    (index) => profiles[index],
  );
  return { held, rival };
};

/** Whether both requests of a pair must go to the instance that has served the recorded client. */
export const isStickyPair = (profile: CallProfile, pair: Pair = [0, 0]): boolean =>
  pair.some((index) => profilesIn(profile)[index]?.recorded?.isSticky);

/** An instance begins or ends a call. */
export interface CallLine {
  readonly type: 'call';
  readonly step: string;
  readonly copy: string;
  readonly state: 'begins' | 'ends';
  /** The name of its `--request`. Absent if there is only one `--load`. */
  readonly request?: string;
}

/**
 * How the rival was seen to be kept out.
 * - `blocked`: the database said that its statement was waiting for a lock.
 * - `refused`: it repeated a query or gave up, after a reply that a usual call does not get.
 * - `silent`: it sent nothing for much longer than a usual call does, and used no processor.
 */
export const KEPT_OUT = ['blocked', 'refused', 'silent'] as const;
export type KeptOut = (typeof KEPT_OUT)[number];

/** What became of a job after a fault had hit its worker. It is empty if the job left no trace. */
export interface JobFate {
  /** A worker acknowledged it this long after the query was held back. */
  readonly doneAfter?: Millis;
  /** No worker acknowledged it in time, and these keys, tables or servers may still have it. */
  readonly storedIn?: readonly string[];
}

/** Written when both calls of a trial have ended. */
export interface RaceLine extends Pick<DataTrial, 'pair' | 'heldSide'> {
  readonly type: 'race';
  readonly step: string;
  readonly fault: DataFault;
  /** The `id` of the held query. Absent if the calls simply began at once. */
  readonly request?: number;
  /** That statement had run, and only its commit was held back. */
  readonly beforeCommit?: true;
  /** That query had arrived, and only its reply was held back. */
  readonly beforeReply?: true;
  /** The instance that made the first call. */
  readonly first: string;
  /** If `first` is a worker, this is the web instance that got the first call. */
  readonly home?: string;
  readonly rival: string;
  /** Present if the trial has waited for the job of the first call, and had no rival. */
  readonly job?: JobFate;
  /** When the first call began, and when its query was let go. */
  readonly from: Nanos;
  readonly releasedAt: Nanos;
  /** The server at which the rival's first try stopped. Absent if nothing kept it out. */
  readonly barrier?: string;
  /** How the rival was kept out. Absent if nothing shows that it was. */
  readonly keptOut?: KeptOut;
  /**
   * The rival's first try looked like an ordinary second call, which finds that the work is already
   * done.
   */
  readonly foundDone?: true;
  /** Both calls went to one instance, and the rival's was over before the held query was let go. */
  readonly hasRivalEnded?: true;
  /** The rival got past the barrier while the query was held, after this time. */
  readonly enteredAfter?: Millis;
  /** The `id` of the rival's query that was held back too, and when it was let go. */
  readonly rivalHeld?: { readonly request: number; readonly releasedAt: Nanos };
  /** The names of the first call's `--request` and of the rival's. Absent with one `--load`. */
  readonly names?: readonly [string, string];
  /** Present in a trial `lost-write`, whose rival is the follow-up of its request. */
  readonly lostWrites?: LostWrites;
  /** Present in a trial `interrupted-write`, whose rival is the follow-up of its request, if any. */
  readonly interruption?: Interruption;
  /** Present in a trial `failover` that has taken its lock from a background loop. */
  readonly leaderChange?: LeaderChange;
  /** The first call has made all its writes. */
  readonly isComplete: boolean;
  readonly cause: RaceCause | 'unknown';
}

/**
 * What an invariant is checked after:
 * - `setup`: the command of `--setup`.
 * - `turns`: calls that were made one after the other.
 * - `trial`: a trial.
 * - `control`: calls without a race, such as those of a failed trial, repeated one after the other.
 * - `run`: a scenario of the lock.
 */
export const VERIFY_MOMENTS = ['setup', 'turns', 'trial', 'control', 'run'] as const;
export const VERIFY_RESULTS = ['holds', 'broken', 'error'] as const;

/** What one check of an invariant gave. The result `error` means that the check could not run. */
export interface InvariantReading {
  readonly result: (typeof VERIFY_RESULTS)[number];
  readonly output: string;
}

/**
 * The last answer of one invariant, as it was seen. An invariant may be false in the middle of the
 * application's work. The optional fields are the evidence from which the judge decides that.
 */
export interface VerifyLine extends InvariantReading {
  readonly type: 'verify';
  readonly step: string;
  readonly after: (typeof VERIFY_MOMENTS)[number];
  readonly invariant: string;
  /**
   * The invariant failed while a self-driven application was working. These are its later answers,
   * each taken while the test held the application between two rounds of its loop.
   */
  readonly betweenRounds?: readonly InvariantReading[];
  /** These instances were at work during the check, and did not come to rest within `--settle`. */
  readonly atWork?: readonly string[];
  /** What the serial check has found. Its `invariant` is `SERIAL_CHECK`. */
  readonly difference?: Difference;
  /** The serial check has failed because of this call to the work address. */
  readonly repeat?: RepeatedCall;
  /** The result holds, but deserves this warning, which `output` explains. */
  readonly warning?: {
    readonly id: string;
    readonly title: string;
    /** What has happened to confirmed work, if anything. */
    readonly harm?: WorkHarm;
    /** The query that has failed, if the warning is about one. */
    readonly query?: number;
  };
}

/** The serial check records its answers like those of an invariant with this text. */
export const SERIAL_CHECK = 'serial check';

/** What the first run has learned. Later runs repeat it, so that each can be judged alone. */
export interface ProfileLine {
  readonly type: 'call-profile';
  readonly profile: CallProfile;
}

export type DataLine = CallLine | RaceLine | VerifyLine | ProfileLine;

/** The scenario of the first run of a command with an invariant. */
export const CALLS_IN_TURN = 'calls-in-turn';

/** The reason that reports give when other faults were skipped because of a race. */
export const RACE_FIRST = 'a race already breaks the data, so fix that first';

/** The reason why no scenario runs for a service whose trials have tested all that applies. */
export const NO_LOCK_SEEN = 'the test saw no request take a lock';

export const sendsWait = ({ requests: places = [] }: Partial<CallProfile>): boolean =>
  places.some(({ shape }) => /^WAIT(?:AOF)?$/.test(shape));

/** A write to a cache does not count as an effect. */
export const effectsIn = (places: readonly CallQuery[]): CallQuery[] =>
  places.filter(({ role }) => role === 'commit' || role === 'statement' || role === 'command');

export const touchesAny = ({ touches = [] }: CallQuery, names: readonly string[] = []): boolean =>
  touches.some((name) => names.includes(name));

export const isSameTrap = (one: CallQuery, other: CallQuery): boolean =>
  (['node', 'shape', 'count', 'followedBy', 'worker'] as const).every(
    (field) => one[field] === other[field],
  );

export const AS_IN_TURN = 'as one after the other';
