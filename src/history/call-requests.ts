/** What the requests of a call do, as far as their shapes and effects show it. */

import { namesKey } from '../model/conversation.ts';
import type { Millis } from '../model/time.ts';
import type { Exchange } from './traffic.ts';

/**
 * - `chatter`: it sets up or tests a connection.
 * - `control`: it begins, marks or abandons a transaction.
 * - `unknown`: it may read or write, as a script, a function or a burst does.
 */
export type RequestUse = 'chatter' | 'control' | 'commit' | 'read' | 'write' | 'unknown';

/** The shape of a statement that does work: its verb, its table or function, and a digest. */
const STATEMENT = /^([A-Z]+) (?:(\S+) )?[\da-f]{6}$/;
const CHATTER =
  /^(?:connect|disconnect|prepare|cancel|SET|RESET|SHOW|SELECT|CREATE|ALTER|DROP|PREPARE|DEALLOCATE|AUTH|HELLO|INFO|QUIT|ECHO|ROLE|CLIENT|COMMAND|CONFIG|CLUSTER|SCRIPT)\b/;
/** A driver or an ORM reads these tables at its first use. */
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

export const useOf = ({ topic, shape, commits }: Exchange): RequestUse => {
  const [, verb, subject = ''] = STATEMENT.exec(shape) ?? [];
  if (CATALOGUE.test(subject)) return 'chatter';
  if (verb !== undefined) {
    return SQL_WRITE.test(verb) ? 'write' : verb === 'SELECT' ? 'read' : 'unknown';
  }
  if (commits) return 'commit';
  if (topic === 'heartbeat' || (topic === 'other' && CHATTER.test(shape))) return 'chatter';
  if (CONTROL.test(shape)) return 'control';
  return REDIS_READ.test(shape) ? 'read' : REDIS_WRITE.test(shape) ? 'write' : 'unknown';
};

/**
 * Whether it may read or change data. A request that the client must repeat with its script has
 * done neither.
 */
export const isWork = (exchange: Exchange): boolean =>
  !['chatter', 'control'].includes(useOf(exchange)) &&
  exchange.reply?.errorKind !== 'unknown-script';

export const isSqlWork = ({ shape }: Exchange): boolean => STATEMENT.test(shape);

/** The table, function or key that it names. */
export const subjectOf = ({ shape, keys }: Exchange): string | undefined =>
  keys?.[0] ?? STATEMENT.exec(shape)?.[2];

export const hasSucceeded = ({ reply }: Exchange): boolean =>
  reply !== undefined && !reply.error && !reply.refused;

/**
 * Equal for requests that do the same with the same success, such as
 * `write data UPDATE stock 3f2a1b: done`.
 */
export const signatureOf = (exchange: Exchange): string => {
  const { node, shape, reply } = exchange;
  return `${useOf(exchange)} ${node} ${shape}: ${!reply ? 'pending' : reply.error ? 'failed' : reply.refused ? 'empty' : 'done'}`;
};

/** The signatures that `others` lacks. Each of its signatures stands for one. */
export const missingFrom = (others: readonly string[], signatures: readonly string[]): string[] => {
  const left = [...others];
  return signatures.filter(
    (signature) =>
      !left.includes(signature) || left.splice(left.indexOf(signature), 1).length === 0,
  );
};

/**
 * Whether a call has done the work of `model`. Reads may differ, as with a cache, unless no request
 * is known to write.
 */
export const doesWorkOf = (model: readonly string[], signatures: readonly string[]): boolean => {
  const writes = model.filter((signature) => /^(?:write|unknown|commit) /.test(signature));
  return (
    missingFrom(
      signatures,
      writes.some((signature) => !signature.startsWith('commit ')) ? writes : model,
    ).length === 0
  );
};

/** A lock that one call has taken. */
export interface CallLock {
  readonly acquire: Exchange;
  /** Absent if the lock ends with its transaction. */
  readonly release: Exchange | undefined;
  /** Absent in SQL, where it is a parameter. */
  readonly key: string | undefined;
  readonly lease: Millis | undefined;
}

const lockAt = (acquire: Exchange, later: readonly Exchange[]): CallLock[] => {
  const { shape, changes, node, keys } = acquire;
  if (hasSucceeded(acquire) && SQL_LOCK.test(subjectOf(acquire) ?? '')) {
    const release = shape.includes('_xact_')
      ? undefined
      : later.find((one) => SQL_UNLOCK.test(subjectOf(one) ?? ''));
    return [{ acquire, release, key: undefined, lease: undefined }];
  }
  const created =
    useOf(acquire) === 'unknown' ? changes.find(({ what }) => what === 'created') : undefined;
  const key = /^SET ?NX/.test(shape) && hasSucceeded(acquire) ? keys?.[0] : created?.key;
  // A key that the call never gives back is a marker, or data.
  const release = later.findLast(
    (one) => one.node === node && key !== undefined && namesKey(one, key) && useOf(one) !== 'read',
  );
  const lease = changes.findLast((change) => change.key === key && change.ttl !== undefined)?.ttl;
  return release && (useOf(release) === 'unknown' || /^(?:DEL|UNLINK)/.test(release.shape))
    ? [{ acquire, release, key, lease }]
    : [];
};

/** `requests`: those of one copy, in order. */
export const locksIn = (requests: readonly Exchange[]): CallLock[] =>
  requests.flatMap((one, index) => lockAt(one, requests.slice(index + 1)));
