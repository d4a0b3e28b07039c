/**
 * Says which client library a connection belongs to. What it reveals to the server counts first.
 * The project's dependencies fill the gaps. A layer is named only for a connection that has used
 * its keys, since the application may also use the layer's driver directly. And a driver that no
 * source file sets up may only serve another library, as node-postgres serves Knex.
 */

import { CLIENTS, type ClientId } from '../../model/clients/clients.ts';
import {
  POOLED_DRIVERS,
  POOLS_ABOVE_DRIVERS,
  type PooledDriver,
} from '../../model/clients/drivers.ts';
import { clientsOfLayer, LAYER_IDS, LAYERS } from '../../model/clients/layers.ts';
import type { ClientClue } from '../../model/stored/conversation.ts';
import type { RecognisedClient } from '../../model/stored/recovery-advice.ts';
import type { Dependency } from '../../model/stored/recovery-lines.ts';

type Dependencies = readonly Dependency[];
type IsInCode = (client: ClientId) => boolean;

export interface Candidate extends RecognisedClient {
  /** Undefined for a client that the benchmark lacks. */
  readonly id: ClientId | undefined;
  /** Nothing shows that the project has the library that our settings configure. */
  readonly isUnproved?: true;
}

const UNPROVED = { isUnproved: true } as const;

export const clientIdOf = (library: string): ClientId | undefined =>
  (Object.keys(CLIENTS) as ClientId[]).find((known) => known === library.toLowerCase());

const candidate = (library: string, evidence: string, isCertain: boolean): Candidate => {
  const id = clientIdOf(library);
  return {
    id,
    name: id ? CLIENTS[id].title : library,
    evidence,
    ...(!isCertain && { isUncertain: true }),
  };
};

const layersOf = ({ layer, library }: ClientClue, dependencies: Dependencies): Candidate[] => {
  if (!layer || (library !== undefined && library !== LAYERS[layer].driver)) return [];
  const clients = clientsOfLayer(layer);
  const listed = dependencies.filter(({ name }) => clients.some((client) => client === name));
  if (listed.length > 0) {
    return listed.map(({ name, file }) =>
      candidate(name, `${file} names it, and the connection uses its keys`, listed.length === 1),
    );
  }
  // An image shows no dependencies. There the driver's own name confirms what the keys suggest.
  const isCertain = clients.length === 1 && library !== undefined;
  const driver = library === undefined ? '' : `calls itself "${library}", and `;
  const evidence = `the connection ${driver}uses keys that are named like its own`;
  return clients.map((client) => ({
    ...candidate(client, evidence, isCertain),
    ...(!isCertain && UNPROVED),
  }));
};

const jdbcPoolOf = (
  { name, pools: [pool] }: PooledDriver,
  evidence: string,
  dependencies: Dependencies,
): Candidate => {
  const listed = dependencies.find((dependency) => dependency.name === pool);
  if (listed)
    return candidate(
      pool,
      `${evidence}, and ${listed.file} has this pool among its dependencies`,
      dependencies.length === 1,
    );
  return dependencies.length > 0
    ? candidate(name, evidence, true)
    : candidate(pool, evidence, false);
};

/** Unlike SQLAlchemy, which may serve only migrations, these count even if a package sets them up. */
const FRAMEWORKS = POOLS_ABOVE_DRIVERS.filter((id) => !id.startsWith('sqlalchemy'));

/**
 * Narrows the clients among a project's dependencies to those that may have opened a connection. If
 * the project's own code creates none of them, a framework does. A pool such as Knex is then
 * preferred to its driver, since a framework would not depend on that pool without using it.
 */
const usedAmong = (clients: readonly ClientId[], isInCode: IsInCode): readonly ClientId[] => {
  if (clients.some(isInCode))
    return clients.filter((id) => isInCode(id) || FRAMEWORKS.includes(id));
  const pools = clients.filter((id) => POOLS_ABOVE_DRIVERS.includes(id));
  return pools.length > 0 ? pools : clients;
};

const poolsOn = (
  driver: PooledDriver,
  evidence: string,
  dependencies: Dependencies,
  isInCode: IsInCode,
): Candidate[] => {
  if (driver.isJdbc) return [jdbcPoolOf(driver, evidence, dependencies)];
  const isListed = (pool: ClientId) => dependencies.some(({ name }) => name === pool);
  const pools = usedAmong(
    driver.pools.filter((pool) => pool === driver.name || isInCode(pool) || isListed(pool)),
    isInCode,
  );
  if (pools.length === 0) return [{ ...candidate(driver.name, evidence, true), ...UNPROVED }];
  // A library that the benchmark lacks, such as Prisma, may run on the same driver.
  const isCertain = pools.length === 1 && dependencies.every(({ name }) => clientIdOf(name));
  return pools.map((pool) => {
    if (isInCode(pool))
      return candidate(pool, `${evidence}, and your code sets up this pool`, isCertain);
    const source = pool === driver.name ? '' : ', and your project has this pool';
    return candidate(pool, `${evidence}${source}`, isCertain);
  });
};

/** The statements show only the driver, whereas our settings are those of its pool. */
const byStatements = (
  driver: 'asyncpg' | 'pgx',
  dependencies: Dependencies,
  isInCode: IsInCode,
): Candidate => {
  const evidence = `the connection names its prepared statements as ${driver} does`;
  const above = dependencies.find(({ name }) => name === 'sqlalchemy');
  if (driver === 'asyncpg' && above && (isInCode('sqlalchemy-asyncpg') || !isInCode(driver))) {
    return candidate('sqlalchemy-asyncpg', `${evidence}, and ${above.file} has SQLAlchemy`, true);
  }
  return candidate(driver, evidence, true);
};

const isLayer = ({ name }: Dependency): boolean =>
  LAYER_IDS.flatMap(clientsOfLayer).some((client) => client === name);

const byDependencies = (dependencies: Dependencies, isInCode: IsInCode): Candidate[] => {
  const hasAsyncpg = dependencies.some(({ name }) => name === 'asyncpg');
  const used = usedAmong(
    dependencies.flatMap((own) => (isLayer(own) ? [] : (clientIdOf(own.name) ?? []))),
    isInCode,
  );
  const possible = dependencies.filter(({ name }) => {
    const id = clientIdOf(name);
    // SQLAlchemy's engine for asyncio can also run on psycopg.
    if (id === 'sqlalchemy-asyncpg' && !hasAsyncpg) return false;
    return id === undefined || used.includes(id);
  });
  return possible.map(({ name, file }) =>
    candidate(name, `it is a dependency in ${file}`, possible.length === 1),
  );
};

/**
 * @param clue all that the connection's queries have revealed
 * @param dependencies those for this kind of server
 * @param clientsInCode undefined if they are unknown. All dependencies then count as used.
 * @returns several if the evidence fits each of them
 */
export const recogniseClient = (
  clue: ClientClue,
  dependencies: Dependencies,
  clientsInCode?: readonly string[],
): Candidate[] => {
  const { library, version, statements } = clue;
  const isInCode: IsInCode = (client) => clientsInCode?.includes(client) ?? true;
  const layers = layersOf(clue, dependencies);
  if (layers.length > 0) return layers;
  if (statements) return [byStatements(statements, dependencies, isInCode)];
  if (library === undefined) return byDependencies(dependencies, isInCode);
  const nameWithVersion = version === undefined ? library : `${library} ${version}`;
  const evidence = `the connection calls itself "${nameWithVersion}"`;
  const driver = POOLED_DRIVERS.get(library);
  return driver
    ? poolsOn(driver, evidence, dependencies, isInCode)
    : [candidate(library, evidence, true)];
};
