/**
 * Recognises the mistakes by which a job is lost or done twice, from the recorded queries of a
 * trial. The `first` call includes its job, and `held` is the query at which the fault has hit. The
 * `queues` of a profile are the keys and tables in which jobs wait.
 */

import { doneAt, effectOf, lastingWrites, targetOf } from '../../history/call-effects.ts';
import { signatureOf, usesRows } from '../../history/call-queries.ts';
import type { Exchange } from '../../history/traffic.ts';
import { interruptsCall } from '../../model/data.ts';
import { BREACHES } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import { list } from '../../model/phrases.ts';
import { keyFamilyOf } from '../../model/trap.ts';
import { workerOf } from '../../model/workers.ts';
import type { CallMistake, Diagnosis } from './call-mistake.ts';
import { bothCalls, countOfShape, type Interleaving, nameOf, type Race } from './interleaving.ts';
import { queryInWords } from './proof-lines.ts';

const USE_OUTBOX =
  'A commit and an enqueue on another server cannot be atomic. Write the job into an outbox table in the same transaction, and let a worker take it from there. Or let a periodic task enqueue the jobs of unfinished rows.';

/**
 * The shape of the query that is held back at this place. If the place has `followedBy`, its own
 * `shape` is that of an earlier query, by which it is found.
 */
const heldShapeOf = (place: { readonly shape: string; readonly followedBy?: string }): string =>
  place.followedBy ?? place.shape;

const namesQueue = (query: Exchange, { profile }: Interleaving): boolean =>
  [targetOf(query), ...(query.keys ?? []).map((key) => keyFamilyOf({ keys: [key] }))].some(
    (name) => name !== undefined && profile?.queues?.includes(name),
  );

/** The writes among these queries that took effect. That includes a write whose reply was lost. */
const writesOf = (queries: readonly Exchange[], { fault }: Race, { held }: Interleaving) =>
  lastingWrites(queries, fault === 'lost-reply' ? held : undefined);

/** Web was interrupted after it had committed, and before it had enqueued its usual job. */
export const missingJob = (race: Race, calls: Interleaving): CallMistake | undefined => {
  const { first, held, profile, roles = [] } = calls;
  const usuallyEnqueues = profile?.requests.some(
    ({ worker, writes, touches = [] }) =>
      !worker && writes && touches.some((name) => profile.queues?.includes(name)),
  );
  const ofWeb = first.filter(({ by }) => !workerOf(roles, by));
  const writes = writesOf(ofWeb, race, calls);
  const write = writes.findLast(usesRows);
  if (!held || !usuallyEnqueues || !write || writes.some((query) => namesQueue(query, calls))) {
    return undefined;
  }
  return {
    title: 'The job is not enqueued if the request is interrupted after its commit',
    advice: USE_OUTBOX,
    remarks: [[effectOf(write, ofWeb), 'no job follows']],
  };
};

/** The wording if the write that web has repeated is the one that enqueues the job. */
export const doubledJob = (held: Exchange, calls: Interleaving): Partial<CallMistake> =>
  namesQueue(held, calls) && !usesRows(held)
    ? {
        title: 'The job is enqueued twice when a reply is lost, and is done twice',
        advice: BREACHES['data:repeated-job'].advice,
      }
    : {};

/** How often a usual job of this worker makes this write, apart from managing its queue. */
const usualCountOf = (shape: string, worker: string | undefined, { profile }: Interleaving) =>
  profile?.requests.filter(
    (place) =>
      place.worker === worker &&
      place.role !== 'commit' &&
      !place.isQueue &&
      heldShapeOf(place) === shape,
  ).length ?? 0;

/**
 * Finds a write that the workers of the held worker's role have made more often than the trial's
 * jobs should.
 */
export const repeatedJob = (
  race: Race,
  calls: Interleaving,
  held: Exchange,
): Diagnosis | undefined => {
  const { roles = [] } = calls;
  const worker = workerOf(roles, held.by);
  const writes = writesOf(bothCalls(calls), race, calls);
  const enqueues = writes.filter((query) => !workerOf(roles, query.by) && namesQueue(query, calls));
  const jobCount = race.job ? 1 : enqueues.length;
  const ofJobs = writes
    .filter(({ by }) => workerOf(roles, by) === worker)
    .toSorted((query, other) => doneAt(query) - doneAt(other));
  for (const [shape, alike] of grouped(ofJobs, (write) => write.shape)) {
    const expected = jobCount * usualCountOf(shape, worker, calls);
    const repeat = alike.at(-1);
    if (!repeat || expected === 0 || alike.length <= expected) continue;
    return {
      name: 'data:repeated-job',
      happened: `${happenedTo(race, calls, held)}, and a job ran again.`,
      remarks: [
        ...alike.map((write) => [write, ''] as const),
        [
          repeat,
          jobCount === 1 ? 'the same write again' : `${alike.length} times for ${jobCount} jobs`,
          'write',
        ],
      ],
    };
  }
  return undefined;
};

const happenedTo = ({ fault }: Race, calls: Interleaving, held: Exchange): string => {
  const worker = nameOf(held.by, calls);
  const query = queryInWords(held);
  if (fault === 'kill') return `${worker} was killed in a job, before ${query}`;
  if (fault === 'deploy') return `${worker} got SIGTERM in a job, at ${query}`;
  return fault === 'lost-reply'
    ? `The reply to ${worker}'s ${query} was lost in a job`
    : `${worker} was delayed in a job, at ${query}`;
};

const lostJobWording = ({ fault }: Race): Pick<CallMistake, 'title' | 'advice'> => {
  if (fault === 'kill') return {};
  return fault === 'deploy'
    ? {
        title: 'A job is lost when a deploy stops its worker',
        advice:
          'On SIGTERM, stop fetching jobs and finish the current one before closing any connection. Acknowledge a job only if its work is done.',
      }
    : {
        title: 'A job is given up when a query fails',
        advice:
          'Let the queue retry a job that has failed, and make the job idempotent, since the failed query may have taken effect.',
      };
};

/** The bug of a trial in which a fault has hit a worker, and no second call was made. */
export const jobDiagnosisOf = (race: Race, calls: Interleaving, held: Exchange): Diagnosis => {
  const { first, profile, roles = [] } = calls;
  const faultInWords = happenedTo(race, calls, held);
  const worker = workerOf(roles, held.by);
  const ofJob = first.filter(({ by }) => workerOf(roles, by) === worker);
  const writes = writesOf(ofJob, race, calls);
  const { storedIn, doneAfter } = race.job ?? {};
  if (!interruptsCall(race.fault)) {
    const title = 'A delayed job breaks the data';
    return { name: 'data:slow-call', happened: `${faultInWords}, and then went on.`, title };
  }
  if (storedIn) {
    return {
      name: 'data:lost-job',
      happened: `${faultInWords}, and no worker finished that job within --job-deadline.`,
      title: 'An interrupted job is not done again in time',
      advice: `The job may still be stored in ${list(storedIn)}. Requeue the jobs of dead workers, or shorten the timeout after which your queue does that.`,
    };
  }
  const signatures = writes.map(signatureOf);
  const lacksUsualWrite = profile?.requests.some(
    (place) =>
      place.worker === worker &&
      place.writes &&
      place.role !== 'commit' &&
      !place.isQueue &&
      countOfShape(signatures, heldShapeOf(place)) === 0,
  );
  // `doneAfter` is set if the job was acknowledged. After a kill, only a second try can have done
  // that.
  const wasTriedAgain = race.fault === 'kill' && doneAfter !== undefined;
  if (lacksUsualWrite && !wasTriedAgain) {
    const fetch = ofJob.findLast((query) => query.listens && doneAt(query) < held.at);
    return {
      name: 'data:lost-job',
      happened: `${faultInWords}, and no worker finished that job.`,
      ...lostJobWording(race),
      ...(fetch &&
        race.fault === 'kill' && { remarks: [[fetch, 'takes the job off the queue', 'write']] }),
    };
  }
  return {
    name: 'data:half-done',
    happened: `${faultInWords}.`,
    title: 'An interrupted job leaves its work half done',
    advice:
      'Make the writes of a job in one transaction, and mark it as done only with its last write, so that a second try finishes it. If your application repairs this by itself later, give it more time with --settle.',
  };
};
