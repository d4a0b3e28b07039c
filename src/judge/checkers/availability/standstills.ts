/**
 * Finds the standstills of a lock with a lease: the stalls in which nobody was granted the lock for
 * longer than a waiter may sleep, although enough servers were free of faults. Without a lease,
 * nothing shows when a released lock is free.
 */

import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER, type TimeSpan } from '../../../history/time-span.ts';
import { type HeldTurn, reportsItsAttempt } from '../../../history/turn.ts';
import { fullTimes, stallsOutside, type Wait } from '../../../history/waits.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { BlockingKeys } from './blocking-keys.ts';

export interface Standstill extends TimeSpan {
  readonly key: string;
  readonly contenders: readonly string[];
  /** The first and the last line of the waits. */
  readonly lines: readonly [number, number];
  /** No grant has ended it. */
  readonly lasts: boolean;
  /** A single attempt was pending throughout. */
  readonly hangs: boolean;
}

/** The times in which the lock may rightly refuse everybody. */
const excusedTimes = (run: RunState, blockingKeys: BlockingKeys): TimeSpan[] => {
  const { periods } = run.holds;
  // A lease also matters after its release, which may not have reached every node. Work that is due
  // once in each period keeps the lock for the rest of that period, and its timers may fire at any
  // time in the next.
  const blockedAfter = (leasedAt: Nanos): Nanos => {
    const leaseEnd = blockingKeys.endAfter(leasedAt);
    return periods ? periods.startOf(periods.numberAt(leaseEnd) + 2) : leaseEnd;
  };
  // A lock may extend its lease without reporting that, for as long as its holder has the key.
  const leaveOf = ({ hold }: HeldTurn): Nanos => {
    const leftAt = hold.end === 'open' ? NEVER : blockedAfter(hold.certainAt);
    const isLong = hold.end === 'open' || hold.certainAt - hold.enterAt > run.lock.longestWait;
    return Math.min(leftAt, (isLong ? lossOf(hold, run)?.at : undefined) ?? NEVER);
  };
  const leases = run.grants.all.flatMap(({ okAt, extensions, confirmations }) =>
    [okAt, ...extensions.map(({ sentAt }) => sentAt), ...confirmations.map(({ at }) => at)].map(
      (from) => ({ from, to: blockedAfter(from) }),
    ),
  );
  return [...fullTimes(run, leaveOf), ...leases, ...run.servers.shortages, ...blockingKeys.times];
};

/** Whether the asker ran for longer than one leftover lease and one sleep between two attempts. */
const isTooLong = ({ from, to, lastTurn }: Wait, { lock, pauses, faults }: RunState): boolean =>
  reportsItsAttempt(lastTurn) &&
  to - from - pauses.longest(lastTurn.asker, from, to) > lock.longestWait &&
  // A pause is recorded only when it is over.
  faults.disturbing(lastTurn.asker, 'process', to, to).length === 0;

const standstillOf = (stalls: readonly [Wait, ...Wait[]], run: RunState): Standstill => {
  const [{ from, lastTurn }] = stalls;
  const to = Math.max(...stalls.map((stall) => stall.to));
  const turns = stalls.flatMap((stall) =>
    stall.turns.filter((turn) => turn.to >= from && turn.from <= stall.to),
  );
  const nextGrant = run.grants.all.find(({ key, okAt }) => key === lastTurn.key && okAt >= to);
  // An attempt that hangs writes no line, so the end of an earlier fault may be the last one.
  const moments = [
    ...turns.flatMap(({ asked, refused }) => [asked, refused]),
    nextGrant && { at: nextGrant.okAt, line: nextGrant.okLine },
    ...run.faults.all.map(({ healedAt, healedLine }) => ({ at: healedAt, line: healedLine })),
  ];
  const lastLine = moments.reduce(
    (last, moment) => (moment && moment.at <= to ? Math.max(last, moment.line) : last),
    0,
  );
  return {
    key: lastTurn.key,
    contenders: [...new Set(stalls.map((stall) => stall.lastTurn.asker))].toSorted(),
    from,
    to,
    lines: [turns[0]?.asked?.line ?? lastLine, lastLine],
    lasts: !nextGrant,
    hangs: turns.every(({ refused }) => !refused),
  };
};

/** Call it after the last line. The stalls of several waiters at one time are one standstill. */
export const standstillsIn = (run: RunState, blockingKeys: BlockingKeys): Standstill[] => {
  if (run.lock.lease === undefined) return [];
  const stalls = stallsOutside(() => excusedTimes(run, blockingKeys), run)
    .filter((stall) => isTooLong(stall, run))
    .toSorted((one, other) => one.from - other.from);
  const groups: [Wait, ...Wait[]][] = [];
  for (const stall of stalls) {
    const { key } = stall.lastTurn;
    const group = groups.findLast(([first]) => first.lastTurn.key === key);
    if (group?.some(({ to }) => to >= stall.from)) group.push(stall);
    else groups.push([stall]);
  }
  return groups.map((group) => standstillOf(group, run));
};

const SERVERS_NEEDED = {
  majority: 'a majority of servers was up',
  primary: 'a primary was up',
  one: 'the server was up',
} as const;

/** Why the lock should have been granted. */
export const circumstancesOf = ({ contenders, from, to }: Standstill, run: RunState): string => {
  const waiters = list(contenders);
  const promotion = run.servers.promotions.findLast(({ at }) => at <= from);
  const isUnused =
    promotion &&
    run.servers.needs === 'primary' &&
    run.entries.isWatched(promotion.node, to) &&
    contenders.every((name) =>
      run.traffic
        .lockQueriesOf(processOf(name), from, to)
        .every(({ node }) => node !== promotion.node),
    );
  return isUnused
    ? `${promotion.node} had become the primary: ${waiters} did not ask for it there.`
    : `${waiters} wanted it and ${SERVERS_NEEDED[run.servers.needs]}.`;
};
