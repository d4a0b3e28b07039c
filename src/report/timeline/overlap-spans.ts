/**
 * Where two holds are drawn as overlapping. The order of their lines decides whether they did, and
 * timestamps only where to draw it.
 */
import type { Hold } from '../../history/holds.ts';
import type { Nanos } from '../../model/time.ts';
import { latestEnd } from './segments.ts';

export interface OverlapSpan {
  readonly key: string;
  /** The first holder, and the one that entered while the first was inside. */
  readonly contenders: readonly [string, string];
  readonly from: Nanos;
  readonly to: Nanos;
  /**
   * False if the first holder may already have been dead. Such an overlap is drawn, but is never a
   * violation.
   */
  readonly certain: boolean;
}

/**
 * `second` entered while `first` was open. Only after the last line is it known how long each was
 * certainly inside.
 */
export const overlapSpanOf = (first: Hold, second: Hold, end: Nanos): OverlapSpan => {
  const certain = first.certainLine > second.enterLine;
  const to = certain
    ? Math.min(first.certainAt, second.certainAt)
    : Math.min(latestEnd(first, end), latestEnd(second, end));
  const from = second.enterAt;
  return {
    key: first.key,
    contenders: [first.contender, second.contender],
    from,
    to: Math.max(from, to),
    certain,
  };
};
