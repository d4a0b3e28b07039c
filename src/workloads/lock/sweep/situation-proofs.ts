/**
 * A report answers each situation from its own runs, and one bug may show in several. For example,
 * a key without an expiry stays after a lost reply, and also after a crash. So `test` proves a bug
 * once in each situation, and this file finds the trials that can supply those proofs.
 */

import { askedByTrial } from '../../../model/asked-by.ts';
import type { QuestionId } from '../../../model/question.ts';
import { bugOfRepeatedStall } from '../../../model/repeated-stall.ts';
import type { RunResult } from '../../../model/verdict.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import type { BatchOutcome } from '../../../search/search.ts';
import { CAUSES, idOf } from '../hunt/cause.ts';
import type { LockSuspicion } from './batch-outcome.ts';

/** Whether a proof of this bug would change the answer for this situation. */
export type NeedsProof = (bug: string, situation: QuestionId) => boolean;

type Outcome = BatchOutcome<PlannedTrial, LockSuspicion>;

const situationOf = (planned: PlannedTrial | undefined): QuestionId | undefined =>
  planned && askedByTrial(planned.trial)?.question;

/** A run that was ended during the stall of a known bug has no finding of that bug. */
const stallIn = (failure: RunResult['failure'], { judged }: Outcome): LockSuspicion[] =>
  CAUSES.filter((cause) => idOf(cause) === bugOfRepeatedStall(failure)).map((cause) => ({
    bug: idOf(cause),
    cause,
    trials: judged,
    blamed: judged.at(-1),
  }));

/** Adds a suspicion for each situation that lacks a proof. The situation is its `subject`. */
export const withSituationProofs = (
  outcome: Outcome,
  { failure }: Pick<RunResult, 'failure'>,
  needsProof: NeedsProof,
): Outcome => {
  const { judged, unreached, suspicions } = outcome;
  const inSituations = [...suspicions, ...stallIn(failure, outcome)].flatMap((suspicion) => {
    const subject = situationOf(suspicion.blamed);
    return subject && needsProof(suspicion.bug, subject) ? { ...suspicion, subject } : [];
  });
  // The judge reports only the first breach of each kind in a run. If it has recurred, the
  // trials that may have had it are played again, where that could change a situation's answer.
  const isMasked = (trial: PlannedTrial): boolean => {
    const situation = situationOf(trial);
    return suspicions.some(({ bug, blamed, hidden = [] }) => {
      const isOtherSituation = situation !== undefined && situation !== situationOf(blamed);
      return hidden.includes(trial) && isOtherSituation && needsProof(bug, situation);
    });
  };
  return {
    ...outcome,
    judged: judged.filter((trial) => !isMasked(trial)),
    unreached: [...judged.filter(isMasked), ...unreached],
    suspicions: [...suspicions, ...inSituations],
  };
};
