/**
 * The `json` report, which `--json` prints: the results of all runs, and their scorecard. The
 * format is public, and `document-schema.ts` has its schema.
 */

import type { Difference } from '../../model/duty.ts';
import { grouped } from '../../model/grouped.ts';
import type { SituationId } from '../../model/question.ts';
import type { RecheckOutcome } from '../../model/recheck.ts';
import { hasEndedEarly, type TestFacts } from '../../model/test-facts.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { type Totals, totalsOf } from '../outcome/totals.ts';
import { asTrials, type TrialSummary } from '../outcome/trials.ts';
import type { Problem } from '../problems/problem.ts';
import { problemsOf } from '../problems/problems.ts';
import type { Runs } from '../report.ts';
import type { Answer, AnswerOutcome } from '../scorecard/answer.ts';
import { partsInWords } from '../scorecard/answer-parts.ts';
import { answersOf } from '../scorecard/answers.ts';
import { scenariosOf } from '../scorecard/entries.ts';
import type { TestFinding } from '../scorecard/findings.ts';
import type { GroupName } from '../scorecard/groups.ts';
import { headlineInWords } from '../scorecard/headline.ts';
import { recoveryAnswerOf } from '../scorecard/recovery-answer.ts';
import { type Scorecard, scorecardOf } from '../scorecard/scorecard.ts';
import { scoredRunsOf } from '../scorecard/scored-run.ts';

/**
 * The version of the schema. It grows when a field is removed or changes its meaning, not when one
 * is added.
 */
export const DOCUMENT_VERSION = 1;

/**
 * One cause of failures, with the runs that show it. Failures whose cause has no name have no
 * `name`, `title` or `advice`.
 */
export interface GroupEntry {
  readonly name?: string;
  readonly title?: string;
  readonly advice?: readonly string[];
  /** Set if the serial check has found the bug. */
  readonly difference?: Difference;
  /** Marks an entry of `bugs` whose runs failed although nothing proves a bug. */
  readonly causeUnknown?: true;
  readonly scenarios: readonly string[];
  /** Indexes into the document's `runs`. */
  readonly runs: readonly number[];
}

type Groups = Readonly<Record<'bugs' | 'precautions' | 'limits', readonly GroupEntry[]>>;

const groupsOf = ({ groups }: Scorecard): Groups => {
  const entriesOf = (wanted: GroupName): GroupEntry[] =>
    (groups.find(({ name }) => name === wanted)?.entries ?? []).map(
      ({ mistake, runs: ownRuns }) => {
        // The scorecard lists a run with several bugs only under its first. Here it is listed under
        // each.
        const runs = mistake?.shownBy ?? ownRuns;
        const mistakeFields = mistake && {
          name: mistake.name,
          title: mistake.title,
          advice: mistake.advice,
          ...(mistake.breach?.difference && { difference: mistake.breach.difference }),
        };
        const causeFields = wanted === 'cause-unknown' && ({ causeUnknown: true } as const);
        return {
          ...mistakeFields,
          ...causeFields,
          scenarios: scenariosOf(runs),
          runs: runs.map(({ index }) => index),
        };
      },
    );
  return {
    bugs: [...entriesOf('bugs'), ...entriesOf('cause-unknown')],
    precautions: entriesOf('precautions'),
    limits: entriesOf('limits'),
  };
};

/** How one lock did in one situation, such as a paused holder. */
export interface QuestionEntry {
  readonly lock: string;
  readonly id: SituationId;
  readonly question: string;
  readonly outcome: AnswerOutcome;
  /** Every failure was expected by its scenario, or accepted by the user. */
  readonly accepted?: true;
  /** The answer and its evidence in words. */
  readonly text: string;
  /** Indexes into the document's `runs`. */
  readonly runs: readonly number[];
  /** The scenarios for this question that were not run. */
  readonly skipped: readonly string[];
  /**
   * The answer for each role of an application with workers. Present only if the situation hits a
   * single instance.
   */
  readonly roles?: readonly ({ readonly role: string } & Pick<
    QuestionEntry,
    'question' | 'outcome' | 'text'
  >)[];
}

const wordsOf = ({ question, outcome, label, parts }: Answer) => ({
  question,
  outcome,
  text: `${label}: ${partsInWords(parts)}`,
});

/** The rows of the scorecard for each of the user's own locks. Built-in locks get none. */
const rowsByLock = ({ runs, skipped, failure, test }: Omit<Runs, 'version'>) => {
  const scoredRuns = scoredRunsOf({ runs, ...(test && { test }) });
  return [...grouped(scoredRuns, ({ result }) => result.lock)]
    .filter(([lock]) => isCustomLock({ lock }))
    .map(([lock, ownRuns]) => ({
      lock,
      ...answersOf({
        runs: ownRuns,
        skipped: skipped.filter((run) => run.lock === lock),
        isIncomplete: failure !== undefined || hasEndedEarly(test),
        data: test?.data,
        only: test?.only,
        skippedSituations: test?.skippedSituations,
      }),
      recovery: recoveryAnswerOf(ownRuns, test?.recovery),
    }));
};

type RowsByLock = ReturnType<typeof rowsByLock>;

const questionsOf = (rows: RowsByLock): QuestionEntry[] =>
  rows.flatMap(({ lock, answers, recovery }) =>
    answers.concat(recovery ?? []).map((answer) => ({
      lock,
      id: answer.id,
      question: answer.question,
      outcome: answer.outcome,
      ...(answer.isAccepted && { accepted: true }),
      text: wordsOf(answer).text,
      runs: answer.runs.map(({ index }) => index),
      skipped: answer.skipped.map(({ scenario }) => scenario),
      ...(answer.ofRoles && {
        roles: answer.ofRoles.map((ofRole) => ({ role: ofRole.role, ...wordsOf(ofRole) })),
      }),
    })),
  );

const faultlessFailuresOf = (rows: RowsByLock): Pick<JsonDocument, 'withoutFault'> => {
  const withoutFault = rows.flatMap(({ lock, withoutFault: row }) => {
    if (!row) return [];
    const runs = row.runs.map(({ index }) => index);
    return { lock, outcome: row.outcome, text: wordsOf(row).text, runs };
  });
  return withoutFault.length > 0 ? { withoutFault } : {};
};

/** The overall verdict, which only the command `test` has. */
const testAnswerOf = (
  card: Scorecard,
  facts: TestFacts | undefined,
): Pick<JsonDocument, 'answer'> => {
  const { test, headline, scope } = card;
  const problems = (facts ? problemsOf(card, facts) : []).map(
    ({ number, level, title, effects, failovers }) => ({
      number,
      level,
      title,
      effects,
      failovers,
    }),
  );
  return test
    ? {
        answer: {
          exitCode: test.exitCode,
          headline: headlineInWords(headline),
          notes: scope.questions,
          ...(test.recheck && { recheck: test.recheck }),
          ...(test.pin && { pin: test.pin }),
          ...(problems.length > 0 && { problems }),
        },
      }
    : {};
};

export interface JsonDocument extends Runs {
  /** Present if the command was `test`. */
  readonly answer?: {
    readonly exitCode: number;
    readonly headline: string;
    /** What fails the test, what it tried, and what it left out. */
    readonly notes: readonly string[];
    readonly recheck?: RecheckOutcome;
    readonly pin?: string;
    /** As the answer in the terminal numbers them. */
    readonly problems?: readonly Pick<
      Problem,
      'number' | 'level' | 'title' | 'effects' | 'failovers'
    >[];
  };
  /** What `test` has found in the data, the worst first. Absent if it has found nothing. */
  readonly findings?: readonly TestFinding[];
  readonly schema: number;
  readonly totals: Totals;
  /** The failures of custom locks, as on the scorecard. Absent in documents of older versions. */
  readonly groups?: Groups;
  /** The answers for each custom lock. Absent in documents of older versions. */
  readonly questions?: readonly QuestionEntry[];
  /** The failures of each custom lock that need no fault. Absent if there are none. */
  readonly withoutFault?: readonly Pick<QuestionEntry, 'lock' | 'outcome' | 'text' | 'runs'>[];
  /** A summary of the runs of each scenario and lock, in order of first appearance. */
  readonly trials: readonly TrialSummary[];
}

/**
 * The characters that we escape ourselves. JSON.stringify escapes only the controls below 0x20, but
 * terminals also interpret 0x7f to 0x9f, and bidi and invisible characters.
 */
const UNSAFE = /(?!\n)[\p{C}\p{Zl}\p{Zp}]/gu;

/** Writes each UTF-16 code unit as a JSON escape. */
const escapeUnits = (text: string): string =>
  text.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

export const renderJson = (commandRuns: Runs): string => {
  const { version, runs, skipped, failure, failureCode, shard, test } = commandRuns;
  const card = scorecardOf(commandRuns);
  const rows = rowsByLock(commandRuns);
  const document: JsonDocument = {
    schema: DOCUMENT_VERSION,
    version,
    totals: totalsOf({ runs, skipped }),
    runs,
    skipped,
    groups: groupsOf(card),
    questions: questionsOf(rows),
    ...faultlessFailuresOf(rows),
    trials: asTrials(runs),
    ...(failure !== undefined && { failure }),
    ...(failureCode !== undefined && { failureCode }),
    ...(shard && { shard }),
    ...(test && { test }),
    ...testAnswerOf(card, test),
    ...(card.test?.findings.length && { findings: card.test.findings }),
  };
  return `${JSON.stringify(document, null, 2).replace(UNSAFE, escapeUnits)}\n`;
};
