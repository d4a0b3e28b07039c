/**
 * Takes care of the test's own keys on the Redis servers of `--own-redis`, which the user runs.
 * Before a run, it tries every command that the run needs, so that a missing permission is reported
 * early. After the run, it deletes the run's keys by name, and touches nothing else.
 */
import { InfrastructureError, messageOf } from '../../../../model/errors.ts';
import type { ExternalServer } from './external-server.ts';
import { withClient } from './with-client.ts';

type Words = readonly [command: string, ...rest: (string | number)[]];

/**
 * All commands of a run that need a permission. DEL comes first, so that nothing is written that
 * could not be removed.
 */
const commandsOn = (key: string): readonly Words[] => [
  ['DEL', key],
  ['SET', key, 1, 'PX', 10_000, 'NX'],
  ['SETNX', key, 1],
  ['INCR', key],
  ['GET', key],
  ['PTTL', key],
  ['PEXPIRE', key, 10_000],
  ['EVAL', "return redis.call('get', KEYS[1])", 1, key],
  ['DEL', key],
  ['ECHO', key],
  ['CLIENT', 'SETNAME', key],
  ['CLIENT', 'ID'],
  ['CLIENT', 'LIST', 'TYPE', 'pubsub'],
];

/**
 * Checks that each server permits the commands of a run.
 * @throws InfrastructureError with the server's message
 */
export const tryCommands = async (
  servers: readonly ExternalServer[],
  key: string,
): Promise<void> => {
  const tryAll = (server: ExternalServer): Promise<void> =>
    withClient(server, async (redis) => {
      for (const [command, ...rest] of commandsOn(key)) await redis.call(command, ...rest);
    });
  await Promise.all(servers.map(tryAll));
};

/** @throws InfrastructureError that names the servers where keys may be left */
export const removeKeys = async (
  servers: readonly ExternalServer[],
  keys: readonly string[],
): Promise<void> => {
  const removals = await Promise.allSettled(
    servers.map((server) => withClient(server, (redis) => redis.del(...keys))),
  );
  const failures = removals.flatMap((removal) =>
    removal.status === 'rejected' ? [messageOf(removal.reason)] : [],
  );
  if (failures.length === 0) return;
  throw new InfrastructureError(`keys of this run may be left: ${failures.join('; ')}`, {
    hint: `Remove them with: redis-cli DEL ${keys.join(' ')}`,
  });
};
