/**
 * Turns the options of a service back into the arguments of a command line, for the commands that
 * are printed for the user to paste.
 */

import { isDeepStrictEqual } from 'node:util';
import type { AppRequest } from '../../model/app-request.ts';
import { appRequestsOf, SERVICE_OPTIONS, type ServiceOptions } from '../../model/service.ts';
import { flagOf } from '../renamed-options.ts';

/** A number is a time in milliseconds. */
const wordsOfOption = (flag: string, value: string | number | true): string[] => {
  if (value === true) return [flag];
  if (typeof value === 'string') return [flag, value];
  return [flag, value % 1_000 === 0 ? `${value / 1_000}s` : `${value}ms`];
};

/** A header's value may be secret, so the command takes it from a variable, such as X_API_KEY. */
const wordsOfHeader = (name: string): string[] => [
  '--header',
  `${name}: \${${name.toUpperCase().replace(/\W/g, '_')}}`,
];

const wordsOfRequest = (request: AppRequest): string[] => {
  if ('command' in request) return ['--load', request.command];
  const { method, path, body } = request.http;
  return ['--request', [method, path, ...(body ? [body] : [])].join(' ')];
};

/**
 * Empty if only the configuration file can describe these requests. The pasted command then reads
 * them from that file, which a single typed request would prevent.
 */
const wordsOfRequests = (options: ServiceOptions): string[] => {
  const requests = appRequestsOf(options);
  const [headers = {}, ...otherHeaders] = requests.flatMap((request) =>
    'http' in request ? [request.http.headers ?? {}] : [],
  );
  const needsFile =
    requests.some(({ prepare, refusedIf }) => prepare !== undefined || refusedIf !== undefined) ||
    otherHeaders.some((other) => !isDeepStrictEqual(other, headers)) ||
    (options.load === undefined && requests.some((request) => 'command' in request));
  if (needsFile) return [];
  return [...requests.flatMap(wordsOfRequest), ...Object.keys(headers).flatMap(wordsOfHeader)];
};

export const wordsOfService = (options: ServiceOptions): string[] => [
  ...wordsOfRequests(options),
  ...SERVICE_OPTIONS.flatMap((name) =>
    [options[name] ?? []].flat().flatMap((value) => wordsOfOption(flagOf(name), value)),
  ),
  ...(options.ignoredData ? ['--ignore', options.ignoredData.join(',')] : []),
];
