/**
 * Decides whether a run has really tested the lock of scheduled work, which is due once in each
 * period. A second instance of the scheduler must have asked for work that another had begun, and
 * every required fault must have met such work.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { plural } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import {
  type CoverageGap,
  type CoverageRule,
  type FaultOutcome,
  faultCoverageOf,
  hasCheckFailed,
} from './coverage-rule.ts';
import { isFailoverUntested } from './lost-period.ts';

/**
 * Counts the periods in which one instance began the work, and a second one wanted it too. That
 * instance either entered as well, or was refused. The refusals of a self-driven program are
 * unknown, so any query that it sends to the servers counts as wanting the work.
 */
export const contendedPeriodsIn = (periods: RunPeriods, run: RunState): number => {
  const { holds, grants, traffic, subject } = run;
  const askers = new Map<number, Set<string>>();
  for (const { contender, enterAt } of holds.all) {
    askers.getOrInsert(periods.numberAt(enterAt), new Set()).add(processOf(contender));
  }
  const add = (asker: string, at: Nanos) => askers.get(periods.numberAt(at))?.add(processOf(asker));
  for (const { outcome } of grants.acquires) {
    if (outcome.type === 'fail') add(outcome.writer, outcome.at);
  }
  for (const { by, at } of subject.isSelfDriven ? traffic.all : []) add(by, at);
  return [...askers.values()].filter(({ size }) => size > 1).length;
};

/**
 * The earliest time at which the job of the period around `at` can have begun. The timer of a
 * user's application need not follow the calendar, so its period may have begun a whole period
 * earlier. That timer also stands still while a fault holds its instance back.
 */
const scheduledSince = (at: Nanos, periods: RunPeriods, { subject, faults }: RunState): Nanos => {
  const start = periods.startOf(periods.numberAt(at));
  if (subject.kind !== 'measured-application') return start;
  const holdUp = faults.all.find(
    ({ kind, injectAt, healAt }) => effectsOf(kind).stallsHolder && injectAt <= at && at < healAt,
  );
  return Math.min(start, (holdUp?.injectAt ?? at) - millisToNanos(periods.period.length));
};

/**
 * Whether no server answered any instance after a fault that loses keys, so that none could repeat
 * the job. An application's delayed query may die with its server, and its paused timer may skip
 * the period.
 */
const lacksRival = ({ kind, provedAt }: FaultSpan, run: RunState): boolean => {
  const { begin, subject, traffic, servers } = run;
  if (subject.kind !== 'measured-application' || !effectsOf(kind).losesKeys) return false;
  const queries = begin.contenders.flatMap((instance) => traffic.sentBy(instance, 0, NEVER));
  return !queries.some(
    ({ reply }) => reply && !reply.error && reply.at > (servers.promotion?.at ?? provedAt),
  );
};

/** A fault meets a job that begins while it acts, or that began earlier in the same period. */
const faultOnJob = (fault: FaultSpan, periods: RunPeriods, run: RunState): FaultOutcome => {
  const { words, kind, injectAt, healAt } = fault;
  const from = scheduledSince(injectAt, periods, run);
  if (!run.holds.all.some(({ enterAt }) => enterAt >= from && enterAt < healAt)) {
    return { met: false, gap: `"${words}" came in a period without work.` };
  }
  // The test may see a killed instance abandon its work before it sees the death.
  const wasKilled = ({ end, abandoned }: Hold): boolean =>
    end === 'death' || abandoned === 'killed';
  if (effectsOf(kind).killsContender && !run.holds.all.some(wasKilled)) {
    return {
      met: true,
      gap: `"${words}" came while no instance was working: is the work too short?`,
    };
  }
  return lacksRival(fault, run)
    ? { met: true, gap: `No instance was answered after "${words}", so none could repeat the job.` }
    : { met: true };
};

export const periodCoverage =
  (periods: RunPeriods): CoverageRule =>
  (run, before) => {
    const { subject, holds, grants } = run;
    const faults = faultCoverageOf(run, 'a job', (fault) => faultOnJob(fault, periods, run));
    const contended = contendedPeriodsIn(periods, run);
    // A lock that has failed needs no further proof that it was tested.
    const needsRival = !hasCheckFailed(before, 'liveness') && !hasCheckFailed(before, 'once-per');
    const gaps: CoverageGap[] = [];
    if (!holds.all.some(({ end }) => end === 'exit')) {
      gaps.push('No job was finished, so nothing was tested.');
    } else if (needsRival && contended === 0) {
      gaps.push(
        'No second instance was seen to ask for work that had begun, so nothing was tested. Check that every instance has the timer.',
      );
    }
    if (needsRival && isFailoverUntested(periods, run)) {
      gaps.push(
        'The period ended before an instance asked the new primary for its work, so the failover tested nothing. Give --once-per a longer period, and delay your timer by TIMER_OFFSET_MS.',
      );
    }
    return {
      faults,
      measured: {
        what: 'periods in which a second instance asked',
        value: `${contended}, with ${plural(holds.all.length, 'job')}`,
      },
      values: {
        grants: holds.all.length,
        attempts: subject.isSelfDriven ? null : grants.acquires.length,
        contended,
      },
      gaps: [...gaps, ...faults.gaps, ...faults.neverInjected],
    };
  };
