/**
 * Says which client library a connection belongs to. What it reveals to the server counts first.
 * The project's dependencies fill the gaps. A layer is named only for a connection that has used
 * its keys, since the application may also use the layer's driver directly.
 */

import { CLIENTS, type ClientId } from '../../model/clients/clients.ts';
import { clientsOfLayer, LAYER_IDS, LAYERS } from '../../model/clients/layers.ts';
import {
  type ClientClue,
  type Dependency,
  JDBC_DRIVER,
  type RecognisedClient,
} from '../../model/recovery-advice.ts';

type Dependencies = readonly Dependency[];

export interface Candidate extends RecognisedClient {
  /** Undefined for a client that the benchmark lacks. */
  readonly id: ClientId | undefined;
}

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
  return clients.map((client) => candidate(client, evidence, isCertain));
};

const poolOf = (dependencies: Dependencies): Candidate => {
  const evidence = `the connection calls itself "${JDBC_DRIVER}"`;
  const listed = dependencies.find(({ name }) => name === 'hikaricp');
  if (listed)
    return candidate(
      'hikaricp',
      `${evidence}, and ${listed.file} has this pool among its dependencies`,
      dependencies.length === 1,
    );
  return dependencies.length > 0
    ? candidate(JDBC_DRIVER, evidence, true)
    : candidate('hikaricp', evidence, false);
};

const byStatements = (driver: 'asyncpg' | 'pgx', dependencies: Dependencies): Candidate => {
  const evidence = `the connection names its prepared statements as ${driver} does`;
  const above = driver === 'asyncpg' && dependencies.find(({ name }) => name === 'sqlalchemy');
  return above
    ? candidate('sqlalchemy-asyncpg', `${evidence}, and ${above.file} has SQLAlchemy`, true)
    : candidate(driver, evidence, true);
};

const isLayer = ({ name }: Dependency): boolean =>
  LAYER_IDS.flatMap(clientsOfLayer).some((client) => client === name);

/**
 * @param clue all that the connection's queries have revealed
 * @param dependencies those for this kind of server
 * @returns several if the evidence fits each of them
 */
export const recogniseClient = (clue: ClientClue, dependencies: Dependencies): Candidate[] => {
  const { library, version, statements } = clue;
  const layers = layersOf(clue, dependencies);
  if (layers.length > 0) return layers;
  if (statements) return [byStatements(statements, dependencies)];
  if (library === JDBC_DRIVER) return [poolOf(dependencies)];
  if (library !== undefined) {
    const nameWithVersion = version === undefined ? library : `${library} ${version}`;
    return [candidate(library, `the connection calls itself "${nameWithVersion}"`, true)];
  }
  const drivers = dependencies.filter((dependency) => !isLayer(dependency));
  return drivers
    .map(({ name, file }) => candidate(name, `it is a dependency in ${file}`, drivers.length === 1))
    .filter(({ id }) => id !== undefined);
};
