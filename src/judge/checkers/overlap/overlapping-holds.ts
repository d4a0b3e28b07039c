/**
 * Finds the holds of one key that overlap although the lock's contract forbids it. For a mutex that
 * is any two holds. For a read-write lock one of them must be a writer, and a semaphore must have
 * more holders than permits.
 *
 * Only the order of the lines in the history is used, and no clock.
 */
import { grantingNodes } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import { blockersOf, conflicts, permitsFor } from '../../../model/contract.ts';
import type { OverlapClass } from '../../../model/failures.ts';
import type { Contract } from '../../../model/stored/contract.ts';

/** Two holds in the order in which they began: `entering` began before the `exit` of `inside`. */
export interface HoldPair {
  readonly inside: Hold;
  readonly entering: Hold;
}

/**
 * A contender entered a semaphore whose permits were all taken. `pairs` pairs its hold with each
 * hold that was inside, the oldest first.
 */
export interface Crowd {
  readonly permits: number;
  readonly pairs: readonly HoldPair[];
}

/**
 * Yields each forbidden pair, or for a semaphore a `Crowd` for each holder too many. `holds` must
 * be in the order in which they began. A broken lock may have millions of pairs, so they are
 * yielded and not collected.
 */
export function* overlapsAmong(
  holds: readonly Hold[],
  contract: Contract,
): Generator<HoldPair | Crowd> {
  const openByKey = new Map<string, Hold[]>();
  for (const entering of holds) {
    const stillInside =
      openByKey
        .get(entering.key)
        ?.filter(({ end, endLine }) => end === 'open' || endLine > entering.enterLine) ?? [];
    // 1 for a mutex and for a read-write lock.
    const permits = permitsFor(contract, entering);
    // For a semaphore, `blockersOf` is empty while a permit is free, and otherwise has all
    // competing holders. Two holds conflict unless both are readers, or they are scheduled work of
    // different periods.
    const rivals =
      permits > 1
        ? blockersOf(contract, entering, stillInside)
        : stillInside.filter((inside) => conflicts(inside, entering));
    const pairs = rivals.map((inside) => ({ inside, entering }));
    if (permits === 1) yield* pairs;
    else if (pairs.length > 0) yield { permits, pairs };
    openByKey.set(entering.key, [...stillInside, entering]);
  }
}

/** `indeterminate` means that it is not certain that the holds overlapped at all. */
export type OverlapKind = OverlapClass | 'indeterminate';

/** From the kind that says least against the lock to the kind that says most. */
const KINDS_BY_HARM: readonly OverlapKind[] = [
  'indeterminate',
  'overrun',
  'expired-grant',
  'undetermined',
  'chained',
  'split-brain',
];

/**
 * Whether `inside` got its permit from a server that did not grant `entering`, as from the old
 * primary before a failover.
 */
const hasOtherGrantingNode = ({ inside, entering }: HoldPair): boolean => {
  const nodesOf = ({ grant }: Hold): string[] => (grant ? grantingNodes(grant) : []);
  return nodesOf(inside).some((node) => !nodesOf(entering).includes(node));
};

/**
 * Chooses the one pair by which a crowd is judged, and gives the lock the benefit of the doubt.
 *
 * For example, a semaphore has 2 permits, and d enters while a, b and c are inside. That is two
 * holders too many, so two of a, b and c must have lost their permits. Assume that these are the
 * two with the most harmless explanation. The worse of those two decides. Sorted from harmless to
 * harmful, the pairs might be a, b, c. Then b decides, which is the second from the end, and in
 * general the one at `-permits`.
 *
 * Among pairs of one kind, a hold that another server granted is taken to have lost its permit
 * first, and then the oldest hold, whose lease ends first. The sort is stable, and `pairs` has the
 * oldest first.
 */
export const decidingPair = (
  { permits, pairs }: Crowd,
  kindOf: (pair: HoldPair) => OverlapKind,
): HoldPair | undefined =>
  pairs
    .map((pair) => ({ pair, rank: KINDS_BY_HARM.indexOf(kindOf(pair)) }))
    .toSorted(
      (one, other) =>
        one.rank - other.rank ||
        Number(hasOtherGrantingNode(other.pair)) - Number(hasOtherGrantingNode(one.pair)),
    )
    .at(-permits)?.pair;
