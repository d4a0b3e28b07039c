/**
 * Collects the signs that the test itself went wrong, which make a run inconclusive whatever its
 * checks say:
 * - A fault was not proved (seen to have its effect), or could not be healed.
 * - A step of the scenario was missed, because the event that it waited for never came.
 * - The machine's wall clock moved.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { overlongInWords } from '../../history/overlong-fault.ts';
import { missedRecovery } from '../../history/recovery.ts';
import type { RunState } from '../../history/run-state.ts';
import { duration } from '../../model/phrases.ts';
import type { Handlers } from '../checkers/checker.ts';
import type { JudgeInput, MissedStep } from './judge.ts';

export class InconclusiveReasons {
  readonly #faultAndClockReasons: string[] = [];
  readonly #missed: MissedStep[] = [];
  readonly #run: RunState;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    fault: ({ phase, step, detail }) => {
      if (phase === 'unproved' || phase === 'unhealed') {
        this.#faultAndClockReasons.push(
          `The fault of step "${step}" was not ${phase === 'unproved' ? 'proved' : 'healed'}: ${detail}. Run it again with --jobs 1.`,
        );
      }
    },
    milestone: (event, line) => {
      const hasWaitedInVain = event.what === 'missed' || event.what === 'stuck';
      if (!hasWaitedInVain) return;
      // If the lock did not work again after the faults, that is the lock's failure and not the
      // test's. The check of liveness reports it.
      if (missedRecovery(event)) return;
      const prefix = this.#run.begin.isOwnScenario
        ? `Step "${event.step}"`
        : 'The scenario could not go on';
      this.#missed.push({
        text: `${prefix}: ${event.detail}.`,
        line,
        afterFault: this.#run.faults.all.length > 0,
      });
    },
    clock: ({ by }) =>
      this.#faultAndClockReasons.push(
        `This machine's wall clock moved by ${duration(Math.abs(by))}: it was suspended, or its clock was set. Run it again.`,
      ),
  };

  /**
   * Call it after the last event. `unproved` has the reasons about faults and the clock. `overlong`
   * describes the faults that were planned to be harmlessly short, but lasted long enough on this
   * machine to end the lock.
   */
  conclude(): Pick<JudgeInput, 'unproved' | 'missed' | 'overlong'> {
    const { faults, lock } = this.#run;
    const { timeout } = lock;
    const healed = faults.all.filter(({ healedAt }) => Number.isFinite(healedAt));
    const overlong =
      timeout === undefined
        ? []
        : healed.flatMap((fault) => overlongInWords(fault, timeout, fault.healedAt) ?? []);
    return {
      unproved: [...this.#faultAndClockReasons, ...faults.all.flatMap(reasonIfNeverProved)],
      missed: this.#missed,
      overlong: overlong.map((text) => `${text}.`),
    };
  }
}

/** A reason if the history ends without saying whether the fault was proved; otherwise none. */
const reasonIfNeverProved = ({ judged: hasProofResult, step, words }: FaultSpan): string[] =>
  hasProofResult ? [] : [`The fault of step "${step}" was never proved: ${words}.`];
