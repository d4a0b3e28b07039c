/**
 * Finds runs in which a slow machine has spoiled the test of a cut-off holder. The scenario cuts a
 * holder off from some of its servers, to see what its lock does about that. If the holder leaves
 * because its renewal also timed out on healthy servers, the run does not answer that question.
 */
import type { Hold } from '../../../history/hold.ts';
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
    const faultyNodes = faults.all.flatMap((fault) => servers.hitBy(fault));
    const silent = answers.flatMap(({ node, said }) =>
      said === 'timeout' && !faultyNodes.includes(node) ? [node] : [],
    );
    this.#silentServersByHolder.set(writer, type === 'ok' ? [] : silent);
  }

  closed({ contender, grant, enterAt, endAt, enterLine }: Hold, line: number): void {
    const { begin, faults, servers } = this.#run;
    const silent = this.#silentServersByHolder.get(contender) ?? [];
    this.#silentServersByHolder.delete(contender);
    if (silent.length === 0 || begin.asked?.question !== 'holder-cut-off') return;
    // In a cluster, a healthy server may be silent because of the others' fault, so only
    // independent servers count.
    if (!servers.areIndependent) return;
    // A holder that stayed until the end of its lease did not leave because of the timeout.
    if (!grant || endAt >= grant.leaseEnd) return;
    const wasCutOff = faults.disturbing(contender, 'links', enterAt, endAt).length > 0;
    if (!wasCutOff) return;
    const text = `${contender} left after its renewal had timed out on ${list(silent)}, which had no fault. So the cut tested nothing. Run it again with --jobs 1, or raise the lock's timeout.`;
    this.gaps.push(gapAt([enterLine, line], text));
  }
}
