/**
 * Creates, renews and ends leases for the built-in etcd locks. A lock's key is attached to a lease,
 * and etcd deletes the key when the lease ends. So renewing the lease extends the lock, and
 * revoking it releases the lock.
 */

import type { ReleaseOrExtension } from '../../../model/lock.ts';
import { type Millis, millisToNanos } from '../../../model/time.ts';
import { answerOf, type HttpReply, outcomeOf } from '../http-client.ts';
import type { EtcdClient } from './etcd-client.ts';

export class EtcdLeases {
  readonly #client: EtcdClient;
  readonly #ttl: Millis;

  constructor(client: EtcdClient, ttl: Millis) {
    this.#client = client;
    this.#ttl = ttl;
  }

  /**
   * Creates a lease. etcd chooses the id if none is given. The caller should count the lease from
   * `sentAt`, since it cannot have begun before the query was sent.
   */
  grant(id?: string): Promise<HttpReply<{ readonly ID: string }>> {
    return this.#client.askAny('lease/grant', {
      TTL: Math.ceil(this.#ttl / 1_000),
      ...(id !== undefined && { ID: id }),
    });
  }

  /** Starts the lease anew. etcd answers without a TTL if the lease has expired. */
  async renew(lease: string): Promise<ReleaseOrExtension> {
    const reply = await this.#client.askAny<{ readonly result?: { readonly TTL?: string } }>(
      'lease/keepalive',
      { ID: lease },
    );
    const answers = [answerOf(reply, '0')];
    const hasExpired = reply.failure === undefined && reply.value.result?.TTL === undefined;
    if (reply.failure === 'refused' || hasExpired) {
      return { outcome: 'refused', reason: 'the lease is gone', answers };
    }
    if (reply.failure !== undefined) {
      return { outcome: 'unknown', reason: reply.source.detail ?? 'no answer', answers };
    }
    return {
      outcome: 'done',
      until: reply.sentAt + millisToNanos(this.#ttl),
      answers: [answerOf(reply, '1')],
    };
  }

  /**
   * Ends the lease, which deletes its keys. A later put with this lease fails.
   * @returns whether it has certainly ended. A refusal means that it was gone already.
   */
  async drop(lease: string): Promise<boolean> {
    const { failure } = await this.#client.askAny('lease/revoke', { ID: lease });
    return failure === undefined || failure === 'refused';
  }

  /** Like `drop`, but for a release: the outcome says whether the lock was still held. */
  async revoke(lease: string): Promise<ReleaseOrExtension> {
    return outcomeOf(await this.#client.askAny('lease/revoke', { ID: lease }), 'no longer held');
  }
}
