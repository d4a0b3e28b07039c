/**
 * Checks that a failover has really tested the lock of scheduled work, which is due once in each
 * period. The scenario cuts replication, lets one instance take the period's lock, and promotes a
 * replica that lacks that lock. The work could then run twice, but only if another instance asks
 * the new primary within the same period. If none does, the run is inconclusive.
 */
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { lateTimerOf } from '../../../model/period.ts';
import { millisToNanos } from '../../../model/time.ts';
import { BUSY_DELAY } from '../../../model/tolerances.ts';
import { requiredFaultsOf } from './coverage-rule.ts';

/** The number of queries that one acquire may take, such as BEGIN, UPDATE and COMMIT. */
const QUERIES_OF_ACQUIRE = 3;

export const isFailoverUntested = (periods: RunPeriods, run: RunState): boolean => {
  const { controlLines, holds, grants, traffic, subject } = run;
  const cut = requiredFaultsOf(run).find(({ kind }) => effectsOf(kind).cutsReplication);
  const job = cut && holds.all.find(({ enterLine }) => enterLine > cut.injectLine);
  const promotion = controlLines.of('milestone').find(({ what }) => what === 'promoted');
  if (!job || !promotion || promotion.line < job.enterLine) return false;
  const period = periods.numberAt(job.enterAt);
  // A self-driven program reports no refusals, so its attempts are read from its queries. But it
  // also sends queries as it starts. To leave those out, a query counts only right after the middle
  // of the period, when the test lets one instance's timer fire.
  const dueAt = periods.startOf(period) + millisToNanos(lateTimerOf(periods.period));
  const acquireShapes = traffic
    .lockQueriesOf(processOf(job.contender), 0, job.enterAt)
    .slice(-QUERIES_OF_ACQUIRE)
    .map(({ shape }) => shape);
  const queries = (subject.isSelfDriven ? traffic.all : [])
    .filter(({ at }) => at >= dueAt && at < dueAt + BUSY_DELAY)
    .filter(({ shape }) => acquireShapes.length === 0 || acquireShapes.includes(shape));
  const askedAt = [
    ...holds.all.map(({ enterAt }) => enterAt),
    ...grants.acquires.flatMap(({ outcome }) => (outcome.type === 'fail' ? outcome.at : [])),
    ...queries.map(({ at }) => at),
  ];
  return !askedAt.some((at) => at > promotion.at && periods.numberAt(at) === period);
};
