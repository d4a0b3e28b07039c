/**
 * Decides whether the runs of a lock are enough evidence that it survives a situation, and says
 * what is missing otherwise. Several scenarios may ask the same question, and passing one of them
 * is not always enough.
 */

import { WAITING_JOB } from '../../model/job-trials.ts';
import type { Asked, QuestionId } from '../../model/question.ts';
import { isSameKindOfServer, TOPOLOGY_KINDS } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { serversInWords } from '../outcome/limits.ts';
import { luckOf, openFindingOf, sawOverlap } from '../outcome/open-finding.ts';
import { testStatusOf } from '../outcome/test-status.ts';
import { classOf } from '../outcome/verdict-in-words.ts';
import type { SkippedRun } from '../report.ts';
import { shortLockName } from '../text/lock-name.ts';
import { failedOnlyToTakeOver } from './blame.ts';
import { BUILT_IN_QUESTIONS, builtInQuestionsOn } from './built-in-questions.ts';

/**
 * The deciding scenarios. Any other built-in scenario for the same question has a milder fault, or
 * servers that are configured to withstand the fault.
 */
export const DECIDING_SCENARIOS: readonly string[] = [
  'kill-holder',
  'pause-holder',
  'cut-off-holder',
  'crash-restart',
  'failover',
  'clock-jump',
  'clock-skew',
  'deploy',
];

/**
 * The question that a run answers. A run that failed only because its roll call killed the holder
 * is about a dead holder, whatever its scenario asks.
 */
export const askedIn = (run: RunResult): Asked | undefined =>
  failedOnlyToTakeOver(run) ? { question: 'holder-dies' } : run.asked;

/**
 * Whether the run passed with a real verdict, and not merely by luck, as when the holder left
 * before anybody else asked.
 */
export const hasPassed = (run: RunResult): boolean =>
  classOf(run) === undefined &&
  testStatusOf(run) === 'passed' &&
  !luckOf(run) &&
  run.verdict !== 'inconclusive' &&
  run.verdict !== 'unknown';

/** Whether the fault met the lock, and neither stopped it nor let two in. Other checks may fail. */
export const hasSurvivedFault = ({ checks, doubts }: RunResult): boolean =>
  doubts.length === 0 &&
  ['mutual-exclusion', 'liveness', 'coverage'].every((name) =>
    checks.some((check) => check.name === name && check.verdict === 'pass'),
  );

/** Whether a run without a result saw something that a pass of another scenario must not hide. */
const isSuspect = (run: RunResult): boolean =>
  run.verdict === 'unavailable' ||
  (run.verdict === 'inconclusive' && openFindingOf(run) !== undefined);

const isBuiltIn = (run: RunResult): boolean =>
  BUILT_IN_QUESTIONS.some(({ scenario }) => scenario === run.scenario);

/** For a question that no built-in scenario asks on these servers. */
const otherServersFor = (id: QuestionId, runs: readonly RunResult[]): string => {
  const used = TOPOLOGY_KINDS.filter((kind) => runs.some(({ topology }) => topology === kind));
  const suitable = TOPOLOGY_KINDS.find(
    (kind) =>
      builtInQuestionsOn([kind]).some(({ question, mild }) => question === id && !mild) &&
      used.some((usedKind) => isSameKindOfServer(kind, usedKind)),
  );
  if (suitable) return `needs --on ${suitable}`;
  if (id === 'clock-jump') return 'the test cannot move the clock of these servers';
  return `no built-in scenario tests this on ${serversInWords(runs)}, but a scenario file of yours can`;
};

const skipInWords = ({ lock, reason, inShort = reason }: SkippedRun): string =>
  inShort.replaceAll(lock, () => shortLockName(lock));

export interface Evidence {
  /** The runs and the skipped scenarios that ask the question. */
  readonly runs: readonly RunResult[];
  readonly skipped: readonly SkippedRun[];
  readonly passed: readonly RunResult[];
  /** What keeps the passes from proving survival. `not-run` is a scenario that was not even begun. */
  readonly gap?: { readonly why: string } | 'not-run' | undefined;
  /** A doubt that the trials of the data cannot remove. */
  readonly doubt?: string | undefined;
}

/** A failover earns its check mark only if it has met a job that was waiting. */
const doubtAbout = (runs: readonly RunResult[], skipped: readonly SkippedRun[]) => {
  const stall = skipped.find(({ hasStalled }) => hasStalled);
  if (stall) return stall.reason;
  const trial = runs.find(({ scenario }) => scenario === WAITING_JOB);
  if (trial && hasPassed(trial)) return undefined;
  const skip = skipped.find(({ scenario }) => scenario === WAITING_JOB);
  const measured = trial?.checks.find(({ name }) => name === 'delivery')?.measured.value;
  const why = trial ? (trial.failure ?? measured) : skip && skipInWords(skip);
  return why && `it is not known whether a waiting job is lost: ${why}`;
};

/** @param passes whether a run counts as a pass */
export const evidenceOn = (
  id: QuestionId,
  {
    runs: allRuns,
    skipped: allSkips,
  }: { runs: readonly RunResult[]; skipped: readonly SkippedRun[] },
  passes: (run: RunResult) => boolean,
): Evidence => {
  // Some scenarios move a user's lock to a single server of its kind, such as `etcd-single`.
  const topologies = [...new Set(allRuns.map(({ topology }) => topology))];
  const builtIn = builtInQuestionsOn(topologies.flatMap((kind) => [kind, `${kind}-single`]));
  const decides = (name: string): boolean =>
    DECIDING_SCENARIOS.includes(name) && builtIn.some(({ scenario }) => scenario === name);
  const askedInSkip = ({ scenario, asked }: SkippedRun): Asked | undefined =>
    builtIn.find((row) => row.scenario === scenario) ?? asked;
  const runs = allRuns.filter((run) => askedIn(run)?.question === id);
  const skipped = allSkips.filter((skip) => askedInSkip(skip)?.question === id);
  const passed = runs.filter(passes);
  const known = { runs, skipped, passed, doubt: doubtAbout(runs, skipped) };

  const leavesDoubt = (run: RunResult): boolean => {
    if (isSuspect(run)) return true;
    if (run.asked?.mild && !decides(run.scenario)) return false;
    // Another run of the scenario may have passed. That does not outweigh two holders in this one.
    return sawOverlap(run) || !passed.some(({ scenario }) => scenario === run.scenario);
  };
  const unproved = runs.find((run) => !passed.includes(run) && leavesDoubt(run));
  if (unproved) return { ...known, gap: { why: luckOf(unproved) ?? 'a run proved nothing' } };

  // A mild scenario that was not run is no gap, unless it is a deciding one.
  const notRun = builtIn
    .filter(({ question, mild, scenario }) => question === id && (!mild || decides(scenario)))
    .filter(({ scenario }) => ![...allRuns, ...allSkips].some((it) => it.scenario === scenario));
  // A lock that nobody could acquire has not survived, even if no lock could do better.
  const proving = passed.filter(({ verdict, asked }) => verdict !== 'unavailable' && !asked?.mild);
  // A scenario of the user's own may stand in for a deciding one.
  const lacksDeciding =
    [...skipped, ...notRun].some(({ scenario }) => decides(scenario)) && proving.every(isBuiltIn);
  if (proving.length > 0 && !lacksDeciding) return known;
  if (notRun.length > 0) return { ...known, gap: 'not-run' };
  const skip =
    skipped.find(({ scenario }) => decides(scenario)) ??
    skipped.find((one) => !askedInSkip(one)?.mild);
  if (skip) return { ...known, gap: { why: skipInWords(skip) } };
  // Without any run, the servers are not known.
  return { ...known, gap: allRuns.length > 0 ? { why: otherServersFor(id, allRuns) } : 'not-run' };
};
