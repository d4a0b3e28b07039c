/**
 * Concludes from an application's preflight what its work is like, so that the right scenarios can
 * be run. It answers four questions: Does the work consist of jobs, each of which should be done
 * once? Which queries lead up to it? Does an instance wait for its turn on the servers? And which
 * SQL statement belongs to the work, so that a scenario can make that fail?
 */

import { type Entry, releaseOf } from '../../../history/entries.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { ApplicationTraits } from '../../../model/application.ts';
import { JOB } from '../../../model/delivery.ts';
import { UsageError } from '../../../model/errors.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { exactKeysOf, hasPhases } from '../../../model/found-lock.ts';
import { hasPlaceholder } from '../../../model/placeholder.ts';
import { timeIn } from '../../../model/service.ts';
import type { FoundLock } from '../../../model/stored/found-lock.ts';
import { BUSY_DELAY, OUTPUT_DELAY, ROUND_TRIP } from '../../../model/tolerances.ts';
import type { ExperimentResults } from './conclusions.ts';
import { wordOfLock } from './key-guards-work.ts';
import type { ServiceContext } from './watch-service.ts';

/**
 * How many of the last queries before the work are kept. Each costs one run, which delays that
 * query.
 */
const LONGEST_APPROACH = { once: 8, periodic: 4 };

/**
 * Whether some key was worked on twice, which a job should not be. Work on a key does not count
 * after an experiment has detained a holder of it (`kept`), since that may have caused the
 * repetition.
 */
const hasRecurringKeys = ({ work }: RunState, events: readonly HistoryEvent[]): boolean => {
  const kept = events.filter((event) => event.type === 'kept');
  const undisturbed = work.attempts.filter(
    ({ key, began }) => !kept.some((hold) => hold.key === key && hold.at < began.at),
  );
  return new Set(undisturbed.map(({ key }) => key)).size < undisturbed.length;
};

/**
 * The last queries that an instance sent before its first work. For a periodic job they count from
 * when its timer fires, and for a command from its latest start (`rerun`). Each is given as the
 * `count`-th query of its shape.
 */
const approachOf = (
  {
    work: {
      attempts: [first],
    },
    traffic,
  }: RunState,
  events: readonly HistoryEvent[],
  isPeriodic: boolean,
): NonNullable<ApplicationTraits['approach']> => {
  if (!first) return [];
  const { instance, began } = first;
  const startedAt =
    events.findLast(
      ({ type, writer, at }) => type === 'rerun' && writer === instance && at < began.at,
    )?.at ?? 0;
  // The timer is assumed to have fired at most BUSY_DELAY before the work. Only queries about a
  // lock count, and those of a protocol that the proxy cannot read (`burst`).
  const shapes = traffic
    .sentBy(instance, isPeriodic ? began.at - BUSY_DELAY : startedAt, began.at)
    .flatMap(({ topic, shape }) => (topic === 'lock' || topic === 'burst' ? shape : []));
  return shapes
    .map((shape, index) => ({
      shape,
      count: shapes.slice(0, index + 1).filter((other) => other === shape).length,
    }))
    .slice(-LONGEST_APPROACH[isPeriodic ? 'periodic' : 'once']);
};

/**
 * Finds a statement that belongs to the work: one on another table than the lock's, which the
 * holder sent both of the last two times that it had the lock.
 */
const workStatementOf = (
  lock: FoundLock,
  { entries, traffic }: RunState,
  events: readonly HistoryEvent[],
): string | undefined => {
  // `errors` lists the errors that the test could answer this query with.
  const failableShapes = new Set(
    events.flatMap((event) =>
      event.type === 'request' && event.errors?.includes('statement-timeout') ? event.shape : [],
    ),
  );
  const statementsUnder = ({ owner = '', key, created, ended, to }: Entry): string[] =>
    traffic
      .sentBy(owner, created.earliestAt, ended?.earliestAt ?? to)
      .flatMap(({ shape, changes }) => {
        if (!failableShapes.has(shape)) return [];
        const isAboutLock =
          changes.length > 0 || shape.toLowerCase().includes(wordOfLock(key) ?? '');
        return isAboutLock ? [] : shape;
      });
  const [earlier = [], later = []] = entries.all
    .filter((entry) => exactKeysOf(lock).includes(entry.key) && releaseOf(entry))
    .slice(-2)
    .map(statementsUnder);
  return earlier.find((shape) => later.includes(shape));
};

/**
 * Whether some instance has waited for the lock on the servers, as opposed to asking again and
 * again. It then had an entry or an unanswered query there from the previous holder's time until
 * its own.
 */
const waitsOnServer = ({ turns: { held }, entries, traffic }: RunState): boolean =>
  held.some(({ process, key, from }) => {
    const previous = held.findLast((hold) => hold.key === key && hold.from < from);
    if (!previous || previous.process === process) return false;
    const waitingAt = previous.to - ROUND_TRIP;
    const hasPlaceInQueue = entries
      .ofProcess(process, waitingAt)
      .some(({ created, to }) => created.at > previous.from && to > previous.to);
    const isBlocked = traffic
      .lockQueriesOf(process, 0, waitingAt)
      .some(({ reply }) => reply && reply.at > previous.to - OUTPUT_DELAY && reply.at <= from);
    return hasPlaceInQueue || isBlocked;
  });

const waiterTraitsOf = (run: RunState): Partial<ApplicationTraits> => ({
  ...(waitsOnServer(run) && { waitsOnServer: true }),
  ...(new Set(run.turns.held.map(({ key }) => key)).size > 1 && { hasSeveralKeys: true }),
});

const submissionTraitsOf = ({ work }: RunState): Partial<ApplicationTraits> =>
  work.submissions.length > 0 ? { submitsJobs: true } : {};

/** @throws UsageError if the jobs of `--load` cannot be recognised in its work */
export const workTraitsOf = (
  { worksOnce, pace, period, seenLock }: ExperimentResults,
  { bed, options, contract }: ServiceContext,
): Partial<ApplicationTraits> => {
  const { events } = bed;
  const { run } = bed.history.watch;
  const { attempts, submissions } = run.work;
  const hasWorkedOnSubmittedJob = (): boolean =>
    submissions.some(({ job }) => attempts.some(({ key }) => key.includes(job)));
  if (hasPlaceholder(options.load, JOB) && !hasWorkedOnSubmittedJob()) {
    throw new UsageError(
      submissions.length > 0
        ? `--load submitted a number as ${JOB}, but no request to $WORK_URL had that number in its key`
        : `--load never ended with code 0, so it submitted no ${JOB}`,
      {
        hint: 'Put the number into the job, and let the worker request $WORK_URL/NUMBER.',
      },
    );
  }
  const deadline = timeIn('--job-deadline', options.jobDeadline);
  const grace = timeIn('--grace', options.grace);
  const promise = options.delivery;
  // The work consists of jobs if the user says so, if it is done only once, or if no key has
  // recurred.
  const hasJobs =
    promise ||
    submissions.length > 0 ||
    worksOnce ||
    (pace && !contract?.leader && !hasRecurringKeys(run, events));
  // A statement can be tied to the work only if the lock is acquired and released around each piece
  // of work.
  const workStatement =
    seenLock && hasPhases(seenLock.lock) && workStatementOf(seenLock.lock, run, events);
  const jobs = { ...(promise && { promise }), ...(deadline && { deadline }) };
  const isPeriodic = !worksOnce && period !== undefined;
  return {
    ...(hasJobs ? { jobs } : waiterTraitsOf(run)),
    ...submissionTraitsOf(run),
    ...(grace && { grace }),
    ...(workStatement && { workStatement }),
    ...((worksOnce || isPeriodic) && { approach: approachOf(run, events, isPeriodic) }),
  };
};
