/**
 * Recognises the variables that lead an application to PostgreSQL or MySQL, and leads them to the
 * test's database. Of an old value, only the driver and a few harmless parameters are kept.
 */

import {
  goAddressesIn,
  keywordAddressIn,
  type ServerAddress,
  urlOf,
} from '../../../servers/addresses.ts';
import { databaseVariables } from '../../../servers/data-server.ts';
import { SIGNS } from '../../../servers/product-signs.ts';
import type { Signs } from '../../../servers/signs.ts';
import type { Servers } from '../dependencies.ts';
import { type ProjectVariable, siblingName, siblingsOf } from './project-variables.ts';

type Sql = NonNullable<Servers['sql']>;

const PRODUCTS: readonly Sql[] = ['postgresql', 'mysql'];

const URL_NAME = /(UR[LI]|DSN)$/;
const HOST_NAME = /(HOST(NAME)?|_SERVER)$/;
/** A name that says "database", and no more, as `APP_DB_HOST` does. */
const ANY_DATABASE = /(^|_)(DB|DATABASE|DATASOURCE|SQL|RDS)_/;
const OTHER_PRODUCT = /REDIS|VALKEY|MONGO|CLICKHOUSE|INFLUX|ELASTIC|VECTOR|GRAPH|DYNAMO|GEO|MSSQL/;
/** Tools empty these databases, so they must not become the one that the application uses. */
const SCRATCH_DATABASE = /(^|_)(TEST(ING)?|SHADOW)(_|$)/;
const HARMLESS_PARAMETER = /(?<=[?&])((schema|currentSchema|charset|parseTime)=\w+|sslmode=)/g;

const productWith = (isSign: (signs: Signs) => boolean): Sql | undefined =>
  PRODUCTS.find((product) => isSign(SIGNS[product]));

const connectionStringOf = (value: string): ServerAddress | undefined =>
  urlOf(value) ?? goAddressesIn(value)[0] ?? keywordAddressIn(value);

const productOfValue = (value: string): Sql | undefined => {
  const product = connectionStringOf(value)?.product;
  return PRODUCTS.find((sql) => sql === product);
};

const isHost = ({ name, value }: ProjectVariable): boolean =>
  HOST_NAME.test(name) && !value.includes('://');

const isEmptyUrl = ({ name, value }: ProjectVariable): boolean =>
  URL_NAME.test(name) && value === '';

/** The product whose address this variable has, if its value, its name or its port shows that. */
export const sqlNamedBy = (
  variable: ProjectVariable,
  variables: readonly ProjectVariable[],
): Sql | undefined => {
  const { name, value } = variable;
  if (SCRATCH_DATABASE.test(name)) return undefined;
  if (!isHost(variable) && !isEmptyUrl(variable)) return productOfValue(value);
  const [portVariable] = siblingsOf(variable, ['PORT'], variables);
  return (
    productWith(({ word }) => word.test(name)) ??
    productWith(({ word, port }) => String(port) === portVariable?.value || word.test(value))
  );
};

interface TestDatabase {
  readonly sql: Sql;
  readonly host: string;
  readonly port: string;
  readonly user: string;
  readonly name: string;
}

const testDatabaseOf = (sql: Sql, hasRedis: boolean): TestDatabase => {
  const { username, pathname } = new URL(databaseVariables(sql, 'host', '1')['DATABASE_URL'] ?? '');
  const server = hasRedis ? 'data.' : '';
  const host = `{${server}host}`;
  const port = `{${server}port}`;
  return { sql, host, port, user: username, name: pathname.slice(1) };
};

/** The address of the test's database, in the form of the old value. */
const addressLike = (value: string, { sql, host, port, user, name }: TestDatabase): string => {
  const { form, wrapper = '', scheme = sql } = connectionStringOf(value) ?? {};
  if (form === 'keywords')
    return `host=${host} port=${port} user=${user} dbname=${name} sslmode=disable`;
  // Some drivers, such as asyncpg, refuse `sslmode`. So it is only set where it was.
  const parameters = (value.match(HARMLESS_PARAMETER) ?? []).map((parameter) =>
    parameter === 'sslmode=' ? 'sslmode=disable' : parameter,
  );
  const isJdbc = wrapper === 'jdbc:';
  const query = [...(isJdbc ? [`user=${user}`] : []), ...parameters].join('&');
  const path = `/${name}${query && `?${query}`}`;
  if (form === 'go') return `${user}@tcp(${host}:${port})${path}`;
  return `${wrapper}${scheme}://${isJdbc ? '' : `${user}@`}${host}:${port}${path}`;
};

/** The values for the user, the name and the like that stand beside a host or a URL. */
const loginEntries = (
  address: ProjectVariable,
  variables: readonly ProjectVariable[],
  database: TestDatabase,
) => {
  // A URL with a user needs none of the parts that the project leaves unset.
  const hasLogin = address.value.includes('@');
  const valuesFor = (words: string[], value: string, old = hasLogin ? /./ : /^/) =>
    siblingsOf(address, words, variables)
      .filter((sibling) => old.test(sibling.value))
      .map(({ name }) => [name, value]);
  return [
    ...valuesFor(['USER', 'USERNAME'], database.user),
    ...valuesFor(['NAME', 'DATABASE', 'DB', 'DBNAME', 'DB_NAME'], database.name),
    // The test's PostgreSQL ignores a password, but its MySQL refuses one.
    ...valuesFor(database.sql === 'mysql' ? ['PASSWORD', 'PASS'] : [], ''),
    ...valuesFor(['SSL', 'SSL_ENABLED', 'USE_SSL', 'TLS'], 'false', /^true$/i),
    ...valuesFor(['SSLMODE', 'SSL_MODE'], 'disable', /^(require|verify-)/),
  ];
};

export interface SqlValues {
  readonly env: Record<string, string>;
  /** The hosts beside which the project names no port. */
  readonly portless: readonly ProjectVariable[];
  /** The addresses of an SQL product that the test does not start. */
  readonly ofOtherProduct: readonly ProjectVariable[];
}

/** The test sets these itself. */
const isPreset = ({ name, value }: ProjectVariable): boolean =>
  name === 'PGHOST' ||
  (name === 'DATABASE_URL' &&
    /^((postgres(ql)?|mysql):\/\/(?!.*[?&]schema=(?!public\b))|$)/.test(value));

/**
 * A project that has a URL may accept its parts instead, and refuse to get both. So a part stays
 * unset if the project leaves it so.
 */
const isUnsetBesideUrl = (host: ProjectVariable, variables: readonly ProjectVariable[]): boolean =>
  isHost(host) &&
  host.value === '' &&
  siblingsOf(host, ['URL', 'URI', 'DSN'], variables).length > 0;

/** @param needsNoValue by default, the variables that the test sets itself */
export const sqlValues = (
  variables: readonly ProjectVariable[],
  { sql, hasRedis }: Servers,
  needsNoValue = isPreset,
): SqlValues => {
  const productOf = (variable: ProjectVariable) => sqlNamedBy(variable, variables);
  const ofOtherProduct = variables.filter(
    (variable) => variable.value !== '' && (productOf(variable) ?? sql) !== sql,
  );
  if (sql === undefined) return { env: {}, portless: [], ofOtherProduct };
  const database = testDatabaseOf(sql, hasRedis);
  const hasPort = (host: ProjectVariable): boolean =>
    siblingsOf(host, ['PORT'], variables).length > 0;
  const meansAnyDatabase = (variable: ProjectVariable): boolean =>
    ANY_DATABASE.test(variable.name) &&
    ![OTHER_PRODUCT, SCRATCH_DATABASE].some((word) => word.test(variable.name)) &&
    (isEmptyUrl(variable) || (isHost(variable) && hasPort(variable)));
  const addresses = variables
    .filter((one) => (productOf(one) ?? (meansAnyDatabase(one) ? sql : undefined)) === sql)
    .filter((address) => !needsNoValue(address) && !isUnsetBesideUrl(address, variables));
  const entriesOf = (address: ProjectVariable) =>
    isHost(address)
      ? [
          [address.name, database.host],
          [siblingName(address.name, 'PORT'), database.port],
        ]
      : [[address.name, addressLike(address.value, database)]];
  return {
    env: Object.fromEntries(
      addresses.flatMap((one) => [...entriesOf(one), ...loginEntries(one, variables, database)]),
    ),
    portless: addresses.filter((address) => isHost(address) && !hasPort(address)),
    ofOtherProduct,
  };
};
