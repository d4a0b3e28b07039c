/**
 * Decides whose messages are judged if known sources wrote to the logs. One log often has several
 * layers, such as a job queue and the lock that guards its jobs, and judging them together would
 * mix unrelated locks.
 *
 * The user's `--source` or `--enter` decides if given. Otherwise the application's own messages
 * about a lock come first, then sources of locks and leaders, and last those of jobs.
 */
import { ADDED, type LogRecord } from '../formats/log-record.ts';
import { hasEvents, type LogSource } from '../sources/log-source.ts';
import { changeField, explicitChanges } from './change-field.ts';
import type { Wording } from './entries.ts';
import { type SampledLog, wordingOf } from './sampling.ts';

export interface ChosenWording extends Wording {
  /** The names of the sources that were recognised, and are not judged. */
  readonly passedOver: readonly string[];
}

/**
 * Whether lines of no known source say plainly both that a lock was acquired and that it was
 * released. Beside a source that elects a leader, lines about leadership do not count.
 */
const hasOwnLockMessages = (logs: readonly SampledLog[], hasLeader: boolean): boolean => {
  const isOwnAndClearlyAboutLock = (record: LogRecord): boolean =>
    record[ADDED.source] === undefined && wordingOf(record) === 'explicit';
  const isAboutLeadership = (record: LogRecord): boolean => record[ADDED.leading] !== undefined;
  // It does not matter here which log an entry comes from.
  const samples = logs
    .flatMap(({ records }) => records)
    .filter(isOwnAndClearlyAboutLock)
    .filter((record) => !hasLeader || !isAboutLeadership(record))
    .map((record) => ({ log: 0, record }));
  const changes = explicitChanges(samples, changeField(samples) ?? '');
  return changes.includes('enter') && changes.includes('exit');
};

/**
 * A lock is judged instead of the jobs that it guards. If there are only sources of jobs, just the
 * first is judged, since one job may be logged by two layers, such as Active Job and Sidekiq.
 */
const preferred = (recognised: readonly LogSource[]): readonly LogSource[] => {
  const locks = recognised.filter(({ kind }) => kind === 'lock' || kind === 'leader');
  return locks.length > 0 ? locks : recognised.slice(0, 1);
};

/**
 * @param logs The first entries (`records`) of each log, read with all of these `sources`.
 * @param isForced Whether the user has named the source with `--source`.
 */
export const chooseSources = (
  logs: readonly SampledLog[],
  { asked, sources }: Wording,
  isForced: boolean,
): ChosenWording => {
  const recognised = sources.filter(({ name }) => logs.some((log) => log.sources.has(name)));
  // A source counts only if one of its lines shows a holder, since a line such as
  // `entering standby mode` may be any program's.
  const withHolder = recognised.filter(({ name }) =>
    logs.some((log) => log.sources.get(name)?.hasHolds),
  );
  // If no source shows a holder, a queue such as Celery still counts. Its only `enter` is the
  // success of a job, and perhaps none has succeeded yet. If we dropped the source, its deliveries
  // would be proposed to the user as runs.
  const candidates =
    withHolder.length > 0 ? withHolder : recognised.filter(({ logsResults }) => logsResults);
  const matchesUserPattern = ({ name }: LogSource): boolean =>
    logs.some((log) => log.sources.get(name)?.isAsked);
  const choose = (): readonly LogSource[] => {
    if (isForced) return candidates;
    if (asked.enter !== undefined) return candidates.filter(matchesUserPattern);
    const hasLeader = candidates.some(({ kind }) => kind === 'leader');
    // If the application has its own lock messages, all built-in sources are dropped. Those that
    // the user has described, which have no `origin`, belong to the application and stay.
    return hasOwnLockMessages(logs, hasLeader)
      ? candidates.filter(({ origin }) => !origin)
      : preferred(candidates);
  };
  const chosen = choose();
  const names = chosen.map(({ name }) => name);
  const locksOfChosen = logs.flatMap(({ records }) =>
    records.flatMap((record) =>
      names.includes(record[ADDED.source] ?? '') ? (record[ADDED.key] ?? []) : [],
    ),
  );
  return {
    asked,
    // A source without lock events, such as Redisson, stays for the advice that it gives the user.
    sources: recognised.filter((source) => chosen.includes(source) || !hasEvents(source)),
    // Beside a source, ordinary lines such as `released lock orders` count only for that source's
    // locks.
    ...((chosen.length > 0 || isForced) && { plainLocks: [...new Set(locksOfChosen)] }),
    passedOver:
      asked.enter === undefined
        ? candidates.flatMap(({ name }) => (names.includes(name) ? [] : name))
        : [],
  };
};
