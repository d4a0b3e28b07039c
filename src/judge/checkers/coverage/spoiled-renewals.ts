/**
 * Finds runs in which a slow machine has spoiled the test of a cut-off holder. The scenario cuts a
 * holder off from some of its servers, to see what its lock does about that. If the holder leaves
 * because its renewal also timed out on healthy servers, the run does not answer that question.
 * Each such hold is a "gap", which makes the run inconclusive.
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
  readonly #silentServersByHolder = new Map<string, readonly string[]>();

  constructor(run: RunState) {
    this.#run = run;
  }

  /** Call it with the outcome of each renewal. */
  answered({ type, writer, answers = [] }: Outcome): void {
    const { faults, servers } = this.#run;
    const hit = faults.all.flatMap((fault) => servers.hitBy(fault));
    const silent = answers.flatMap(({ node, said }) =>
      said === 'timeout' && !hit.includes(node) ? [node] : [],
    );
    this.#silentServersByHolder.set(writer, type === 'ok' ? [] : silent);
  }

  /** Call it when a holder has left the critical section. */
  closed({ contender, grant, enterAt, endAt, enterLine }: Hold, line: number): void {
    const { begin, faults, servers } = this.#run;
    const silent = this.#silentServersByHolder.get(contender) ?? [];
    this.#silentServersByHolder.delete(contender);
    // In a cluster, a healthy server may be silent because of the others' fault, so only
    // independent servers count.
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
