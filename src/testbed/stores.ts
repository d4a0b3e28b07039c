/**
 * The data on the servers of a test bed: the test saves it, restores it, and tells whether it has
 * changed.
 */

import { unescape as unescapeText } from 'node:querystring';
import { type Address, can, type TopologyKind } from '../model/topology.ts';
import { mysqlStore } from '../servers/kinds/mysql/store.ts';
import { postgresStore } from '../servers/kinds/postgresql/store.ts';
import { redisStore } from '../servers/kinds/redis/store.ts';
import type { SqlStore, Store } from '../servers/store.ts';
import type { Shell } from './shell.ts';

type Reach = Pick<Shell, 'variables' | 'servers'>;

const URL_OF_STORE = /^(?:jdbc:)?(postgres|mysql|mariadb|redis)[\w+]*(:\/\/.+)/;

/**
 * The program's variables tell the kind of a server, and the credentials. Only an address of the
 * test bed counts, so no database of the user is ever touched.
 */
const storeAt = (address: Address, variables: readonly string[]): Store | SqlStore | undefined => {
  for (const text of variables.flatMap((value) => value.split(','))) {
    const [, kind, rest] = URL_OF_STORE.exec(text) ?? [];
    const url = kind && URL.canParse(`db${rest}`) ? new URL(`db${rest}`) : undefined;
    if (
      !url ||
      Number(url.port) !== address.port ||
      ![address.host, 'localhost'].includes(url.hostname)
    ) {
      continue;
    }
    const username = unescapeText(url.username) || url.searchParams.get('user');
    const password = unescapeText(url.password) || url.searchParams.get('password');
    const endpoint = {
      host: address.host,
      port: address.port,
      ...(username && { username }),
      ...(password && { password }),
    };
    if (kind === 'redis') return redisStore(endpoint);
    return (kind === 'postgres' ? postgresStore : mysqlStore)(
      endpoint,
      unescapeText(url.pathname.slice(1)) || (username ?? ''),
    );
  }
  return undefined;
};

/**
 * Our own servers of another kind hold only locks if there is a server for the data. A primary and
 * its standby have one address.
 */
const storesOf = (
  { variables, servers: { nodes, data } }: Reach,
  on: TopologyKind,
): (Store | SqlStore | undefined)[] => {
  const values = Object.values(variables);
  const ofData = data ? [storeAt(data, values)] : [];
  if (on.startsWith('postgresql')) {
    return [
      postgresStore(
        { host: variables['PGHOST'] ?? '', port: Number(variables['PGPORT']) },
        'postgres',
      ),
      ...ofData,
    ];
  }
  if (can(on, 'redis')) return [...ofData, ...nodes.map(({ address }) => redisStore(address))];
  return data && on !== 'other'
    ? ofData
    : [...ofData, ...nodes.map(({ address }) => storeAt(address, values))];
};

type Fingerprints = ReadonlyMap<string, string>;

const differences = (before: Fingerprints, after: Fingerprints): string[] =>
  [...new Set([...before.keys(), ...after.keys()])].filter(
    (part) => before.get(part) !== after.get(part),
  );

export interface SavedData {
  restore(): Promise<void>;
}

export class Stores {
  readonly #all: readonly (Store | SqlStore | undefined)[];

  /** `shell` reaches the servers past all faults. */
  constructor(shell: Reach, on: TopologyKind) {
    this.#all = storesOf(shell, on);
  }

  /** The database that `--verify-sql` asks. */
  get sql(): SqlStore | undefined {
    return this.#all.find((store): store is SqlStore => store !== undefined && 'read' in store);
  }

  /** Equal for equal data. Undefined if the test cannot see all of it. */
  async fingerprint(except?: Store): Promise<string | undefined> {
    const all = await Promise.all(
      this.#all
        .filter((store) => !store || store !== except)
        .map((store) => store?.fingerprints().catch(() => undefined)),
    );
    return all.includes(undefined)
      ? undefined
      : JSON.stringify(all.map((prints = new Map()) => [...prints].sort()));
  }

  /** Undefined if the test cannot save all of it. */
  async save(): Promise<SavedData | undefined> {
    const save = async (store: Store | undefined) => {
      const before = await store?.fingerprints();
      if (!store || !before) return undefined;
      const restore = await store.save();
      return async () => restore(differences(before, (await store.fingerprints()) ?? new Map()));
    };
    const all = await Promise.all(this.#all.map((store) => save(store).catch(() => undefined)));
    return all.includes(undefined)
      ? undefined
      : { restore: async () => void (await Promise.all(all.map((restore) => restore?.()))) };
  }
}
