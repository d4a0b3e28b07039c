/** Completes the row of the situation `failover` with what became of the confirmed writes. */

import { LOST_WRITE, STANDBY_ON_REQUEST } from '../../model/lost-writes.ts';
import { plural } from '../../model/phrases.ts';
import type { DataFacts } from '../../model/test-facts.ts';
import type { QuestionAnswer } from './answer.ts';
import { joined, saying } from './answer-parts.ts';
import { hasOpenLostWrites, whyDataIsOpen } from './data-answers.ts';
import { CLASS_LABELS } from './scored-run.ts';

interface Results {
  readonly data?: DataFacts | undefined;
  readonly isIncomplete: boolean;
}

const withClause = (answer: QuestionAnswer, clause: string): QuestionAnswer => ({
  ...answer,
  effect: `${answer.effect}${clause}`,
  parts: joined([answer.parts, [clause]], ''),
});

/** Any other situation keeps its answer. */
export const withForgottenWrites = (answer: QuestionAnswer, results: Results): QuestionAnswer => {
  const trials = results.data?.faults[LOST_WRITE];
  if (answer.id !== 'failover' || !trials) return answer;
  const { hasOnlyCaveats, isOfData, ...row } = answer;
  const hasPassed = answer.outcome === 'survives' || hasOnlyCaveats === true;

  if (trials.lost) {
    const loss = `confirmed work is lost in ${trials.lost} of ${plural(trials.trials, 'trial')} with a lagging replica`;
    if (!hasPassed && answer.outcome !== 'not-tested') {
      return { ...withClause(answer, `; ${loss}`), losesWork: true };
    }
    const limit = { outcome: 'limit', colour: 'yellow', label: CLASS_LABELS.limit } as const;
    return { ...row, ...limit, isOfData: true, losesWork: true, ...saying(loss) };
  }
  if (!hasPassed) return answer;
  // The scenario of a lock may have passed, which says nothing about the other writes.
  if (hasOpenLostWrites(results.data)) {
    const open = { outcome: 'not-tested', colour: 'grey', label: 'not tested' } as const;
    return { ...row, ...open, ...saying(whyDataIsOpen(results, 'failover')) };
  }
  if (trials.skipped === STANDBY_ON_REQUEST) {
    return withClause(answer, ', with a standby that had every commit');
  }
  return trials.held > 0 ? withClause(answer, ', with a lagging replica') : answer;
};
