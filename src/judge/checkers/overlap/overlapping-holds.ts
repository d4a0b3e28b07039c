/** Finds the holds of one key that overlap in the file although the contract forbids it. */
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
 * An entry into a semaphore whose permits were all taken: the pairs of the entering hold with each
 * hold that was inside, the oldest first.
 */
export interface Crowd {
  readonly permits: number;
  readonly pairs: readonly HoldPair[];
}

/**
 * `holds`: in the order of their entries. A broken lock may have millions of pairs, so they are not
 * collected.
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
const KINDS: readonly OverlapKind[] = [
  'indeterminate',
  'overrun',
  'expired-grant',
  'undetermined',
  'chained',
  'split-brain',
];

const areApart = ({ inside, entering }: HoldPair): boolean => {
  const nodesOf = ({ grant }: Hold): string[] => (grant ? grantingNodes(grant) : []);
  return nodesOf(inside).some((node) => !nodesOf(entering).includes(node));
};

/**
 * With n holders too many, n holders must have lost their permits. So the n-th most harmless pair
 * classifies the crowd. Among pairs of one kind, a hold that another server granted comes first,
 * and then the oldest hold, whose lease ends first.
 */
export const decidingPair = (
  { permits, pairs }: Crowd,
  kindOf: (pair: HoldPair) => OverlapKind,
): HoldPair | undefined =>
  pairs
    .map((pair) => ({ pair, rank: KINDS.indexOf(kindOf(pair)) }))
    .toSorted(
      (one, other) =>
        one.rank - other.rank || Number(areApart(other.pair)) - Number(areApart(one.pair)),
    )
    .at(-permits)?.pair;
