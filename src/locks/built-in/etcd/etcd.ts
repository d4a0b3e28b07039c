/**
 * The lock on etcd: a key with a lease, created in a transaction if it does not exist. Its create
 * revision is the fencing token.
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
import { answerOf } from '../http-client.ts';
import { choiceOption, numberOption } from '../options.ts';
import { EtcdClient } from './etcd-client.ts';
import { EtcdLeases } from './etcd-lease.ts';

/**
 * The timeout is longer than an election. A request that is pending when the leader dies gets no
 * answer for seven seconds.
 */
export const ETCD_OPTIONS = {
  timeout: numberOption(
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

const connect = async (context: LockContext): Promise<Lock> => {
  const { client, leases } = await connectEtcd(context);
  return {
    async acquire(key): Promise<Granted | Refused | Unanswered> {
      // Reads the key first, since most attempts come while the lock is held. That is cheaper than
      // creating and revoking a lease.
      const found = await client.askAny<{ readonly count?: string }>('kv/range', {
        key: toBase64(key),
        count_only: true,
      });
      if (found.failure !== undefined || found.value.count !== undefined) {
        return {
          outcome: 'refused',
          reason: found.source.detail ?? 'held by another',
          answers: [answerOf(found, 'refused')],
        };
      }
      const lease = await leases.grant();
      if (lease.failure !== undefined) {
        return {
          outcome: 'refused',
          reason: lease.source.detail ?? 'no lease',
          answers: [answerOf(lease, 'refused')],
        };
      }
      const token = lease.value.ID;
      const reply = await client.ask<Txn>('kv/txn', {
        compare: [{ key: toBase64(key), target: 'CREATE', result: 'EQUAL', create_revision: '0' }],
        success: [{ request_put: { key: toBase64(key), value: toBase64(token), lease: token } }],
      });
      const taken = reply.failure === undefined && reply.value.succeeded === true;
      const answers = [answerOf(reply, taken ? 'granted' : 'refused')];
      if (taken) {
        return {
          outcome: 'granted',
          token,
          start: lease.sentAt,
          fencing: reply.value.header.revision,
          answers,
        };
      }
      // The key may exist all the same. Ending the lease deletes it.
      const gone = await leases.drop(token);
      if (reply.failure === undefined) {
        return { outcome: 'refused', reason: 'held by another', answers };
      }
      return {
        outcome: gone ? 'refused' : 'unknown',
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
