/** Finds entries into a semaphore whose permits were all taken. A crowd is reported when all its holds have ended, like a pair. */
import { grantingNodes } from '../../../history/grant.ts';
import type { Hold } from '../../../history/holds.ts';
import type { OverlapClass } from '../../../model/expectation.ts';
import { type HoldPair, pairOf } from './overlap-tracker.ts';

/** One entry too many: the pairs of the entering hold with each hold that was inside, the oldest first. */
export interface Crowd {
  readonly permits: number;
  readonly pairs: readonly HoldPair[];
}

/** `indeterminate`: it is not certain that the holds overlapped. `undetermined`: they did, but the class is not known. */
export type OverlapKind = OverlapClass | 'indeterminate';

/** From the best reason for a free permit to none at all. */
const REASONS: readonly OverlapKind[] = ['indeterminate', 'overrun', 'expired-grant', 'undetermined', 'chained', 'split-brain'];

const areApart = ({ inside, entering }: HoldPair): boolean => {
  const nodesOf = ({ grant }: Hold): string[] => (grant ? grantingNodes(grant) : []);
  return nodesOf(inside).some((node) => !nodesOf(entering).includes(node));
};

/**
 * The pair that stands for a crowd. With three permits and four holders inside, two of those must have lost their permits for a fifth to enter. So
 * the pair with the second best reason decides. Of equal reasons, a hold that another server granted comes first. Then comes the oldest,
 * whose lease ends first.
 */
export const decidingPair = ({ permits, pairs }: Crowd, kindOf: (pair: HoldPair) => OverlapKind): HoldPair | undefined =>
  pairs
    .map((pair) => ({ pair, rank: REASONS.indexOf(kindOf(pair)) }))
    .toSorted((one, other) => one.rank - other.rank || Number(areApart(other.pair)) - Number(areApart(one.pair)))
    .at(-permits)?.pair;

export class CrowdTracker {
  readonly #onCrowd: (crowd: Crowd) => void;
  readonly #crowdsOf = new Map<Hold, { readonly crowd: Crowd; open: number }[]>();

  constructor(onCrowd: (crowd: Crowd) => void) {
    this.#onCrowd = onCrowd;
  }

  opened(entering: Hold, rivals: readonly Hold[], permits: number): void {
    if (rivals.length === 0) return;
    const tracked = { crowd: { permits, pairs: rivals.map((inside) => pairOf(inside, entering)) }, open: rivals.length + 1 };
    for (const hold of [...rivals, entering]) {
      const crowds = this.#crowdsOf.get(hold) ?? [];
      crowds.push(tracked);
      this.#crowdsOf.set(hold, crowds);
    }
  }

  closed(hold: Hold): void {
    for (const tracked of this.#crowdsOf.get(hold) ?? []) {
      tracked.open -= 1;
      if (tracked.open === 0) this.#onCrowd(tracked.crowd);
    }
    this.#crowdsOf.delete(hold);
  }
}
