/**
 * Lets a preflight read the servers directly, to see what the user's lock stores there: its keys,
 * their values and leases, and its sessions. The proxy cannot show all that, since it records no
 * value in a preflight, and does not watch every kind of server. What a kind cannot show comes back
 * empty.
 *
 * A "key" is whatever may be a lock on that kind of server, such as a Redis key, a znode, or a row
 * or advisory lock of PostgreSQL.
 */

import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import { sum } from '../../../model/sum.ts';
import type { Cluster } from '../../../servers/cluster.ts';
import { confineTo, refusedTo } from '../../../servers/kinds/redis/confined.ts';
import { redisOf } from '../../../servers/kinds/redis/server.ts';
import type { LockSession, Server } from '../../../servers/server.ts';
import type { LockEntries } from './shared-lock.ts';

/** The state of a key that exists, as opposed to a missing key (`null`) or a failed read. */
type StoredKey = Extract<ObservedKey, { readonly value: string }>;

/** The state of each key on each server that has it. */
export type Keys = ReadonlyMap<string, readonly StoredKey[]>;

export class ServerInspector {
  readonly #cluster: Cluster;
  readonly #onlyKey: string | undefined;
  /**
   * Whether a reading lists only what looks like a lock (`keys`), or a database's ordinary rows
   * (`records`).
   */
  #listing: 'keys' | 'records' = 'keys';

  /** @param onlyKey the key to which the lock is confined, if any */
  constructor(cluster: Cluster, onlyKey: string | undefined) {
    this.#cluster = cluster;
    this.#onlyKey = onlyKey;
  }

  /** Confines the lock if that was asked for. */
  async confine(): Promise<void> {
    const onlyKey = this.#onlyKey;
    if (onlyKey === undefined) return;
    await Promise.all(this.#cluster.lockNodes.map((node) => confineTo(redisOf(node), onlyKey)));
  }

  /** The names of all servers that can keep locks. */
  get names(): string[] {
    return this.#cluster.lockNodes.map(({ name }) => name);
  }

  /** Whether a lock may hide among ordinary data on these servers. */
  get hasRecords(): boolean {
    return this.#cluster.lockNodes.some(({ server }) => server.records);
  }

  /**
   * From now on, `keys` lists a database's ordinary records, instead of only what looks like a
   * lock.
   */
  turnToRecords(): void {
    this.#listing = 'records';
  }

  async keys(): Promise<Keys> {
    const names = await this.#list(this.#listing);
    const keys = new Map<string, readonly StoredKey[]>();
    for (const key of names) {
      const states = Object.values(await this.#cluster.observe(key));
      keys.set(
        key,
        states.flatMap((state) => (state !== null && 'value' in state ? [state] : [])),
      );
    }
    return keys;
  }

  /**
   * The names of everything that looks like a lock now. If nothing does, those of the latest
   * records.
   */
  async possibleLocks(): Promise<string[]> {
    const locks = await this.#list('keys');
    return locks.length > 0 ? locks : this.#list('records');
  }

  async #list(listing: 'keys' | 'records'): Promise<string[]> {
    const namesByServer = await Promise.all(
      this.#cluster.lockNodes.map(({ server }) => server[listing]?.() ?? []),
    );
    return [...new Set(namesByServer.flat())];
  }

  async entries(): Promise<ReadonlyMap<string, LockEntries>> {
    const entries = this.#cluster.lockNodes.map(
      async ({ name, server }) =>
        [name, (await server.lockEntries?.()) ?? (await valuesByKey(server))] as const,
    );
    return new Map(await Promise.all(entries));
  }

  /**
   * The session that holds a key, on servers whose locks belong to sessions. Each server counts
   * only the renewals that it received itself, so the counts are added up.
   */
  async session(key: string): Promise<LockSession | undefined> {
    const replies = await Promise.all(
      this.#cluster.lockNodes.map(({ server }) => server.session?.(key).catch(() => undefined)),
    );
    const sessions = replies.filter((session) => session !== undefined);
    const renewals = sessions.flatMap((session) => session.renewals ?? []);
    return (
      sessions[0] && { ...sessions[0], ...(renewals.length > 0 && { renewals: sum(renewals) }) }
    );
  }

  /** The keys and commands that were refused to a confined lock. */
  async refusedAccess(): Promise<readonly string[]> {
    if (this.#onlyKey === undefined) return [];
    const refused = await Promise.all(
      this.#cluster.lockNodes.map((node) => refusedTo(redisOf(node))),
    );
    return [...new Set(refused.flat())];
  }

  /**
   * The name of a server that one of these connections reaches directly, and not through the proxy
   * where network faults act. Undefined if there is none.
   */
  reachedDirectly(connections: ReadonlySet<string> | undefined): string | undefined {
    return this.#cluster.lockNodes.find(({ name }) =>
      this.#cluster.directAddresses(name).some((address) => connections?.has(address)),
    )?.name;
  }
}

/** The entries of a server on which each key has one holder: simply its keys with their values. */
const valuesByKey = async (server: Server): Promise<LockEntries> => {
  const keys = (await server.keys?.()) ?? [];
  const states = await Promise.all(
    keys.map(async (key) => [key, await server.observe(key)] as const),
  );
  return new Map(
    states.flatMap(([key, state]) =>
      state !== null && 'value' in state ? [[key, state.value] as const] : [],
    ),
  );
};
