/** Decides which of the known sources that wrote to these logs are judged. */
import { ADDED } from '../formats/log-record.ts';
import { hasEvents, type LogSource } from '../sources/log-source.ts';
import type { Wording } from './entries.ts';
import { changeField, explicitChanges } from './roles.ts';
import { type SampledLog, wordingOf } from './sampling.ts';

export interface ChosenWording extends Wording {
  /** The names of the sources that were recognised, and are not judged. */
  readonly passedOver: readonly string[];
}

/**
 * Whether plain lines of no known source say both that a lock was acquired and that it was
 * released.
 */
const hasOwnLock = (logs: readonly SampledLog[], hasLeader: boolean): boolean => {
  const samples = logs
    .flatMap(({ records }) => records)
    .filter((record) => record[ADDED.source] === undefined && wordingOf(record) === 'explicit')
    .filter((record) => !hasLeader || record[ADDED.leading] === undefined)
    .map((record) => ({ log: 0, record }));
  const changes = explicitChanges(samples, changeField(samples) ?? '');
  return changes.includes('enter') && changes.includes('exit');
};

/**
 * A lock is judged before the jobs that it guards. One job may be logged by two layers, such as
 * Active Job and Sidekiq.
 */
const judged = (recognised: readonly LogSource[]): readonly LogSource[] => {
  const locks = recognised.filter(({ kind }) => kind === 'lock' || kind === 'leader');
  return locks.length > 0 ? locks : recognised.slice(0, 1);
};

/** `logs`: sampled with all `wording.sources`. `isForced`: the user has named these sources. */
export const chooseSources = (
  logs: readonly SampledLog[],
  { asked, sources }: Wording,
  isForced: boolean,
): ChosenWording => {
  const recognised = sources.filter(({ name }) => logs.some((log) => log.sources.has(name)));
  // A line such as `entering standby mode` may be any program's.
  const holding = recognised.filter(({ name }) =>
    logs.some((log) => log.sources.get(name)?.hasHolds),
  );
  // A delivery must not be proposed as a run, even where no result was logged.
  const candidates =
    holding.length > 0 ? holding : recognised.filter(({ logsResults }) => logsResults);
  const isAsked = ({ name }: LogSource): boolean =>
    logs.some((log) => log.sources.get(name)?.isAsked);
  const automatic = (): readonly LogSource[] =>
    hasOwnLock(
      logs,
      candidates.some(({ kind }) => kind === 'leader'),
    )
      ? candidates.filter(({ origin }) => !origin)
      : judged(candidates);
  const chosen = isForced
    ? candidates
    : asked.enter === undefined
      ? automatic()
      : candidates.filter(isAsked);
  const names = chosen.map(({ name }) => name);
  const locks = logs.flatMap(({ records }) =>
    records.flatMap((record) =>
      names.includes(record[ADDED.source] ?? '') ? (record[ADDED.key] ?? []) : [],
    ),
  );
  return {
    asked,
    sources: recognised.filter((source) => chosen.includes(source) || !hasEvents(source)),
    ...((chosen.length > 0 || isForced) && { plainLocks: [...new Set(locks)] }),
    passedOver:
      asked.enter === undefined
        ? candidates.flatMap(({ name }) => (names.includes(name) ? [] : name))
        : [],
  };
};
