/**
 * The simplest built-in lock on etcd: a key with a lease, which a transaction creates if it does
 * not exist. The key's create revision is the fencing token. The lease's ID is the token for the
 * other operations: renewing the lease extends the lock, and revoking it releases the lock.
 */

import { toBase64 } from '../../../model/base64.ts';
import { UsageError } from '../../../model/errors.ts';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  Unanswered,
} from '../../../model/lock.ts';
import { answerOf, type HttpReply } from '../http-client.ts';
import { choiceOption, timeOption } from '../options.ts';
import { EtcdClient } from './etcd-client.ts';
import { EtcdLeases } from './etcd-lease.ts';

/**
 * Without a timeout, a query that is pending when the leader dies would wait for seven seconds. The
 * default is long enough for the cluster to elect a new leader.
 */
export const ETCD_OPTIONS = {
  timeout: timeOption(
    'timeout',
    1_000,
    'milliseconds to wait for an answer, before the next member is asked',
  ),
  members: choiceOption(
    'members',
    ['stay', 'rotate'],
    'with one member while it answers, or each request to the next',
  ),
};

export const connectEtcd = async (
  context: LockContext,
): Promise<{ client: EtcdClient; leases: EtcdLeases }> => {
  if (context.servers.nodes.length === 0) throw new UsageError('this lock needs an etcd');
  const client = new EtcdClient(context, {
    timeout: ETCD_OPTIONS.timeout.read(context.options),
    rotates: ETCD_OPTIONS.members.read(context.options) === 'rotate',
  });
  // Node loads its HTTP client with the first request. That must not delay the first acquire.
  await client.askAny('maintenance/status', {});
  return { client, leases: new EtcdLeases(client, context.ttl) };
};

interface Txn {
  /** Missing if the comparison failed. */
  readonly succeeded?: true;
  readonly header: { readonly revision: string };
}

/** The outcome of an attempt that ends before it has written anything. */
export const refusal = (reply: HttpReply<unknown>, defaultReason: string): Refused => ({
  outcome: 'refused',
  reason: reply.source.detail ?? defaultReason,
  answers: [answerOf(reply, 'refused')],
});

const connect = async (context: LockContext): Promise<Lock> => {
  const { client, leases } = await connectEtcd(context);
  return {
    async acquire(key): Promise<Granted | Refused | Unanswered> {
      // Read the key first, since most attempts come while the lock is held. That is cheaper than
      // creating and revoking a lease. etcd leaves `count` out if it is 0.
      const found = await client.askAny<{ readonly count?: string }>('kv/range', {
        key: toBase64(key),
        count_only: true,
      });
      if (found.failure !== undefined || found.value.count !== undefined) {
        return refusal(found, 'held by another');
      }
      const lease = await leases.grant();
      if (lease.failure !== undefined) return refusal(lease, 'no lease');
      const token = lease.value.ID;
      // A create revision of 0 means that the key does not exist. Unlike `askAny`, `ask` does not
      // retry on another member, where the transaction could fail on its own key.
      const reply = await client.ask<Txn>('kv/txn', {
        compare: [{ key: toBase64(key), target: 'CREATE', result: 'EQUAL', create_revision: '0' }],
        success: [{ request_put: { key: toBase64(key), value: toBase64(token), lease: token } }],
      });
      if (reply.failure === undefined && reply.value.succeeded === true) {
        return {
          outcome: 'granted',
          token,
          start: lease.sentAt,
          fencing: reply.value.header.revision,
          answers: [answerOf(reply, 'granted')],
        };
      }
      const answers = [answerOf(reply, 'refused')];
      // If the reply was lost, the key may have been created. Ending the lease deletes it.
      const isLeaseEnded = await leases.drop(token);
      if (reply.failure === undefined) {
        return { outcome: 'refused', reason: 'held by another', answers };
      }
      return {
        outcome: isLeaseEnded ? 'refused' : 'unknown',
        reason: reply.source.detail ?? 'no answer',
        answers,
      };
    },
    release: (_, token) => leases.revoke(token),
    extend: (_, token) => leases.renew(token),
    async [Symbol.asyncDispose]() {},
  };
};

export const etcd: LockDefinition = {
  name: 'etcd',
  sentence:
    'A key under a lease on etcd, put in one transaction where there is none; its create revision is a fencing token.',
  topologies: ['etcd', 'etcd-single'],
  lease: true,
  fenced: true,
  wholeSeconds: true,
  options: ETCD_OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect,
};
