/** Refuses `--redis-version` where the test starts no Redis for the user's program. */

import { DATABASE_NAMES, standaloneDatabaseIn } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import type { ParsedOptions } from '../model/options/table.ts';
import { ARRANGEMENTS, hasAbility, type TopologyKind } from '../model/topology.ts';

interface ServerChoice extends Pick<ParsedOptions, 'server' | 'stack' | 'infra' | 'data'> {
  readonly redisVersion?: string | undefined;
  readonly on?: TopologyKind | undefined;
}

const whyNoEffect = ({ server, stack, infra, on, data }: ServerChoice): string | undefined => {
  if (data === 'redis') return undefined;
  if (stack) return 'the compose file of --stack names its own images';
  const database = standaloneDatabaseIn(server);
  if (database) return `this command uses ${DATABASE_NAMES[database]}, and no Redis`;
  if (server) return '--server names a server of your own';
  if (infra === 'external') return 'your own Redis is already running';
  if (on === undefined || hasAbility(on, 'redis')) return undefined;
  return `this command uses ${ARRANGEMENTS[on].words}, and no Redis`;
};

/** @throws UsageError */
export const checkRedisVersionApplies = (choice: ServerChoice): void => {
  const reason = choice.redisVersion && whyNoEffect(choice);
  if (!reason) return;
  throw new UsageError(`--redis-version ${choice.redisVersion} cannot apply, because ${reason}`, {
    hint: 'Remove it from the command or from redlock-chaos.yaml, or let the test start Redis, as with --on single.',
  });
};
