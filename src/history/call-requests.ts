/**
 * Classifies the SQL queries and Redis commands that the user's service sends while it handles one
 * call from the test: which of them read, write or commit, and which take a lock. The tests of the
 * user's data need this to compare two calls, and to choose where to inject a fault.
 *
 * An `Exchange` is a recorded request with its reply. Its `shape` is its text without the values,
 * such as `SET NX` or `UPDATE stock 3f2a1b`.
 */

import { namesKey } from '../model/conversation.ts';
import type { Millis } from '../model/time.ts';
import { without } from '../model/without.ts';
import { WORK_NODE } from '../model/work-route.ts';
import type { Exchange } from './traffic.ts';

/**
 * What a request is used for, where the name does not say it:
 * - `chatter`: it sets up or tests a connection.
 * - `control`: it begins a transaction, sets a savepoint, or rolls back.
 * - `unknown`: it may read or write, as a script or a function does, or bytes in a protocol that
 *   the proxy cannot parse.
 */
export type RequestUse = 'chatter' | 'control' | 'commit' | 'read' | 'write' | 'unknown';

/**
 * The shape of a statement that does work: its verb, its table or function, and a digest. A name in
 * quotes may have spaces.
 */
const STATEMENT = /^([A-Z]+) (?:(\S+|\S*".*"\S*) )?[\da-f]{6}$/;
/**
 * Commands that manage a connection or a schema. `SET` and `SELECT` are meant in that sense here,
 * as in `SET timezone` or Redis's `SELECT 0`. A query of a table matches `STATEMENT` first.
 */
const CHATTER =
  /^(?:connect|disconnect|prepare|cancel|SET|RESET|SHOW|SELECT|CREATE|ALTER|DROP|PREPARE|DEALLOCATE|AUTH|HELLO|INFO|QUIT|ECHO|ROLE|CLIENT|COMMAND|CONFIG|CLUSTER|SCRIPT)\b/;
/** PostgreSQL's system tables, which a driver or an ORM reads when it is first used. */
const CATALOGUE =
  /^"?(?:information_schema|pg_(?:catalog|type|class|attribute|index|range|enum|namespace|constraint))\b/;
const CONTROL = /^(?:BEGIN|START|SAVEPOINT|RELEASE|ROLLBACK|ABORT|MULTI|DISCARD|UNWATCH)\b/;
const SQL_WRITE = /^(?:INSERT|UPDATE|DELETE|MERGE|REPLACE)$/;
const REDIS_READ =
  /^(?:[HM]*GET(?:ALL)?|H?EXISTS|P?TTL|TYPE|WATCH|\w+(?:LEN|CARD)|SISMEMBER|SMEMBERS|[LZ]RANGE\w*|ZSCORE|\w*SUBSCRIBE)$/;
const REDIS_WRITE =
  /^(?:[HMP]*SET|H?INCR|DECR|H?DEL\b|UNLINK|[LR]PUSH|[LRS]POP|[SXZ]ADD|[LSZ]REM|APPEND)/;
const SQL_LOCK = /^(?:pg_(?:try_)?advisory_(?:xact_)?lock|get_lock)/;
const SQL_UNLOCK = /^(?:pg_advisory_unlock|release_lock)/;

const useOfStatement = (verb: string): RequestUse => {
  if (SQL_WRITE.test(verb)) return 'write';
  return verb === 'SELECT' ? 'read' : 'unknown';
};

/**
 * `topic` and `commits` come from the proxy that recorded the request. The topic `other` means that
 * the request is neither about the lock nor a heartbeat.
 */
export const useOf = ({ node, topic, shape, commits, isEffect }: Exchange): RequestUse => {
  if (node === WORK_NODE && topic !== 'burst') return isEffect ? 'write' : 'read';
  const [, verb, subject = ''] = STATEMENT.exec(shape) ?? [];
  if (CATALOGUE.test(subject)) return 'chatter';
  if (verb !== undefined) return useOfStatement(verb);
  if (commits) return 'commit';
  if (topic === 'heartbeat' || (topic === 'other' && CHATTER.test(shape))) return 'chatter';
  if (CONTROL.test(shape)) return 'control';
  if (REDIS_READ.test(shape)) return 'read';
  return REDIS_WRITE.test(shape) ? 'write' : 'unknown';
};

/**
 * Whether the request may have read or changed data. One that Redis has answered with NOSCRIPT has
 * done neither: the client must send it again with the script.
 */
export const isWork = (exchange: Exchange): boolean =>
  !['chatter', 'control'].includes(useOf(exchange)) &&
  exchange.reply?.errorKind !== 'unknown-script';

export const isSqlWork = ({ shape }: Exchange): boolean => STATEMENT.test(shape);

/** The table, function or key that the request names. The work address counts as one table. */
export const subjectOf = ({ node, shape, keys }: Exchange): string | undefined =>
  node === WORK_NODE ? WORK_NODE : (keys?.[0] ?? STATEMENT.exec(shape)?.[2]);

/** A `refused` reply is empty or zero, by which a conditional request says that it did nothing. */
export const hasSucceeded = ({ reply }: Exchange): boolean =>
  reply !== undefined && !reply.error && !reply.refused;

const outcomeOf = ({ reply }: Exchange): string => {
  if (!reply) return 'pending';
  if (reply.error) return 'failed';
  return reply.refused ? 'empty' : 'done';
};

/**
 * A text that is equal for requests that do the same thing with the same outcome. It has the use,
 * the server, the shape and the outcome: `write data UPDATE stock 3f2a1b: done`.
 */
export const signatureOf = (exchange: Exchange): string =>
  `${useOf(exchange)} ${exchange.node} ${exchange.shape}: ${outcomeOf(exchange)}`;

/**
 * The `signatures` that `available` lacks. Duplicates count: `[a, a]` against `[a]` gives `[a]`.
 */
export const missingFrom = (
  available: readonly string[],
  signatures: readonly string[],
): string[] => without(signatures, available, String);

/**
 * Whether a call with these `signatures` has done the same work as a reference call. Only writes
 * and commits must match, since a cache may save a read. An `unknown` request counts as a write. If
 * the reference has no writes, all of its requests must match.
 */
export const doesWorkOf = (
  reference: readonly string[],
  signatures: readonly string[],
): boolean => {
  const writes = reference.filter((signature) => /^(?:write|unknown|commit) /.test(signature));
  const hasWrites = writes.some((signature) => !signature.startsWith('commit '));
  return missingFrom(signatures, hasWrites ? writes : reference).length === 0;
};

/** A lock that one call has taken. */
export interface CallLock {
  readonly acquire: Exchange;
  /** Absent if the lock ends with its transaction. */
  readonly release: Exchange | undefined;
  /** Undefined for an SQL lock, whose name is a parameter of the statement. */
  readonly key: string | undefined;
  readonly lease: Millis | undefined;
}

/** The lock that this request takes, as a list of one. Empty if the request takes none. */
const lockAt = (acquire: Exchange, later: readonly Exchange[]): CallLock[] => {
  const { shape, changes, node, keys } = acquire;
  if (hasSucceeded(acquire) && SQL_LOCK.test(subjectOf(acquire) ?? '')) {
    const endsWithTransaction = shape.includes('_xact_');
    const release = endsWithTransaction
      ? undefined
      : later.find((request) => SQL_UNLOCK.test(subjectOf(request) ?? ''));
    return [{ acquire, release, key: undefined, lease: undefined }];
  }
  // In Redis, a lock is a key that SET NX or a script has created. `changes` are the request's
  // observed effects on keys.
  const createdByScript =
    useOf(acquire) === 'unknown' ? changes.find(({ what }) => what === 'created') : undefined;
  const key = /^SET ?NX/.test(shape) && hasSucceeded(acquire) ? keys?.[0] : createdByScript?.key;
  const lastWrite = later.findLast(
    (request) =>
      request.node === node &&
      key !== undefined &&
      namesKey(request, key) &&
      useOf(request) !== 'read',
  );
  const lease = changes.findLast((change) => change.key === key && change.ttl !== undefined)?.ttl;
  // The last write to a lock's key deletes it, or is a script that may do so. Such a script finds
  // nothing to delete if the lease has ended. A key that the call never releases is a marker or
  // data.
  const mayDelete = (write: Exchange): boolean => {
    const change = write.changes.findLast((one) => one.key === key)?.what;
    return useOf(write) === 'unknown' && change !== 'overwritten' && change !== 'created';
  };
  const isReleased = lastWrite && (mayDelete(lastWrite) || /^(?:DEL|UNLINK)/.test(lastWrite.shape));
  return isReleased ? [{ acquire, release: lastWrite, key, lease }] : [];
};

/** The locks that were taken in `requests`, which are those of one instance, in order. */
export const locksIn = (requests: readonly Exchange[]): CallLock[] =>
  requests.flatMap((request, index) => lockAt(request, requests.slice(index + 1)));
