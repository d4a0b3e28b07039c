/**
 * Finds cut-off holders that left after a timeout of servers without a fault. Such a run does not
 * show what the lock does about the cut.
 */
import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Outcome } from '../../../model/event.ts';
import { list } from '../../../model/phrases.ts';
import { type CoverageGap, gapAt } from './coverage-rule.ts';

export class SpoiledRenewals {
  readonly gaps: CoverageGap[] = [];
  readonly #run: RunState;
  /**
   * By holder: the servers without a fault that did not answer its latest renewal, if that failed.
   */
  readonly #silent = new Map<string, readonly string[]>();

  constructor(run: RunState) {
    this.#run = run;
  }

  answered({ type, writer, answers = [] }: Outcome): void {
    const { faults, servers } = this.#run;
    const hit = faults.all.flatMap((fault) => servers.hitBy(fault));
    const silent = answers.flatMap(({ node, said }) =>
      said === 'timeout' && !hit.includes(node) ? [node] : [],
    );
    this.#silent.set(writer, type === 'ok' ? [] : silent);
  }

  closed({ contender, grant, enterAt, endAt, enterLine }: Hold, line: number): void {
    const { begin, faults, servers } = this.#run;
    const silent = this.#silent.get(contender) ?? [];
    this.#silent.delete(contender);
    // A server that decides with others may be silent because of their fault.
    if (
      silent.length === 0 ||
      !servers.areIndependent ||
      begin.asked?.question !== 'holder-cut-off'
    ) {
      return;
    }
    if (
      !grant ||
      endAt >= grant.leaseEnd ||
      faults.disturbing(contender, 'links', enterAt, endAt).length === 0
    ) {
      return;
    }
    const text = `${contender} left after its renewal had timed out on ${list(silent)}, which had no fault. So the cut tested nothing. Run it again with --jobs 1, or raise the lock's timeout.`;
    this.gaps.push(gapAt([enterLine, line], text));
  }
}
