/**
 * The built-in lock that uses etcd's own lock service (`/v3/lock/lock`). The server manages the
 * queue of waiters, and answers when the lock is granted. Each attempt creates a lease, whose ID is
 * the token: renewing the lease extends the lock, and revoking it releases the lock.
 */

import { toBase64 } from '../../../model/base64.ts';
import type { Lock, LockContext, LockDefinition } from '../../../model/lock.ts';
import { answerOf } from '../http-client.ts';
import { connectEtcd, etcd, refusal } from './etcd.ts';
import { QUEUE_OPTIONS } from './etcd-queue.ts';

const connect = async (context: LockContext): Promise<Lock> => {
  const { client, leases } = await connectEtcd(context);
  const maxWait = QUEUE_OPTIONS.wait.read(context.options);
  return {
    async acquire(key) {
      const lease = await leases.grant();
      if (lease.failure !== undefined) return refusal(lease, 'no lease');
      const token = lease.value.ID;
      // After `maxWait` the connection is closed, which takes the query out of the queue.
      const reply = await client.askPatiently(
        'lock/lock',
        { name: toBase64(key), lease: token },
        maxWait,
      );
      if (reply.failure === undefined) {
        return {
          outcome: 'granted',
          token,
          start: lease.sentAt,
          answers: [answerOf(reply, 'granted')],
        };
      }
      const isLeaseEnded = await leases.drop(token);
      // Count the keys in the queue (`0` is the character after `/`), to tell a taken lock from a
      // failure.
      const found = await client.ask<{ readonly count?: string }>('kv/range', {
        key: toBase64(`${key}/`),
        range_end: toBase64(`${key}0`),
        count_only: true,
      });
      // etcd leaves `count` out if it is 0.
      const hasOthersQueued = found.failure === undefined && found.value.count !== undefined;
      return {
        outcome: isLeaseEnded ? 'refused' : 'unknown',
        reason: hasOthersQueued ? 'others are before it' : (reply.source.detail ?? 'no answer'),
        answers: [hasOthersQueued ? answerOf(found, 'refused') : answerOf(reply, 'refused')],
      };
    },
    release: (_, token) => leases.revoke(token),
    extend: (_, token) => leases.renew(token),
    async [Symbol.asyncDispose]() {},
  };
};

// The definition is that of the plain etcd lock, except that this one reports no fencing token.
const { fenced: _, ...unfenced } = etcd;

export const etcdService: LockDefinition = {
  ...unfenced,
  name: 'etcd-service',
  sentence: "etcd's own lock service, in which the server keeps the queue.",
  options: QUEUE_OPTIONS,
  connect,
};
