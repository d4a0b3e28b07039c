/** Says which recorded routes and pairs a command looks at, under `--shard` or `--recheck`. */

import { pairOf } from '../../../../model/occurrence.ts';
import { isRechecked, recheckedAmong } from '../../../../model/recheck.ts';
import type { Recheck } from '../../../../model/stored/recheck.ts';
import { isInShard, type ShardPart } from '../../../../search/planned-trial.ts';

export interface RecordingScope {
  /** Absent if all routes are learned. */
  readonly routes?: readonly string[];
  /** Whether the test looks for data on which the requests of these two routes meet. */
  hasPair(routes: readonly string[]): boolean;
}

export const scopeOfShard = (shard: ShardPart | undefined): RecordingScope => ({
  hasPair: (routes) => isInShard(pairOf(routes), shard),
});

/**
 * A request may race with itself only on the data of another route, its host. The earlier test
 * found that data when it paired the two routes, so the recheck has to pair them too.
 */
export const scopeOfRecheck = (recheck: Recheck): RecordingScope => {
  const { working = {}, hosts = {} } = recheck;
  const own = recheckedAmong(recheck, Object.keys(working));
  const withHosts = own
    .filter((route) => isRechecked(recheck, pairOf([route])))
    .flatMap((route) => (hosts[route] ?? []).map((host) => pairOf([route, host])));
  return {
    routes: [...own, ...own.flatMap((route) => hosts[route] ?? [])],
    hasPair: (routes) => isRechecked(recheck, pairOf(routes)) || withHosts.includes(pairOf(routes)),
  };
};
