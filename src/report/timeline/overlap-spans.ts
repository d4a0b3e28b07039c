/**
 * Computes the time span to draw for an overlap of two holds. Whether two holds overlapped is
 * decided by the order of their lines in the history. Their timestamps only decide where the
 * overlap is drawn.
 */
import type { Hold } from '../../history/hold.ts';
import type { Nanos } from '../../model/time.ts';
import { latestEnd } from './segments.ts';

export interface OverlapSpan {
  readonly key: string;
  /** The first holder, and the holder that entered while the first was inside. */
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
 * `second` entered while `first` had not ended. Call this after the whole history is read, because
 * only then is it known up to which line and time (`certainLine`, `certainAt`) each holder was
 * certainly inside. `end` is the end of the timeline.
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
