/**
 * Finds out whether and when a holder renews a lease that the servers show. The scenarios about
 * renewals run only for a lock that does, so a wrong "no" would hide its bugs.
 */

import { NEVER } from '../../../history/time-span.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { LockTraits } from '../../../model/custom-lock.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { FOR_EVER, type HistoryEvent } from '../../../model/event.ts';
import { type Millis, millisToNanos, nanosToMillis } from '../../../model/time.ts';
import { CLOCK_ERROR, REACTION_TIME, RECORDING_LAG } from '../../../model/tolerances.ts';
import { freshHold, LONGEST_LEASE, LOOK_INTERVAL } from './lease-experiments.ts';
import { release } from './moves.ts';
import { contentIn } from './observed-keys.ts';
import { type PreflightBed, SECOND_INSTANCE } from './preflight-bed.ts';
import type { Keys } from './server-inspector.ts';

/** How many holds are watched at most, if the machine spoils each of them. */
const MOST_HOLDS = 4;

interface ShownLease {
  readonly name: string;
  readonly key: string;
  /**
   * The length of the lease, if the key's value stores its end. A renewal then changes that value.
   */
  readonly inValue: Millis | undefined;
  /** The servers round the time that is left down to a multiple of this. */
  readonly step: Millis;
  /** How many servers must have the key. */
  readonly quorum: number;
}

/**
 * Whether the second instance postpones the end of its lease before that comes. It must have the
 * lock, and no other instance may be asking for it.
 * @throws InfrastructureError if the machine has held it up at the end of each lease
 */
export const isLeaseRenewed = async (bed: PreflightBed, lease: ShownLease): Promise<boolean> => {
  for (let holds = 1; ; holds += 1) {
    // The key of a further hold would look like a renewal.
    await bed.contenders.gate(SECOND_INSTANCE, 'acquire', 'closed');
    if (await seesRenewal(bed, lease)) return true;
    if (!(await wasHeldUp(bed))) return false;
    if (holds === MOST_HOLDS) {
      throw new InfrastructureError(
        `${lease.name}: this machine held it up at the end of ${holds} leases, so the test cannot tell whether it renews them`,
        { hint: 'Use a machine that has more processor time to spare.' },
      );
    }
    await freshHold(bed, { name: lease.name, limit: LONGEST_LEASE }, SECOND_INSTANCE);
  }
};

const seesRenewal = async (
  bed: PreflightBed,
  { key, inValue, step, quorum }: ShownLease,
): Promise<boolean> => {
  const keysAtStart = await bed.servers.keys();
  // The key's remaining time on each server. `pttl` is negative if the key never expires.
  const timesLeft = (keys: Keys): Millis[] =>
    (keys.get(key) ?? []).map(({ pttl = FOR_EVER }) => pttl).filter((pttl) => pttl >= 0);
  // Independent servers get a key at different times, so a renewal must move the end beyond
  // the latest one, and on a quorum of them.
  const longestTimeLeft = inValue ?? Math.max(...timesLeft(keysAtStart));
  // No server has the key with a time to live.
  if (!Number.isFinite(longestTimeLeft)) return false;
  const end = bed.now + millisToNanos(longestTimeLeft + step) + CLOCK_ERROR;
  const limit = Math.min(end, bed.now + millisToNanos(LONGEST_LEASE));
  // A reading may take long, so the last one begins after the limit.
  for (let at = bed.now; at < limit;) {
    await bed.rest(LOOK_INTERVAL, 'its holder to renew its lease');
    at = bed.now;
    const keys = await bed.servers.keys();
    if (contentIn(keys, key) === undefined) return false;
    const renewedServers = timesLeft(keys).filter(
      (time) => time > 0 && at + millisToNanos(time) > end,
    ).length;
    const isRenewed =
      inValue === undefined
        ? renewedServers >= quorum
        : contentIn(keys, key) !== contentIn(keysAtStart, key);
    if (isRenewed) return true;
  }
  return false;
};

/**
 * Ends a hold in which no renewal was seen, and says whether the machine may have prevented one. At
 * the end of the lease, the holder or the proxy was then paused, or a query was stuck on its way.
 */
const wasHeldUp = async (bed: PreflightBed): Promise<boolean> => {
  const watchedUntil = bed.now;
  // A pause is recorded only after its end, and the release shows that the holder runs again.
  await release(bed, SECOND_INSTANCE);
  await bed.rest(nanosToMillis(RECORDING_LAG));
  await bed.catchUp();
  const { turns, entries, pauses, traffic } = bed.run;
  const turn = turns.held.findLast(({ asker }) => asker === SECOND_INSTANCE);
  if (!turn) return false;
  const ownEntries = entries
    .ofTurn(turn, turn.from, watchedUntil)
    .filter(({ from }) => from >= turn.from);
  // A holder that watches the time gives up before the servers end its lease.
  const end = Math.min(watchedUntil, turn.exited?.at ?? NEVER, ...ownEntries.map(({ to }) => to));
  const from = end - REACTION_TIME;
  const isStuck = ({ at, reply }: Exchange): boolean =>
    reply !== undefined && reply.at > from && reply.at - at > REACTION_TIME;
  return (
    pauses.timePausedWithProxy(SECOND_INSTANCE, from, end) > REACTION_TIME / 2 ||
    traffic.lockQueriesOf(SECOND_INSTANCE, turn.from, end).some(isStuck)
  );
};

/** An outage that lasts for more of the lease would leave no time for a promotion. */
const LATEST_SHARE = 0.8;

/**
 * When the holder renews, so that an outage can be aimed at that moment. Empty if the recorded
 * changes do not show two of its writes with an expiry.
 */
export const renewalTimeIn = (
  events: readonly HistoryEvent[],
  holder: string,
  key: string,
): Pick<LockTraits, 'renewsAfter'> => {
  const writes = events.flatMap((event) =>
    event.type === 'change' && event.by === holder && event.key === key && event.ttl ? event : [],
  );
  const renewal = writes.at(-1);
  // One query may change the key several times, as with HSET and then PEXPIRE.
  const before = writes.findLast(
    ({ node, request }) => node === renewal?.node && request !== renewal?.request,
  );
  if (renewal?.what !== 'renewed' || !before?.ttl) return {};
  return {
    renewsAfter: Math.min(LATEST_SHARE, nanosToMillis(renewal.at - before.at) / before.ttl),
  };
};
