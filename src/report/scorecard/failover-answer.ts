/** Completes the row of the situation `failover` with what became of the confirmed writes. */

import { type ForgottenKeys, LOST_WRITE, STANDBY_ON_REQUEST } from '../../model/lost-writes.ts';
import { duration, list, plural } from '../../model/phrases.ts';
import type { DataFacts, DataFaultFacts } from '../../model/test-facts.ts';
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

const MOST_NAMED_KEYS = 5;

const someOf = (names: readonly string[]): string =>
  list(names.length > MOST_NAMED_KEYS ? [...names.slice(0, MOST_NAMED_KEYS), 'more'] : names);

export const forgottenKeysInWords = ({ families, counters }: ForgottenKeys) => ({
  writes: `the writes to ${someOf([...new Set([...counters, ...families])])}`,
  exactness:
    counters.length > 0 &&
    `if the number in ${someOf(counters)} must be exact, state an invariant with --verify`,
});

const forgottenClauseOf = (keys: ForgottenKeys): string => {
  const { writes, exactness } = forgottenKeysInWords(keys);
  return `; it forgot ${writes}${exactness ? ` (${exactness})` : ''}`;
};

const shortfallInWords = ({ trials, lost, late }: DataFaultFacts): string => {
  const clauses = [
    ...(lost ? [`lost in ${lost}`] : []),
    ...(late ? [`not done after ${duration(late.after)} in ${late.trials}`] : []),
  ];
  return `confirmed work is ${list(clauses)} of ${plural(trials, 'trial')} with a lagging replica`;
};

/** Any other situation keeps its answer. */
export const withForgottenWrites = (answer: QuestionAnswer, results: Results): QuestionAnswer => {
  const trials = results.data?.faults[LOST_WRITE];
  if (answer.id !== 'failover' || !trials) return answer;
  const { hasOnlyCaveats, isOfData, ...row } = answer;
  const hasPassed = answer.outcome === 'survives' || hasOnlyCaveats === true;

  if (trials.lost || trials.late) {
    const loss = shortfallInWords(trials);
    const marks = {
      ...(trials.lost && { losesWork: true as const }),
      ...(trials.late && { lateAfter: trials.late.after }),
    };
    if (!hasPassed && answer.outcome !== 'not-tested') {
      return { ...withClause(answer, `; ${loss}`), ...marks };
    }
    const limit = { outcome: 'limit', colour: 'yellow', label: CLASS_LABELS.limit } as const;
    return { ...row, ...limit, isOfData: true, ...marks, ...saying(loss) };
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
  const keys = trials.forgottenKeys ? forgottenClauseOf(trials.forgottenKeys) : '';
  return trials.held > 0 ? withClause(answer, `, with a lagging replica${keys}`) : answer;
};
