/**
 * Finds out whether the user's logs are one-sided, which means that they could not have shown a
 * violation. For example, they have only one worker, or no two workers ever took the same lock.
 * Such logs earn no pass, and the sentences here tell the user what to add.
 */

import { EVER } from '../../model/period.ts';
import { list } from '../../model/phrases.ts';
import { writerOf } from '../files/log-files.ts';
import { ADDED } from '../formats/log-record.ts';
import type { JudgedLogs } from '../overlaps/judge-logs.ts';
import { judgesKnownProgram } from '../reading/entries.ts';
import type { LogReading } from '../reading/log-reading.ts';
import { isThreadName, namesProcess } from '../reading/workers.ts';

const isOfKnownProgram = ({ wording }: LogReading): boolean => judgesKnownProgram(wording);

const whoOptionOf = ({ wording }: LogReading): string | undefined => wording.asked.who;

/** Whether the user's options, such as `--key`, have found the names of the locks in the lines. */
const hasNamesFromUser = ({ fieldMaps }: LogReading): boolean =>
  fieldMaps.some(({ key: keyField }) => keyField === ADDED.asked.key);

/** Whether one of the fields that identify a worker differs between processes, as `pid` does. */
const hasProcessField = ({ fieldMaps }: LogReading): boolean =>
  fieldMaps.some(({ who: workerFields }) => workerFields.some(namesProcess));

/**
 * Whether we can be sure of the locks' names. A name that we have only guessed may really be a
 * token that is new for each hold.
 */
const hasCertainNames = (reading: LogReading): boolean =>
  isOfKnownProgram(reading) || hasNamesFromUser(reading);

/**
 * Whether the workers of a known program may all be threads of one process. That shows nothing: the
 * program is meant to keep processes apart, and a pool gives each run to another thread.
 */
const hasOnlyThreads = ({ logs, workers }: JudgedLogs): boolean =>
  workers.first.every(isThreadName) &&
  logs.every(
    ({ reading }) =>
      isOfKnownProgram(reading) && whoOptionOf(reading) === undefined && !hasProcessField(reading),
  );

/**
 * Whether the logs have the same lines and only one worker. Two workers that log in step cannot be
 * distinguished from a log and its copy.
 */
export const hasOnlyCopies = ({ logs, workers }: JudgedLogs): boolean =>
  workers.count === 1 && logs.some(({ reading }) => reading.hasCopies);

const COPIES_MESSAGE =
  'The same lines stand in several logs, and nothing in them tells the workers apart. One log may be a copy of another: if so, add the logs of the other workers.';

const KEY_ADVICE =
  'If the locks have other names than the report says, say where they are with --key.';

/** Says why no two workers can have competed for a lock. Undefined if they can have. */
const whyNoCompetition = (judged: JudgedLogs): string | undefined => {
  const { finder, workers, keys, logs, haveRivals } = judged;
  if (workers.count === 1) {
    return `${workers.first[0]} is the only worker in these logs, so no overlap can show. Add the logs of the others; or say which field names the worker: --who hostname`;
  }
  if (hasOnlyThreads(judged)) {
    return `${list(workers.first.slice(0, 3))} may be threads of one process. Add the logs of the other processes; or say which field names the worker, with --who.`;
  }
  // `haveRivals` is undefined unless the logs are from a known lock or election, whose losers log
  // too.
  if (haveRivals === false) {
    return `Each lock has the lines of only one worker. Add the logs of the others that wanted it. ${KEY_ADVICE}`;
  }
  // Two workers have held the same lock at some time, so they could have overlapped.
  if (finder.wasShared) return undefined;
  if (keys.first.join() === workers.first.join()) {
    return `The locks have the names of the workers, so no overlap can show. ${KEY_ADVICE}`;
  }
  // No two workers ever took the same lock. That prevents a pass only if we may have misread the
  // locks' names.
  return logs.some(({ reading }) => hasCertainNames(reading))
    ? undefined
    : `No two workers have had the same lock, so no overlap can show. ${KEY_ADVICE}`;
};

/**
 * Whether a log has lines but no lock event. A worker on standby begins no job, so such a log is
 * the only sign of it.
 */
const hasStandby = ({ logs }: JudgedLogs): boolean => {
  const withEvents = new Set(
    logs.flatMap(({ name, matched: eventCount }) => (eventCount > 0 ? writerOf(name) : [])),
  );
  return logs.some(
    ({ name, reading }) => reading.firstLine !== '' && !withEvents.has(writerOf(name)),
  );
};

/**
 * For `--once-per`: says why the logs may lack the starts of other workers, and so may hide a
 * repeat. Undefined if they seem complete.
 */
const whyNoOtherStarts = (judged: JudgedLogs): string | undefined => {
  const { workers, repeats, finder, logs } = judged;
  // A repeat that was found needs no more logs, and a standby shows that other workers are
  // included.
  if (repeats?.count || hasStandby(judged)) return undefined;
  const isAlone = workers.count === 1 || hasOnlyThreads(judged);
  // With `--who ''`, the user says that the logs are complete, and each run counts as a worker.
  if (isAlone && logs.some(({ reading }) => whoOptionOf(reading) === '')) {
    return 'These logs have only one run, and nothing to compare it with.';
  }
  if (isAlone) {
    return "These logs show only one process, and another may have run the job too. Add the logs of the others, or name the worker with --who. If these are all runs of all workers, say so: --who ''";
  }
  const hasJobWithTwoStarts = repeats?.tightest !== undefined;
  return hasJobWithTwoStarts || finder.wasShared ? undefined : whyNoCompetition(judged);
};

/**
 * The reason why these logs could not have shown a violation, as a list of one sentence. Empty if
 * there is none.
 */
export const oneSided = (judged: JudgedLogs): string[] => {
  const { finder, repeats, haveRivals } = judged;
  // The period `EVER` is for job queues whose logs report successes. Each success counts as a hold.
  if (repeats?.period === EVER && finder.holds === 0) {
    return ['No line says that a job succeeded, so it is unknown how often each ran.'];
  }
  const hasLockEvents = finder.holds + finder.exits > 0;
  if (!hasLockEvents) return [];
  if (hasOnlyCopies(judged)) return [COPIES_MESSAGE];
  // A scheduled job only needs the starts of the other workers. A known lock or election needs two
  // competing workers, even with --once-per.
  const isKnownLockOrElection = haveRivals !== undefined;
  if (repeats && !isKnownLockOrElection) {
    return [whyNoOtherStarts(judged)].filter((reason) => reason !== undefined);
  }
  // Repeats show in the starts alone, so do not ask for the missing releases.
  if (repeats && finder.exits === 0) {
    return [whyNoCompetition(judged)].filter((reason) => reason !== undefined);
  }
  if (finder.exits === 0 && finder.holds > 1 && finder.overlapCount === 0) {
    return [
      'No line says that a lock was released, so it is unknown how long each hold lasted. Name these lines with --exit.',
    ];
  }
  if (finder.holds === 0) {
    return ['No line says that a lock was acquired. Name these lines with --enter.'];
  }
  return [whyNoCompetition(judged)].filter((reason) => reason !== undefined);
};
