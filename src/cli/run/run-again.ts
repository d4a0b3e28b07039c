/**
 * Repeats a run that proved nothing, for example because its fault came while nobody held the lock.
 * It stops at the first answer, or when `--retries` is used up. After a try in which the machine
 * stood still, the next one gets longer times. All tries are combined into one result, in which a
 * later pass cannot hide what an earlier try has seen.
 */

import { duration, list, plural } from '../../model/phrases.ts';
import type { RunResult } from '../../model/verdict.ts';
import { isCustomLock } from '../../report/outcome/limits.ts';
import {
  hasOpenOverlap,
  isLostLock,
  sawOverlap,
  stoodStill,
} from '../../report/outcome/open-finding.ts';

type Runs = readonly [RunResult, ...RunResult[]];

export interface RepeatOptions {
  /** How many more runs may be made. */
  readonly retries: number;
  /** The factor for the test's own times, after so many tries in which the machine stood still. */
  readonly stretchAfter: (spoiledTries: number) => number;
  /** Asked before each further run. */
  readonly mayRepeat: () => boolean;
  /** Called with the reason for a further run. */
  readonly onRepeat: (line: string) => void;
}

/**
 * The run that decides the result. The order ensures that a later pass cannot hide a finding:
 * 1. A run with a violation.
 * 2. An inconclusive run with an overlap that has no excuse, such as a busy machine.
 * 3. An inconclusive run in which a holder lost its lock, and only luck kept a second holder out.
 * 4. The latest run.
 */
const decisiveRun = (runs: Runs): RunResult =>
  runs.find(({ verdict }) => verdict === 'violated') ??
  runs.find(hasOpenOverlap) ??
  runs.find(isLostLock) ??
  (runs.at(-1) as RunResult);

/** `makeRun` gets the number of the try, from 1, and the factor for the test's own times. */
export const repeatUntilAnswered = async (
  makeRun: (number: number, stretch: number) => Promise<RunResult>,
  { retries, stretchAfter, mayRepeat, onRepeat }: RepeatOptions,
): Promise<RunResult> => {
  const tryAfter = async (earlier: readonly RunResult[]): Promise<RunResult> => {
    const stretch = stretchAfter(earlier.filter(({ longestStall }) => longestStall).length);
    return { ...(await makeRun(earlier.length + 1, stretch)), ...(stretch > 1 && { stretch }) };
  };
  let latest = await tryAfter([]);
  let runs: Runs = [latest];
  const needsAnotherRun = (): boolean => {
    if (decisiveRun(runs).verdict !== 'inconclusive') return false;
    // An error, such as a server that does not start, cut the run short.
    if (latest.failure !== undefined) return false;
    // The bug would keep the next try from going on too, and a pass would hide it.
    if (latest.preventedBy !== undefined && isCustomLock(latest)) return false;
    // If nobody could get the lock although its servers were usable, the run has found something,
    // and is not repeated.
    return !stoodStill(latest);
  };
  while (needsAnotherRun() && runs.length <= retries && mayRepeat()) {
    const { scenario, lock } = latest;
    const number = runs.length + 1;
    const reason = isLostLock(decisiveRun(runs))
      ? 'the lock was lost, but no second holder entered'
      : 'the run proved nothing';
    const doubt = decisiveRun(runs)
      .doubts.slice(0, 1)
      .map((text) => ` Reason: ${text}`);
    onRepeat(`${scenario} on ${lock}: ${reason}. Run ${number} of at most ${retries + 1}.${doubt}`);
    latest = await tryAfter(runs);
    runs = [...runs, latest];
  }
  return runs.length === 1 ? latest : combineRuns(runs);
};

const openFindingInWords = (run: RunResult): string | undefined => {
  if (hasOpenOverlap(run)) return 'no run confirmed the overlap';
  return isLostLock(run) ? 'two never met' : undefined;
};

const adviceOnMachine = ({ longestStall }: Partial<RunResult> = {}): string[] =>
  longestStall === undefined
    ? []
    : [
        `In the last try, this machine still held the test up for ${duration(longestStall)}. Use one that has more processor time to spare.`,
      ];

/** The decisive run's result, with a list of all tries and a sentence about them. */
const combineRuns = (runs: Runs): RunResult => {
  const decisive = decisiveRun(runs);
  const tries = runs.map((run) => ({
    seed: run.seed,
    verdict: run.verdict,
    folder: run.folder,
    ...(sawOverlap(run) && { overlapped: true as const }),
    ...(run.stretch && { stretch: run.stretch }),
  }));
  if (decisive.verdict !== 'inconclusive') {
    return { ...decisive, tries, outcome: [...decisive.outcome, earlierRunsInWords(runs)] };
  }
  const openFinding = openFindingInWords(decisive);
  const summary = openFinding
    ? `${openFinding}: ${list(runs.map(({ verdict }) => verdict))}`
    : 'no run proved anything';
  const failures = runs.flatMap(({ failure }, index) =>
    failure === undefined || runs[index] === decisive
      ? []
      : [`Run ${index + 1} failed: ${failure}`],
  );
  return {
    ...decisive,
    tries,
    doubts: [
      ...decisive.doubts,
      `It was run ${runs.length} times, and ${summary}.`,
      ...failures,
      ...adviceOnMachine(runs.at(-1)),
    ],
  };
};

const earlierRunsInWords = (runs: Runs): string =>
  runs.some(isLostLock)
    ? 'In an earlier run the lock was lost too, but no second holder entered.'
    : `Before this run, ${plural(runs.length - 1, 'run')} proved nothing${runs.slice(0, -1).some(sawOverlap) ? ', although holders overlapped' : ''}.`;
