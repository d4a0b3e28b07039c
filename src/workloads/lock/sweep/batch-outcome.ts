/** Reads from the run of several trials which of them were judged, and which broke the lock. */

import { join } from 'node:path';
import { HistoryReader } from '../../../history/read-history.ts';
import type { Milestone } from '../../../model/event.ts';
import type { RunResult } from '../../../model/verdict.ts';
import type { PlannedTrial } from '../../../search/planned-trial.ts';
import type { BatchOutcome, Suspicion } from '../../../search/search.ts';
import type { RunFindings } from '../../../search/until-find.ts';
import { CAUSES, firstFindingOf, type HuntCause, huntCauseOf, idOf } from '../hunt/cause.ts';
import { hitsServers } from './trial-story.ts';

export interface LockSuspicion extends Suspicion<PlannedTrial> {
  readonly cause: HuntCause;
  /** The trials up to the one in which it showed. Empty if it showed in the warm-up. */
  readonly trials: readonly PlannedTrial[];
}

interface LockBatchOutcome extends BatchOutcome<PlannedTrial, LockSuspicion> {
  /** The lock worked without a fault, so the first trial began. */
  readonly isWarm: boolean;
}

/**
 * Every breach. Where no server shows the lock's keys, a failure that no fault of a trial can
 * explain.
 */
export const causesIn = (
  result: RunFindings,
  trials: readonly PlannedTrial[],
  isStuck: boolean,
): HuntCause[] => {
  const breaches = CAUSES.filter((cause) => cause.breach && firstFindingOf(cause, result));
  const other = huntCauseOf(result, 'own');
  if (breaches.length > 0 || !other || trials.some(hitsServers)) return breaches;
  return (other.dependsOnTime ? other.isStandstill && isStuck : true) ? [other] : [];
};

export const outcomeOfBatch = async (
  result: RunResult,
  trials: readonly PlannedTrial[],
): Promise<LockBatchOutcome> => {
  const firstLines = new Map<string, number>();
  const ends = new Map<string, Milestone['what']>();
  /**
   * How often each trial began its phase. It begins again, at an earlier request, if its own does
   * not come.
   */
  const starts = new Map<string, number>();
  const probed = new Set<string>();
  const faultLines: number[] = [];
  await new HistoryReader(join(result.folder, 'history.jsonl')).read((event, line) => {
    if (event.type === 'fault' && event.phase === 'inject') faultLines.push(line);
    if (event.type !== 'milestone') return;
    if (event.what === 'triggered') firstLines.set(event.step, line);
    if (event.what === 'entered-phase') starts.set(event.step, (starts.get(event.step) ?? 0) + 1);
    if (event.what === 'probing') probed.add(event.step);
    ends.set(event.step, event.what);
  });
  const reached = trials.filter(({ name }) => firstLines.has(name));
  const suspicions = causesIn(result, trials, [...ends.values()].includes('stuck')).map((cause) => {
    const proof = firstFindingOf(cause, result)?.lines ?? [];
    const lastLine = Math.max(0, ...proof);
    // A bug may show only when the next trial has begun. It still belongs to the latest fault, if
    // that is in its proof.
    const latestFault = faultLines.findLast((line) => line <= lastLine);
    const blamedLine = proof.find((line) => line === latestFault) ?? lastLine;
    const begunBy = (line: number): PlannedTrial[] =>
      reached.filter(({ name }) => (firstLines.get(name) ?? 0) <= line);
    return {
      bug: idOf(cause),
      cause,
      trials: begunBy(lastLine),
      blamed: begunBy(blamedLine).at(-1),
    };
  });
  const endedAs = (what: Milestone['what']): PlannedTrial[] =>
    reached.filter(({ name }) => ends.get(name) === what);
  const ended = [...endedAs('settled'), ...(suspicions.length > 0 ? endedAs('stuck') : [])];
  const absent = [...endedAs('missed'), ...ended.filter(({ name }) => (starts.get(name) ?? 0) > 1)];
  const judged = ended.filter(
    (trial) => !absent.includes(trial) && (starts.has(trial.name) || probed.has(trial.name)),
  );
  // A run that was ended for its bug has not failed in the next trial.
  const candidates = suspicions.length > 0 && reached.length > 0 ? reached : trials;
  const failed = candidates.find((trial) => !judged.includes(trial) && !absent.includes(trial));
  const isWarm = reached.length > 0;
  const unreached = trials.filter((trial) => !reached.includes(trial) && trial !== failed);
  return { isWarm, judged, absent, failed: failed ? [failed] : [], unreached, suspicions };
};
