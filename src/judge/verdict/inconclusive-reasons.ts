/**
 * Collects reasons for an inconclusive run besides the checks: unproved faults, missed steps and a
 * moved wall clock.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { overlongInWords } from '../../history/overlong-fault.ts';
import { missedRecovery } from '../../history/recovery.ts';
import type { RunState } from '../../history/run-state.ts';
import { duration } from '../../model/phrases.ts';
import type { Handlers } from '../checkers/checker.ts';
import type { JudgeInput, MissedStep } from './judge.ts';

export class InconclusiveReasons {
  readonly #reasons: string[] = [];
  readonly #missed: MissedStep[] = [];
  readonly #run: RunState;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    fault: ({ phase, step, detail }) => {
      if (phase === 'unproved' || phase === 'unhealed') {
        this.#reasons.push(
          `The fault of step "${step}" was not ${phase === 'unproved' ? 'proved' : 'healed'}: ${detail}. Run it again with --jobs 1.`,
        );
      }
    },
    milestone: (event, line) => {
      // The check of liveness judges a missed recovery.
      if ((event.what !== 'missed' && event.what !== 'stuck') || missedRecovery(event)) return;
      this.#missed.push({
        text: `Step "${event.step}": ${event.detail}.`,
        line,
        afterFault: this.#run.faults.all.length > 0,
      });
    },
    clock: ({ by }) =>
      this.#reasons.push(
        `This machine's wall clock moved by ${duration(Math.abs(by))}: it was suspended, or its clock was set. Run it again.`,
      ),
  };

  /** Call it after the last line. */
  conclude(): Pick<JudgeInput, 'unproved' | 'missed' | 'overlong'> {
    const { faults, lock } = this.#run;
    const { timeout } = lock;
    const healed = faults.all.filter(({ healedAt }) => Number.isFinite(healedAt));
    const overlong =
      timeout === undefined
        ? []
        : healed.flatMap((fault) => overlongInWords(fault, timeout, fault.healedAt) ?? []);
    return {
      unproved: [...this.#reasons, ...faults.all.flatMap(unjudged)],
      missed: this.#missed,
      overlong: overlong.map((text) => `${text}.`),
    };
  }
}

/** The history does not say whether the fault was proved. */
const unjudged = ({ judged, step, words }: FaultSpan): string[] =>
  judged ? [] : [`The fault of step "${step}" was never proved: ${words}.`];
