/** Recognises and names the failures that every lock of a kind has. */

import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { list } from '../../model/phrases.ts';
import { topologyInWords } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';

type OnServers = Pick<RunResult, 'topology' | 'on'>;

/** Logs have no lock. */
export const isCustomLock = ({ lock }: Pick<RunResult, 'lock'>): boolean =>
  lock !== '' && !LOCKS.some(({ name }) => name === lock);

/**
 * `one Redis and Sentinel`. One ZooKeeper is not named beside a ZooKeeper ensemble. Empty for logs.
 */
export const serversInWords = (runs: readonly OnServers[]): string => {
  const all = new Set(runs.flatMap(({ topology }) => topology || []));
  const isMariaDb = runs.some(({ on }) => on === 'mysql');
  const inWords = (topology: string): string =>
    topology === 'other' && isMariaDb ? 'MariaDB' : topologyInWords(topology);
  return list(
    [...all]
      .filter(
        (topology) => !topology.endsWith('-single') || !all.has(topology.replace('-single', '')),
      )
      .map(inWords),
  );
};

/**
 * `Limits of every lock on one Redis`. PostgreSQL has two kinds of lock, and they survive different
 * faults.
 */
export const limitsInWords = (runs: readonly OnServers[]): string => {
  // There is no built-in lock to compare with.
  if (runs.some(({ topology }) => topology === 'other')) {
    return 'Usual limits of locks of this kind';
  }
  const lock = runs.some(({ topology }) => topology.startsWith('postgresql'))
    ? 'lock of this kind'
    : 'lock';
  return `Limits of every ${lock} on ${serversInWords(runs)}`;
};

/** Explains a failure of that class. */
export const CAUSE_UNKNOWN_IN_WORDS =
  'The history does not show why this happened. The cause may lie in the lock, the servers or the test.';

/** Explains the heading of limits, and the verdict of each such run. */
export const LIMIT_IN_WORDS = 'A limit is not your fault: a correct lock of this kind has it too.';
