/**
 * Finds the holds (stays in the critical section) of one key that overlap although the lock's
 * contract forbids it. For a mutex that is any two holds. For a read-write lock one of them must be
 * a writer, and a semaphore must have more holders than permits.
 *
 * Only the order of the lines in the history is used, and no clock. mutual-exclusion.ts then judges
 * each overlap.
 */
import { grantingNodes } from '../../../history/grant.ts';
import type { Hold } from '../../../history/holds.ts';
import { blockersOf, type Contract, conflicts, permitsFor } from '../../../model/contract.ts';
import type { OverlapClass } from '../../../model/failures.ts';

/** Two holds in the order of their entries: `entering` began before the `exit` of `inside`. */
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
 * `holds` must be in the order in which they began. A broken lock may have millions of pairs, so
 * they are yielded and not collected.
 */
export function* overlapsAmong(
  holds: readonly Hold[],
  contract: Contract,
): Generator<HoldPair | Crowd> {
  const openByKey = new Map<string, Hold[]>();
  for (const entering of holds) {
    const open =
      openByKey
        .get(entering.key)
        ?.filter(({ end, endLine }) => end === 'open' || endLine > entering.enterLine) ?? [];
    const permits = permitsFor(contract, entering);
    const rivals =
      permits > 1
        ? blockersOf(contract, entering, open)
        : open.filter((inside) => conflicts(inside, entering));
    const pairs = rivals.map((inside) => ({ inside, entering }));
    if (permits === 1) yield* pairs;
    else if (pairs.length > 0) yield { permits, pairs };
    openByKey.set(entering.key, [...open, entering]);
  }
}

/**
 * `indeterminate`: it is not certain that the holds overlapped. `undetermined`: they did, but the
 * class is not known.
 */
export type OverlapKind = OverlapClass | 'indeterminate';

/** The most harmless first. */
const KINDS_BY_HARM: readonly OverlapKind[] = [
  'indeterminate',
  'overrun',
  'expired-grant',
  'undetermined',
  'chained',
  'split-brain',
];

/** Whether a server that granted the hold inside did not grant the entering one. */
const hasOtherGrantingNode = ({ inside, entering }: HoldPair): boolean => {
  const nodesOf = ({ grant }: Hold): string[] => (grant ? grantingNodes(grant) : []);
  return nodesOf(inside).some((node) => !nodesOf(entering).includes(node));
};

/**
 * The pair whose class stands for the whole crowd. With n holders too many, n holders must have
 * lost their permits, so the n-th most harmless pair decides. Among pairs of one kind, a hold that
 * another server granted comes first, and then the oldest hold, whose lease ends first.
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
