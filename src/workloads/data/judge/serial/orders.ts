/** Lists the serial orders with which the calls of a trial are compared. */

import type { FollowUp } from '../../../../model/app-request.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { ObservedCall, PlannedCall, SerialOrder } from '../../service/rows/observation.ts';

/** Each order must be played on real servers, so more than this would take too long. */
export const MOST_ORDERS = 40;

/**
 * Lists the ways to merge several queues into one sequence, as the position of each item's queue.
 * For example, `[[a, b], [c]]` gives `[0, 0, 1]`, `[0, 1, 0]` and `[1, 0, 0]`. It lists at most one
 * more than `MOST_ORDERS`, by which a caller sees that there are too many.
 * @param choicesAmong gets the front of each queue, and says which queues may come next
 */
const mergesOf = <Item>(
  queues: readonly (readonly Item[])[],
  choicesAmong: (fronts: readonly { queue: number; item: Item }[]) => number[],
): number[][] => {
  const merges: number[][] = [];
  const extend = (merge: number[]): void => {
    const fronts = queues.flatMap((items, queue) => {
      const item = items[merge.filter((taken) => taken === queue).length];
      return item === undefined ? [] : { queue, item };
    });
    if (fronts.length === 0) merges.push(merge);
    for (const queue of choicesAmong(fronts)) {
      if (merges.length <= MOST_ORDERS) extend([...merge, queue]);
    }
  };
  extend([]);
  return merges;
};

/**
 * Every order of these calls. An order that leaves out some of them is the start of one of these.
 * @param clientOf names the sender of a call. Swapping two calls of one sender gives no new order.
 */
export const ordersOf = (
  calls: readonly PlannedCall[],
  clientOf: (call: PlannedCall) => string,
): PlannedCall[][] => {
  const queues = [...grouped(calls, clientOf).values()];
  return mergesOf(queues, (fronts) => fronts.map(({ queue }) => queue)).map((merge) => {
    const remaining = queues.map((queue) => [...queue]);
    return merge.flatMap((queue) => remaining[queue]?.shift() ?? []);
  });
};

/** Whether a side sends twice. Only then does it matter what its follow-up is. */
export const hasFollowUp = (calls: readonly PlannedCall[]): boolean =>
  new Set(calls.map(({ side }) => side)).size < calls.length;

/** A retry may rightly do less than another request, so neither can stand for the other. */
export const fitsFollowUp = (
  { calls, order }: { readonly calls: readonly PlannedCall[]; readonly order?: SerialOrder },
  followUp: FollowUp | undefined,
): boolean => !hasFollowUp(calls) || order?.followUp === followUp;

/** Puts the order that begins with these calls in front. There must be at least one order. */
export const nearestFirst = (orders: readonly SerialOrder[], start: readonly PlannedCall[]) => {
  const fits = ({ calls }: SerialOrder): number =>
    Number(start.every(({ side }, at) => calls[at]?.side === side));
  return orders.toSorted((one, other) => fits(other) - fits(one)) as [
    SerialOrder,
    ...SerialOrder[],
  ];
};

const isTurnedAway = ({ outcome, writes, hasCommitted }: ObservedCall): boolean =>
  outcome === 'refused' ? !hasCommitted : outcome === 'unknown' && writes.length === 0;

/**
 * A client may repeat its request many times while it waits for a lock, or for a new primary. One of
 * the tries that were turned away stands for all, since each of them may also have had no effect.
 */
export const withoutRepeatedRefusals = (calls: readonly ObservedCall[]): ObservedCall[] =>
  calls.filter(
    (call) =>
      !isTurnedAway(call) ||
      call ===
        calls.find(
          (other) =>
            other.side === call.side && other.outcome === call.outcome && isTurnedAway(other),
        ),
  );

/**
 * For commands that send several HTTP requests: the orders in which those can have taken effect. A
 * request that was answered before another was sent comes first in each. The likeliest order, that
 * of the answers, is at the front.
 */
export const interleavingsOf = (calls: readonly ObservedCall[]): number[][] =>
  mergesOf(
    calls.map(({ steps }) => steps),
    (fronts) =>
      fronts
        .filter(({ item }) => fronts.every((other) => other.item.to >= item.from))
        .toSorted((one, other) => one.item.to - other.item.to)
        .map(({ queue }) => queue),
  );
