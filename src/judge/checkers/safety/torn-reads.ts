/**
 * Finds readers of a read-write lock whose data changed while they held the lock, which means that
 * a writer got in. Each reader reads the ledger at the start and at the end of its hold, and the
 * two values must be equal.
 */
import type { Hold } from '../../../history/hold.ts';
import type { Holds } from '../../../history/holds.ts';
import type { EventOf } from '../../../model/event.ts';
import { holderIncarnation, incarnationOf } from '../../../model/incarnation.ts';
import type { Finding } from '../../../model/verdict.ts';
import { FirstFindings } from '../first-findings.ts';

interface Read {
  readonly value: string | undefined;
  readonly line: number;
}

export class TornReads {
  readonly #holds: Holds;
  readonly #reads = new Map<Hold, Read[]>();
  readonly #findings = new FirstFindings();

  constructor(holds: Holds) {
    this.#holds = holds;
  }

  /** Notes a successful read, if its contender holds the lock as a reader. */
  read(event: EventOf<'ok'>, line: number): void {
    const isOfSameProcess = (hold: Hold): boolean =>
      holderIncarnation(hold) === incarnationOf(event);
    const hold = this.#holds.open(event.key).find((open) => open.shared && isOfSameProcess(open));
    if (hold) {
      this.#reads.getOrInsert(hold, []).push({ value: event.value, line });
    }
  }

  /**
   * Compares the two reads of a hold that has ended, if the reader was certainly inside for both.
   */
  closed(hold: Hold): void {
    const [first, last] = this.#reads.get(hold) ?? [];
    this.#reads.delete(hold);
    if (!first || !last || first.value === last.value) return;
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
      counts: true,
      ofOverlap: true,
    });
  }

  get findings(): readonly Finding[] {
    return this.#findings.all;
  }
}
