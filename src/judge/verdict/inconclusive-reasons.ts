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
import type { JudgeInput, MissedStep } from './judge.ts';

/** A lock that did not work again after the faults has failed itself, which `liveness` reports. */
const missedStepsOf = ({ begin, controlLines, faults }: RunState): MissedStep[] =>
  controlLines
    .of('milestone')
    .filter((event) => ['missed', 'stuck'].includes(event.what) && !missedRecovery(event))
    .map(({ step, detail, line }) => ({
      text: `${begin.isOwnScenario ? `Step "${step}"` : 'The scenario could not go on'}: ${detail}.`,
      line,
      afterFault: faults.all.some(({ injectLine }) => injectLine < line),
    }));

/**
 * `unproved` has the reasons about faults and the clock. `overlong` describes the faults that were
 * planned to be harmlessly short, but lasted long enough on this machine to end the lock.
 */
export const inconclusiveReasonsOf = (
  run: RunState,
): Pick<JudgeInput, 'unproved' | 'missed' | 'overlong'> => {
  const { faults, lock, controlLines } = run;
  const ofFaults = controlLines
    .of('fault')
    .filter(({ phase }) => phase === 'unproved' || phase === 'unhealed')
    .map(
      ({ phase, step, detail }) =>
        `The fault of step "${step}" was not ${phase === 'unproved' ? 'proved' : 'healed'}: ${detail}.`,
    );
  const ofClock = controlLines
    .of('clock')
    .map(
      ({ by }) =>
        `This machine's wall clock moved by ${duration(Math.abs(by))}: it was suspended, or its clock was set. Run it again.`,
    );
  const { timeout } = lock;
  const healed = faults.all.filter(({ healedAt }) => Number.isFinite(healedAt));
  const overlong =
    timeout === undefined
      ? []
      : healed.flatMap((fault) => overlongInWords(fault, timeout, fault.healedAt) ?? []);
  return {
    unproved: [...ofFaults, ...ofClock, ...faults.all.flatMap(reasonIfNeverProved)],
    missed: missedStepsOf(run),
    overlong: overlong.map((text) => `${text}.`),
  };
};

/** A reason if the history ends without saying whether the fault was proved; otherwise none. */
const reasonIfNeverProved = ({ judged: hasProofResult, step, words }: FaultSpan): string[] =>
  hasProofResult ? [] : [`The fault of step "${step}" was never proved: ${words}.`];
