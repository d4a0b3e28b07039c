/**
 * Finds the queue entries of contenders that died while they waited for a fair lock. Such an entry
 * can keep everybody out although the lock itself is free. The test finds these entries when it
 * reads the servers, and reports name them as the cause of a long wait.
 */
import { isEmpty, type KeyReading } from '../../../history/key-readings.ts';
import type { RunState } from '../../../history/run-state.ts';
import { list } from '../../../model/phrases.ts';
import type { QueueEntry } from '../../../model/stored/conductor-lines.ts';
import type { Nanos } from '../../../model/time.ts';

/** A time in which the lock was free but blocked by these queue entries. */
export interface BlockedQueue {
  readonly entries: readonly QueueEntry[];
  readonly from: Nanos;
  readonly to: Nanos;
}

/** The test kills the remaining contenders at the end of the run, and their entries mean nothing. */
const readingsBeforeEnd = ({ readings, killedAtEnd }: RunState): KeyReading[] => {
  const end = Math.min(...killedAtEnd.values());
  return readings.all.filter(({ at }) => at < end);
};

/** A blockage counts only once a grant has ended it. */
export const longestBlockedQueueIn = (run: RunState): BlockedQueue | undefined =>
  readingsBeforeEnd(run)
    .flatMap((reading) => {
      const { deadInQueue: entries = [], from, line } = reading;
      const isBlocked = entries.length > 0 && isEmpty(reading);
      const grant = isBlocked && run.grants.all.find(({ okLine }) => okLine > line);
      return grant ? { entries, from, to: grant.okAt } : [];
    })
    .sort((one, other) => other.to - other.from - (one.to - one.from))[0];

/** A sentence about the entries of the last reading. Empty if there were none. */
export const deadWaitersInWords = (run: RunState): string => {
  const entries = readingsBeforeEnd(run).at(-1)?.deadInQueue ?? [];
  if (entries.length === 0) return '';
  return `${waitersOf(entries)} had died in the queue and left ${entriesInWords(entries)}.`;
};

/** `c2 and c3`: the contenders that left these entries. */
export const waitersOf = (entries: readonly QueueEntry[]): string =>
  list([...new Set(entries.map(({ contender }) => contender))]);

const ENTRIES_NAMED = 2;

/** `"orders:line c2-5e51" and "orders:until c2-5e51" on redis-1`. */
export const entriesInWords = (entries: readonly QueueEntry[]): string => {
  const names = [...new Set(entries.map(({ entry }) => entry))];
  const more = names.length > ENTRIES_NAMED ? [`${names.length - ENTRIES_NAMED} more`] : [];
  const nodes = [...new Set(entries.map(({ node }) => node))];
  return `${list([...names.slice(0, ENTRIES_NAMED).map((name) => `"${name}"`), ...more])} on ${list(nodes)}`;
};
