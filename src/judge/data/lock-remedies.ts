/** The remedies that depend on the kind of lock, in the words of the server that has it. */

import { lastingWrites } from '../../history/call-effects.ts';
import { type LockUse, locksIn } from '../../history/lock-uses.ts';
import type { Exchange } from '../../history/traffic.ts';

interface Token {
  /** Says which number it is. */
  readonly name: string;
  /** How to avoid that of the next holder. */
  readonly ownership: string;
}

const ETCD: Token = {
  name: "On etcd, the token is the create revision of the lock's key.",
  ownership: 'check in the same read that the key still has your lease',
};
const ZOOKEEPER: Token = {
  name: 'On ZooKeeper, the token is the czxid of the znode that you have created.',
  ownership: "check in the same read that the znode's ephemeralOwner is your session",
};
const CONSUL: Token = {
  name: "On Consul, the token is the key's ModifyIndex. Its LockIndex will not do, since that can fall.",
  ownership: "check in the same read that the key's Session is yours",
};

/** By topology. Redis has no token of its own. */
const TOKENS: Readonly<Record<string, Token>> = {
  etcd: ETCD,
  'etcd-single': ETCD,
  zookeeper: ZOOKEEPER,
  'zookeeper-single': ZOOKEEPER,
  consul: CONSUL,
  'consul-single': CONSUL,
};

export const USE_TOKEN =
  'Or use a fencing token: store it in the row when you read, and write only if it is still yours.';

/** Undefined if these servers have none. */
export const tokenInWords = (topology: string): string | undefined => TOKENS[topology]?.name;

/** No value is recorded, so nothing proves what the application does with that read. */
export const lateTokenAdvice = (topology: string): string => {
  const token = TOKENS[topology];
  const remedy = token
    ? `Take the token from the reply to the query that takes the lock, or ${token.ownership}. ${token.name}`
    : 'Draw the token in the script that takes the lock, and return it from there.';
  return `If the delayed read fetches a fencing token, the old holder gets that of the new one, and the fence lets both write. ${remedy}`;
};

export const USE_TRANSACTION_LOCK =
  'Take it with pg_advisory_xact_lock, in the same transaction as the read and the write.';

export const sessionLocksIn = (call: readonly Exchange[]): LockUse[] =>
  locksIn(call).filter(({ acquire }) => acquire.traits.takesLock === 'session');

/** Undefined unless the call has written on another connection than that of its advisory lock. */
export const adviceOnSessionLock = (call: readonly Exchange[]): string | undefined => {
  const { acquire } = sessionLocksIn(call).at(-1) ?? {};
  const writes = lastingWrites(call).filter(({ line }) => line > (acquire?.line ?? 0));
  if (!acquire || writes.every(({ connection }) => connection === acquire.connection)) {
    return undefined;
  }
  const remedy = acquire.traits.target?.startsWith('pg_')
    ? USE_TRANSACTION_LOCK
    : 'Read and write on the connection that has the lock.';
  return `This lock ends with its connection, but the request writes on another one, and so does not notice. ${remedy}`;
};
