/**
 * A list that keeps the first hundred findings of a check and drops the rest, so that a badly
 * broken lock does not produce a huge result. The check itself still counts all its findings.
 */
import type { Finding } from '../../model/verdict.ts';

export const MOST_FINDINGS = 100;

export class FirstFindings<F extends Finding = Finding> {
  readonly all: F[] = [];

  /** @returns the finding, unless it was dropped */
  add(finding: F): F | undefined {
    if (this.all.length >= MOST_FINDINGS) return undefined;
    this.all.push(finding);
    return finding;
  }

  /** Withdraws a finding that turned out to be wrong. */
  remove(finding: F): void {
    this.all.splice(this.all.indexOf(finding), 1);
  }
}
