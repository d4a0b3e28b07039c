/** Says what was tried of each kind of failover, and sums up the confirmed work and the lock. */

import { type FailoverRun, harmsIn, isPlayed } from '../../judge/recovery/failover-harms.ts';
import { recoveryTimeOf } from '../../judge/recovery/instance-figures.ts';
import { INTERRUPTED_WRITE } from '../../model/data.ts';
import {
  byReportOrder,
  type FailoverCase,
  failoverCaseOf,
  failoverInWords,
  failoverNameOf,
} from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { counts, HARMS } from '../../model/harm.ts';
import { LOST_WRITE } from '../../model/lost-writes.ts';
import { kindNameOf } from '../../model/name-tree.ts';
import { duration } from '../../model/phrases.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import type { RecoveryFacts, UntriedFailover } from '../../model/stored/recovery-facts.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import type { CountedWork } from '../../model/stored/work-count.ts';
import type { SubjectWords } from '../../model/subject.ts';
import { sum } from '../../model/sum.ts';
import { ENDED_EARLY } from '../../model/test-facts.ts';
import { FIRST_LOOK } from '../../model/tolerances.ts';
import type { RunResult } from '../../model/verdict.ts';
import { cellNameOf } from '../outcome/server-names.ts';
import type { CommandRuns } from '../report.ts';
import type { ExplainedProblem, Tried } from './problem.ts';
import { troubleAmong } from './situations.ts';
import { whyEnded, whyOpen, whyUndecided } from './why-open.ts';

export interface TriedFailover extends Tried {
  readonly failover: FailoverCase;
  /** Why it has no answer, in a few words. Its cell has them in the place of `text`. */
  readonly why?: string | undefined;
}

type Outcome = Pick<TriedFailover, 'result' | 'text' | 'why'>;

export const WORKS_AGAIN = 'works again after';

/** One unit and one decimal, so that the times of a column can be compared at a glance. */
const timeInWords = (millis: number): string =>
  `${Math.max(0.1, millis / 1_000).toFixed(millis < 9_950 ? 1 : 0)} s`;

const outcomeOf = (run: FailoverRun, test: TestFacts | undefined): Outcome => {
  const [worst] = harmsIn(run, test?.recovery);
  return worst && counts(worst.harm)
    ? { result: 'troubled', text: HARMS[worst.harm].word, why: whyOpen(worst, test?.isOutOfTime) }
    : { result: 'passed', text: timeInWords(recoveryTimeOf(run.recovery.instances)) };
};

/** The user has asked for it, so it keeps its cell although it is no longer planned. */
export const wasGivenUp = ({ reason }: UntriedFailover): boolean =>
  reason === 'failed' || reason === 'out-of-time';

/** The number of cells that a sentence such as "in 2 of 12 failovers" refers to. */
export const failoverCountOf = (runs: readonly RunResult[], facts: RecoveryFacts | undefined) =>
  Math.max(
    runs.filter(isPlayed).length,
    (facts?.planned.length ?? 0) + (facts?.untried.filter(wasGivenUp).length ?? 0),
  );

/** The line that the test prints as soon as a failover has its result. Undefined without one. */
export const failoverInProgress = (
  run: RunResult,
  { done, total }: { readonly done: number; readonly total: number },
): string | undefined => {
  if (!isPlayed(run)) return undefined;
  const { result, text, why } = outcomeOf(run, undefined);
  const outcome = result === 'passed' ? `${WORKS_AGAIN} ${text}` : text;
  return `Failover ${done} of ${total}, ${cellNameOf(run.recovery, [run])}: ${outcome}${why ? ` (${why})` : ''}`;
};

/** @param failover as in `the primary is demoted` */
export const lateInProgress = (failover: string, instances: string): string =>
  `Early result when ${failover}: ${instances} had not recovered after ${duration(FIRST_LOOK)}. The test keeps waiting, so this may still change.`;

/** One for each failover that was planned or played. */
export const failoversOf = (
  { runs: all, test, failure }: CommandRuns,
  problems: readonly ExplainedProblem[],
): TriedFailover[] => {
  const played = all.filter(isPlayed).map(({ recovery }) => failoverNameOf(recovery));
  const names = [...new Set([...(test?.recovery?.planned ?? []), ...played])];
  const isCutShort = failure !== undefined || test?.isOutOfTime || test?.endedBy !== undefined;
  const whyNoRun = isCutShort ? whyEnded(test?.isOutOfTime) : 'not started';
  return names
    .map(failoverCaseOf)
    .sort(byReportOrder)
    .map((failover) => {
      const name = kindNameOf(failover);
      const runs = all.filter(({ recovery }) => recovery && kindNameOf(recovery) === name);
      const run = runs.find(isPlayed);
      const text = runs[0]?.failure ?? runs[0]?.recovery?.text;
      const why = runs[0] ? whyUndecided(runs[0]) : whyNoRun;
      const unplayed: Outcome =
        isCutShort || text === undefined
          ? { result: 'cut-short', text: ENDED_EARLY, why }
          : { result: 'untested', text, why };
      const own = problems.filter(({ sightings }) => sightings.some(({ where }) => where === name));
      return {
        name,
        failover,
        question: failoverInWords(runs[0]?.recovery ?? failover),
        ...(run ? outcomeOf(run, test) : unplayed),
        problems: own.map(({ id }) => id),
        runs,
      };
    });
};

const untested = (text: string): Outcome => ({ result: 'untested', text });

const MOST_NAMED_TABLES = 3;

/** A measure of all requests speaks for the run. Without one, each request has its own. */
const figuresOf = (work: CountedWork): { confirmed: number; stored: number }[] => {
  const ofAll = work.measures.find(({ of }) => !of);
  const ofEach = [...grouped(work.measures, ({ of }) => of?.request).values()];
  return (ofAll ? [ofAll] : ofEach.map(([first]) => first)).map(({ of = work, stored }) => ({
    confirmed: of.confirmed,
    stored,
  }));
};

const workOf = (runs: readonly FailoverRun[], { data, recovery: facts }: TestFacts): Outcome => {
  const works = runs.flatMap(({ recovery }) => recovery.work ?? []);
  const counted = works.filter((work) => work.kind === 'counted');
  if (counted.length === 0) {
    const { held = 0, trials, forgottenKeys } = data?.faults[LOST_WRITE] ?? {};
    if (held > 0 && held === trials) {
      const text = forgottenKeys ? 'only keys in Redis are lost' : 'none is lost';
      return { result: 'passed', text: `${text} if the replica lags` };
    }
    const [uncounted] = works.filter((work) => work.kind === 'uncounted');
    const interrupted = data?.faults[INTERRUPTED_WRITE];
    if (!uncounted && data?.serial && interrupted?.held && interrupted.held === interrupted.trials)
      return { result: 'passed', text: 'stored once if a write is interrupted' };
    return untested(uncounted ? `not counted, since ${uncounted.why}` : 'not counted');
  }
  const names = [
    ...new Set(counted.flatMap(({ tables, measures }) => tables ?? measures[0]?.name ?? [])),
  ].sort();
  const where = names.length > MOST_NAMED_TABLES ? `${names.length} tables` : names.join(', ');
  const figures = counted.flatMap(figuresOf);
  const confirmed = sum(figures.map((figure) => figure.confirmed));
  const stored = sum(figures.map((figure) => figure.stored));
  const total = failoverCountOf(runs, facts);
  const scope =
    counted.length < total
      ? `, counted in ${counted.length} of ${total} failovers`
      : ` in ${where}`;
  return { result: 'passed', text: `${confirmed} confirmed, ${stored} stored${scope}` };
};

/** Only a replica that lags can lose a lock, so the other failovers earn it no check mark. */
const lockOf = (row: Tried | undefined, { data }: TestFacts, subject: SubjectWords): Outcome => {
  if (!subject.hasLock && data?.showsNoLock) return untested('not tested: the test saw no lock');
  const { held = 0, warned = 0, trials, skipped } = data?.faults['failover'] ?? {};
  if (held > 0 && held === trials) {
    return warned > 0
      ? { result: 'passed', text: 'the result differs after its loss' }
      : { result: 'passed', text: 'the data survives its loss' };
  }
  if (row?.result === 'passed' && row.runs.length > 0) return { result: 'passed', text: row.text };
  const hasReason = row && row.result !== 'passed' && row.result !== 'troubled';
  const why = skipped ?? (hasReason ? row.text : undefined);
  return untested(why === undefined ? 'not tested' : `not tested: ${why}`);
};

/**
 * The rows below the failovers. For a service, they stand for the situation `failover` too.
 * @param row that of the situation `failover`
 */
export const topicsOf = (
  { runs: all, test }: CommandRuns,
  row: Tried | undefined,
  { subject, problems }: { subject: SubjectWords; problems: readonly ExplainedProblem[] },
): Tried[] => {
  if (!test || test.isRacesOnly) return [];
  const runs = all.filter(isPlayed);
  const hasWork = runs.some(({ recovery }) => recovery.work);
  const isOfService = subject.noun === 'service' || test.data !== undefined;
  const asksForFailovers = !whyLeftOut('failover', test) || !whyLeftOut('recovery', test);
  const topicOf = (name: 'work' | 'lock', question: string, otherwise: Outcome): Tried => {
    const own = problems.filter(({ topic }) => topic === name);
    const { result, text } = troubleAmong(own) ?? otherwise;
    const ids = own.map(({ id }) => id);
    return { name, question, result, text, problems: ids, runs: [] };
  };
  const work = topicOf('work', 'confirmed work', workOf(runs, test));
  if (!isOfService) return hasWork ? [work] : [];
  return asksForFailovers ? [work, topicOf('lock', 'the lock', lockOf(row, test, subject))] : [];
};
