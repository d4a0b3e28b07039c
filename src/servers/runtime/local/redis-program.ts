/** Finds the program of this machine that has the version of `--redis-version`. */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { InfrastructureError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import {
  isWantedVersion,
  type RedisVersion,
  versionAsOption,
  versionInWords,
} from '../../../model/redis-version.ts';
import { ownProgram, type Program, programFolders } from '../programs.ts';

/** The name by which the compose file starts both Redis and Valkey. */
export const REDIS_SERVER = 'redis-server';

/** A cache by path, since each run looks for its program. */
const versions = new Map<string, Promise<RedisVersion | undefined>>();

/**
 * The file's name does not tell the product, because Valkey installs a `redis-server` too. Valkey
 * 7.2 calls itself only `Server`. Undefined for a program that does not run.
 */
const askForVersion = async (path: string): Promise<RedisVersion | undefined> => {
  const output = await promisify(execFile)(path, ['--version']).catch(() => undefined);
  const [, name, number] = /^(Redis |Valkey |)server v=([\d.]+)/i.exec(output?.stdout ?? '') ?? [];
  if (number === undefined) return undefined;
  return { product: name === 'Redis ' ? 'redis' : 'valkey', number };
};

/** @throws InfrastructureError with the versions that were found, and how to get the wanted one */
export const findRedis = async (
  wanted: RedisVersion,
  folders = programFolders(),
): Promise<Program> => {
  const paths = folders
    .flatMap((folder) => [REDIS_SERVER, 'valkey-server'].map((name) => resolve(folder, name)))
    .filter(existsSync);
  const others = new Set<string>();
  for (const where of paths) {
    const found = await versions.getOrInsertComputed(where, askForVersion);
    if (!found) continue;
    if (isWantedVersion(found, wanted)) {
      return { where, version: found.number, remedy: 'Choose a newer one with --redis-version.' };
    }
    others.add(versionInWords(found));
  }
  const { product, number } = wanted;
  const installed = others.size > 0 ? `only ${list([...others])}` : 'neither Redis nor Valkey';
  throw new InfrastructureError(
    `--redis-version ${versionAsOption(wanted)}: the PATH has ${installed}`,
    {
      hint: `Use --infra docker, or install ${versionInWords(wanted)}, as with \`micromamba create -p ~/${product}-${number} -c conda-forge ${product}-server=${number}\`, and add its folder bin to the PATH.`,
    },
  );
};

/** Like `ownProgram`, but Redis must have this version, if one is given. */
export const localProgram = (
  name: string,
  redisVersion: RedisVersion | undefined,
): Promise<Program> =>
  name === REDIS_SERVER && redisVersion ? findRedis(redisVersion) : ownProgram(name);
