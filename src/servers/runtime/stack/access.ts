/**
 * Finds the login for a server of the user's compose file. The test needs one of its own, to save,
 * restore and compare the data, and to see which query waits for a lock. So it takes the most
 * privileged login that the file gives, which need not be the application's.
 */
import { hostsInVariables } from './addresses.ts';
import { fileInContainer } from './container-file.ts';
import type { Project, Service } from './project.ts';
import { redisDirectivesOf } from './redis-directives.ts';
import { redisUserAmong } from './redis-users.ts';
import { programOf, variablesOf } from './service-program.ts';
import type { Stack, StackServer } from './stack.ts';

/** A login. It holds a secret, so it must not be stored or shown. */
export interface Access {
  readonly username?: string;
  readonly password?: string;
  /** The database that the application uses. For Redis it is a number, such as `2`. */
  readonly database?: string;
}

type LoginWithBlanks = { readonly [Key in keyof Access]?: string | undefined };

/**
 * Returns the value of the first of these variables that is set. `NAME_FILE` may name a file with
 * the value of `NAME`.
 */
type ReadSetting = (...names: string[]) => string | undefined;

const settingsOf = (project: Project, server: string, service: Service): ReadSetting => {
  const variables = variablesOf(service);
  const read = (path: string) => fileInContainer(project, server, path);
  return (...names) =>
    names.map((name) => variables[name] || read(variables[`${name}_FILE`] ?? '')).find(Boolean);
};

const POSTGRES_USER = ['POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER'];
const POSTGRES_PASSWORD = ['POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'];
/** The password of the superuser `postgres`, in the images of Bitnami and of Red Hat. */
const SUPERUSER_PASSWORD = [
  'POSTGRESQL_POSTGRES_PASSWORD',
  'POSTGRES_POSTGRES_PASSWORD',
  'POSTGRESQL_ADMIN_PASSWORD',
];

/**
 * The official image makes the file's user its superuser. Those of Bitnami and Red Hat make an
 * ordinary one beside `postgres`. They have variables of their own, but Bitnami's knows both kinds.
 */
const hasOrdinaryUser = (project: Project, name: string, setting: ReadSetting): boolean => {
  if ((setting(...POSTGRES_USER) ?? 'postgres') === 'postgres') return false;
  const hasOwnVariables = setting(...SUPERUSER_PASSWORD) || !setting('POSTGRES_USER');
  return Boolean(hasOwnVariables) || programOf(project, name).owner.includes('bitnami');
};

const postgresLogin = (project: Project, name: string, setting: ReadSetting): LoginWithBlanks => {
  const password = setting(...POSTGRES_PASSWORD);
  const database = setting('POSTGRES_DB', 'POSTGRESQL_DATABASE', 'POSTGRES_DATABASE');
  return hasOrdinaryUser(project, name, setting)
    ? { username: 'postgres', password: setting(...SUPERUSER_PASSWORD) ?? password, database }
    : {
        username: setting(...POSTGRES_USER) ?? 'postgres',
        password: password ?? setting('POSTGRESQL_ADMIN_PASSWORD'),
        database,
      };
};

/** Without a password, `postgres` could not log in. So it gets that of the file's user. */
const withSuperuserPassword = (project: Project, name: string): Service => {
  const service = project.services[name] as Service;
  const setting = settingsOf(project, name, service);
  const { password } = postgresLogin(project, name, setting);
  if (password === undefined || !hasOrdinaryUser(project, name, setting)) return service;
  const added = SUPERUSER_PASSWORD.map((variable) => [variable, password.split('$').join('$$')]);
  return { ...service, environment: { ...service.environment, ...Object.fromEntries(added) } };
};

/** The variables of MySQL's and MariaDB's images that keep the test from logging in as root. */
const HIDES_ROOT =
  /^(?:MYSQL|MARIADB)_(?:RANDOM_ROOT_PASSWORD|ONETIME_PASSWORD|ROOT_HOST)(?:_FILE)?$/;
const ROOT_PASSWORD = /^(?:MYSQL|MARIADB)_ROOT_PASSWORD(?:_FILE)?$/;

/**
 * Changes the variables of a MySQL service for the run's copy. The test needs MySQL's root, which
 * sees all databases and all waits for a lock. So root may connect from anywhere, and gets a known
 * password in place of a random one. That breaks no application, since none can have the random
 * password.
 */
const withRootLogin = (service: Service): Service => {
  const isRandom = Object.entries(variablesOf(service)).some(
    ([name, value]) => name.endsWith('_RANDOM_ROOT_PASSWORD') && value !== '',
  );
  const otherVariables = Object.entries(service.environment ?? {}).filter(
    ([name]) => !HIDES_ROOT.test(name) && !(isRandom && ROOT_PASSWORD.test(name)),
  );
  const environment = {
    ...Object.fromEntries(otherVariables),
    MYSQL_ROOT_HOST: '%',
    ...(isRandom && { MYSQL_ROOT_PASSWORD: 'redlock-chaos' }),
  };
  return { ...service, environment };
};

/** The service of this server in a run's copy, where the test can log in with all privileges. */
export const withAdminLogin = (project: Project, { name, product }: StackServer): Service => {
  if (product === 'postgresql') return withSuperuserPassword(project, name);
  const service = project.services[name] as Service;
  return product === 'mysql' ? withRootLogin(service) : service;
};

/** The accounts that the image creates, with the most privileged first. */
const mysqlLogins = (setting: ReadSetting): LoginWithBlanks[] => {
  const mysqlSetting = (name: string) => setting(`MARIADB_${name}`, `MYSQL_${name}`);
  const database = mysqlSetting('DATABASE');
  const root = {
    username: mysqlSetting('ROOT_USER') ?? 'root',
    password: mysqlSetting('ROOT_PASSWORD'),
    database,
  };
  const user = { username: mysqlSetting('USER'), password: mysqlSetting('PASSWORD'), database };
  if (user.username === undefined) return [root];
  const allowsEmpty =
    mysqlSetting('ALLOW_EMPTY_PASSWORD') ??
    setting('MARIADB_ALLOW_EMPTY_ROOT_PASSWORD', 'ALLOW_EMPTY_PASSWORD');
  // Root is of use only if we know its password, or it needs none.
  return root.password !== undefined || allowsEmpty ? [root, user] : [user];
};

/** Without a root account, the server asks for no login. */
const mongoLogin = (setting: ReadSetting): LoginWithBlanks => {
  const password = setting(
    'MONGO_INITDB_ROOT_PASSWORD',
    'MONGODB_INITDB_ROOT_PASSWORD',
    'MONGODB_ROOT_PASSWORD',
  );
  const username = setting(
    'MONGO_INITDB_ROOT_USERNAME',
    'MONGODB_INITDB_ROOT_USERNAME',
    'MONGODB_ROOT_USER',
  );
  return password === undefined ? {} : { username: username ?? 'root', password };
};

/** These images ignore REDIS_PASSWORD, which often comes from a shared `env_file`. */
const OFFICIAL_REDIS = /^((docker\.io\/)?(library\/)?redis|(docker\.io\/)?valkey\/valkey)([:@]|$)/;

const redisLogin = (project: Project, name: string, setting: ReadSetting): LoginWithBlanks => {
  const imagePassword = OFFICIAL_REDIS.test(project.services[name]?.image ?? '')
    ? undefined
    : setting('REDIS_PASSWORD', 'VALKEY_PASSWORD');
  return redisUserAmong(redisDirectivesOf(project, name), imagePassword);
};

/**
 * The database that the application's variables name on this server. Variables for a test database
 * or Prisma's shadow database do not count.
 */
const databaseOfApplication = ({ project, application }: Stack, server: StackServer) => {
  const databases = application
    .flatMap(({ name }) => hostsInVariables(variablesOf(project.services[name] as Service)))
    .filter(({ host, database }) => database !== undefined && server.hostNames.includes(host))
    .filter(({ variable }) => !/test|shadow/i.test(variable));
  // Rails has further URLs for its cache and its queue, such as CACHE_DATABASE_URL.
  return (databases.find(({ variable }) => variable === 'DATABASE_URL') ?? databases[0])?.database;
};

/**
 * The logins that the file gives for this server, with the most privileged first. There is none if
 * its product is not known.
 */
export const loginsOf = (stack: Stack, server: StackServer): Access[] => {
  if (server.product === undefined) return [];
  const setting = settingsOf(stack.project, server.name, withAdminLogin(stack.project, server));
  const logins: LoginWithBlanks[] = {
    redis: () => [redisLogin(stack.project, server.name, setting)],
    postgresql: () => [postgresLogin(stack.project, server.name, setting)],
    mysql: () => mysqlLogins(setting),
    mongodb: () => [mongoLogin(setting)],
  }[server.product]();
  return logins.map(({ username, password, database: createdDatabase }) => {
    const database = databaseOfApplication(stack, server) ?? createdDatabase;
    return {
      ...(username && { username }),
      ...(password && { password }),
      ...(database && { database }),
    };
  });
};

export const accessOf = (stack: Stack, server: StackServer): Access =>
  loginsOf(stack, server)[0] ?? {};

/** The login for the test's own connections to a server, which select no database. */
export const adminLoginOf = (stack: Stack, server: StackServer): Omit<Access, 'database'> => {
  const { database: _, ...login } = accessOf(stack, server);
  return login;
};
