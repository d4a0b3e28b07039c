/**
 * Finds the login for a server of the user's compose file. The test needs one of its own, to save,
 * restore and compare the data, and to see which query waits for a lock. So it takes the most
 * privileged login that the file gives, which need not be the application's.
 */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { addressesIn } from './addresses.ts';
import { statOf, unescaped } from './host-paths.ts';
import type { Project, Service } from './project.ts';
import { type Variables, variablesOf } from './service-program.ts';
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

/** Reads a file by its path in the server's container. */
type ReadFile = (path: string) => string | undefined;

const textOf = (hostPath: string | undefined): string | undefined => {
  try {
    if (hostPath === undefined || !statOf(hostPath)?.isFile()) return undefined;
    return readFileSync(unescaped(hostPath), 'utf8');
  } catch {
    return undefined; // The server then refuses our login, and that error is shown.
  }
};

/** The content of a file in the container, if it comes from a secret, a config or a mount. */
const fileIn = (project: Project, service: Service, path: string): string | undefined => {
  for (const [key, folder] of [
    ['secrets', '/run/secrets'],
    ['configs', '/'],
  ] as const) {
    const used = service[key]?.find(
      ({ source, target = source }) => posix.resolve(folder, target) === path,
    );
    const { file, content, environment } = project[key]?.[used?.source ?? ''] ?? {};
    const text = content ?? textOf(file) ?? process.env[environment ?? ''];
    if (text !== undefined) return text;
  }
  const mount = service.volumes.findLast(
    ({ type, target }) => type === 'bind' && `${path}/`.startsWith(posix.join(target, '/')),
  );
  return mount && textOf(posix.join(mount.source ?? '', posix.relative(mount.target, path)));
};

const postgresLogin = (setting: ReadSetting): LoginWithBlanks => {
  // In Bitnami's image, the user in POSTGRESQL_USERNAME is no superuser. These variables give the
  // password of the superuser `postgres`.
  const adminPassword = setting('POSTGRESQL_POSTGRES_PASSWORD', 'POSTGRES_POSTGRES_PASSWORD');
  const user = setting('POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER');
  return {
    username: adminPassword === undefined ? (user ?? 'postgres') : 'postgres',
    password: adminPassword ?? setting('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'),
    database: setting('POSTGRES_DB', 'POSTGRESQL_DATABASE'),
  };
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
export const withAdminLogin = (service: Service, { product }: StackServer): Service => {
  if (product !== 'mysql') return service;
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

/** Fills in `$NAME`, `${NAME}` and `$(cat FILE)`, as the shell in the container would. */
const expanded = (text: string, variables: Variables, read: ReadFile): string =>
  text.replace(
    /\$\((?:cat|<) *([^)]+)\)|\$\{(\w+)[^}]*\}|\$(\w+)/g,
    (_, file: string | undefined, braced, bare) =>
      (file === undefined ? variables[braced ?? bare] : read(expanded(file, variables, read))) ??
      '',
  );

/**
 * `requirepass` as an option or as a line of redis.conf. The groups are the password in double
 * quotes, in single quotes, and without quotes.
 */
const REQUIREPASS = /(?:--|^\s*)requirepass[ =]+(?:"([^"]*)"|'([^']*)'|((?:\$\([^)]*\)|[^\s;])+))/m;

/**
 * Looks for the password in this order: among the words of the command, in a shell script that the
 * command runs, in variables with options or the configuration file, and in a variable of its own.
 */
const redisPassword = (
  service: Service,
  setting: ReadSetting,
  read: ReadFile,
): string | undefined => {
  const words = [service.entrypoint ?? [], service.command ?? []].flat().map(unescaped);
  if (words.includes('--requirepass')) return words[words.indexOf('--requirepass') + 1];
  const script = words.join(' ');
  const [inScript, doubleQuoted, singleQuoted, bare] = REQUIREPASS.exec(script) ?? [];
  if (inScript)
    return singleQuoted ?? expanded(doubleQuoted ?? bare ?? '', variablesOf(service), read);
  const options = setting('REDIS_ARGS', 'REDIS_EXTRA_FLAGS', 'VALKEY_EXTRA_FLAGS');
  const configuration = read(/\/\S+\.conf\b/.exec(script)?.[0] ?? '');
  const [inOptions, ...forms] = REQUIREPASS.exec(`${options ?? ''}\n${configuration ?? ''}`) ?? [];
  if (inOptions) return forms.find((form) => form !== undefined);
  // The official images ignore these variables, which often come from a shared `env_file`.
  const isOfficial = /^((docker\.io\/)?(library\/)?redis|(docker\.io\/)?valkey\/valkey)([:@]|$)/;
  return isOfficial.test(service.image ?? '')
    ? undefined
    : setting('REDIS_PASSWORD', 'VALKEY_PASSWORD');
};

/**
 * The database that the application's variables name on this server. Variables for a test database
 * or Prisma's shadow database do not count.
 */
const databaseOfApplication = ({ project, application }: Stack, server: StackServer) => {
  const databases = application
    .flatMap(({ name }) => addressesIn(variablesOf(project.services[name] as Service)))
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
  const service = withAdminLogin(stack.project.services[server.name] as Service, server);
  const variables = variablesOf(service);
  const read = (path: string) => fileIn(stack.project, service, path)?.replace(/\n+$/, '');
  const setting: ReadSetting = (...names) =>
    names.map((name) => variables[name] || read(variables[`${name}_FILE`] ?? '')).find(Boolean);
  const logins: LoginWithBlanks[] = {
    redis: () => [{ password: redisPassword(service, setting, read) }],
    postgresql: () => [postgresLogin(setting)],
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
