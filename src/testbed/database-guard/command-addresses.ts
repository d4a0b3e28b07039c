/**
 * Finds the addresses in a command that may lead to a server with the user's data. The guard allows
 * whatever address a command has, so `init` must not copy one of these into the configuration.
 */

import { statSync } from 'node:fs';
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
/** The guard cannot stop a worker that takes the jobs from one of these. */
const BROKER_URL =
  /\b(?:(?:py)?amqps?|kafka|nats|stomp|mqtts?|beanstalk|(?:redis\+)?sentinel):\/\/(?:[^\s/"'`]*@)?([\w.:[\]-]+)/g;

/** The address is the program's own, or that of a service which keeps none of its data. */
const HARMLESS_LABEL =
  /^-[bS]$|^((APP|SERVER|WEB|API)_)(HOST|PORT)$|(^|[-_.])(bind|listen|runserver|https?|inspect|debug|metrics|statsd|prometheus|otel|health|smtp|e?mail)([-_.]|$)/i;
const DATABASE_PORTS = [REDIS_PORT, ...Object.values(USUAL_PORTS)];
const FIRST_UNPRIVILEGED_PORT = 1_024;

const hasDatabasePort = (text: string): boolean =>
  DATABASE_PORTS.some((port) => new RegExp(`(^|:)${port}\\b`).test(text));

/** A word with its label, which is a variable, an option, or the word before it. */
const LABELLED_WORD = /(?<=(?:^|[\s"'])([\w.-]+)[=\s]+["']?)[^\s"';&|=]+(?![^\s"';&|])/g;

const withoutHarmless = (command: string): string =>
  command.replace(WEB_URL, '').replace(LABELLED_WORD, (word, label: string) => {
    const isHarmless = HARMLESS_LABEL.test(label) || /^(0\.0\.0\.0|\[::\]):/.test(word);
    return isHarmless && !hasDatabasePort(word) ? '""' : word;
  });

/** The guard also takes `web.js` for a file, and `postgres:16` or `03:00` for a host with a port. */
const isPlausible = (address: DatabaseAddress): boolean => {
  if ('path' in address) {
    const { path } = address;
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile();
    return isFile ? hasSqliteHeader(path) : /\.sock(et)?$|\.s\.PGSQL\./.test(path);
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
    ...[...command.matchAll(BROKER_URL)].flatMap(([, host = '']) => hostAddressIn(host) ?? []),
    ...passedDatabases({ ...test, texts, variables: {} }).filter(isPlausible),
  ];
  return [...new Map(addresses.map((address) => [addressInWords(address), address])).values()];
};
