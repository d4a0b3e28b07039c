/**
 * Keeps a contender from taking another's key for its own. After a grant, the contender reads the
 * lock's key from the servers to learn its token and its lease. If it was paused in between, the
 * key may already be the next holder's. So this class follows the run's history file, and remembers
 * the tokens that were granted to others.
 */

import { Tail } from '../../history/tail.ts';
import type { EventOf } from '../../model/event.ts';
import { processOf } from '../../model/incarnation.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';

const REMEMBERED_GRANTS = 1_000;
/**
 * Two ends this close belong to one lease. They differ a little, because each lookup takes time.
 */
const LEASE_END_TOLERANCE: Nanos = millisToNanos(50);

interface OtherGrant {
  readonly key: string;
  readonly grantedAt: Nanos;
  readonly leaseEnd: Nanos;
  /**
   * Its value does not identify the holder. Threads of one process may write the same value, such
   * as that of their session.
   */
  readonly sharesValue: boolean;
  /**
   * Its release has begun, or its key was gone from all servers: the same value now belongs to
   * another grant.
   */
  hasEnded: boolean;
}

export class OtherHolders implements AsyncDisposable {
  readonly #tail: Tail;
  readonly #self: string;
  /** All holders write the same value. Then only the end of the lease shows whose key it is. */
  readonly #sameValue: boolean;
  /** The latest grant to another contender, for each token. */
  readonly #grants = new Map<string, OtherGrant>();

  constructor(
    history: string,
    { self, sameValue }: { readonly self: string; readonly sameValue: boolean },
  ) {
    this.#tail = new Tail(history);
    this.#self = self;
    this.#sameValue = sameValue;
  }

  /** Whether a key with this value and lease belongs to another contender. */
  ownsKey(token: string, leaseEnd: Nanos): boolean {
    this.#readNewEvents();
    const grant = this.#grants.get(token);
    if (grant === undefined) return false;
    if (!grant.sharesValue) return true;
    // The value may be ours as well. The key is the other's only while that grant lasts, and if
    // both leases end at the same time. `===` covers two endless leases.
    return (
      !grant.hasEnded &&
      (grant.leaseEnd === leaseEnd || Math.abs(grant.leaseEnd - leaseEnd) < LEASE_END_TOLERANCE)
    );
  }

  /** Whether the latest grant with this value was another contender's, also if it is over. */
  hadLatestGrant(token: string): boolean {
    this.#readNewEvents();
    return this.#grants.has(token);
  }

  #readNewEvents(): void {
    for (const event of this.#tail.readWithoutProxy()) {
      if (event.type === 'invoke' && event.f === 'release') this.#noteRelease(event);
      else if (event.type === 'observed') this.#noteObservation(event);
      else if (event.type === 'ok' && event.f === 'acquire') this.#noteGrant(event);
    }
  }

  #noteRelease({ writer, token = '' }: EventOf<'invoke'>): void {
    const grant = this.#grants.get(token);
    if (grant && writer !== this.#self) grant.hasEnded = true;
  }

  #noteGrant({ writer, token, key, at, until }: EventOf<'ok'>): void {
    if (token === undefined) return;
    // Deleting first keeps the map in the order of the latest grants. After a grant to this
    // contender, the token stays deleted.
    this.#grants.delete(token);
    if (writer !== this.#self) {
      this.#grants.set(token, {
        key,
        grantedAt: at,
        leaseEnd: until ?? Number.POSITIVE_INFINITY,
        sharesValue: this.#sameValue || processOf(writer) === processOf(this.#self),
        hasEnded: false,
      });
    }
    const [oldest] = this.#grants.keys();
    if (this.#grants.size > REMEMBERED_GRANTS && oldest !== undefined) this.#grants.delete(oldest);
  }

  /**
   * A key that no server has any more (`null` on each) ends all grants of it from before the
   * reading began (`from`).
   */
  #noteObservation({ key, from, nodes }: EventOf<'observed'>): void {
    if (Object.values(nodes).some((state) => state !== null)) return;
    for (const grant of this.#grants.values()) {
      if (grant.key === key && grant.grantedAt < from) grant.hasEnded = true;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#tail[Symbol.dispose]();
  }
}
