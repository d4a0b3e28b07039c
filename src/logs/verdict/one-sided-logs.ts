/** Says why no two workers can have met in these logs. Such logs earn no pass. */

import { EVER } from '../../model/period.ts';
import { list } from '../../model/phrases.ts';
import { writerOf } from '../files/log-files.ts';
import { ADDED } from '../formats/log-record.ts';
import type { JudgedLogs } from '../overlaps/judge-logs.ts';
import type { LogReading } from '../reading/log-reading.ts';
import { isThreadName, namesProcess } from '../reading/workers.ts';

/**
 * A known source or the user says which name is the lock's, so it is no token that is new for each
 * hold.
 */
const hasCertainNames = ({ wording, roles }: LogReading): boolean =>
  wording.plainLocks !== undefined || roles.some(({ key }) => key === ADDED.asked.key);

/**
 * A known source keeps processes apart, and a pool gives each run to another thread of the same
 * process.
 */
const hasOnlyThreads = ({ logs, workers }: JudgedLogs): boolean =>
  workers.first.every(isThreadName) &&
  logs.every(
    ({ reading: { wording, roles } }) =>
      wording.plainLocks !== undefined &&
      wording.asked.who === undefined &&
      !roles.some(({ who }) => who.some(namesProcess)),
  );

/** Two workers that log in step cannot be distinguished from a log and its copy. */
export const hasOnlyCopies = ({ logs, workers }: JudgedLogs): boolean =>
  workers.count === 1 && logs.some(({ reading }) => reading.hasCopies);

const COPIES =
  'The same lines stand in several logs, and nothing in them tells the workers apart. One log may be a copy of another: if so, add the logs of the other workers.';

const SAY_KEY =
  'If the locks have other names than the report says, say where they are with --key.';

const withoutRival = (judged: JudgedLogs): string | undefined => {
  const { finder, workers, keys, logs, haveRivals } = judged;
  if (workers.count === 1) {
    return `${workers.first[0]} is the only worker in these logs, so no overlap can show. Add the logs of the others; or say which field names the worker: --who hostname`;
  }
  if (hasOnlyThreads(judged)) {
    return `${list(workers.first.slice(0, 3))} may be threads of one process. Add the logs of the other processes; or say which field names the worker, with --who.`;
  }
  if (haveRivals === false) {
    return `Each lock has the lines of only one worker. Add the logs of the others that wanted it. ${SAY_KEY}`;
  }
  if (finder.wasShared) return undefined;
  if (keys.first.join() === workers.first.join()) {
    return `The locks have the names of the workers, so no overlap can show. ${SAY_KEY}`;
  }
  return logs.some(({ reading }) => hasCertainNames(reading))
    ? undefined
    : `No two workers have had the same lock, so no overlap can show. ${SAY_KEY}`;
};

/** A worker that stood by begins no job, so its log is the only sign of it. */
const hasStandby = ({ logs }: JudgedLogs): boolean => {
  const active = new Set(logs.flatMap(({ name, matched }) => (matched > 0 ? writerOf(name) : [])));
  return logs.some(({ name, reading }) => reading.firstLine !== '' && !active.has(writerOf(name)));
};

/** Whether work was done twice shows by its beginnings, if the logs are those of all workers. */
const withoutOtherStarts = (judged: JudgedLogs): string | undefined => {
  const { workers, repeats, finder, logs } = judged;
  if (repeats?.count || hasStandby(judged)) return undefined;
  const isAlone = workers.count === 1 || hasOnlyThreads(judged);
  if (isAlone && logs.some(({ reading }) => reading.wording.asked.who === '')) {
    return 'These logs have only one run, and nothing to compare it with.';
  }
  if (isAlone) {
    return "These logs show only one process, and another may have run the job too. Add the logs of the others, or name the worker with --who. If these are all runs of all workers, say so: --who ''";
  }
  return repeats?.tightest || finder.wasShared ? undefined : withoutRival(judged);
};

export const oneSided = (judged: JudgedLogs): string[] => {
  const { finder, repeats, haveRivals } = judged;
  if (repeats?.period === EVER && finder.holds === 0) {
    return ['No line says that a job succeeded, so it is unknown how often each ran.'];
  }
  if (finder.holds + finder.exits === 0) return [];
  if (hasOnlyCopies(judged)) return [COPIES];
  // A lock or an election needs a rival even with --once-per.
  if (repeats && haveRivals === undefined) {
    return [withoutOtherStarts(judged)].filter((reason) => reason !== undefined);
  }
  if (repeats && finder.exits === 0) {
    return [withoutRival(judged)].filter((reason) => reason !== undefined);
  }
  if (finder.exits === 0 && finder.holds > 1 && finder.overlapCount === 0) {
    return [
      'No line says that a lock was released, so it is unknown how long each hold lasted. Name these lines with --exit.',
    ];
  }
  if (finder.holds === 0) {
    return ['No line says that a lock was acquired. Name these lines with --enter.'];
  }
  return [withoutRival(judged)].filter((reason) => reason !== undefined);
};
