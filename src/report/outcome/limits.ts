/**
 * Words the limits of a lock, names the servers of runs, and tells a custom lock from a built-in
 * one.
 */

import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { DATABASE_NAMES } from '../../model/data.ts';
import { list } from '../../model/phrases.ts';
import { type SubjectWords, subjectOfRuns } from '../../model/subject.ts';
import { topologyInWords } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';

type OnServers = Pick<RunResult, 'topology' | 'on' | 'composeServers'>;

/** `lock` is empty in a check of other programs' logs. */
export const isCustomLock = ({ lock }: Pick<RunResult, 'lock'>): boolean =>
  lock !== '' && !LOCKS.some(({ name }) => name === lock);

/**
 * Names the servers of these runs, such as `one Redis and Sentinel`. A single server is not named
 * beside a cluster of the same product. Empty for logs.
 */
export const serversInWords = (runs: readonly OnServers[]): string => list(serverNamesOf(runs));

const serverNamesOf = (runs: readonly OnServers[]): string[] => {
  const composeServers = runs.find((run) => run.composeServers?.length)?.composeServers;
  if (composeServers) return [...composeServers];
  const all = new Set(runs.flatMap(({ topology }) => topology || []));
  // A standalone database has the topology `other`, like an unknown server.
  const database = runs.find(({ on }) => on)?.on;
  const inWords = (topology: string): string =>
    topology === 'other' && database ? DATABASE_NAMES[database] : topologyInWords(topology);
  const isSingleBesideCluster = (topology: string): boolean =>
    topology.endsWith('-single') && all.has(topology.replace('-single', ''));
  return [...all].filter((topology) => !isSingleBesideCluster(topology)).map(inWords);
};

/** All servers that the subject ran on, such as `PostgreSQL and Redis`. Empty for logs. */
export const allServersInWords = (runs: readonly RunResult[]): string => {
  // What a lock survives depends on the number of its servers. Other subjects need only the
  // product.
  const isLock = subjectOfRuns(runs) === 'lock';
  const names = serverNamesOf(runs).map((name) => (isLock ? name : name.replace(/^one /, '')));
  const all = list([...new Set([...runs.flatMap(({ dataServer }) => dataServer ?? []), ...names])]);
  return runs.some(({ composeServers }) => composeServers) ? `${all} from your compose file` : all;
};

export const versionsInWords = (runs: readonly RunResult[]): string[] => {
  const versions = new Set(runs.flatMap(({ serverVersions = [] }) => serverVersions));
  return versions.size > 0 ? [`Tested on ${list([...versions].sort())}.`] : [];
};

export const CAUSE_UNKNOWN_IN_WORDS =
  'The history does not show why this happened. The cause may lie in your code, the servers or the test.';

export const limitInWords = ({ peer }: SubjectWords): string =>
  `A limit is not your fault: a correct ${peer} of this kind has it too.`;
