/**
 * The `json` report, which `--json` prints: the results of all runs, and their answer. The format is
 * public, and `document-schema.ts` has its schema.
 */

import type { FailureClass } from '../../judge/verdict/failure-class.ts';
import { grouped } from '../../model/grouped.ts';
import { type Answer, answerOf } from '../answer/answer.ts';
import { findingsAmong } from '../answer/findings.ts';
import { hasResult, resultInWords, type Tried } from '../answer/problem.ts';
import { NO_FAULT } from '../answer/scenario-problems.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { totalsOf } from '../outcome/totals.ts';
import { asTrials } from '../outcome/trials.ts';
import { type CommandRuns, DOCUMENT_VERSION, type Runs } from '../report.ts';
import type { DerivedFields, SituationOutcome } from './document-schema.ts';

export type JsonDocument = Runs & DerivedFields;

type GroupEntry = DerivedFields['groups']['bugs'][number];
type QuestionEntry = DerivedFields['questions'][number];

const indexesOf = (some: CommandRuns['runs'], { runs }: CommandRuns): number[] =>
  some.map((run) => runs.indexOf(run));

const entriesWith = (
  causes: readonly FailureClass[],
  { problems, results }: Answer,
): GroupEntry[] =>
  causes
    .flatMap((wanted) => problems.filter(({ cause }) => cause === wanted))
    .map(({ id, name = id, title, advice, proof, cause, runs }) => ({
      name,
      title,
      advice: advice.map(({ text }) => text),
      ...(proof?.difference && { difference: proof.difference }),
      ...(cause === 'cause-unknown' && { causeUnknown: true }),
      scenarios: [...new Set(runs.map(({ scenario }) => scenario))],
      runs: indexesOf(runs, results),
    }));

/** The worst failover stands for the situation `recovery`. */
const recoveryOf = ({ failovers, results }: Answer): Tried[] => {
  const withResult = (wanted: Tried['result']) => failovers.find(({ result }) => result === wanted);
  const worst = withResult('troubled') ?? failovers.find((it) => !hasResult(it)) ?? failovers[0];
  const row: Tried = {
    name: 'recovery',
    question: 'each instance must work again after a failover',
    result: worst?.result ?? 'untested',
    text: worst ? `${worst.text} if ${worst.question}` : 'no failover was tested',
    problems: failovers.flatMap(({ problems }) => problems),
    runs: failovers.flatMap(({ runs }) => runs),
  };
  return results.test?.recovery ? [row] : [];
};

const situationsOfLock = (lock: string, all: CommandRuns): QuestionEntry[] => {
  const isOwn = (run: { readonly lock: string }): boolean => run.lock === lock;
  const answer = answerOf({
    ...all,
    runs: all.runs.filter(isOwn),
    skipped: all.skipped.filter(isOwn),
  });
  const { questions, rows } = answer.situations;
  const problemsIn = (row: Tried) => answer.problems.filter(({ id }) => row.problems.includes(id));
  const outcomeOf = (row: Tried): SituationOutcome => {
    const own = problemsIn(row);
    if (row.result === 'passed')
      return own.some(({ harm }) => harm === 'warning') ? 'limit' : 'survives';
    const proved = own.filter(({ state }) => state === 'fails' || state === 'accepted');
    const [worst] = [...proved.filter(({ cause }) => cause === 'bug'), ...proved];
    return worst ? (worst.cause ?? 'cause-unknown') : 'not-tested';
  };
  const wordsOf = (row: Tried) => ({
    question: row.question,
    outcome: outcomeOf(row),
    text: hasResult(row) ? resultInWords(row) : `not tested: ${row.text}`,
  });
  const withoutFault = rows.filter(({ name }) => name === NO_FAULT);
  return [...questions, ...recoveryOf(answer), ...withoutFault].map((row) => {
    const ofRoles = rows.flatMap((it) =>
      it.name === row.name && it.role !== undefined ? { role: it.role, ...wordsOf(it) } : [],
    );
    return {
      lock,
      id: row.name,
      ...wordsOf(row),
      ...(problemsIn(row)[0]?.state === 'accepted' && { accepted: true }),
      runs: indexesOf(row.runs, all),
      skipped: row.skipped ?? [],
      ...(ofRoles.length > 0 && { roles: ofRoles }),
    };
  });
};

const answerEntryOf = (answer: Answer): JsonDocument['answer'] => {
  const { exitCode, headline, problems, situations, failovers, topics, recheck } = answer;
  return {
    exitCode,
    headline,
    problems: problems.map(({ number, id, state, harm, exitCode, title, effects, ...rest }) => ({
      ...{ number, id, state, harm, exitCode, title, effects },
      ...(rest.cause && { cause: rest.cause }),
      ...(rest.reason !== undefined && { reason: rest.reason }),
      in: [...new Set(rest.sightings.map(({ where }) => where))],
      runs: indexesOf(rest.runs, answer.results),
    })),
    tried: [...situations.rows, ...failovers, ...topics].map((row) => ({
      name: row.name,
      ...(row.role && { role: row.role }),
      result: row.result,
      text: resultInWords(row),
      problems: row.problems,
    })),
    notes: [...answer.method, ...answer.gaps.map(({ text }) => `Not tested: ${text}.`)],
    ...(recheck && { recheck }),
  };
};

/** `--ignore` leaves a bug out, and the baseline gives it a reason. */
const findingsOf = ({
  results: { test },
  problems,
}: Answer): NonNullable<DerivedFields['findings']> =>
  findingsAmong(test?.data?.occurrences ?? [])
    .filter(({ level, breach }) => level !== 'bug' || !test?.ignored.includes(breach.name))
    .map((finding) => {
      const { state, reason = '' } = problems.find(({ id }) => id === finding.id) ?? {};
      return state === 'accepted' ? { ...finding, accepted: reason } : finding;
    });

/**
 * The characters that we escape ourselves. JSON.stringify escapes only the controls below 0x20, but
 * terminals also interpret 0x7f to 0x9f, and bidi and invisible characters.
 */
const UNSAFE = /(?!\n)[\p{C}\p{Zl}\p{Zp}]/gu;

/** Writes each UTF-16 code unit as a JSON escape. */
const escapeUnits = (text: string): string =>
  text.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

export const renderJson = (results: Runs): string => {
  const { version, runs, skipped, failure, failureCode, shard, test } = results;
  const { baseline, occasional, unmeasured, isRepeat, isReplay, answerId } = results;
  const answer = answerOf(results);
  const customLocks = [...grouped(runs.filter(isCustomLock), ({ lock }) => lock).keys()];
  const situations = customLocks.flatMap((lock) => situationsOfLock(lock, results));
  const withoutFault = situations.flatMap(({ id, lock, outcome, text, runs: indexes }) =>
    id === NO_FAULT ? { lock, outcome, text, runs: indexes } : [],
  );
  const findings = findingsOf(answer);
  // `JSON.stringify` leaves out what is undefined.
  const document = {
    schema: DOCUMENT_VERSION,
    version,
    answerId,
    answer: answerEntryOf(answer),
    totals: totalsOf({ runs, skipped }) satisfies DerivedFields['totals'],
    runs,
    skipped,
    groups: {
      bugs: entriesWith(['bug', 'cause-unknown'], answer),
      precautions: entriesWith(['precaution'], answer),
      limits: entriesWith(['limit'], answer),
    },
    questions: situations.filter(({ id }) => id !== NO_FAULT),
    withoutFault: withoutFault.length > 0 ? withoutFault : undefined,
    trials: asTrials(runs) satisfies DerivedFields['trials'],
    ...{ failure, failureCode, shard, baseline, occasional, unmeasured, isRepeat, isReplay, test },
    findings: findings.length > 0 ? findings : undefined,
  };
  return `${JSON.stringify(document, null, 2).replace(UNSAFE, escapeUnits)}\n`;
};
