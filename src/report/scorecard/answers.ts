/** Answers the questions about one custom lock from its runs, and says why a question is open. */

import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import { FAILURE_CLASSES, type FailureClass } from '../../judge/verdict/failure-class.ts';
import { harmInWords } from '../../judge/verdict/mistakes.ts';
import { CHECKS } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import { plural } from '../../model/phrases.ts';
import { type Asked, QUESTION_IDS, QUESTIONS, type QuestionId } from '../../model/question.ts';
import type { DataFacts, DataFaultFacts } from '../../model/test-facts.ts';
import { isSameKindOfServer, TOPOLOGY_KINDS } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { serversInWords } from '../outcome/limits.ts';
import { luckOf, openFindingOf, sawOverlap } from '../outcome/open-finding.ts';
import { testStatusOf } from '../outcome/test-status.ts';
import { type Colour, isToleratedMistake } from '../outcome/verdict-in-words.ts';
import type { SkippedRun } from '../report.ts';
import { shortLockName } from '../text/lock-name.ts';
import { BUILT_IN_QUESTIONS, builtInQuestionsOn } from './built-in-questions.ts';
import { dataSurvives, dataTrialsOf, isDataBug, whyDataIsOpen } from './data-answers.ts';
import { effectOfPass, harmOfCaveat } from './effects.ts';
import { caveatsOf, jobNotesOf } from './job-notes.ts';
import { CLASS_LABELS, PASS_LABELS, type ScoredRun } from './scored-run.ts';

export const OUTCOMES = [...FAILURE_CLASSES, 'survives', 'not-tested'] as const;
export type AnswerOutcome = (typeof OUTCOMES)[number];

export const LABELS: Readonly<Record<AnswerOutcome, string>> = {
  ...CLASS_LABELS,
  survives: 'survives',
  'not-tested': 'not tested',
};

/** Text, or the name of a scenario. Both may come from the user, so each format escapes them. */
export type AnswerPart = string | { readonly name: string; readonly run?: ScoredRun };

/** The scenarios of one question. */
interface QuestionRuns {
  readonly runs: readonly ScoredRun[];
  readonly skipped: readonly SkippedRun[];
  /** Built-in scenarios that ask it on these servers, and were neither run nor skipped. */
  readonly notRun: readonly string[];
}

export interface Answer extends QuestionRuns {
  readonly question: string;
  /** The worst failure decides, if there are several. */
  readonly outcome: AnswerOutcome;
  /** Every failure was accepted or expected. */
  readonly isAccepted: boolean;
  /** Only a caveat keeps it from surviving, such as a lost job that no promise covers. */
  readonly hasOnlyCaveats?: true;
  /** The invariants gave this pass, and not only the checks of the lock. */
  readonly isOfData?: true;
  readonly colour: Colour | 'grey';
  /** The outcome in words. */
  readonly label: string;
  /** What happens to the user's work, or why that is not known. */
  readonly effect: string;
  /** The evidence, with the names of the scenarios. */
  readonly parts: readonly AnswerPart[];
}

export const partsInWords = (parts: readonly AnswerPart[]): string =>
  parts.map((part) => (typeof part === 'string' ? part : part.name)).join('');

const joined = (lists: readonly (readonly AnswerPart[])[], separator: string): AnswerPart[] =>
  lists
    .filter(({ length }) => length > 0)
    .flatMap((parts, index) => (index === 0 ? parts : [separator, ...parts]));

const namesOf = (some: readonly (ScoredRun | SkippedRun | string)[]): AnswerPart[] => {
  const all = some.map((one) =>
    typeof one === 'string'
      ? { name: one }
      : 'result' in one
        ? { name: one.result.scenario, run: one }
        : { name: one.scenario },
  );
  return joined(
    [...grouped(all, ({ name }) => name).values()].map(([first]) => [first]),
    ', ',
  );
};

const titled = (title: string, some: Parameters<typeof namesOf>[0]): AnswerPart[] =>
  some.length === 0 ? [] : [`${title}: `, ...namesOf(some)];

const askedIn = ({ result: { asked, scenario, topology } }: ScoredRun): Asked | undefined =>
  asked ?? builtInQuestionsOn([topology]).find((row) => row.scenario === scenario);

/**
 * An application works before its story begins. An overlap at that time is a bug, but says nothing
 * about the story's fault. Long work has none.
 */
const failedBeforeFault = (run: ScoredRun): boolean =>
  run.failureClass === 'bug' &&
  run.result.witness !== undefined &&
  askedIn(run)?.question !== 'long-work' &&
  run.mistakes.every(({ breach }) => !breach) &&
  decisiveOverlap(run.result.checks)?.withoutFault === true;

const hasPassed = ({ failureClass, status, result }: ScoredRun): boolean =>
  failureClass === undefined &&
  status === 'passed' &&
  !luckOf(result) &&
  result.verdict !== 'inconclusive' &&
  result.verdict !== 'unknown';
const isUnproved = (run: ScoredRun): boolean => run.failureClass === undefined && !hasPassed(run);

/** A lock that grants nothing has not survived, even if no lock could do better. */
const provesSurvival = (run: ScoredRun): boolean =>
  hasPassed(run) && run.result.verdict !== 'unavailable' && !askedIn(run)?.mild;

/**
 * No other built-in scenario can stand in for these. The others of their question have a milder
 * fault, or servers that are set up to bear it.
 */
const DECIDING: readonly string[] = [
  'kill-holder',
  'pause-holder',
  'cut-off-holder',
  'crash-restart',
  'failover',
  'clock-jump',
  'clock-skew',
  'deploy',
];

const isBuiltIn = ({ result }: ScoredRun): boolean =>
  BUILT_IN_QUESTIONS.some(({ scenario }) => scenario === result.scenario);

const isExcused = (result: RunResult): boolean =>
  testStatusOf(result) === 'passed' && !isToleratedMistake(result);

const labelOf = ({ result, word, isIgnored }: ScoredRun, failureClass: FailureClass): string =>
  `${LABELS[failureClass]}${isIgnored ? ', ignored' : !isExcused(result) ? '' : word === 'ACCEPTED' ? ', accepted' : ', expected'}`;

/**
 * The worst failure gives the label. Runs that failed alike share a sentence. Undefined if no run
 * failed.
 */
const failureIn = (
  runs: readonly ScoredRun[],
): Omit<Answer, keyof QuestionRuns | 'question'> | undefined => {
  const failures = FAILURE_CLASSES.flatMap((outcome) =>
    runs
      .filter(({ failureClass }) => failureClass === outcome)
      .toSorted((one, other) => Number(one.status === 'passed') - Number(other.status === 'passed'))
      .map((run) => ({
        run,
        outcome,
        label: labelOf(run, outcome),
        harm: harmInWords(run.result),
        reason: run.result.accepted,
      })),
  );
  const [worst] = failures;
  if (!worst) return undefined;
  const sentences = [
    ...grouped(failures, ({ label, harm, reason }) =>
      JSON.stringify([label, harm, reason]),
    ).values(),
  ].map((same) => {
    const [{ label, harm, reason }] = same;
    const start = label === worst.label ? harm : `${label}: ${harm}`;
    return [
      `${start} in `,
      ...namesOf(same.map(({ run }) => run)),
      ...(reason === undefined ? [] : [` (${reason})`]),
    ];
  });
  const isAccepted = failures.every(({ run }) => isExcused(run.result));
  const colour =
    ['bug', 'cause-unknown'].includes(worst.outcome) && worst.run.status !== 'passed'
      ? 'red'
      : 'yellow';
  return {
    outcome: worst.outcome,
    isAccepted,
    colour,
    label: worst.label,
    effect: worst.harm,
    parts: joined(sentences, '; '),
  };
};

/** The scenarios that gave no answer. */
const gapsIn = ({ runs, skipped, notRun }: QuestionRuns): AnswerPart[][] => [
  titled('No proof', runs.filter(isUnproved)),
  titled('Skipped', skipped),
  titled('Not run', notRun),
];

/** Adds the scenarios that did not fail. */
const withOtherScenarios = (
  failures: readonly AnswerPart[],
  evidence: QuestionRuns,
): AnswerPart[] =>
  joined(
    [
      failures,
      titled('Passed', evidence.runs.filter(hasPassed)),
      ...gapsIn({ ...evidence, notRun: [] }),
    ],
    '. ',
  );

/** For an answer that names no scenario. */
const saying = (effect: string): Pick<Answer, 'effect' | 'parts'> => ({ effect, parts: [effect] });

const SURVIVES = {
  outcome: 'survives',
  isAccepted: false,
  colour: 'green',
  label: LABELS.survives,
} as const;
/** The run of another question has its proof. */
const dataBugIn = (runs: readonly ScoredRun[]) => {
  const finds = runs.filter(({ mistakes }) => mistakes.some(isDataBug));
  const bug = {
    outcome: 'bug',
    isAccepted: false,
    colour: 'red',
    label: LABELS.bug,
    ...saying(CHECKS.data.harm.text),
  } as const;
  return finds.length > 0 && finds.every(({ isIgnored }) => isIgnored)
    ? ({ ...bug, colour: 'yellow', label: `${bug.label}, ignored` } as const)
    : bug;
};
const checkedInWords = (trials: DataFaultFacts | undefined): string =>
  `checked in ${plural(trials?.held ?? 0, 'trial')}`;
const DATA_SURVIVES = { ...SURVIVES, label: PASS_LABELS['DATA SAFE'], isOfData: true } as const;
const NOT_TESTED = {
  outcome: 'not-tested',
  isAccepted: false,
  colour: 'grey',
  label: LABELS['not-tested'],
} as const;

/** A caveat takes the place of "survives". */
const withJobNotes = <Row extends Answer>(answer: Row): Row => {
  const notes = jobNotesOf(answer.runs).map((note) => [note]);
  const label = caveatsOf(answer.runs)[0]?.caveat;
  if (label === undefined || answer.outcome !== 'survives') {
    return { ...answer, parts: joined([answer.parts, ...notes], '. ') };
  }
  return {
    ...answer,
    outcome: 'limit',
    hasOnlyCaveats: true,
    colour: 'yellow',
    label,
    effect: harmOfCaveat(label).text,
    parts: joined([...notes, ['Scenarios: ', ...answer.parts]], '. '),
  };
};

interface Command {
  readonly runs: readonly ScoredRun[];
  readonly skipped: readonly SkippedRun[];
  /** It could not make all runs. */
  readonly isIncomplete: boolean;
  readonly data?: DataFacts | undefined;
}

/** Where a built-in scenario asks the question, since none does on the servers of these runs. */
const otherServersFor = (
  id: QuestionId,
  runs: readonly ScoredRun[],
): Pick<Answer, 'effect' | 'parts'> => {
  const used = TOPOLOGY_KINDS.filter((kind) => runs.some(({ result }) => result.topology === kind));
  const askedOn = (kind: string) =>
    builtInQuestionsOn([kind]).find(({ question, mild }) => question === id && !mild);
  const other = TOPOLOGY_KINDS.find(
    (kind) => askedOn(kind) && used.some((one) => isSameKindOfServer(kind, one)),
  );
  // With `--on etcd` the selected scenarios may all have run on one etcd, so the option alone may
  // not be what is missing.
  if (other && used.some((one) => one === `${other}-single`)) {
    return {
      effect: `needs --on ${other}`,
      parts: [`needs the scenario ${askedOn(other)?.scenario} with --on ${other}`],
    };
  }
  if (other) return saying(`needs --on ${other}`);
  if (id === 'clock-jump') return saying("no server's clock jumped");
  return saying(
    `no built-in scenario asks this on ${serversInWords(runs.map(({ result }) => result))}, but a scenario file of yours can`,
  );
};

const skipInWords = ({ scenario, lock, reason, hint }: SkippedRun): string =>
  `${reason.includes(scenario) ? '' : `${scenario}: `}${[reason, hint ?? []]
    .flat()
    .map((text) => text.replace(/\.$/, ''))
    .join('. ')}`.replaceAll(lock, () => shortLockName(lock));

const skipInShort = ({ lock, reason, inShort = reason }: SkippedRun): string =>
  inShort.replaceAll(lock, () => shortLockName(lock));

export const answersOf = ({
  runs,
  skipped,
  isIncomplete,
  data,
}: Command): {
  answers: (Answer & { readonly id: QuestionId })[];
  others?: Answer;
  race?: Answer;
} => {
  // A custom lock also runs on a single server of its kind, where a scenario needs one.
  const used = [...new Set(runs.map(({ result }) => result.topology))];
  const builtIn = builtInQuestionsOn([...used, ...used.map((topology) => `${topology}-single`)]);
  const askedInSkip = ({ scenario, asked }: SkippedRun): Asked | undefined =>
    builtIn.find((row) => row.scenario === scenario) ??
    asked ??
    BUILT_IN_QUESTIONS.find((row) => row.scenario === scenario);
  const known = new Set(
    [...runs.map(({ result }) => result), ...skipped].map(({ scenario }) => scenario),
  );
  const evidenceOf = (id: QuestionId | undefined): QuestionRuns => ({
    runs: runs.filter((run) => askedIn(run)?.question === id),
    skipped: skipped.filter((run) => askedInSkip(run)?.question === id),
    notRun: [
      ...new Set(
        builtIn.flatMap(({ question, scenario, mild }) =>
          question === id && (!mild || DECIDING.includes(scenario)) && !known.has(scenario)
            ? scenario
            : [],
        ),
      ),
    ],
  });

  const decides = (name: string): boolean =>
    DECIDING.includes(name) && builtIn.some(({ scenario }) => scenario === name);
  const isNeeded = (run: ScoredRun): boolean => !askedIn(run)?.mild || decides(run.result.scenario);

  const survives = ({ runs: own, skipped: left, notRun }: QuestionRuns): boolean => {
    const proofs = own.filter(provesSurvival);
    const passed = own.filter(hasPassed).map(({ result }) => result.scenario);
    const isOpen = (run: ScoredRun): boolean =>
      isSuspect(run) ||
      (isNeeded(run) &&
        (!passed.includes(run.result.scenario) || (isUnproved(run) && sawOverlap(run.result))));
    const lacksDeciding =
      [...left.map(({ scenario }) => scenario), ...notRun].some(decides) && proofs.every(isBuiltIn);
    return proofs.length > 0 && !own.some(isOpen) && !lacksDeciding;
  };

  /** The first reason that applies, and then the other scenarios of the question. */
  const whyOpen = (id: QuestionId, evidence: QuestionRuns): Pick<Answer, 'effect' | 'parts'> => {
    const unproved = evidence.runs.filter(
      (run) => isUnproved(run) && (isNeeded(run) || isSuspect(run)),
    );
    const unselected = evidence.notRun.find(decides) ?? evidence.notRun[0];
    const mainSkip =
      evidence.skipped.find(({ scenario }) => decides(scenario)) ??
      evidence.skipped.find((run) => !askedInSkip(run)?.mild);
    const skip = unproved.length === 0 && unselected === undefined ? mainSkip : undefined;
    const reason = (): Pick<Answer, 'effect' | 'parts'> => {
      const luck = unproved.length === 1 && unproved[0] && luckOf(unproved[0].result);
      if (unproved.length > 0) {
        return {
          effect: luck || 'a run proved nothing',
          parts: [...namesOf(unproved), luck ? ` passed, but ${luck}` : ' proved nothing'],
        };
      }
      if (unselected === undefined) {
        return skip
          ? { effect: skipInShort(skip), parts: [skipInWords(skip)] }
          : otherServersFor(id, runs);
      }
      return isIncomplete
        ? { effect: 'the test ended early', parts: [{ name: unselected }, ' was not run'] }
        : {
            effect: 'this command left it out',
            parts: [{ name: unselected }, ' was not selected'],
          };
    };
    const { effect, parts } = reason();
    const rest = {
      runs: evidence.runs.filter((run) => !unproved.includes(run)),
      skipped: evidence.skipped.filter((run) => run !== skip),
    };
    const passed = titled(
      rest.runs.some(provesSurvival) ? 'Passed' : 'Passed, but too mild to tell',
      rest.runs.filter(hasPassed),
    );
    return { effect, parts: joined([parts, passed, ...gapsIn({ ...rest, notRun: [] })], '. ') };
  };

  const answers = QUESTION_IDS.map((id) => {
    const evidence = evidenceOf(id);
    const row = { id, question: QUESTIONS[id], ...evidence };
    const early = evidence.runs.filter(failedBeforeFault);
    const failure = failureIn(evidence.runs.filter((run) => !early.includes(run)));
    const trials = dataTrialsOf(data, id);
    if (trials?.isBroken && failure?.outcome !== 'bug') return { ...row, ...dataBugIn(runs) };
    if (failure) return { ...row, ...failure, parts: withOtherScenarios(failure.parts, evidence) };
    if (early.length > 0) {
      return {
        ...row,
        ...NOT_TESTED,
        effect: 'the lock failed before the fault',
        parts: titled('failed before the fault', early),
      };
    }
    const overlaps = data !== undefined && evidence.runs.some(({ word }) => word === 'DATA SAFE');
    if (dataSurvives(data, id) || (overlaps && survives(evidence))) {
      return {
        ...row,
        ...DATA_SURVIVES,
        ...saying(overlaps ? 'work overlaps, but does no harm' : checkedInWords(trials)),
      };
    }
    if (data?.withoutLock !== undefined) {
      return {
        ...row,
        ...NOT_TESTED,
        ...saying(trials ? whyDataIsOpen(trials) : data.withoutLock),
      };
    }
    if (!survives(evidence)) return { ...row, ...NOT_TESTED, ...whyOpen(id, evidence) };
    const passed = evidence.runs.filter(hasPassed);
    return {
      ...row,
      ...SURVIVES,
      effect: effectOfPass(passed, id),
      parts: joined([namesOf(passed), ...gapsIn(evidence)], '. '),
    };
  });
  const rest = evidenceOf(undefined);
  const ofCalls = data?.requests
    ? rest.runs.filter(({ result }) => result.checks.every(({ name }) => name === 'data'))
    : [];
  const race = ofCalls.length > 0 && raceAnswer(ofCalls, data);
  const otherRuns = runs.filter((run) =>
    rest.runs.includes(run) ? !ofCalls.includes(run) : failedBeforeFault(run),
  );
  const others = otherScenarios({ ...rest, runs: otherRuns });
  return {
    answers: answers.map(withJobNotes),
    ...(race && { race }),
    ...(others && { others: withJobNotes(others) }),
  };
};

/** It proved nothing, but has seen something that a pass of another scenario must not hide. */
export const isSuspect = (run: ScoredRun): boolean =>
  isUnproved(run) &&
  (run.result.verdict === 'unavailable' ||
    (run.result.verdict === 'inconclusive' && openFindingOf(run.result) !== undefined));

/** It needs no fault, so it is none of the questions that `--require` takes. */
const raceAnswer = (runs: readonly ScoredRun[], data: DataFacts | undefined): Answer => {
  const row = { question: 'two calls run at once', runs, skipped: [], notRun: [] };
  const trials = dataTrialsOf(data, undefined);
  if (trials?.isBroken) return { ...row, ...(failureIn(runs) ?? dataBugIn(runs)) };
  if (!dataSurvives(data, undefined)) {
    return { ...row, ...NOT_TESTED, ...saying(whyDataIsOpen(trials)) };
  }
  return { ...row, ...DATA_SURVIVES, ...saying(checkedInWords(trials)) };
};

const otherScenarios = (evidence: QuestionRuns): Answer | undefined => {
  if (evidence.runs.length + evidence.skipped.length === 0) return undefined;
  const row = { question: 'other scenarios', ...evidence };
  const passed = evidence.runs.filter(hasPassed);
  const failure = failureIn(evidence.runs);
  if (failure) return { ...row, ...failure, parts: withOtherScenarios(failure.parts, evidence) };
  if (passed.length === 0) {
    return {
      ...row,
      ...NOT_TESTED,
      effect: 'no run gave an answer',
      parts: joined(gapsIn(evidence), '. '),
    };
  }
  return {
    ...row,
    ...SURVIVES,
    label: 'passed',
    effect: effectOfPass(passed),
    parts: joined([namesOf(passed), ...gapsIn(evidence)], '. '),
  };
};
