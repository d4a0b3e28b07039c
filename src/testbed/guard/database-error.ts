/**
 * Recognises an attempt to use a database that is not the test's. Unlike another refusal, that ends
 * the test at once: its faults would hit one database, while the application works with another.
 */

import { basename, relative } from 'node:path';
import { BypassError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import { PRODUCT_NAMES, PRODUCTS } from '../../model/topology.ts';
import { SIGNS } from '../../servers/product-signs.ts';
import {
  addressInWords,
  type Destination,
  isWebPort,
  leadsTo,
  portOfSocket,
  realPathOf,
} from './address.ts';
import type { Attempt, FileAction } from './guard-server.ts';
import type { Advice } from './own-servers.ts';
import { mentionsOfDatabases, mentionsOfRedis, type ProjectDatabase } from './project-databases.ts';

const MOST_FILES = 4;

const PRODUCT_BY_PORT: Readonly<Record<number, string>> = {
  ...Object.fromEntries(PRODUCTS.map((product) => [SIGNS[product].port, PRODUCT_NAMES[product]])),
  // Hosted services offer Redis with TLS on the first two, and the last is that of Sentinel.
  6378: 'Redis',
  6380: 'Redis',
  26379: 'Redis',
};

/** All runs of this process share one search of the project. */
let mentions: Record<'redis' | 'others', ProjectDatabase[]> | undefined;

/** Several, since the guard cannot tell which of them the command has read. */
const filesNaming = async (destination: Destination, kind: 'redis' | 'others') => {
  mentions ??= { redis: mentionsOfRedis(), others: mentionsOfDatabases() };
  const all = mentions[kind];
  const fits = await Promise.all(all.map(({ address }) => leadsTo(address, destination)));
  return [...new Set(all.filter((_, index) => fits[index]).map(({ file }) => file))];
};

/** A client of MySQL is silent, and neither Redis nor MongoDB is named in a TLS hello. */
const productAt = async (destination: Destination): Promise<string | undefined> => {
  const port = 'path' in destination ? portOfSocket(destination.path) : destination.port;
  const usual = PRODUCT_BY_PORT[port ?? 0];
  if (usual || isWebPort(destination)) return usual;
  if ('path' in destination && /mysql|mariadb/.test(basename(destination.path))) return 'MySQL';
  if ((await filesNaming(destination, 'redis')).length > 0) return 'Redis';
  return (await filesNaming(destination, 'others')).length > 0 ? 'a database' : undefined;
};

const hintFor = (address: string, advice: string): string =>
  `${advice} If it is meant to use that database, and the test may change the data there, add --allow-database ${shellWords([address])}.`;

/** Undefined unless the attempt was meant for a database or a Redis. */
export const databaseErrorOf = async (
  { by, protocol, destination, transport }: Attempt,
  advice: Advice,
): Promise<BypassError | undefined> => {
  if (transport === 'udp' || protocol?.startsWith('HTTP')) return undefined;
  const product = !protocol || protocol === 'TLS' ? await productAt(destination) : protocol;
  if (!product) return undefined;
  const files = await filesNaming(destination, product === 'Redis' ? 'redis' : 'others');
  const named = [
    ...files.slice(0, MOST_FILES),
    ...(files.length > MOST_FILES ? ['other files'] : []),
  ];
  const origin = files.length > 0 ? `That address is in ${list(named)}. ` : '';
  const address = addressInWords(destination);
  const howToLead = { Redis: advice.redis, MongoDB: advice.documents }[product] ?? advice.sql;
  return new BypassError(
    `${by} tried to use ${product} at ${address}, which the test did not start. The test refused that connection`,
    { hint: `${origin}${hintFor(address, howToLead)}` },
  );
};

export const sqliteError = (
  { by, action, path }: { by: string; action: FileAction; path: string },
  advice: Advice,
): BypassError => {
  const file = relative(realPathOf('.'), path);
  const reason = action === 'open' ? ', since in WAL mode it cannot tell a read from a write' : '';
  return new BypassError(
    `${by} tried to ${action} the SQLite file ${file}, which is not the test's database. The test stopped it before any change${reason}`,
    { hint: hintFor(file, advice.sql) },
  );
};
