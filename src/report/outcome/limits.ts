/**
 * The wording for limits. A limit is a failure that every correct lock of a kind has, and so is not
 * the user's bug: for example, a lock on Sentinel can be lost in a failover. This file also names
 * the servers of runs (their topology), and tells a user's own lock from a built-in one.
 */

import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { list } from '../../model/phrases.ts';
import { topologyInWords } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';

type OnServers = Pick<RunResult, 'topology' | 'on'>;

/** Whether the lock is the user's own. The name is empty if other programs' logs were judged. */
export const isCustomLock = ({ lock }: Pick<RunResult, 'lock'>): boolean =>
  lock !== '' && !LOCKS.some(({ name }) => name === lock);

/**
 * Names the servers of these runs, such as `one Redis and Sentinel`. A single server is not named
 * beside a cluster of the same product. Empty for logs.
 */
export const serversInWords = (runs: readonly OnServers[]): string => {
  const all = new Set(runs.flatMap(({ topology }) => topology || []));
  // The built-in MariaDB (`--on mysql`) has the topology `other`, like an unknown server.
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
 * The heading for limits, such as `Limits of every lock on one Redis`. For PostgreSQL it says "of
 * this kind", because its two kinds of lock survive different faults.
 */
export const limitsInWords = (runs: readonly OnServers[]): string => {
  // `other` is a server that we do not know, so there is no built-in lock to compare with.
  if (runs.some(({ topology }) => topology === 'other')) {
    return 'Usual limits of locks of this kind';
  }
  const lock = runs.some(({ topology }) => topology.startsWith('postgresql'))
    ? 'lock of this kind'
    : 'lock';
  return `Limits of every ${lock} on ${serversInWords(runs)}`;
};

/** Explains a failure whose cause is unknown. */
export const CAUSE_UNKNOWN_IN_WORDS =
  'The history does not show why this happened. The cause may lie in the lock, the servers or the test.';

/** Explains the heading of limits, and the verdict of each such run. */
export const LIMIT_IN_WORDS = 'A limit is not your fault: a correct lock of this kind has it too.';
