/**
 * The lines that the proxy writes into a history. It records each query and reply, and each change
 * of the lock's keys. For example, a granted `SET orders c1 NX` gives three lines: a `request` (the
 * stored name of a query), a `change` and a `reply`.
 *
 * The fields `text` and `command` are only for reports. The judge's rules read the other fields, so
 * a better wording changes no verdict.
 */

import { z } from 'zod';
import { LAYER_IDS } from '../clients/layers.ts';
import { TOPICS } from '../topic.ts';
import { PRODUCTS } from '../topology.ts';
import { queryTraits } from './query-traits.ts';
import { session } from './session.ts';
import { count, flag, millis, nanos, type Stored, texts } from './stored.ts';

/** One connection of a contender to a server. */
const onConnection = z.object({
  /** The contender whose process has the connection. */
  by: z.string(),
  node: z.string(),
  /** Unique in the run. */
  connection: count,
});

export interface ConnectionLine extends Stored<typeof connectionLine> {}
const connectionLine = onConnection.extend({
  type: z.literal('connection'),
  state: z.enum(['open', 'closed']),
});

/** What a query reveals about the code that has sent it. */
export interface ClientClue extends Stored<typeof clientClue> {}
const clientClue = z.object({
  /** The library's own name for itself, such as `ioredis`. */
  library: z.string().exactOptional(),
  version: z.string().exactOptional(),
  /** The query's prepared statement is named as this driver names its own. */
  statements: z.enum(['asyncpg', 'pgx']).exactOptional(),
  /** The query names a key or a channel as this layer names its own. */
  layer: z.enum(LAYER_IDS).exactOptional(),
});

/** Written when the proxy has read a query, and before it passes the query on. */
export interface QueryLine extends Stored<typeof queryLine> {}
const queryLine = onConnection.extend({
  type: z.literal('request'),
  /** Unique in the run. */
  id: count,
  topic: z.enum(TOPICS),
  /**
   * The query for reports, shortened if it is long: `SET orders c1-7f3a NX PX 3000`,
   * `script 3f2a1b orders`, `create /orders/lock-`, `71 bytes`.
   */
  text: z.string(),
  /**
   * The same for each repetition of a query, whatever its key and values: `SET NX`,
   * `script 3f2a1b`, `create`.
   */
  shape: z.string(),
  /**
   * Absent if the query was not classified. On a server that is neither a database nor Redis, that
   * is done only in the trials of the data.
   */
  traits: queryTraits.exactOptional(),
  /**
   * The keys and channels of the lock that it names. A very long one ends in `…`. Absent if the proxy
   * cannot read the query.
   */
  keys: texts.exactOptional(),
  /**
   * The tables that an SQL statement names, in lower case and without schema and quotes. At most 12
   * are listed, and only if there are several, since `shape` has the first.
   */
  tables: texts.exactOptional(),
  /**
   * Only in a run of `recovery` on Redis: a number for the family of its first key, or for that of
   * each channel of a subscription. `order:7` and `order:8` get the same one, and 0 means unknown.
   */
  families: z.array(z.number()).exactOptional(),
  /** Only in a run of `recovery`, for a server whose kind its protocol has shown. */
  product: z.enum(PRODUCTS).exactOptional(),
  /** It waits until this many replicas have the earlier writes of its connection. */
  replicas: count.exactOptional(),
  /**
   * It commits a transaction: the earlier queries whose replies were `deferred` now take effect.
   */
  commits: flag,
  /**
   * The `id` of the first query of its transaction. It is recorded only for a server on which a
   * transaction may use several connections.
   */
  transactionId: count.exactOptional(),
  /**
   * It is a release that may be refused: `pg_advisory_unlock`, or a script that only compares and
   * deletes.
   */
  unlocks: flag,
  /**
   * The query asks the server to announce a change: SUBSCRIBE, a blocking read, a watch, or client
   * tracking.
   */
  listens: flag,
  /** It is EXPIRE or one of its variants, or a script whose source has such a command. */
  setsExpiry: flag,
  /** It is a call to the work address that changes something there, as a charge does. */
  isEffect: flag,
  /** The errors that PostgreSQL can give to it. Only the first query of each shape lists them. */
  errors: texts.exactOptional(),
  /**
   * The number of earlier queries with the same contender and `shape` that were not recorded. None
   * of them concerned the lock.
   */
  omitted: count.exactOptional(),
  /** Recorded only in a run that watches a failover. */
  client: clientClue.exactOptional(),
});

/**
 * The error replies that the judge must recognise.
 * - `unready`: the server can grant a lock to nobody, for example while it loads its data.
 * - `unknown-script`: the server has forgotten a script, and only the client can load it again.
 */
export const ERROR_KINDS = ['unready', 'unknown-script'] as const;
export type ErrorKind = (typeof ERROR_KINDS)[number];

/** Written when the proxy passes a reply on to the contender, and before it does. */
export interface ReplyLine extends Stored<typeof replyLine> {}
const replyLine = onConnection.extend({
  type: z.literal('reply'),
  /**
   * The `id` of its query. Absent for a message that the server sends by itself, such as a
   * notification.
   */
  request: count.exactOptional(),
  /** The reply for reports, shortened if it is long: `OK`, `nil`, `0`, `"c1-7f3a"`, `NOSCRIPT`. */
  text: z.string(),
  error: flag,
  /** Set only for an error that the judge must recognise. */
  errorKind: z.enum(ERROR_KINDS).exactOptional(),
  /** The reply is empty or zero, which is how a conditional query says that it did nothing. */
  refused: flag,
  /** The query is part of a transaction, and takes effect with its commit. */
  deferred: flag,
  /** The write has found its row, but may have left it as it was, and its client can see that. */
  mayBeNoOp: flag,
  /**
   * Numbers the different contents of the replies to one `shape`, from 1. So within a run, two
   * replies to that shape are equal exactly if they have the same number.
   *
   * The content is the values of all rows in their order and encoding, the counts of changed rows
   * and an error's code, or a whole reply of Redis. Absent if it is unknown, as for a cursor, or in
   * a test of a lock.
   */
  answer: count.exactOptional(),
  /** For a query with `replicas`: how many replicas have the writes. */
  replicas: count.exactOptional(),
  /** The session that it grants, resumes or renews. */
  session: session.exactOptional(),
  /** The proxy gave this error in the server's place, and the query never arrived. */
  injected: flag,
});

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
export interface ChangeLine extends Stored<typeof changeLine> {}
const changeLine = z.object({
  type: z.literal('change'),
  /** Absent if the servers share one state, as those of etcd do. */
  node: z.string().exactOptional(),
  /** The number of the database on Redis, unless it is 0. */
  db: count.exactOptional(),
  /** One of the keys in the history's first line, or a key that a program has chosen by itself. */
  key: z.string(),
  /**
   * Where the key has parts: a field, a member, or a place in a queue. A change of the whole key
   * has a line for each part.
   */
  entry: z.string().exactOptional(),
  what: z.enum(CHANGES),
  /** The contender whose query did it. Absent if none did, or the proxy cannot tell. */
  by: z.string().exactOptional(),
  /** The `id` of that query. */
  request: count.exactOptional(),
  /** What a script did to the key, such as `DEL orders`. */
  command: z.string().exactOptional(),
  /** The write adds to the value, such as to a count or a list. The entry stays its creator's. */
  adds: flag,
  /**
   * For a lock in a table: the row's lease had run out, but the row still named this owner. So
   * nobody else has had the lock meanwhile.
   */
  resumes: flag,
  /** The entry is a member of a sorted set. */
  scored: flag,
  /** The member's score after the change. It is recorded only where a value would be. */
  score: z.number().exactOptional(),
  /**
   * The value after the change, shortened if it is long. Absent unless the key is known to be a
   * lock.
   */
  value: z.string().exactOptional(),
  /**
   * The time to live after the change. Absent if the entry does not expire, or the server does not
   * tell.
   */
  ttl: millis.exactOptional(),
  /** The entry ends with its owner's session. */
  ephemeral: flag,
  /** The entry is a place in a queue, in which the oldest holds the lock. */
  queued: flag,
  /** The node is a replica, and repeats what its primary did. */
  replicated: flag,
});

/**
 * From `on` to `off`, the history has every change of the lock's keys on this server. Entries that
 * exist at `on` follow as `created`, without `by`. Nothing is concluded from a time without a
 * watch.
 */
export interface WatchLine extends Stored<typeof watchLine> {}
const watchLine = z.object({
  type: z.literal('watch'),
  node: z.string().exactOptional(),
  state: z.enum(['on', 'off']),
});

/**
 * The proxy has written as many lines as it may. It still passes all traffic, and records nothing
 * more.
 */
export interface ProxyFull extends Stored<typeof proxyFull> {}
const proxyFull = z.object({ type: z.literal('tap-full') });

/**
 * The proxy has met data that it cannot parse. It passes the rest of this connection on as bursts.
 */
export interface UnreadableLine extends Stored<typeof unreadableLine> {}
const unreadableLine = onConnection.extend({ type: z.literal('unreadable') });

/**
 * Since `from`, the proxy has been too busy with queries that do not concern the lock to pass any
 * on in time. Written once.
 */
export interface ProxyOverloaded extends Stored<typeof proxyOverloaded> {}
const proxyOverloaded = z.object({
  type: z.literal('tap-overloaded'),
  from: nanos,
  /** How many such queries it passed on in a second. */
  rate: z.number(),
});

export type ConversationLine = Stored<(typeof conversationLines)[number]>;
export const conversationLines = [
  connectionLine,
  queryLine,
  replyLine,
  changeLine,
  watchLine,
  proxyFull,
  unreadableLine,
  proxyOverloaded,
];
