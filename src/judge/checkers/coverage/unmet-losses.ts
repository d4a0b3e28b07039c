/** Finds holders that lost their lock during its lease without an overlap: others could have entered, and only luck kept them out. */

import type { Hold, Holds, LostLock } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Expectation } from '../../../model/expectation.ts';
import { list, span } from '../../../model/phrases.ts';
import { REACTION_TIME, RECORDING_LAG } from '../../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { FirstFindings } from '../first-findings.ts';
import { isOverlap, type Loss, type LossFinding } from '../hold-findings.ts';

export class UnmetLosses {
  readonly #holds: Holds;
  /** The run allows overlaps, and so also lost locks. */
  readonly #isAllowed: boolean;
  /** Losses of open holds that had no overlap by then. */
  readonly #open = new Map<Hold, Loss>();
  readonly #findings = new FirstFindings<LossFinding>();

  constructor({ begin, holds }: RunState) {
    this.#holds = holds;
    this.#isAllowed = allowsOverlaps(begin.expectation);
  }

  lost(lock: LostLock, line: number): void {
    if (this.#holds.rivalsOf(lock.hold).length === 0) this.#open.set(lock.hold, { ...lock, line, leaseEnd: lock.grant.leaseEnd });
  }

  closed(hold: Hold): void {
    const loss = this.#open.get(hold);
    if (!loss) return;
    this.#open.delete(hold);
    const leftInTime = hold.lossReported && hold.endAt - loss.at <= REACTION_TIME + RECORDING_LAG;
    // It may have left and released the lock before the observation.
    if (leftInTime || hold.certainLine < loss.line) return;
    this.#findings.add({
      check: 'coverage',
      text: `${sentence(loss)} It was inside for another ${span(loss.at, hold.certainAt)}, and only luck kept everybody else out.`,
      key: hold.key,
      contenders: [hold.contender],
      from: loss.at,
      to: hold.certainAt,
      lines: [hold.enterLine, loss.line, hold.certainLine],
      counts: true,
      loss,
    });
  }

  /** `before`: earlier results. These findings are superfluous if a lost lock caused an overlap, or if nobody could get the lock anyway. */
  findings(before: readonly CheckResult[]): readonly Finding[] {
    if (this.#isAllowed) return [];
    const overlaps = before.flatMap(({ name, findings }) => (name === 'mutual-exclusion' ? findings.filter(({ counts }) => counts) : []));
    if (overlaps.some((overlap) => overlap.class !== 'overrun')) return [];
    const overlapping = new Set(
      overlaps.filter(isOverlap).flatMap(({ overlap }) => [overlap.inside.enterLine, overlap.entering.enterLine]),
    );
    const standstills = before.flatMap(({ name, findings }) => (name === 'liveness' ? findings.filter(({ counts }) => counts) : []));
    return this.#findings.all.filter(
      (finding) => !overlapping.has(finding.loss.hold.enterLine) && !standstills.some((standstill) => isDuring(finding, standstill)),
    );
  }
}

/** Whether the standstill lasted for most of the time in which somebody could have met the holder. */
const isDuring = (loss: Finding, standstill: Finding): boolean => {
  const { from = 0, to = from } = loss;
  return 2 * (Math.min(to, standstill.to ?? 0) - Math.max(from, standstill.from ?? 0)) > to - from;
};

/** Whether the run allows overlaps without requiring one. */
export const allowsOverlaps = (expectation: Expectation): boolean =>
  expectation.kind === 'any' ||
  (expectation.kind === 'violations' &&
    expectation.required.length === 0 &&
    expectation.allowed.some((violation) => violation.check === 'mutual-exclusion' && violation.class !== 'overrun'));

const sentence = ({ hold: { contender, key }, without, promoted }: LostLock): string =>
  `${contender} lost ${key} while its lease ran: ${
    promoted ? `${list(without)} had become the primary without its key` : `its key was gone from ${list(without)}`
  }.`;
