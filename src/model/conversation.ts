/**
 * The lines that the proxy writes into a history. It records each query and reply, and each change
 * of the lock's keys. For example, a granted `SET orders c1 NX` gives three lines: a `request` (the
 * stored name of a query), a `change` and a `reply`.
 *
 * The fields `text` and `command` are only for reports. The judge's rules read the other fields, so
 * a better wording changes no verdict.
 */

import type { QueryTraits } from './query-traits.ts';
import type { ClientClue } from './recovery-advice.ts';
import type { Witness } from './service.ts';
import type { Session } from './session.ts';
import type { Millis, Nanos } from './time.ts';
import type { Product } from './topology.ts';

/** The writer of these lines. */
export const PROXY = 'tap';

/** One connection of a contender to a server. */
interface OnConnection {
  /** The contender whose process has the connection. */
  readonly by: string;
  readonly node: string;
  /** Unique in the run. */
  readonly connection: number;
}

export interface ConnectionLine extends OnConnection {
  readonly type: 'connection';
  readonly state: 'open' | 'closed';
}

/**
 * What a query is about.
 * - `lock`: it names the lock's key, a key or channel that is named after it, or the lock's
 *   session. A transaction's MULTI, EXEC and WAIT count too.
 * - `heartbeat`: it keeps a connection or a session alive.
 * - `other`: anything else, such as the set-up of a connection, or another key. Its text is only
 *   the command's name.
 * - `burst`: bytes of a protocol that the proxy does not read.
 */
export const TOPICS = ['lock', 'heartbeat', 'other', 'burst'] as const;
export type Topic = (typeof TOPICS)[number];

/** Written when the proxy has read a query, and before it passes the query on. */
export interface QueryLine extends OnConnection {
  readonly type: 'request';
  /** Unique in the run. */
  readonly id: number;
  readonly topic: Topic;
  /**
   * The query for reports, shortened if it is long: `SET orders c1-7f3a NX PX 3000`,
   * `script 3f2a1b orders`, `create /orders/lock-`, `71 bytes`.
   */
  readonly text: string;
  /**
   * The same for each repetition of a query, whatever its key and values: `SET NX`,
   * `script 3f2a1b`, `create`.
   */
  readonly shape: string;
  /**
   * Absent if the query was not classified. On a server that is neither a database nor Redis, that
   * is done only in the trials of the data.
   */
  readonly traits?: QueryTraits;
  /**
   * The keys and channels of the lock that it names. A very long one ends in `…`. Absent if the proxy
   * cannot read the query.
   */
  readonly keys?: readonly string[];
  /**
   * The tables that an SQL statement names, in lower case and without schema and quotes. At most 12
   * are listed, and only if there are several, since `shape` has the first.
   */
  readonly tables?: readonly string[];
  /**
   * Only in a run of `recovery` on Redis: a number for the family of its first key, or for that of
   * each channel of a subscription. `order:7` and `order:8` get the same one, and 0 means unknown.
   */
  readonly families?: readonly number[];
  /** Only in a run of `recovery`, for a server whose kind its protocol has shown. */
  readonly product?: Product;
  /** It waits until this many replicas have the earlier writes of its connection. */
  readonly replicas?: number;
  /**
   * It commits a transaction: the earlier queries whose replies were `deferred` now take effect.
   */
  readonly commits?: true;
  /**
   * The `id` of the first query of its transaction. It is recorded only for a server on which a
   * transaction may use several connections.
   */
  readonly transactionId?: number;
  /**
   * It is a release that may be refused: `pg_advisory_unlock`, or a script that only compares and
   * deletes.
   */
  readonly unlocks?: true;
  /**
   * The query asks the server to announce a change: SUBSCRIBE, a blocking read, a watch, or client
   * tracking.
   */
  readonly listens?: true;
  /** It is EXPIRE or one of its variants, or a script whose source has such a command. */
  readonly setsExpiry?: true;
  /** It is a call to the work address that changes something there, as a charge does. */
  readonly isEffect?: true;
  /** The errors that PostgreSQL can give to it. Only the first query of each shape lists them. */
  readonly errors?: readonly string[];
  /**
   * The number of earlier queries with the same contender and `shape` that were not recorded. None
   * of them concerned the lock.
   */
  readonly omitted?: number;
  /** Recorded only in a run that watches a failover. */
  readonly client?: ClientClue;
}

/** Equal for queries that can be in one transaction. That is usually those of one connection. */
export const sessionOf = (
  query: Pick<QueryLine, 'connection' | 'transactionId'>,
): number | string =>
  query.transactionId === undefined ? query.connection : `transaction ${query.transactionId}`;

/** Whether it waits for a job or a message, as BRPOP does. A subscription outlasts its reply. */
export const isBlockingRead = ({ listens, shape }: Pick<QueryLine, 'listens' | 'shape'>): boolean =>
  listens === true && !/subscribe|listen|tracking|watch/i.test(shape);

/** Whether the query names this key, in full or by a beginning that ends in `…`. */
export const namesKey = ({ keys = [] }: Pick<QueryLine, 'keys'>, key: string): boolean =>
  keys.some(
    (named) => named === key || (named.endsWith('…') && key.startsWith(named.slice(0, -1))),
  );

/**
 * Whether a worker's query may take a maintenance lock. Only a key counts, since the other kinds of
 * lock end with their owner's connection.
 */
export const takesMaintenanceLock = ({ topic, traits }: QueryLine): boolean =>
  topic === 'other' && traits?.takesLock === 'key';

/**
 * The error replies that the judge must recognise.
 * - `unready`: the server can grant a lock to nobody, for example while it loads its data.
 * - `unknown-script`: the server has forgotten a script, and only the client can load it again.
 */
export const ERROR_KINDS = ['unready', 'unknown-script'] as const;
export type ErrorKind = (typeof ERROR_KINDS)[number];

/** Written when the proxy passes a reply on to the contender, and before it does. */
export interface ReplyLine extends OnConnection {
  readonly type: 'reply';
  /**
   * The `id` of its query. Absent for a message that the server sends by itself, such as a
   * notification.
   */
  readonly request?: number;
  /** The reply for reports, shortened if it is long: `OK`, `nil`, `0`, `"c1-7f3a"`, `NOSCRIPT`. */
  readonly text: string;
  readonly error?: true;
  /** Set only for an error that the judge must recognise. */
  readonly errorKind?: ErrorKind;
  /** The reply is empty or zero, which is how a conditional query says that it did nothing. */
  readonly refused?: true;
  /** The query is part of a transaction, and takes effect with its commit. */
  readonly deferred?: true;
  /** The write has found its row, but may have left it as it was, and its client can see that. */
  readonly mayBeNoOp?: true;
  /**
   * Numbers the different contents of the replies to one `shape`, from 1. So within a run, two
   * replies to that shape are equal exactly if they have the same number.
   *
   * The content is the values of all rows in their order and encoding, the counts of changed rows
   * and an error's code, or a whole reply of Redis. Absent if it is unknown, as for a cursor, or in
   * a test of a lock.
   */
  readonly answer?: number;
  /** For a query with `replicas`: how many replicas have the writes. */
  readonly replicas?: number;
  /** The session that it grants, resumes or renews. */
  readonly session?: Session;
  /** The proxy gave this error in the server's place, and the query never arrived. */
  readonly injected?: true;
}

/**
 * What happened to an entry.
 * - `created`: the entry did not exist. A write to an entry that exists is `overwritten` if it
 *   changes the value, and else `renewed`.
 * - `renewed`: only its time to live or its score was set.
 * - `deleted`: a query removed it, or ended its session.
 * - `expired`: its lease or session ran out, or a query removed it by its age.
 * - `dropped`: the server was emptied, or evicted it.
 */
export const CHANGES = [
  'created',
  'overwritten',
  'renewed',
  'deleted',
  'expired',
  'dropped',
] as const;
export type ChangeKind = (typeof CHANGES)[number];

/**
 * The server reports a change of a lock's key. Changes of one server stand in that server's order,
 * and may be written a moment late.
 */
export interface ChangeLine {
  readonly type: 'change';
  /** Absent if the servers share one state, as those of etcd do. */
  readonly node?: string;
  /** The number of the database on Redis, unless it is 0. */
  readonly db?: number;
  /** One of the keys in the history's first line, or a key that a program has chosen by itself. */
  readonly key: string;
  /**
   * Where the key has parts: a field, a member, or a place in a queue. A change of the whole key
   * has a line for each part.
   */
  readonly entry?: string;
  readonly what: ChangeKind;
  /** The contender whose query did it. Absent if none did, or the proxy cannot tell. */
  readonly by?: string;
  /** The `id` of that query. */
  readonly request?: number;
  /** What a script did to the key, such as `DEL orders`. */
  readonly command?: string;
  /** The write adds to the value, such as to a count or a list. The entry stays its creator's. */
  readonly adds?: true;
  /**
   * For a lock in a table: the row's lease had run out, but the row still named this owner. So
   * nobody else has had the lock meanwhile.
   */
  readonly resumes?: true;
  /** The entry is a member of a sorted set. */
  readonly scored?: true;
  /** The member's score after the change. It is recorded only where a value would be. */
  readonly score?: number;
  /**
   * The value after the change, shortened if it is long. Absent unless the key is known to be a
   * lock.
   */
  readonly value?: string;
  /**
   * The time to live after the change. Absent if the entry does not expire, or the server does not
   * tell.
   */
  readonly ttl?: Millis;
  /** The entry ends with its owner's session. */
  readonly ephemeral?: true;
  /** The entry is a place in a queue, in which the oldest holds the lock. */
  readonly queued?: true;
  /** The node is a replica, and repeats what its primary did. */
  readonly replicated?: true;
}

/**
 * From `on` to `off`, the history has every change of the lock's keys on this server. Entries that
 * exist at `on` follow as `created`, without `by`. Nothing is concluded from a time without a
 * watch.
 */
export interface WatchLine {
  readonly type: 'watch';
  readonly node?: string;
  readonly state: 'on' | 'off';
}

/**
 * The proxy has written as many lines as it may. It still passes all traffic, and records nothing
 * more.
 */
export interface ProxyFull {
  readonly type: 'tap-full';
}

/**
 * The proxy has met data that it cannot parse. It passes the rest of this connection on as bursts.
 */
export interface UnreadableLine extends OnConnection {
  readonly type: 'unreadable';
}

/**
 * Since `from`, the proxy has been too busy with queries that do not concern the lock to pass any
 * on in time. Written once.
 */
export interface ProxyOverloaded {
  readonly type: 'tap-overloaded';
  readonly from: Nanos;
  /** How many such queries it passed on in a second. */
  readonly rate: number;
}

/**
 * The lines that say that the proxy's record is incomplete: from such a line on, queries are
 * missing in the history, or their times mean nothing.
 */
export type Blindness = ProxyFull | ProxyOverloaded | UnreadableLine;

export const isBlindness = <Line extends { readonly type: string }>(
  line: Line,
): line is Line & Blindness =>
  line.type === 'tap-full' || line.type === 'tap-overloaded' || line.type === 'unreadable';

/**
 * Whether this problem makes the recorded holds unreliable. `witness` is undefined if the lock
 * reports its own holds, which no problem of the proxy affects.
 *
 * A full history only lacks the later queries, so that matters only if queries are the witness
 * (`requests`). Unreadable or delayed queries spoil any witness: even holds from a log need them to
 * date a release.
 */
export const hidesHolds = ({ type }: Blindness, witness: Witness | undefined): boolean =>
  type === 'tap-full' ? witness === 'requests' : witness !== undefined;

/** The most that the proxy adds to the history of a test of a lock. */
export const MOST_PROXY_MEGABYTES = 64;
/**
 * The most that it adds for one trial of the data, or before the first. Those lines take three
 * times their size in memory.
 */
export const MOST_PROXY_BYTES_OF_DATA = 256 * 1_024 * 1_024;

export const blindnessInWords = (line: Blindness): string => {
  if (line.type === 'unreadable') {
    return `The test could not read what ${line.by} and ${line.node} sent each other, so later requests on that connection were not seen`;
  }
  return line.type === 'tap-full'
    ? `The service sent more requests than a history records (${MOST_PROXY_MEGABYTES} MB), so its later holds were not seen. Give it less work`
    : `This machine passed on ${line.rate} requests a second for other keys than the lock's, and could not keep up. Turn the cache off, or give it less work`;
};

export type ConversationLine =
  ConnectionLine | QueryLine | ReplyLine | ChangeLine | WatchLine | Blindness;
