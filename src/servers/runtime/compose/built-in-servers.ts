/** Reads the description of the built-in servers, with the changes that the user has asked for. */

import { type RedisVersion, redisVersionIn } from '../../../model/redis-version.ts';
import { composePath } from '../package-root.ts';
import { type ComposeFile, type ComposeService, readComposeFile } from './file.ts';

export interface BuiltInServersChoice {
  /** The user's replacement for our docker-compose.yml. */
  readonly composeFile?: string | undefined;
  /** The value of `--redis-version`. */
  readonly redisVersion?: string | undefined;
}

const REPOSITORIES = { redis: 'redis', valkey: 'valkey/valkey' } as const;

/**
 * REDIS_IMAGE still replaces the image, since it may name a mirror. The servers are asked for their
 * version once they run, so an image of another version is refused.
 */
const withVersion = (service: ComposeService, redisVersion: RedisVersion): ComposeService => {
  if (!/^\$\{REDIS_IMAGE\b/.test(service.image)) return service;
  const image = `\${REDIS_IMAGE:-${REPOSITORIES[redisVersion.product]}:${redisVersion.number}}`;
  return { ...service, image, needsExactImage: true };
};

/** @throws UsageError naming the first setting that is not supported */
export const readBuiltInServers = (choice: BuiltInServersChoice): ComposeFile => {
  const file = readComposeFile(choice.composeFile ?? composePath());
  const redisVersion = redisVersionIn(choice.redisVersion);
  if (!redisVersion) return file;
  const services = Object.entries(file.services).map(
    ([name, service]) => [name, withVersion(service, redisVersion)] as const,
  );
  return { ...file, redisVersion, services: Object.fromEntries(services) };
};
