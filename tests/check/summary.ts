/** Collects the results of a check, and prints its last lines. */
import { tally } from './outcome.ts';
import { say } from './output.ts';

/** `REPEATED`: an inconclusive run was repeated, by the check or by the product. */
const LABELS = ['SKIPPED', 'REPEATED', 'FLAKY', 'FAILED'] as const;
type Label = (typeof LABELS)[number];

export class Summary {
  readonly #lines: Readonly<Record<Label, string[]>> = {
    SKIPPED: [],
    REPEATED: [],
    FLAKY: [],
    FAILED: [],
  };
  #passed = 0;

  get hasFailures(): boolean {
    return this.#lines.FAILED.length > 0;
  }

  pass(): void {
    this.#passed += 1;
  }

  /** `SKIPPED` and `FAILED` also count in the last line. */
  note(label: Label, line: string): void {
    this.#lines[label].push(line);
  }

  print(): void {
    for (const label of LABELS) {
      for (const line of this.#lines[label].toSorted()) say(`${label}: ${line}`);
    }
    const { SKIPPED, REPEATED, FLAKY, FAILED } = this.#lines;
    say(`${REPEATED.length} repeated, ${FLAKY.length} flaky`);
    say(tally({ passed: this.#passed, failed: FAILED.length, skipped: SKIPPED.length }));
  }
}
