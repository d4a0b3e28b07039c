/**
 * Recognises the variables that lead an application to Redis, and gives them placeholders for the
 * test's Redis. Of an old value, only the number of its database is kept.
 */
import { urlOf } from '../../../servers/addresses.ts';
import { SIGNS } from '../../../servers/product-signs.ts';
import {
  ADDRESS_WORD,
  type ProjectVariable,
  siblingName,
  siblingsOf,
} from './project-variables.ts';

/** A variable that has a whole URL, a `host:port`, or only a host. */
export interface RedisAddress extends ProjectVariable {
  readonly form: 'url' | 'address' | 'host';
}

const USUAL_PORT = String(SIGNS.redis.port);
/** These have Redis in their names, and need more than the address of one plain Redis. */
const OTHER_SERVICE = /(^|_)(SENTINELS?|CLUSTER|REST|COMMANDER|INSIGHT|EXPORTER)(_|$)/i;
/** Without a value that says otherwise, these mean Redis in a project that uses it. */
const USUALLY_REDIS = /^((CELERY_)?BROKER_URL|CELERY_BROKER|CACHE_URL)$/;
const LOGIN_WORDS = ['PASSWORD', 'PASS', 'PASSWD', 'PWD', 'AUTH', 'USER', 'USERNAME'];
const TLS_WORDS = ['TLS', 'SSL'].flatMap((word) => [
  word,
  `USE_${word}`,
  `ENABLE_${word}`,
  `${word}_ENABLED`,
]);

const formOf = (
  variable: ProjectVariable,
  variables: readonly ProjectVariable[],
): RedisAddress['form'] | undefined => {
  const { name, value } = variable;
  // A default such as f"redis://{REDIS_HOST}:{REDIS_PORT}/{DB}" follows its parts by itself.
  const parts = siblingsOf(variable, ['HOST', 'PORT'], variables).filter((part) =>
    value.includes(`${part.name}}`),
  );
  if (OTHER_SERVICE.test(name) || parts.length >= 2) return undefined;
  if (urlOf(value)?.product === 'redis' || (value === '' && USUALLY_REDIS.test(name))) return 'url';
  const [word] = ADDRESS_WORD.exec(name.toUpperCase()) ?? [];
  const [port] = siblingsOf(variable, ['PORT'], variables);
  const hasUsualPort = port?.value === USUAL_PORT || value.endsWith(`:${USUAL_PORT}`);
  const isRedis = SIGNS.redis.word.test(name) || hasUsualPort || value === 'redis';
  const isOtherValue = /^(?!unix)[\w+:-]+:\/\/|^(\d+|true|false)$/i.test(value);
  if (word === undefined || !isRedis || isOtherValue) return undefined;
  if (/^[\w.-]+:\d+$/.test(value)) return 'address';
  if (/^(UR|DSN|CONNECTION)/.test(word)) return 'url';
  return word.startsWith('HOST') || port ? 'host' : 'address';
};

export const redisAddressesIn = (variables: readonly ProjectVariable[]): RedisAddress[] =>
  variables.flatMap((variable) => {
    const form = formOf(variable, variables);
    return form ? [{ ...variable, form }] : [];
  });

/** Whether the variable shows by itself that the project uses Redis, which an empty broker does not. */
export const namesRedis = (
  variable: ProjectVariable,
  variables: readonly ProjectVariable[],
): boolean =>
  formOf(variable, variables) !== undefined &&
  !(variable.value === '' && USUALLY_REDIS.test(variable.name));

export const databaseNumberOf = (url: string): string | undefined =>
  /(?:\/|[?&]db=)(\d{1,3})\/?(?:$|[?&#][^@]*$)/.exec(url)?.[1];

interface TestRedis {
  /** Its name in the compose file, if it is from there. */
  readonly service?: string;
  readonly hasPassword?: boolean;
}

const addressEntries = ({ name, value, form }: RedisAddress, { service }: TestRedis) => {
  const server = `{${service ?? 'server'}}`;
  if (form === 'address') return [[name, server]];
  if (form === 'url') {
    const database = databaseNumberOf(value);
    const { wrapper = '' } = urlOf(value) ?? {};
    return [[name, `${wrapper}redis://${server}${database ? `/${database}` : ''}`]];
  }
  const prefix = service ? `${service}.` : '';
  return [
    [name, `{${prefix}host}`],
    [siblingName(name, 'PORT'), `{${prefix}port}`],
  ];
};

/** The values that lead these addresses to the test's Redis, which has no TLS. */
export const redisValues = (
  addresses: readonly RedisAddress[],
  variables: readonly ProjectVariable[],
  redis: TestRedis = {},
): Record<string, string> =>
  Object.fromEntries(
    addresses.flatMap((address) => [
      ...addressEntries(address, redis),
      ...siblingsOf(address, redis.hasPassword ? [] : LOGIN_WORDS, variables)
        .filter(({ value }) => value !== '' && value !== 'null')
        .map(({ name }) => [name, '']),
      ...siblingsOf(address, TLS_WORDS, variables)
        .filter(({ value }) => /^(true|1|yes|on)$/i.test(value))
        .map(({ name, value }) => [name, value === '1' ? '0' : 'false']),
    ]),
  );
