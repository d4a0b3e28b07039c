/**
 * Finds the addresses in a command that may lead to a server with the user's data. The guard allows
 * whatever address a command has, so `init` must not copy one of these into the configuration.
 */

import {
  addressInWords,
  type DatabaseAddress,
  isLocalhost,
  REDIS_PORT,
  USUAL_PORTS,
} from './database-address.ts';
import { databaseUrlsIn, hostAddressIn, redisUrlsIn } from './database-urls.ts';
import { type PassedSettings, passedDatabases } from './passed-databases.ts';
import { hasSqliteHeader } from './project-databases.ts';

const WEB_URL = /\b(https?|wss?):\/\/[^\s"'`;&|]*/g;
/**
 * The usual port of each scheme. The guard does not know these servers, so it could not stop a
 * worker that takes the user's jobs from one of them.
 */
const BROKER_PORTS: Readonly<Record<string, number>> = {
  amqp: 5672,
  pyamqp: 5672,
  amqps: 5671,
  beanstalk: 11_300,
  kafka: 9092,
  mqtt: 1883,
  nats: 4222,
  sentinel: 26_379,
};
const SCHEME_AND_HOST = /\b([a-z]+):\/\/(?:[^\s/"'`]*@)?([\w.:[\]-]+)/g;

const brokersIn = (command: string): DatabaseAddress[] =>
  [...command.matchAll(SCHEME_AND_HOST)]
    .filter(([, scheme = '']) => Object.hasOwn(BROKER_PORTS, scheme))
    .flatMap(([, scheme = '', host = '']) => hostAddressIn(host, BROKER_PORTS[scheme]) ?? []);

/**
 * Such an address is the program's own, or that of a service which keeps none of its data. The whole
 * label must fit, since `--mail-queue` and `mail.js` may well be followed by a Redis.
 */
const HARMLESS_LABEL =
  /^(-[bS]|runserver|(APP|SERVER|WEB|API)_(HOST|PORT))$|^(--|(?=[A-Z]+_))(bind|listen|https?|inspect|debug|metrics|statsd|prometheus|health|smtp|e?mail)([-_](host|port|addr|address|socket|server|brk))?$/i;
const ALL_INTERFACES = /^(0\.0\.0\.0|\[::\]):/;
const SERVER_LABEL = /redis|valkey|db|database|queue|broker|cache|store/i;
const DATABASE_PORTS = [REDIS_PORT, ...Object.values(USUAL_PORTS)];
const FIRST_UNPRIVILEGED_PORT = 1_024;

const hasDatabasePort = (text: string): boolean =>
  DATABASE_PORTS.some((port) => new RegExp(`(^|:)${port}\\b`).test(text));

/** A word with its label, which is a variable, an option, or the word before it. */
const LABELLED_WORD = /(?<=(?:^|[\s"'])([\w.-]+)[=\s]+["']?)[^\s"';&|=]+(?![^\s"';&|])/g;

const withoutHarmless = (command: string): string =>
  command.replace(WEB_URL, '').replace(LABELLED_WORD, (word, label: string) => {
    const isHarmless =
      HARMLESS_LABEL.test(label) || (ALL_INTERFACES.test(word) && !SERVER_LABEL.test(label));
    return isHarmless && !hasDatabasePort(word) ? '""' : word;
  });

/** The guard also takes `web.js` for a file, and `postgres:16` or `03:00` for a host with a port. */
const isPlausible = (address: DatabaseAddress): boolean => {
  if ('path' in address) {
    return hasSqliteHeader(address.path) || /\.sock(et)?$|\.s\.PGSQL\./.test(address.path);
  }
  const { host, port = FIRST_UNPRIVILEGED_PORT } = address;
  return isLocalhost(host) || (port >= FIRST_UNPRIVILEGED_PORT && !/^\d+$/.test(host));
};

/** @param test by default it has no server, so that `localhost` counts without a port too */
export const serverAddressesIn = (
  command: string,
  test: Pick<PassedSettings, 'hasDatabase' | 'hasRedis'> = { hasDatabase: false, hasRedis: false },
): DatabaseAddress[] => {
  const texts = [withoutHarmless(command)];
  const addresses = [
    ...databaseUrlsIn(command),
    ...redisUrlsIn(command),
    ...brokersIn(command),
    ...passedDatabases({ ...test, texts, variables: {} }).filter(isPlausible),
  ];
  return [...new Map(addresses.map((address) => [addressInWords(address), address])).values()];
};
