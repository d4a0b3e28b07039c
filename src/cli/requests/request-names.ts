/**
 * Gives each request of a test the unique name by which reports call it, such as
 * `POST /orders/7/pay`. A name from the user is never changed.
 */

import { isDeepStrictEqual } from 'node:util';
import type { AppRequest, HttpRequest } from '../../model/app-request.ts';
import { UsageError } from '../../model/errors.ts';
import { curlRouteOf } from './curl-route.ts';

/** A request that has a name only if the user has given it one. */
export type UnnamedRequest = Partial<Pick<AppRequest, 'name' | 'prepare' | 'refusedIf'>> &
  ({ readonly http: HttpRequest } | { readonly command: string });

const LONGEST_COMMAND = 40;
const LONGEST_BODY = 24;

const startOf = (text: string, length: number): string => {
  const characters = [...text.trim().replace(/\s+/g, ' ')];
  if (characters.length <= length) return characters.join('');
  const start = characters.slice(0, length - 1).join('');
  return `${start.trimEnd()}…`;
};

/**
 * The arguments that often carry credentials. They are left out of the name, because it appears in
 * every report.
 */
const CREDENTIALS =
  /\s(?:-[Hub]|--(?:header|user|cookie|oauth2-bearer))[ =]?(?:'[^']*'|"[^"]*"|\S+)/g;

const shortNameOf = (request: UnnamedRequest): string => {
  if (request.name !== undefined) return request.name;
  if ('http' in request) return `${request.http.method} ${request.http.path}`;
  const { command } = request;
  const shown = /\bcurl\s/.test(command) ? command.replace(CREDENTIALS, '') : command;
  return curlRouteOf(command) ?? startOf(shown, LONGEST_COMMAND);
};

const nameWithBodyOf = (request: UnnamedRequest): string => {
  if (request.name !== undefined || !('http' in request)) return shortNameOf(request);
  const { body = '', bodyFile } = request.http;
  const shown = bodyFile === undefined ? startOf(body, LONGEST_BODY) : `@${bodyFile}`;
  return `${shortNameOf(request)} ${shown}`.trimEnd();
};

const checkDistinct = (requests: readonly UnnamedRequest[]): void => {
  for (const [index, request] of requests.entries()) {
    const earlier = requests.slice(0, index);
    const { name } = request;
    if (name !== undefined && earlier.some((other) => other.name === name)) {
      throw new UsageError(`two requests are called "${name}"`, { hint: 'Rename one of them.' });
    }
    const unnamed = { ...request, name: '' };
    if (earlier.some((other) => isDeepStrictEqual({ ...other, name: '' }, unnamed))) {
      throw new UsageError(`the request ${shortNameOf(request)} is given twice`, {
        hint: 'Leave out one of them. Each request is raced against itself anyway.',
      });
    }
  }
};

/**
 * Requests with the same method and path get the start of their bodies in their names, or else a
 * number.
 * @throws UsageError if a request or a name is given twice
 */
export const withNames = (requests: readonly UnnamedRequest[]): AppRequest[] => {
  checkDistinct(requests);
  const isUnique = (request: UnnamedRequest, nameOf: typeof shortNameOf): boolean =>
    requests.every((other) => other === request || nameOf(other) !== nameOf(request));
  const plainNames = requests.map((request) => {
    const nameOf = [shortNameOf, nameWithBodyOf].find((naming) => isUnique(request, naming));
    return request.name ?? nameOf?.(request);
  });
  const taken = new Set(plainNames);
  const numbered = (name: string): string => {
    let number = 1;
    while (taken.has(`${name} (${number})`)) number += 1;
    taken.add(`${name} (${number})`);
    return `${name} (${number})`;
  };
  return requests.map((request, index) => ({
    ...request,
    name: plainNames[index] ?? numbered(shortNameOf(request)),
  }));
};
