/** The JSON document that `--json` prints. */

import { grouped } from '../../model/grouped.ts';
import type { QuestionId } from '../../model/question.ts';
import { hasEndedEarly } from '../../model/test-facts.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { type Totals, totalsOf } from '../outcome/totals.ts';
import { asTrials, type TrialSummary } from '../outcome/trials.ts';
import type { Runs } from '../report.ts';
import { type AnswerOutcome, answersOf, partsInWords } from '../scorecard/answers.ts';
import { scenariosOf } from '../scorecard/entries.ts';
import type { GroupName } from '../scorecard/groups.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { type Scorecard, scorecardOf } from '../scorecard/scorecard.ts';
import { scoredRunsOf } from '../scorecard/scored-run.ts';

/**
 * The version of the schema. It grows when a field is removed or changes its meaning, not when one
 * is added.
 */
export const DOCUMENT_VERSION = 1;

/**
 * A bug, a missing precaution, or the limits. Failures without a named mistake have no name, title
 * or advice.
 */
export interface GroupEntry {
  readonly name?: string;
  readonly title?: string;
  readonly advice?: readonly string[];
  /** Among `bugs`: these runs failed, and nothing proves a bug. */
  readonly causeUnknown?: true;
  readonly scenarios: readonly string[];
  /** Indexes into the document's `runs`. */
  readonly runs: readonly number[];
}

type Groups = Readonly<Record<'bugs' | 'precautions' | 'limits', readonly GroupEntry[]>>;

const groupsOf = ({ groups }: Scorecard): Groups => {
  const entriesOf = (wanted: GroupName): GroupEntry[] =>
    (groups.find(({ name }) => name === wanted)?.entries ?? []).map(({ mistake, runs: own }) => {
      const runs = mistake?.shownBy ?? own;
      const named = mistake && { name: mistake.name, title: mistake.title, advice: mistake.advice };
      const marked = wanted === 'cause-unknown' && ({ causeUnknown: true } as const);
      return {
        ...named,
        ...marked,
        scenarios: scenariosOf(runs),
        runs: runs.map(({ index }) => index),
      };
    });
  return {
    bugs: [...entriesOf('bugs'), ...entriesOf('cause-unknown')],
    precautions: entriesOf('precautions'),
    limits: entriesOf('limits'),
  };
};

/** A row of the scorecard's table. */
export interface QuestionEntry {
  readonly lock: string;
  readonly id: QuestionId;
  readonly question: string;
  readonly outcome: AnswerOutcome;
  readonly accepted?: true;
  readonly text: string;
  /** Indexes into the document's `runs`. */
  readonly runs: readonly number[];
  readonly skipped: readonly string[];
}

const questionsOf = ({ runs, skipped, failure, test }: Omit<Runs, 'version'>): QuestionEntry[] =>
  [...grouped(scoredRunsOf({ runs, ...(test && { test }) }), ({ result }) => result.lock)].flatMap(
    ([lock, own]) => {
      if (!isCustomLock({ lock })) return [];
      const { answers } = answersOf({
        runs: own,
        skipped: skipped.filter((run) => run.lock === lock),
        isIncomplete: failure !== undefined || hasEndedEarly(test),
        data: test?.data,
      });
      return answers.map((answer) => ({
        lock,
        id: answer.id,
        question: answer.question,
        outcome: answer.outcome,
        ...(answer.isAccepted && { accepted: true }),
        text: `${answer.label}: ${partsInWords(answer.parts)}`,
        runs: answer.runs.map(({ index }) => index),
        skipped: answer.skipped.map(({ scenario }) => scenario),
      }));
    },
  );

const answerOf = ({ test, headline, scope }: Scorecard): Pick<JsonDocument, 'answer'> =>
  test
    ? {
        answer: {
          exitCode: test.exitCode,
          headline: headlineInWords(headline),
          notes: scope.questions,
          ...(test.pin && { pin: test.pin }),
        },
      }
    : {};

export interface JsonDocument extends Runs {
  /** Present if the command was `test`. */
  readonly answer?: {
    readonly exitCode: number;
    readonly headline: string;
    readonly notes: readonly string[];
    readonly pin?: string;
  };
  readonly schema: number;
  readonly totals: Totals;
  /** The failures of custom locks, as on the scorecard. Absent in documents of older versions. */
  readonly groups?: Groups;
  /** The answers for each custom lock. Absent in documents of older versions. */
  readonly questions?: readonly QuestionEntry[];
  /** A summary of the runs of each scenario and lock, in order of first appearance. */
  readonly trials: readonly TrialSummary[];
}

/**
 * JSON.stringify escapes only the controls below 0x20. Terminals also interpret 0x7f to 0x9f, and
 * bidi and invisible characters.
 */
const UNSAFE = /(?!\n)[\p{C}\p{Zl}\p{Zp}]/gu;

const escapeUnits = (text: string): string =>
  text.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

export const renderJson = (made: Runs): string => {
  const { version, runs, skipped, failure, shard, test } = made;
  const card = scorecardOf(made);
  const document: JsonDocument = {
    schema: DOCUMENT_VERSION,
    version,
    totals: totalsOf({ runs, skipped }),
    runs,
    skipped,
    groups: groupsOf(card),
    questions: questionsOf(made),
    trials: asTrials(runs),
    ...(failure !== undefined && { failure }),
    ...(shard && { shard }),
    ...(test && { test }),
    ...answerOf(card),
  };
  return `${JSON.stringify(document, null, 2).replace(UNSAFE, escapeUnits)}\n`;
};
