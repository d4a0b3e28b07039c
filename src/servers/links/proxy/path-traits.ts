/**
 * Describes the calls of etcd, ZooKeeper and Consul in the same words as those of SQL and Redis, so
 * that a trial of the data can tell a request's lock from its data.
 *
 * The other kinds of run follow a lock by the changes of its keys. Their histories get none of this.
 */
import type { QueryTraits } from '../../../model/stored/query-traits.ts';
import type { LockKeys } from './lock-keys.ts';
import type { Query, Reply } from './protocol.ts';

const TRAITS = {
  /** It also stands for the start and the renewal of a lease or a session. */
  chatter: { use: 'chatter' },
  read: { use: 'read' },
  write: { use: 'write' },
  delete: { use: 'write', deletesPaths: true },
  /** It is a write, since the key may as well mark some work as done. */
  claim: { use: 'write', takesLock: 'ephemeral' },
  enqueue: { use: 'lock', takesLock: 'queue' },
  release: { use: 'lock', releasesLock: true },
  unknown: { use: 'unknown' },
} as const satisfies Record<string, Partial<QueryTraits>>;

export type PathAction = keyof typeof TRAITS;

/**
 * A call with several operations is described by the first of these that it has. A write leads,
 * since a lock must not hide a change of the data.
 */
const BY_IMPORTANCE = ['write', 'enqueue', 'claim', 'delete', 'release', 'read'] as const;

export const mainActionOf = (actions: readonly PathAction[]): PathAction =>
  BY_IMPORTANCE.find((action) => actions.includes(action)) ?? actions[0] ?? 'read';

export const withTraits = (query: Query, action: PathAction, { mode }: LockKeys): Query => {
  if (mode !== 'data') return query;
  const [verb = ''] = query.shape.split(' ');
  return { ...query, traits: { ...TRAITS[action], verb, isOnPaths: true } };
};

/**
 * Marks a reply by which a working server says that a key is missing or taken. ZooKeeper and Consul
 * say that with an error code, which a trial must not take for a failure of the server.
 */
export const withRefusal = (reply: Reply, isRefused: boolean, { mode }: LockKeys): Reply => {
  if (mode !== 'data' || !isRefused) return reply;
  const { error: _, ...answer } = reply;
  return { ...answer, refused: true };
};
