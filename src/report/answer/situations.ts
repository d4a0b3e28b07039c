/**
 * Says for each situation what was tried: the problems that show in it, or else its pass, or else
 * why it has no result. Scenarios and the trials of the data can both answer a situation.
 */

import { byHarm, counts, HARMS } from '../../model/harm.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { groupOf } from '../../model/name-tree.ts';
import { list, plural } from '../../model/phrases.ts';
import { QUESTION_IDS, type QuestionId, questionOfRole } from '../../model/question.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { ENDED_EARLY, hasEndedEarly } from '../../model/test-facts.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CommandRuns } from '../report.ts';
import { type Blame, blameAmong } from './blame.ts';
import {
  dataSurvives,
  dataTrialsOf,
  faultsOf,
  hasOpenLostWrites,
  isHarmless,
  whyDataIsOpen,
} from './data-trials.ts';
import { effectOfPass } from './effects.ts';
import { askedIn, type Evidence, evidenceOn, hasPassed, hasSurvivedFault } from './evidence.ts';
import {
  CAUSE_NAMES,
  type ExplainedProblem,
  harmOfProblem,
  limitsLast,
  type Tried,
} from './problem.ts';
import { NO_FAULT } from './scenario-problems.ts';

export const OTHER_SCENARIOS = 'other scenarios';

interface Context extends CommandRuns {
  readonly data: DataFacts | undefined;
  readonly subject: SubjectWords;
  readonly problems: readonly ExplainedProblem[];
  readonly blame: Blame;
}

type Outcome = Pick<Tried, 'result' | 'label' | 'text' | 'isOfData'>;

const DATA_SURVIVES = 'the data survives';

const untested = (text: string): Outcome => ({ result: 'untested', text });

const shownBy = (runs: readonly RunResult[], { problems }: Context): ExplainedProblem[] =>
  problems.filter(
    ({ situation, runs: own }) => !situation && own.some((run) => runs.includes(run)),
  );

/** Each bug of the data is proved once, so its run may belong to another situation. */
const problemsOfTrials = (id: QuestionId | undefined, context: Context): ExplainedProblem[] => {
  const { data, problems, test } = context;
  const { provedBy = [], warned } = dataTrialsOf(data, id) ?? {};
  const noticed = (test?.data?.occurrences ?? []).filter(
    ({ level, fault = 'race' }) =>
      faultsOf(id).includes(fault) && (level === 'seen-once' || (level === 'warning' && warned)),
  );
  return problems.filter(
    (problem) =>
      problem.runs.some(({ scenario }) => provedBy.includes(scenario)) ||
      noticed.some((occurrence) => occurrence.id === problem.id),
  );
};

/** Such as `limit: work can run twice at once`. Undefined unless one of them counts. */
export const troubleAmong = (problems: readonly ExplainedProblem[]): Outcome | undefined => {
  const [worst] = problems.toSorted(
    (a, b) => byHarm(harmOfProblem(a), harmOfProblem(b)) || limitsLast(a, b),
  );
  if (!worst || !counts(harmOfProblem(worst))) return undefined;
  const { cause, inShort = HARMS[harmOfProblem(worst)].word } = worst;
  return { result: 'troubled', label: cause && CAUSE_NAMES[cause], text: inShort };
};

const passOfData = (id: QuestionId | undefined, { data }: Context): Outcome => {
  const { held = 0, warned = 0, unjudged = 0 } = dataTrialsOf(data, id) ?? {};
  const trials = plural(held - unjudged, 'trial');
  const hasLagged = id === 'failover' && Number(data?.faults[LOST_WRITE]?.held) > 0;
  const clauses = [
    warned > 0 ? `the result differs in ${warned} of ${trials}` : `checked in ${trials}`,
    ...(hasLagged ? ['with a lagging replica'] : []),
    ...(unjudged > 0 ? [`and ${unjudged} more could not be judged`] : []),
  ];
  const label = warned > 0 ? HARMS.warning.word : DATA_SURVIVES;
  return { result: 'passed', label, text: clauses.join(', '), isOfData: true };
};

const cutShortOr = (why: string, { failure, test }: Context): Outcome =>
  failure !== undefined || hasEndedEarly(test)
    ? { result: 'cut-short', text: ENDED_EARLY }
    : untested(why);

const openInData = (id: QuestionId | undefined, context: Context): Outcome => {
  const why = whyDataIsOpen(context.data, id);
  return why ? untested(why) : cutShortOr('some of its trials gave no result', context);
};

const DEPLOY_NEEDS_ROLES =
  "to test that, give your command as --process 'web=COMMAND', or a compose file as --stack";

/** Undefined if the scenarios must decide. */
const outcomeOfData = (id: QuestionId, evidence: Evidence, context: Context) => {
  const { data, test } = context;
  if (!data) return undefined;
  // The scenario of a lock may have passed, which says nothing about the other writes.
  if (id === 'failover' && hasOpenLostWrites(data)) return openInData(id, context);
  const overlaps = evidence.runs.some((run) => isHarmless(run, data));
  if (overlaps && (dataSurvives(data, id) || !evidence.gap)) {
    const text = 'work overlaps, but does no harm';
    return { result: 'passed', label: DATA_SURVIVES, text, isOfData: true } as const;
  }
  if (dataSurvives(data, id)) return passOfData(id, context);
  // `withoutLock` says why the lock itself was not tested. No run can answer the question then.
  if (data.withoutLock === undefined) return undefined;
  if (dataTrialsOf(data, id)) return openInData(id, context);
  return untested(id === 'deploy' && !test?.isRacesOnly ? DEPLOY_NEEDS_ROLES : data.withoutLock);
};

/** For a situation without a problem that counts. The first case that applies decides. */
const outcomeOf = (id: QuestionId, evidence: Evidence, context: Context): Outcome => {
  const { test, blame, subject } = context;
  const hasChosenScenario = test?.only?.some((name) => groupOf(name) === id);
  const whyNotChosen = test && !hasChosenScenario && whyLeftOut(id, test);
  if (whyNotChosen) return { result: 'left-out', text: whyNotChosen };
  const unrelated = evidence.runs.filter(
    (run) => blame.unrelated.includes(run) && !evidence.passed.includes(run),
  );
  if (unrelated.length > 0) {
    const isEarly = unrelated.some((run) => blame.withoutFault.includes(run));
    const when = isEarly ? 'before the fault' : 'for a reason other than this fault';
    return untested(`the ${subject.judged} failed ${when}`);
  }
  const { gap, doubt, passed } = evidence;
  if (doubt) return untested(doubt);
  const ofData = outcomeOfData(id, evidence, context);
  if (ofData) return ofData;
  // If the user has named some of its scenarios, the gap "all other scenarios" covers the rest.
  const isPartlyChosen =
    hasChosenScenario && ![...(test?.only ?? []), ...(test?.required ?? [])].includes(id);
  if (gap === 'not-run' && isPartlyChosen && passed.length > 0) {
    const names = list([...new Set(passed.map(({ scenario }) => scenario))]);
    return { result: 'left-out', text: `${names} passed, and the other scenarios were left out` };
  }
  if (gap)
    return gap === 'not-run' ? cutShortOr('this command left it out', context) : untested(gap.why);
  return { result: 'passed', label: 'survives', text: effectOfPass(passed, subject, id) };
};

const idsOf = (problems: readonly ExplainedProblem[]): string[] => [
  ...new Set(problems.map(({ id }) => id)),
];

const rowOf = (id: QuestionId, context: Context): Tried => {
  const { data, blame, subject } = context;
  const passes = (run: RunResult): boolean =>
    hasPassed(run) ||
    isHarmless(run, data) ||
    (blame.unrelated.includes(run) && hasSurvivedFault(run));
  const evidence = evidenceOn(id, context, passes);
  // A failure that this fault did not cause says nothing about this question.
  const related = evidence.runs.filter((run) => !blame.unrelated.includes(run));
  const problems = [
    ...shownBy(related, context),
    ...context.problems.filter(({ situation }) => situation === id),
    ...problemsOfTrials(id, context),
  ];
  return {
    name: id,
    question: subject.situations[id],
    ...(troubleAmong(problems) ?? outcomeOf(id, evidence, context)),
    problems: idsOf(problems),
    runs: evidence.runs,
    skipped: evidence.skipped.map(({ scenario }) => scenario),
  };
};

/** A question about one instance has a row for each role, from what was aimed at that role. */
const rowsOfRoles = (id: QuestionId, context: Context): Tried[] =>
  (context.data?.roles ?? []).flatMap(({ name, isWorker, faults }) => {
    const question = questionOfRole(id, name);
    if (!context.data || question === undefined) return [];
    // A run that aims at the role which gets the requests names no worker.
    const runs = context.runs.filter(({ asked }) => asked?.worker === (isWorker && name));
    const data = { ...context.data, faults: { ...context.data.faults, ...faults } };
    return { ...rowOf(id, { ...context, runs, data }), question, role: name };
  });

/** Two requests at once need no fault, so `--require` does not take this row. */
const raceRow = (runs: readonly RunResult[], context: Context): Tried => {
  const problems = [...shownBy(runs, context), ...problemsOfTrials(undefined, context)];
  const hasNoPair = context.data?.pairs?.raced === 0 && !dataTrialsOf(context.data, undefined);
  const open = hasNoPair
    ? cutShortOr('there was no pair of requests to race', context)
    : openInData(undefined, context);
  const outcome = dataSurvives(context.data, undefined) ? passOfData(undefined, context) : open;
  const aims = context.test?.only && ({ result: 'left-out', text: 'it only aims' } as const);
  return {
    name: 'race',
    question: context.subject.race,
    ...(troubleAmong(problems) ?? aims ?? outcome),
    problems: idsOf(problems),
    runs,
  };
};

/** A row that exists only if it has a problem. */
const troubledRow = (
  name: string,
  question: string,
  runs: readonly RunResult[],
  context: Context,
) => {
  const problems = shownBy(runs, context);
  const outcome = troubleAmong(problems);
  return outcome ? [{ name, question, ...outcome, problems: idsOf(problems), runs }] : [];
};

export interface Situations {
  /** One for each question. */
  readonly questions: readonly Tried[];
  /** The rows of a table. They leave out what does not apply, and have a row for each role. */
  readonly rows: readonly Tried[];
}

/** @param results the runs of one custom lock */
export const situationsOf = (
  results: CommandRuns,
  subject: SubjectWords,
  problems: readonly ExplainedProblem[],
): Situations => {
  const { test } = results;
  const runs = results.runs.filter(({ recovery }) => !recovery);
  const blame = blameAmong(runs);
  const context = { ...results, runs, data: test?.data, subject, problems, blame };
  const questions = QUESTION_IDS.map((id) => ({ id, row: rowOf(id, context) }));
  const applies = ({ id, row }: (typeof questions)[number]): boolean =>
    // By default Redis evicts nothing, so most users would not miss that row.
    (!subject.inapplicable.includes(id) && id !== 'eviction') ||
    test?.only?.includes(id) === true ||
    row.runs.length > 0 ||
    row.result === 'passed' ||
    row.result === 'troubled' ||
    (id === 'failover' && hasOpenLostWrites(test?.data));
  const unasked = runs.filter((run) => !askedIn(run) && !blame.unrelated.includes(run));
  // A run of races has no other check than that of the data. `requests` is 0 without trials.
  const races = test?.data?.requests
    ? unasked.filter(({ checks }) => checks.every(({ name }) => name === 'data'))
    : [];
  const others = unasked.filter((run) => !races.includes(run));
  return {
    questions: questions.map(({ row }) => row),
    rows: [
      ...troubledRow(NO_FAULT, 'there is no fault at all', blame.withoutFault, context),
      ...(races.length > 0 ? [raceRow(races, context)] : []),
      ...questions.filter(applies).flatMap(({ id, row }) => {
        const ofRoles = rowsOfRoles(id, context);
        return ofRoles.length > 0 ? ofRoles : row;
      }),
      ...troubledRow('other', OTHER_SCENARIOS, others, context),
    ],
  };
};
