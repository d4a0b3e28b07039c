/**
 * Finds out why a node no longer had a holder's key although its lease was still running.
 *
 * There are two sources. The watch records each removal of the key, with the query that did it.
 * Readings show only when the key was last there, and the first fault after that is then taken as
 * the cause.
 */
import type { FaultSpan } from '../../history/fault-spans.ts';
import { leaseEndWith } from '../../history/grant.ts';
import { isRedis } from '../../history/quorum.ts';
import { NEVER } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';
import type { Facts } from './facts.ts';
import { grantedOn, type Holder } from './holder.ts';
import { ownKeyTestOf } from './own-key.ts';
import { type Removal, removalsOf } from './removals.ts';

/**
 * - `restarted`: the node restarted without the key.
 * - `stepped`, `reset`: the key expired because a fault moved the node's wall clock, or moved it
 *   back.
 * - `evicted`: a fault brought the node over its memory limit.
 * - `replaced`: another server was the primary meanwhile, and this one took over its keys.
 * - `missed`: the key expired because an extension had missed the node.
 * - `gone`: no fault explains the loss.
 */
export interface KeyLoss {
  readonly node: string;
  readonly how: 'restarted' | 'stepped' | 'reset' | 'evicted' | 'replaced' | 'missed' | 'gone';
  readonly at: Nanos;
  /** The key was gone after the restart, but a query may have removed it. */
  readonly isPresumed?: boolean;
  /** How a key that is `gone` was removed, if the node was watched. */
  readonly removal?: Removal | undefined;
}

/**
 * Says how the node lost the earlier holder's key. The caller must know that the node had it, and
 * had lost it by `until`.
 */
export const keyLossOf = (node: string, earlier: Holder, until: Nanos, facts: Facts): KeyLoss => {
  const removal = removalsOf(earlier.hold, until, facts.run).find(
    (candidate) => candidate.node === node,
  );
  // A client's query removed the key.
  if (removal?.by !== undefined) {
    return (
      takeoverAfterStep(node, earlier, removal, facts) ?? {
        node,
        how: 'gone',
        at: removal.at,
        removal,
      }
    );
  }
  const lastSeenAt = lastSeen(node, earlier, until, facts);
  const [firstEvent] = facts.faults
    .filter(({ nodes }) => nodes.includes(node))
    .flatMap((fault) =>
      removalEventsOf(fault).filter(({ from, to }) => from < until && to > lastSeenAt),
    )
    .map(({ how, reportedAt }) => ({ how, at: Math.max(reportedAt, lastSeenAt) }))
    .toSorted((one, other) => one.at - other.at);
  if (firstEvent) {
    return {
      node,
      ...firstEvent,
      isPresumed:
        firstEvent.how === 'restarted' && !hasRestartedWithout(node, earlier, lastSeenAt, facts),
    };
  }
  const replaced = replacedAt(node, lastSeenAt, until, facts);
  if (replaced !== undefined) return { node, how: 'replaced', at: replaced };
  const expiredUnextended = !removal && leaseEndOn(node, earlier, until) <= until;
  return { node, how: expiredUnextended ? 'missed' : 'gone', at: lastSeenAt, removal };
};

/**
 * Attributes another contender's removal of the key to a step of the node's clock. If the lease is
 * a time in the key's value (`hiddenLease`), no server expires it: after such a step, the next
 * holder takes the key over.
 */
const takeoverAfterStep = (
  node: string,
  { grant }: Holder,
  { by, at }: Removal,
  { run, faults }: Facts,
): KeyLoss | undefined => {
  if (run.lock.hiddenLease === undefined || by === processOf(grant.contender)) return undefined;
  const step = faults.find(
    ({ kind, nodes, injectAt, healedAt }) =>
      effectsOf(kind).movesNodeClock &&
      nodes.includes(node) &&
      injectAt < at &&
      healedAt > grant.start,
  );
  return step && { node, how: 'stepped', at: Math.max(step.injectAt, grant.okAt) };
};

/**
 * Whether it is certain that the restart lost the key, and no query removed it. On Redis, the watch
 * would show such a query, and a lock that is tied to a connection cannot survive a restart.
 * Elsewhere the node must have been seen without the key before any contender reached it.
 */
const hasRestartedWithout = (
  node: string,
  { grant }: Holder,
  lastSeenAt: Nanos,
  { run, faults }: Facts,
): boolean => {
  if (isRedis(run.begin) || run.lock.mayEndWithConnection) return true;
  const restartAt =
    faults.find(
      ({ kind, nodes, healAt }) =>
        effectsOf(kind).losesKeys && nodes.includes(node) && healAt > lastSeenAt,
    )?.healAt ?? 0;
  const readingWithoutKey = run.readings
    .within(grant.key, restartAt, NEVER)
    .find((reading) => reading.nodes[node] === null);
  const hasAsked = (contender: string, until: Nanos): boolean =>
    run.traffic
      .sentBy(processOf(contender), restartAt, until)
      .some((exchange) => exchange.node === node);
  return (
    readingWithoutKey !== undefined &&
    !run.begin.contenders.some((contender) => hasAsked(contender, readingWithoutKey.at))
  );
};

/** The end of the lease on a node that an extension has missed; otherwise `Infinity`. */
const leaseEndOn = (
  node: string,
  { grant: { extensions, firstLeaseEnd } }: Holder,
  moment: Nanos,
): Nanos => {
  // A node answers `1` to an extension that took effect there.
  const applied = extensions.filter(({ answers }) =>
    answers.every((answer) => answer.node !== node || answer.said === '1'),
  );
  return applied.length < extensions.length
    ? leaseEndWith(applied, moment, firstLeaseEnd)
    : Number.POSITIVE_INFINITY;
};

/**
 * When another server replaced this node as the primary. Undefined unless this node was promoted
 * again by `until`.
 */
const replacedAt = (
  node: string,
  from: Nanos,
  until: Nanos,
  { promotions }: Facts,
): Nanos | undefined => {
  const promotedBack = promotions.findLast(
    (promotion) => promotion.node === node && promotion.at > from && promotion.at <= until,
  );
  return (
    promotedBack &&
    promotions.findLast(
      (promotion) =>
        promotion.node !== node && promotion.at > from && promotion.at < promotedBack.at,
    )?.at
  );
};

/** An event that may have removed the key at some time between `from` and `to`. */
interface RemovalEvent {
  readonly how: KeyLoss['how'];
  readonly from: Nanos;
  readonly to: Nanos;
  readonly reportedAt: Nanos;
}

const removalEventsOf = ({
  kind,
  injectAt,
  provedAt,
  healAt,
  healedAt,
}: FaultSpan): readonly RemovalEvent[] => {
  // The fault kills the node. A reading just after `injectAt` may still show the key, because the
  // kill has not arrived yet. So the event is compared with readings by the time of the restart,
  // while reports give the time of the kill.
  if (effectsOf(kind).losesKeys) {
    return [{ how: 'restarted', from: healAt, to: healAt, reportedAt: injectAt }];
  }
  if (effectsOf(kind).evictsKeys) {
    return [{ how: 'evicted', from: injectAt, to: provedAt, reportedAt: injectAt }];
  }
  if (!effectsOf(kind).movesNodeClock) return [];
  return [
    { how: 'stepped', from: injectAt, to: provedAt, reportedAt: injectAt },
    { how: 'reset', from: healAt, to: healedAt, reportedAt: healAt },
  ];
};

/** The last time before `until` at which the node certainly had the key. */
const lastSeen = (node: string, holder: Holder, until: Nanos, { run }: Facts): Nanos => {
  const showsKey = ownKeyTestOf(holder.grant, run);
  const grantedAt = grantedOn(node, holder);
  return (
    run.readings
      .within(holder.grant.key, grantedAt, until)
      .findLast((reading) => showsKey(reading, node))?.from ?? grantedAt
  );
};
