/**
 * The built-in queue lock on etcd, and its broken variants. Each contender creates its own key
 * `KEY/LEASE_ID`, and the oldest key has the lock. A waiter watches the key just before its own,
 * and looks again when that is deleted. The recipe is that of etcd's Go client:
 *
 * https://github.com/etcd-io/etcd/blob/main/client/v3/concurrency/mutex.go
 */

import { toBase64 } from '../../../model/base64.ts';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  Unanswered,
} from '../../../model/lock.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { answerOf, type HttpReply } from '../http-client.ts';
import { timeOption } from '../options.ts';
import { withMistake } from '../with-mistake.ts';
import { connectEtcd, ETCD_OPTIONS, etcd, refusal } from './etcd.ts';
import type { EtcdClient } from './etcd-client.ts';
import type { EtcdLeases } from './etcd-lease.ts';

export const QUEUE_OPTIONS = {
  ...ETCD_OPTIONS,
  wait: timeOption('wait', 500, 'milliseconds to stand in line, before an attempt is given up'),
};

interface EtcdKey {
  readonly key: string;
  readonly create_revision: string;
}
interface KeyRange {
  readonly kvs?: readonly EtcdKey[];
}

/** How a broken variant differs. The sound lock sets none of these. */
interface EtcdLockMistakes {
  /** All contenders use this lease. */
  readonly sharedLease?: string;
  /**
   * While it waits it does not renew its lease, and does not check that its own key still exists.
   */
  readonly skipsRenewal?: true;
  /** It leaves its key in the queue when it gives up waiting. */
  readonly keepsEntry?: true;
  /** The length of its lease, instead of the one that the run asks for. */
  readonly lease?: Millis;
  /** When its predecessor is gone, it takes the lock without checking that it is the first. */
  readonly skipsCheck?: true;
}

const renewalIntervalWhileWaiting = (ttl: Millis): Millis => ttl / 3;

/** The ID of a contender's lease is also its token for the release. */
class Queue {
  readonly #client: EtcdClient;
  readonly #leases: EtcdLeases;
  readonly #context: LockContext;
  readonly #mistakes: EtcdLockMistakes;

  constructor(
    { client, leases }: Awaited<ReturnType<typeof connectEtcd>>,
    context: LockContext,
    mistakes: EtcdLockMistakes,
  ) {
    this.#client = client;
    this.#leases = leases;
    this.#context = context;
    this.#mistakes = mistakes;
  }

  async acquire(key: string, signal: AbortSignal): Promise<Granted | Refused | Unanswered> {
    const { sharedLease } = this.#mistakes;
    const now = this.#context.clock.now();
    const lease = await this.#leases.grant(sharedLease);
    const start = lease.failure === undefined ? lease.sentAt : now;
    let token: string | undefined;
    if (lease.failure === undefined) {
      token = lease.value.ID;
    } else if (lease.failure === 'refused') {
      // etcd refuses to create the shared lease if another contender has created it already.
      token = sharedLease;
    }
    if (token === undefined) return refusal(lease, 'no lease');
    const ownKey = `${key}/${token}`;
    // Create this contender's key. If it exists already, as it may with a shared lease, read it.
    const put = await this.#client.ask<
      { readonly responses?: readonly { readonly response_range?: KeyRange }[] } & Revision
    >('kv/txn', {
      compare: [{ key: toBase64(ownKey), target: 'CREATE', result: 'EQUAL', create_revision: '0' }],
      success: [{ request_put: { key: toBase64(ownKey), value: toBase64(token), lease: token } }],
      failure: [{ request_range: { key: toBase64(ownKey) } }],
    });
    if (put.failure !== undefined) {
      return this.#abandon(token, put, put.source.detail ?? 'no answer');
    }
    const existingKey = put.value.responses?.[0]?.response_range?.kvs?.[0];
    return this.#waitUntilFirst(
      {
        key,
        ownKey,
        token,
        start,
        revision: existingKey?.create_revision ?? put.value.header.revision,
      },
      signal,
    );
  }

  /**
   * Waits until no older key is left in the queue. It gives up after the time of the option `wait`.
   */
  async #waitUntilFirst(
    entry: EtcdQueueEntry,
    signal: AbortSignal,
  ): Promise<Granted | Refused | Unanswered> {
    const { clock, ttl, options } = this.#context;
    const waitingSince = clock.now();
    const maxWait = QUEUE_OPTIONS.wait.read(options);
    let renewedAt = entry.start;
    for (;;) {
      const reply = await this.#findPredecessor(entry);
      if (reply.failure !== undefined) {
        return this.#abandon(entry.token, reply, reply.source.detail ?? 'no answer');
      }
      const [predecessor] = reply.value.kvs ?? [];
      if (!predecessor) return this.#takeLock(entry, reply);
      const waited = nanosToMillis(clock.now() - waitingSince);
      if (waited >= maxWait || signal.aborted) {
        return this.#abandon(entry.token, reply, 'others are before it');
      }
      if (this.#isRenewalDue(renewedAt)) {
        renewedAt = clock.now();
        await this.#leases.renew(entry.token);
      }
      await this.#client.waitUntilDeleted(
        predecessor.key,
        reply.value.header.revision,
        Math.min(maxWait - waited, renewalIntervalWhileWaiting(ttl)),
      );
      if (this.#mistakes.skipsCheck && (await this.#hasGone(predecessor.key))) {
        return this.#takeLock(entry, reply);
      }
    }
  }

  #isRenewalDue(renewedAt: Nanos): boolean {
    const { clock, ttl } = this.#context;
    return (
      !this.#mistakes.skipsRenewal &&
      nanosToMillis(clock.now() - renewedAt) >= renewalIntervalWhileWaiting(ttl)
    );
  }

  /**
   * Finds the entry just before this one. The range covers all keys with the prefix `KEY/`, since
   * `0` is the character after `/`.
   */
  #findPredecessor({ key, revision }: EtcdQueueEntry): Promise<HttpReply<KeyRange & Revision>> {
    return this.#client.ask('kv/range', {
      key: toBase64(`${key}/`),
      range_end: toBase64(`${key}0`),
      max_create_revision: String(BigInt(revision) - 1n),
      sort_target: 'CREATE',
      sort_order: 'DESCEND',
      limit: 1,
    });
  }

  async #hasGone(key: string): Promise<boolean> {
    const found = await this.#client.ask<KeyRange>('kv/range', { key });
    return found.failure === undefined && found.value.kvs === undefined;
  }

  /**
   * Takes the lock, once no other entry is ahead. It first renews the lease and checks its own key:
   * if the lease has expired meanwhile, the key is gone, and it has lost its place.
   */
  async #takeLock(
    { ownKey, token, start, revision }: EtcdQueueEntry,
    lastReply: HttpReply<unknown>,
  ): Promise<Granted | Refused | Unanswered> {
    const granted = {
      outcome: 'granted',
      token,
      fencing: revision,
      answers: [answerOf(lastReply, 'granted')],
    } as const;
    if (this.#mistakes.skipsRenewal) return { ...granted, start };
    const renewed = await this.#leases.renew(token);
    const found = await this.#client.ask<KeyRange>('kv/range', { key: toBase64(ownKey) });
    const [ownEntry] = found.failure === undefined ? (found.value.kvs ?? []) : [];
    if (
      renewed.outcome === 'done' &&
      renewed.until !== undefined &&
      ownEntry?.create_revision === revision
    ) {
      // The lease now counts from the renewal.
      return { ...granted, start: renewed.until - millisToNanos(this.#context.ttl) };
    }
    return this.#abandon(token, found, 'it had lost its place');
  }

  /** Leaves the queue by ending the lease, which deletes the key. */
  async #abandon(
    token: string,
    reply: HttpReply<unknown>,
    reason: string,
  ): Promise<Refused | Unanswered> {
    // The variant that keeps its entry skips the revocation, and claims to have left.
    const hasLeft = this.#mistakes.keepsEntry ?? (await this.#leases.drop(token));
    return {
      outcome: hasLeft ? 'refused' : 'unknown',
      reason,
      answers: [answerOf(reply, 'refused')],
    };
  }
}

interface Revision {
  readonly header: { readonly revision: string };
}

interface EtcdQueueEntry {
  /** The lock's key, which is the prefix of all keys in the queue. */
  readonly key: string;
  readonly ownKey: string;
  /** The ID of its lease. */
  readonly token: string;
  /** When the lease was requested. */
  readonly start: Nanos;
  /** The create revision of its own key. Earlier entries have lower ones. */
  readonly revision: string;
}

const connect =
  (mistakes: EtcdLockMistakes) =>
  async (context: LockContext): Promise<Lock> => {
    const connected = await connectEtcd(
      mistakes.lease === undefined ? context : { ...context, ttl: mistakes.lease },
    );
    const queue = new Queue(connected, context, mistakes);
    return {
      acquire: (key, signal) => queue.acquire(key, signal),
      release: (_, token) => connected.leases.revoke(token),
      extend: (_, token) => connected.leases.renew(token),
      async [Symbol.asyncDispose]() {},
    };
  };

export const etcdQueue: LockDefinition = {
  ...etcd,
  name: 'etcd-queue',
  sentence: 'A queue on etcd: each contender has a key in it, and the oldest key has the lock.',
  options: QUEUE_OPTIONS,
  connect: connect({}),
};

const broken = withMistake(etcdQueue, 'A queue on etcd');

export const BROKEN_ETCD: readonly LockDefinition[] = [
  // The lock belongs to the lease, so every contender with this lease is taken for its holder
  // (gluster/glusterd2 #1426).
  broken('etcd-one-lease', 'everybody uses one lease', connect({ sharedLease: '4711' })),
  // This mistake is from etcd-io/etcd #9921 and #11456.
  broken(
    'etcd-blind-turn',
    'when its turn comes it does not look whether its lease has ended meanwhile',
    connect({ skipsRenewal: true }),
  ),
  // This mistake is from etcd-io/jetcd #291.
  broken('etcd-stays-in-line', 'who gives up waiting stays in line', connect({ keepsEntry: true })),
  // This mistake is from redisson/redisson #4595.
  broken(
    'etcd-long-lease',
    'its lease lasts for an hour, and so does the place of a dead waiter',
    connect({ lease: 3_600_000 }),
  ),
  broken(
    'etcd-trusts-the-one-before',
    'when the one before it has gone, it takes that for its turn',
    connect({ skipsCheck: true }),
  ),
];
