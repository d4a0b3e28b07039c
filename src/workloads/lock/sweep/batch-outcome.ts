/**
 * Reads from the history of a finished run what became of each of its trials, and which trial is to
 * blame for each failure of the lock.
 *
 * Each trial writes milestones into the history. It is `triggered`, enters its phase, and ends as
 * `settled` if the lock works again, as `stuck` if it does not, or as `missed` if its query never
 * came.
 */

import { HistoryReader } from '../../../history/read-history.ts';
import { ROLL_CALL_BREACHES } from '../../../model/failures.ts';
import type { QuestionId } from '../../../model/question.ts';
import type { Milestone } from '../../../model/stored/conductor-lines.ts';
import type { RunResult } from '../../../model/verdict.ts';
import { hasRepeatedStall } from '../../../run/conductor/repeated-stall.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import type { BatchOutcome, Suspicion } from '../../../search/search.ts';
import type { RunFindings } from '../../../search/until-find.ts';
import { realHistoryOf } from '../../../testbed/privacy/private-folders.ts';
import { CAUSES, firstFindingOf, type HuntCause, huntCauseOf, idOf } from '../hunt/cause.ts';
import { hitsServers } from './trial-story.ts';

export interface LockSuspicion extends Suspicion<PlannedTrial> {
  readonly cause: HuntCause;
  /** Set if a known bug is to be proved for this situation too. */
  readonly subject?: QuestionId;
  /**
   * The trials up to the one in which the bug showed. Empty if it showed in the warm-up, which
   * comes before them and has no fault.
   */
  readonly trials: readonly PlannedTrial[];
  /** The later trials, up to the last one that shows the same breach. */
  readonly hidden?: readonly PlannedTrial[];
}

interface LockBatchOutcome extends BatchOutcome<PlannedTrial, LockSuspicion> {
  /** The lock worked without a fault, so the first trial began. */
  readonly isWarm: boolean;
}

/**
 * The causes of failure that count as suspected bugs.
 * @param isStuck a trial has ended with a lock that did not work again
 */
export const causesIn = (
  result: RunFindings,
  trials: readonly PlannedTrial[],
  isStuck: boolean,
): HuntCause[] => {
  const breaches = CAUSES.filter((cause) => cause.breach && firstFindingOf(cause, result));
  // `own` leaves out failures that the correct built-in lock of the same kind has too.
  const symptom = huntCauseOf(result, 'own');
  if (breaches.length > 0) return breaches;
  // No breach was proved, as happens where no server shows the lock's keys. A mere symptom does not
  // count after a fault on the servers, which can cause one even in a correct lock.
  if (!symptom || trials.some(hitsServers)) return [];
  // A busy machine can cause a symptom that depends on time. Of those, only a standstill counts,
  // and only if the lock stayed stuck.
  const isCredible = !symptom.dependsOnTime || (symptom.isStandstill && isStuck);
  return isCredible ? [symptom] : [];
};

export const outcomeOfBatch = async (
  result: RunResult,
  trials: readonly PlannedTrial[],
  history = realHistoryOf(result.folder),
): Promise<LockBatchOutcome> => {
  const firstLineByTrial = new Map<string, number>();
  const lastMilestoneByTrial = new Map<string, Milestone['what']>();
  /**
   * How often each trial began its phase. It begins again, at an earlier query, if its own does not
   * come.
   */
  const phaseStartsByTrial = new Map<string, number>();
  /** The trials that ran a probe, which may enter no phase. */
  const probed = new Set<string>();
  const faultLines: number[] = [];
  await new HistoryReader(history).read((event, line) => {
    if (event.type === 'fault' && event.phase === 'inject') faultLines.push(line);
    if (event.type !== 'milestone') return;
    if (event.what === 'triggered') firstLineByTrial.set(event.step, line);
    if (event.what === 'entered-phase')
      phaseStartsByTrial.set(event.step, (phaseStartsByTrial.get(event.step) ?? 0) + 1);
    if (event.what === 'probing') probed.add(event.step);
    lastMilestoneByTrial.set(event.step, event.what);
  });
  const reached = trials.filter(({ name }) => firstLineByTrial.has(name));
  const suspicions = causesIn(
    result,
    trials,
    [...lastMilestoneByTrial.values()].includes('stuck'),
  ).map((cause) => {
    // The numbers of the lines that prove the bug.
    const { lines: proofLines = [], breach } = firstFindingOf(cause, result) ?? {};
    const lastLine = Math.max(0, ...proofLines);
    // A bug may show only when the next trial has begun. It still belongs to the latest fault, if
    // that is in its proof.
    const latestFaultLine = faultLines.findLast((line) => line <= lastLine);
    // A hung instance is the exception. It shows only in the roll call at the end of the run, so
    // the first fault in its proof is blamed.
    const isBlamedFaultLine = (line: number): boolean =>
      cause.breach && ROLL_CALL_BREACHES.includes(cause.breach)
        ? faultLines.includes(line)
        : line === latestFaultLine;
    const blamedLine = proofLines.find(isBlamedFaultLine) ?? lastLine;
    const begunBy = (line: number): PlannedTrial[] =>
      reached.filter(({ name }) => (firstLineByTrial.get(name) ?? 0) <= line);
    return {
      bug: idOf(cause),
      cause,
      trials: begunBy(lastLine),
      hidden: begunBy(breach?.recursUntil ?? 0).slice(begunBy(lastLine).length),
      blamed: begunBy(blamedLine).at(-1),
    };
  });
  const endedAs = (what: Milestone['what']): PlannedTrial[] =>
    reached.filter(({ name }) => lastMilestoneByTrial.get(name) === what);
  // A stuck trial has an answer only if a suspected or a known bug accounts for it.
  const stuck = suspicions.length > 0 ? endedAs('stuck') : [];
  // If the lock stalls through a bug that another run has already proved, the run is ended early.
  // Its last trial then counts as ended.
  const stalledByKnownBug = hasRepeatedStall(result) ? reached.slice(-1) : [];
  const ended = [...new Set([...endedAs('settled'), ...stuck, ...stalledByKnownBug])];
  // A trial does not apply if its query never came, even if it then went on with an earlier one.
  const absent = [
    ...endedAs('missed'),
    ...ended.filter(({ name }) => (phaseStartsByTrial.get(name) ?? 0) > 1),
  ];
  const judged = ended.filter(
    (trial) =>
      !absent.includes(trial) && (phaseStartsByTrial.has(trial.name) || probed.has(trial.name)),
  );
  // The first trial without an answer counts as a failed try. But a run with a bug is ended on
  // purpose, so then a trial that never began has not failed.
  const wasEndedByBug = suspicions.length > 0 || stalledByKnownBug.length > 0;
  const trialsThatMayHaveFailed = wasEndedByBug && reached.length > 0 ? reached : trials;
  const failed = trialsThatMayHaveFailed.find(
    (trial) => !judged.includes(trial) && !absent.includes(trial),
  );
  const isWarm = reached.length > 0;
  const unreached = trials.filter((trial) => !reached.includes(trial) && trial !== failed);
  return { isWarm, judged, absent, failed: failed ? [failed] : [], unreached, suspicions };
};
