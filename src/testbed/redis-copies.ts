/** Carries what the setup has left in the Redis servers of one run over to those of another. */

import type { RedisCopy } from '../servers/kinds/redis/copy.ts';
import type { CopyWatch, RedisStore } from '../servers/kinds/redis/store.ts';
import { STATEMENT_LIMIT } from '../servers/store.ts';
import type { DataServer } from './stores-servers.ts';

type RedisServers = readonly DataServer<RedisStore>[];

/** By the name of each primary. It is undefined for one that the setup has left as it was. */
export type RedisCopies = ReadonlyMap<string, RedisCopy | undefined>;

const primariesAmong = async (servers: RedisServers): Promise<RedisServers> => {
  const keys = await Promise.all(servers.map(({ store }) => store.readKeys(STATEMENT_LIMIT)));
  return servers.filter((_, index) => keys[index] !== undefined);
};

export interface RedisWatch extends Disposable {
  /** @throws UnrestorableData, whose message says what a server has that cannot be copied */
  copies(): Promise<RedisCopies>;
}

/** Call it before the setup. */
export const watchRedis = async (servers: RedisServers): Promise<RedisWatch> => {
  const watches = new Map<string, CopyWatch>();
  const close = (): void => {
    for (const watch of watches.values()) watch[Symbol.dispose]();
  };
  try {
    for (const { name, store } of await primariesAmong(servers)) {
      watches.set(name, await store.watchForCopy());
    }
  } catch (error) {
    close();
    throw error;
  }
  return {
    async copies() {
      const copies = [...watches].map(async ([name, watch]) => [name, await watch.copy()] as const);
      return new Map(await Promise.all(copies));
    },
    [Symbol.dispose]: close,
  };
};

/**
 * A server has another name in a run in which it has a replica, such as `redis-6` for `redis-1`.
 * @throws Error if it is unclear to which primary a copy belongs
 */
const targetOf = (name: string, copies: RedisCopies, primaries: RedisServers): RedisStore => {
  const unknown = primaries.filter((primary) => !copies.has(primary.name));
  const renamed = unknown.length === 1 && primaries.length === copies.size ? unknown[0] : undefined;
  const target = primaries.find((primary) => primary.name === name) ?? renamed;
  if (!target) throw new Error(`this run has other Redis servers than ${name}`);
  return target.store;
};

/** If this or `loadRest` fails, the keys are removed again, so that the setup can run in their place. */
export const loadRedis = async (
  servers: RedisServers,
  copies: RedisCopies,
  loadRest: () => Promise<unknown>,
): Promise<void> => {
  const filled = [...copies].flatMap(([name, copy]) => (copy ? { name, copy } : []));
  const primaries = filled.length > 0 ? await primariesAmong(servers) : [];
  const loads = filled.map(({ name, copy }) => ({ copy, to: targetOf(name, copies, primaries) }));
  try {
    for (const { copy, to } of loads) await to.loadCopy(copy);
    await loadRest();
  } catch (error) {
    await Promise.allSettled(loads.map(({ copy, to }) => to.removeKeysOf(copy)));
    throw error;
  }
};
