/** Reads the description of the built-in servers, with the changes that the user has asked for. */

import { type RedisVersion, redisVersionIn } from '../../../model/redis-version.ts';
import { composePath } from '../package-root.ts';
import { type ComposeFile, type ComposeService, readComposeFile } from './file.ts';

export interface BuiltInServersChoice {
  /** The user's replacement for our docker-compose.yml. */
  readonly topologyFile?: string | undefined;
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

const MYSQL_PAIR = ['pod-mysql', 'toxiproxy-mysql', 'mysql-1', 'mysql-2'];

/** A user's file need not describe MySQL, whether it runs alone or with a replica. */
const withOurMysql = (file: ComposeFile): ComposeFile => {
  if (MYSQL_PAIR.some((name) => name in file.services)) return file;
  const ours = readComposeFile(composePath());
  const pair = Object.entries(ours.services).filter(([name]) => MYSQL_PAIR.includes(name));
  return {
    ...file,
    services: { ...file.services, ...Object.fromEntries(pair) },
    proxies: (config) => (config === 'links-mysql' ? ours : file).proxies(config),
  };
};

/** @throws UsageError naming the first setting that is not supported */
export const readBuiltInServers = (choice: BuiltInServersChoice): ComposeFile => {
  const file = withOurMysql(readComposeFile(choice.topologyFile ?? composePath()));
  const redisVersion = redisVersionIn(choice.redisVersion);
  if (!redisVersion) return file;
  const services = Object.entries(file.services).map(
    ([name, service]) => [name, withVersion(service, redisVersion)] as const,
  );
  return { ...file, redisVersion, services: Object.fromEntries(services) };
};
