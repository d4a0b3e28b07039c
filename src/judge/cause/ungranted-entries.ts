/**
 * Finds contenders that entered the critical section although no server can have granted them the
 * lock. That proves that their program treats an error as a grant.
 *
 * An "entry" here is an entry into the critical section. A missing key alone proves nothing, since
 * a failover may have lost a real grant. So the grants, promotions and demotions must rule that out.
 */

import { type Grant, leaseEndAt } from '../../history/grant.ts';
import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Nanos } from '../../model/time.ts';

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
const isStillHeld = (grant: Grant, at: Nanos): boolean =>
  Math.min(grant.releaseInvokedAt ?? NEVER, leaseEndAt(grant, at)) > at;

/** The proof that this holder had no grant. Undefined if it may have had one. */
export const ungrantedEntryOf = (hold: Hold, run: RunState): UngrantedEntry | undefined => {
  const { contender, key, keylessSince, enterAt, enterLine } = hold;
  if (keylessSince === undefined) return undefined;
  if (hold.hadTooFewServers) return { proof: 'too-few-servers' };
  // The other two proofs are for a failover, and rule out the old and the new primary.
  const { servers, holds, grants, lock, controlLines } = run;
  const promotion = servers.promotions.findLast(({ line }) => line < enterLine);
  const latestGrant = grants.all.findLast(({ okLine }) => okLine < enterLine);
  if (servers.needs !== 'primary' || !promotion || !latestGrant) return undefined;
  const { node: primary } = promotion;
  const inside = holds.between(key, enterLine).filter((other) => other.isOpenAt(enterLine));
  // Another holder without a key, whose lease cannot have ended. The old primary can have granted
  // the lock to only one of the two. That is a proof until the new primary grants the lock.
  const rival = inside.find(
    (other) =>
      other.contender !== contender &&
      other.keylessSince !== undefined &&
      enterAt - other.keylessSince < (lock.lease ?? NEVER),
  );
  if (rival && !wasGrantedBy(primary, latestGrant)) {
    return { proof: 'old-primary-taken', holder: rival.contender };
  }
  // If another contender held the lock on the old primary when that was demoted, it refused all
  // others until then, and has granted nothing since.
  const demotion = controlLines
    .of('milestone')
    .findLast(({ what, line }) => what === 'demoted' && line > promotion.line && line < enterLine);
  const last = grants.all.findLast(
    (grant) => grant.okLine < (wasGrantedBy(primary, grant) ? promotion.line : enterLine),
  );
  const wasTakenAtDemotion =
    demotion && last && wasGrantedBy(demotion.node, last) && isStillHeld(last, demotion.at);
  if (!wasTakenAtDemotion || last.contender === contender) return undefined;
  // The new primary is ruled out if it has granted the lock to somebody who is still inside.
  const holder = inside.find(
    ({ grant }) => grant && wasGrantedBy(primary, grant) && isStillHeld(grant, enterAt),
  );
  return holder && { proof: 'new-primary-taken', holder: holder.contender, primary };
};
