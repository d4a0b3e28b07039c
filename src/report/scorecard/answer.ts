/** One row of the "What if" table. answers.ts works the rows out. */

import { FAILURE_CLASSES } from '../../judge/verdict/failure-class.ts';
import type { SituationId } from '../../model/question.ts';
import type { Millis } from '../../model/time.ts';
import type { Colour } from '../outcome/verdict-in-words.ts';
import type { AnswerPart } from './answer-parts.ts';
import type { QuestionRuns } from './question-evidence.ts';
import { CLASS_LABELS, type ScoredRun } from './scored-run.ts';

export const OUTCOMES = [...FAILURE_CLASSES, 'survives', 'not-tested'] as const;
export type AnswerOutcome = (typeof OUTCOMES)[number];

export const LABELS: Readonly<Record<AnswerOutcome, string>> = {
  ...CLASS_LABELS,
  survives: 'survives',
  'not-tested': 'not tested',
};

/** The label of a situation in which the data has only warnings. */
export const WARNING = 'warning';

export interface Answer extends QuestionRuns {
  readonly question: string;
  /** The worst failure decides, if there are several. */
  readonly outcome: AnswerOutcome;
  /** Whether every failure was accepted by the user, or expected by its scenario. */
  readonly isAccepted: boolean;
  /** Set if only a caveat keeps the lock from "survives". */
  readonly hasOnlyCaveats?: true;
  /** Set for a limit at which the servers lose confirmed work. It does not meet `--require`. */
  readonly losesWork?: true;
  /** Confirmed work was not done after this time. That does not meet `--require` either. */
  readonly lateAfter?: Millis;
  /** Set if it is not tested only because one scenario has no answer, while the others passed. */
  readonly isPartlyTested?: true;
  /** Set if the pass rests on the invariants, and not only on the checks of the lock. */
  readonly isOfData?: true;
  readonly colour: Colour | 'grey';
  /** The outcome in words. */
  readonly label: string;
  /** What happens to the user's work, or why that is not known. */
  readonly effect: string;
  /** The evidence, with the names of the scenarios. */
  readonly parts: readonly AnswerPart[];
  /**
   * The runs whose bugs show in this situation. The test proves each bug of the data once, so such
   * a run may belong to another situation. Absent if the row has no bug.
   */
  readonly bugRuns?: readonly ScoredRun[];
  /** The answer for each role of an application with workers. A table shows these in its place. */
  readonly ofRoles?: readonly (Answer & { readonly role: string })[];
}

export type QuestionAnswer = Answer & { readonly id: SituationId };

export const lacksWork = ({
  losesWork,
  lateAfter,
}: Pick<Answer, 'losesWork' | 'lateAfter'>): boolean =>
  losesWork === true || lateAfter !== undefined;
