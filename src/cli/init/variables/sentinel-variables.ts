/** Recognises the variables that lead an application to Redis Sentinel, and leads them to the test's. */
import { SENTINEL_GROUP, SENTINEL_NAMES } from '../../../model/topology.ts';
import { isEnvFile, type ProjectVariable } from './project-variables.ts';
import { databaseNumberOf } from './redis-variables.ts';

const SENTINEL_URL = /^((?:\w+\+)*(?:rediss?[+-])?sentinel):\/\//;
const ADDRESS_NAME = /SENTINELS$|SENTINELS?_(HOSTS?|NODES|ADDR(S|ESS(ES)?)?|SERVERS|UR[LI]S?)$/;
const GROUP_NAME =
  /(SENTINELS?_(MASTER|SERVICE|GROUP|NAME)|(REDIS|BROKER)\w*_MASTER(?=_NAME|_SET))(_?(NAME|SET))?$/;
const LOGIN_NAME = /SENTINELS?_(PASSWORD|USER(NAME)?)$|REDIS_PASSWORD$/;

const ALL = SENTINEL_NAMES.map((name) => `{${name}}`);
/** One kind of failover freezes the first sentinel, which must not be a client's only one. */
const SOLE = SENTINEL_NAMES[1];

/** An empty variable does not count, since most projects that support Sentinel run without it. */
const isAddress = ({ name, value }: ProjectVariable): boolean =>
  SENTINEL_URL.test(value) ||
  (ADDRESS_NAME.test(name) && /\w/.test(value) && !/^https?:/.test(value));

/** The addresses that show that the project uses Sentinel, which a default in its source does not. */
export const sentinelAddressesIn = (variables: readonly ProjectVariable[]): ProjectVariable[] =>
  variables
    .filter(isAddress)
    .filter(({ value, file }) => SENTINEL_URL.test(value) || isEnvFile(file));

const urlFor = (scheme: string, value: string): string => {
  const number = databaseNumberOf(value.split(';').at(-1) ?? '');
  const database = number === undefined ? '' : `/${number}`;
  // Celery has one URL for each sentinel, and takes the name of the group from another setting.
  if (scheme === 'sentinel') return ALL.map((one) => `sentinel://${one}${database}`).join(';');
  const start = `${scheme.replace('rediss', 'redis')}://${ALL.join()}`;
  // Lettuce has the group after a `#`, and the others have it in the path.
  return value.includes('#')
    ? `${start}${database}#${SENTINEL_GROUP}`
    : `${start}/${SENTINEL_GROUP}${database}`;
};

const entriesFor = ({ name, value }: ProjectVariable): [string, string][] => {
  const [, scheme] = SENTINEL_URL.exec(value) ?? [];
  if (scheme !== undefined) return [[name, urlFor(scheme, value)]];
  if (/:\d/.test(value)) {
    const prefix = /^rediss?:/.test(value) ? 'redis://' : '';
    const [separator = ','] = /[,; ]/.exec(value) ?? [];
    return [[name, ALL.map((one) => prefix + one).join(separator)]];
  }
  return [
    [name, `{${SOLE}.host}`],
    [name.replace(/S$|_[A-Z]+$/, '_PORT'), `{${SOLE}.port}`],
  ];
};

export const sentinelValues = (variables: readonly ProjectVariable[]): Record<string, string> => {
  const named = (pattern: RegExp) => variables.filter(({ name }) => pattern.test(name));
  return Object.fromEntries([
    ...variables.filter(isAddress).flatMap(entriesFor),
    ...named(GROUP_NAME).map(({ name }) => [name, SENTINEL_GROUP]),
    ...named(LOGIN_NAME)
      .filter(({ value }) => value !== '')
      .map(({ name }) => [name, '']),
  ]);
};
