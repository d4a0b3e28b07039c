/**
 * Decides which servers a project uses. Its dependencies may name none, since a driver can come
 * with the language or inside a packaged product. So its variables, its settings and its compose files
 * count too.
 */

import { DATABASES, type Database } from '../../../model/data.ts';
import { PRODUCTS } from '../../../model/topology.ts';
import { SIGNS } from '../../../servers/product-signs.ts';
import { databasesInSettings, redisInSettings } from '../../../testbed/guard/settings-patterns.ts';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import { databasesAmong, type Servers, serversAmong } from '../dependencies.ts';
import { namesMongo } from './mongo-variables.ts';
import { isEnvFile, type ProjectVariable } from './project-variables.ts';
import { namesRedis } from './redis-variables.ts';
import { sentinelAddressesIn } from './sentinel-variables.ts';
import { sqlNamedBy } from './sql-variables.ts';

const COMPOSE_FILE = /(^|\/)(docker-)?compose[\w.-]*\.ya?ml$/;
const IMAGE = /^[ \t]*image: *["']?(?:\S*\/)?([a-z]+)/gm;
/** A variable that chooses a driver, such as `DB_CONNECTION=mysql` or `DB_TYPE=postgresdb`. */
const DRIVER_CHOICE =
  /(^|_)(DB|DATABASE)(_(CONNECTION|TYPE|ENGINE|DIALECT|DRIVER|CLIENT|ADAPTER))?$/;

const productsOfImagesIn = (project: ProjectFiles): string[] =>
  project
    .list(1)
    .filter((path) => COMPOSE_FILE.test(path))
    .flatMap((path) => [...project.read(path).matchAll(IMAGE)])
    .flatMap(([, image = '']) => PRODUCTS.filter((product) => SIGNS[product].image.test(image)));

const PRODUCT_SETTINGS = /\.(ini|properties|toml|conf|cfg)$/;

/** A packaged product has its servers in a file of settings. Their usual ports say what they are. */
const serversInSettings = (project: ProjectFiles): string[] => {
  const texts = project
    .list(2)
    .flatMap((path) => (PRODUCT_SETTINGS.test(path) ? project.read(path) : []));
  const ports = texts.flatMap(databasesInSettings).map((one) => 'port' in one && one.port);
  return [
    ...DATABASES.filter((database) => ports.includes(SIGNS[database].port)),
    ...(texts.flatMap(redisInSettings).length > 0 ? ['redis'] : []),
  ];
};

/** DATABASE_URL may mean one of these, which the test cannot start. */
const OTHER_DRIVER = /sqlite|libsql|mssql|sqlserver|tedious|oracle/;

/** A variable that the source reads without a default often belongs to an optional feature. */
const isInUse = ({ value, file }: ProjectVariable): boolean => value !== '' || isEnvFile(file);

/** The databases that the variables name, beginning with those of the file that counts most. */
const databasesNamedBy = (variables: readonly ProjectVariable[]): Database[] => {
  const chosen = variables
    .filter(({ name, value }) => DRIVER_CHOICE.test(name) && /^[\w.]+$/.test(value))
    .flatMap(({ value }) => databasesAmong(value.replace(/(?<=postgres)db$/, '').split('.')));
  const addressed = variables.flatMap((variable) =>
    namesMongo(variable) ? 'mongodb' : (sqlNamedBy(variable, variables) ?? []),
  );
  return [...chosen, ...addressed];
};

/**
 * @param libraries the application's dependencies. If they have drivers, the variables only choose
 *   among those, since an example often lists every database that a product supports.
 */
export const serversOfProject = (
  libraries: readonly string[],
  allVariables: readonly ProjectVariable[],
  project: ProjectFiles,
): Servers => {
  const variables = allVariables.filter(isInUse);
  const drivers = databasesAmong(libraries);
  const named = databasesNamedBy(variables);
  // With a driver in the dependencies, a compose file's other servers may be those of its tools.
  const inFiles =
    drivers.length > 0 ? [] : [...productsOfImagesIn(project), ...serversInSettings(project)];
  const databases =
    drivers.length > 0
      ? [...named.filter((database) => drivers.includes(database)), ...drivers]
      : [...named, ...(named.length > 0 ? [] : databasesAmong(inFiles))];
  const hasSentinel = sentinelAddressesIn(variables).length > 0;
  // Without a driver of its own, the project gets its clients from a framework. The usual variables
  // are then the only sign of its servers, so they count even without a value.
  const hasNoDriver = drivers.length === 0 && !libraries.some((name) => OTHER_DRIVER.test(name));
  const fileNaming = (usual: string): string | undefined =>
    allVariables.find(({ name, value }) => hasNoDriver && name === usual && value === '')?.file;
  const guessedFrom = databases.length === 0 ? fileNaming('DATABASE_URL') : undefined;
  return {
    sql: guessedFrom ? 'postgresql' : databases.find((database) => database !== 'mongodb'),
    ...(guessedFrom && { guessedFrom }),
    hasMongo: databases.includes('mongodb'),
    hasRedis:
      hasSentinel ||
      fileNaming('REDIS_URL') !== undefined ||
      serversAmong([...libraries, ...inFiles]).hasRedis ||
      variables.some((variable) => namesRedis(variable, variables)),
    hasSentinel,
  };
};
