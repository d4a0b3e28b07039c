/** Reads the version of a Redis or Valkey server from its INFO, for the report of a run. */
import { InfrastructureError } from '../../../model/errors.ts';
import {
  isWantedVersion,
  type RedisVersion,
  redisVersionIn,
  versionAsOption,
  versionInWords,
} from '../../../model/redis-version.ts';

/**
 * Returns, for example, `7.4.1` or `valkey 8.0.1`. Valkey's own field is tried first, because
 * Valkey also reports itself as Redis 7.2.4, for compatibility.
 */
export const versionIn = (info: string): string => {
  const [, valkey] = /^valkey_version:(\S+)/m.exec(info) ?? [];
  return valkey === undefined
    ? (/^redis_version:(\S+)/m.exec(info)?.[1] ?? 'unknown')
    : `valkey ${valkey}`;
};

/**
 * @param reported the result of `versionIn`
 * @throws InfrastructureError if a server has started in another version than the wanted one
 */
export const checkStartedVersion = (reported: string | undefined, wanted: RedisVersion): void => {
  const found = redisVersionIn(reported);
  if (isWantedVersion(found, wanted)) return;
  throw new InfrastructureError(
    `--redis-version ${versionAsOption(wanted)}: the server that has started is ${found ? versionInWords(found) : 'of an unknown version'}`,
    { hint: 'If REDIS_IMAGE or --topology-file names another version, leave that out.' },
  );
};
