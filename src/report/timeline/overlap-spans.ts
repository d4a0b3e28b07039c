/** Finds holds that overlapped, by the order of lines in the history. Timestamps only decide where to draw them. */
import type { Hold } from '../../history/holds.ts';
import type { Nanos } from '../../model/time.ts';
import { latestEnd } from './segments.ts';

export interface OverlapSpan {
  readonly key: string;
  /** The first holder, and the one that entered while the first was inside. */
  readonly contenders: readonly [string, string];
  readonly from: Nanos;
  readonly to: Nanos;
  /** False if the first holder may already have been dead. Such an overlap is drawn, but is never a violation. */
  readonly certain: boolean;
}

/** Each new hold is compared with at most this many open ones. Comparing all pairs would take quadratic time. */
const COMPARED = 50;

export class OverlapSpans {
  readonly #pairs: (readonly [first: Hold, second: Hold])[] = [];

  /** `second`: the hold that has just begun. `rivals`: the open holds that should have kept it out. */
  opened(second: Hold, rivals: readonly Hold[]): void {
    for (const first of rivals.slice(-COMPARED)) this.#pairs.push([first, second]);
  }

  /** Only at the end of the history is it known how long each holder was certainly inside. */
  conclude(end: Nanos): OverlapSpan[] {
    return this.#pairs.map(([first, second]) => {
      const certain = first.certainLine > second.enterLine;
      const to = certain ? Math.min(first.certainAt, second.certainAt) : Math.min(latestEnd(first, end), latestEnd(second, end));
      const from = second.enterAt;
      return { key: first.key, contenders: [first.contender, second.contender], from, to: Math.max(from, to), certain };
    });
  }
}
