/**
 * Finds contenders that entered the critical section although no server can have granted them the
 * lock. That proves that their program treats an error as a grant.
 *
 * An "entry" here is an entry into the critical section. The class looks at each holder that had no
 * key on the servers. A missing key alone proves nothing, since a failover may have lost a real
 * grant. So the class follows grants, promotions and demotions, to rule that out.
 */

import type { Grant } from '../../history/grant.ts';
import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from '../checkers/checker.ts';

/**
 * The proof that no server can have granted the lock.
 * - `too-few-servers`: too few servers were running throughout the attempt.
 * - `old-primary-taken`, `new-primary-taken`: only that server could have granted the lock, and
 *   `holder` already had it from there.
 */
export type UngrantedEntry =
  | { readonly proof: 'too-few-servers' }
  | { readonly proof: 'old-primary-taken'; readonly holder: string }
  | { readonly proof: 'new-primary-taken'; readonly holder: string; readonly primary: string };

const wasGrantedBy = (node: string | undefined, { answers }: Grant): boolean =>
  answers.some((answer) => answer.node === node && answer.said === 'granted');

/** Whether the lock was neither being released nor expired at that time. */
const isStillHeld = ({ releaseInvokedAt, leaseEnd }: Grant, at: Nanos): boolean =>
  releaseInvokedAt === undefined && leaseEnd > at;

export class UngrantedEntries {
  readonly #run: RunState;
  readonly #entries = new WeakMap<Hold, UngrantedEntry>();
  #latestGrant: Grant | undefined;
  #latestGrantOfOldPrimary: Grant | undefined;
  /**
   * Somebody held the lock on the old primary when it was demoted. Until then that server refused
   * all others, and afterwards it grants nothing.
   */
  #wasTakenAtDemotion = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    granted: (grant) => {
      this.#latestGrant = grant;
      if (!wasGrantedBy(this.#promoted, grant)) this.#latestGrantOfOldPrimary = grant;
    },
    milestone: ({ what, node, at }) => {
      if (what === 'promoted') {
        this.#latestGrantOfOldPrimary = this.#latestGrant;
        this.#wasTakenAtDemotion = false;
      }
      const last = this.#latestGrantOfOldPrimary;
      if (what === 'demoted') {
        this.#wasTakenAtDemotion =
          last !== undefined && wasGrantedBy(node, last) && isStillHeld(last, at);
      }
    },
    opened: (hold) => {
      const entry = this.#examine(hold);
      if (entry) this.#entries.set(hold, entry);
    },
  };

  /** The proof that this holder had no grant. Undefined if it may have had one. */
  of(hold: Hold): UngrantedEntry | undefined {
    return this.#entries.get(hold);
  }

  /** The node promoted last, if one server decides and another can take its place. */
  get #promoted(): string | undefined {
    const { needs, promotion } = this.#run.servers;
    return needs === 'primary' ? promotion?.node : undefined;
  }

  #examine({ contender, key, keylessSince, enterAt }: Hold): UngrantedEntry | undefined {
    if (keylessSince === undefined) return undefined;
    const { servers, holds, lock } = this.#run;
    // The attempt began when too many servers were already down, and they still are.
    if (keylessSince > (servers.tooFewSince ?? Number.POSITIVE_INFINITY)) {
      return { proof: 'too-few-servers' };
    }
    // The other two proofs are for a failover, and rule out the old and the new primary.
    const primary = this.#promoted;
    if (primary === undefined || !this.#latestGrant) return undefined;
    const { lease = Number.POSITIVE_INFINITY } = lock;
    const openHolds = holds.open(key);
    // Another holder without a key, whose lease cannot have ended. The old primary can have granted
    // the lock to only one of the two.
    const rival = openHolds.find(
      (hold) =>
        hold.contender !== contender &&
        hold.keylessSince !== undefined &&
        enterAt - hold.keylessSince < lease,
    );
    // Two holders without a key are a proof only until the new primary grants the lock.
    if (rival && !wasGrantedBy(primary, this.#latestGrant)) {
      return { proof: 'old-primary-taken', holder: rival.contender };
    }
    // The old primary is ruled out only if another contender held the lock there until the
    // demotion.
    if (!this.#wasTakenAtDemotion || this.#latestGrantOfOldPrimary?.contender === contender) {
      return undefined;
    }
    // The new primary is ruled out if it has granted the lock to somebody who is still inside.
    const holder = openHolds.find(
      ({ grant }) => grant && wasGrantedBy(primary, grant) && isStillHeld(grant, enterAt),
    );
    return holder && { proof: 'new-primary-taken', holder: holder.contender, primary };
  }
}
