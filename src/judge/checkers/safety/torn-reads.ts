/**
 * Finds readers of a read-write lock whose data changed while they held the lock, which means that
 * a writer got in. Each reader reads the test's data at the start and at the end of its hold (its
 * stay in the critical section), and the two values must be equal. The check `ledger`, which judges
 * that data, passes the events of the run's history on to this class, and reports the findings.
 */
import type { Hold, Holds } from '../../../history/holds.ts';
import type { EventOf } from '../../../model/event.ts';
import { holderIncarnation, incarnationOf } from '../../../model/life.ts';
import type { Finding } from '../../../model/verdict.ts';
import { FirstFindings } from '../first-findings.ts';

interface Read {
  readonly value: string | undefined;
  /** The number of its line in the history. */
  readonly line: number;
}

export class TornReads {
  readonly #holds: Holds;
  readonly #reads = new Map<Hold, Read[]>();
  /** Keeps only the first hundred. */
  readonly #findings = new FirstFindings();

  constructor(holds: Holds) {
    this.#holds = holds;
  }

  /** Notes a successful read, if its contender holds the lock as a reader. */
  read(event: EventOf<'ok'>, line: number): void {
    // An incarnation is one process of a contender. A restarted contender has a new one.
    const isOfSameProcess = (hold: Hold): boolean =>
      holderIncarnation(hold) === incarnationOf(event);
    const hold = this.#holds.open(event.key).find((open) => open.shared && isOfSameProcess(open));
    if (hold) {
      this.#reads.set(hold, [...(this.#reads.get(hold) ?? []), { value: event.value, line }]);
    }
  }

  /**
   * Compares the two reads of a hold that has ended, if the reader was certainly inside for both.
   */
  closed(hold: Hold): void {
    const [first, last] = this.#reads.get(hold) ?? [];
    this.#reads.delete(hold);
    if (!first || !last || first.value === last.value) return;
    // `certainLine` is the last line of the history that proves that the reader was still inside.
    const mayHaveLeftBeforeLastRead = hold.certainLine < last.line;
    if (mayHaveLeftBeforeLastRead) return;
    const { key, contender } = hold;
    const text = `The data of ${key} changed while ${contender} was reading it.`;
    this.#findings.add({
      check: 'ledger',
      text,
      key,
      contenders: [contender],
      lines: [first.line, last.line],
      // It counts against the lock, as part of the overlap of this reader with the writer.
      counts: true,
      ofOverlap: true,
    });
  }

  get findings(): readonly Finding[] {
    return this.#findings.all;
  }
}
