/**
 * Names a request by its route, so that `POST /orders/7/pay` becomes `POST /orders/{id}/pay`. A
 * number or a token shows by its form that it is an id. A slug shows it by being a value of a row.
 */

import type { TableChanges, TableRow } from '../../../../model/table-changes.ts';
import type { RawRequest } from '../../service/clients/raw-request.ts';

const ID = '{id}';
/** Such as `7`, `7-green-tea`, `tea_7`, an email address, a UUID, or a token in mixed case. */
const FORMS_OF_IDS = [
  /^\d+(?:$|[^a-z\d])/i,
  /[-_]\d+$/,
  /[@%=]/,
  /^(?=.{8})(?:\D*\d){2}/,
  /^(?=.{16}).*(?:\d|[A-Z]{3})/,
];
const EXTENSION = /\.[a-z]{2,4}$/;
const LONGEST_ID = 100;
const ROWS_WITH_IDS = 100;
const LONGEST_ROUTE = 120;
/** GraphQL and JSON-RPC send all requests to one path, and name the operation in the body. */
const OPERATIONS = [
  /"operationName": ?"(\w{1,60})"/,
  /"query": ?"(?:\s|\\[nt])*mutation\b[^{"]*\{(?:\s|\\[nt])*(?:\w+: ?)?(\w{1,60})/,
  /"(query)": ?"(?:\s|\\[nt])*(?:query\b|\{)/,
  /"jsonrpc"[^{]*"method": ?"([\w./]{1,60})"/,
];
const BODY_BYTES_SEARCHED = 2_000;

export const pathOf = (url: string): string =>
  url.replace(/^(?:\w+:)?\/\/[^/?#]*/, '').replace(/[?#;].*/s, '') || '/';

const stemsOf = (path: string): string[] =>
  path.split('/').map((segment) => segment.replace(EXTENSION, ''));

const operationIn = (body: Buffer): string | undefined => {
  const text = body.toString('utf8', 0, BODY_BYTES_SEARCHED);
  return OPERATIONS.map((pattern) => pattern.exec(text)?.[1]).find(Boolean);
};

/**
 * The segments of a request's path, and the ids in the rows that it has changed. Two requests that
 * work on the same rows share some of these.
 */
export const idsOf = (url: string, changes: readonly TableChanges[]): Set<string> => {
  const ofRows = changes.flatMap(({ key, references = {}, added, removed }) =>
    [...added, ...removed]
      .slice(0, ROWS_WITH_IDS)
      .flatMap((row) => Object.entries(row))
      .filter(([column]) => key.includes(column) || column in references || /id$/i.test(column))
      .flatMap(([, value]) => value ?? []),
  );
  return new Set([...stemsOf(pathOf(url)), ...ofRows]);
};

/** Give it the requests in the order in which they were handled. */
export class RouteNamer {
  /** The table in which each value was seen. */
  readonly #values = new Map<string, string>();
  /** The fixed parts of routes. An audit log may store `pay`, and that must not make it an id. */
  readonly #words = new Set<string>();

  #note(table: string, rows: readonly TableRow[]): void {
    for (const value of rows.flatMap((row) => Object.values(row))) {
      const isNew = value && !this.#words.has(value) && !this.#values.has(value);
      if (isNew && value.length <= LONGEST_ID) this.#values.set(value, table);
    }
  }

  /**
   * A stem, which is a segment of the path without its file extension, is an id by its form, or
   * because a row has that value. A plain word such as `admin` may be stored by chance, so it must
   * also follow the name of a collection, such as `users`.
   */
  #isId(stem: string, previous: string): boolean {
    if (FORMS_OF_IDS.some((form) => form.test(stem))) return true;
    const table = this.#values.get(stem);
    if (table === undefined) return false;
    const followsCollection =
      previous.endsWith('s') || (previous !== '' && table.replace(/s$/, '').endsWith(previous));
    return followsCollection || !/^(?:[a-z]+|v\d+)$/.test(stem);
  }

  /** The path with `{id}` in place of its ids. */
  patternOf(url: string): string {
    const path = pathOf(url);
    const stems = stemsOf(path);
    return path
      .split('/')
      .map((segment, index) => {
        if (!this.#isId(stems[index] ?? '', stems[index - 1] ?? '')) return segment;
        return /[@%]/.test(segment) ? ID : ID + (EXTENSION.exec(segment)?.[0] ?? '');
      })
      .join('/');
  }

  /** @param changes what the request has done to the rows */
  routeOf({ head, body }: RawRequest, changes: readonly TableChanges[] = []): string {
    // Only values that existed before the request can be ids in its path, so new rows are noted
    // later.
    for (const { table, removed } of changes) this.#note(table, removed);
    const pattern = this.patternOf(head.url);
    for (const word of stemsOf(pattern)) this.#words.add(word);
    for (const { table, added } of changes) this.#note(table, added);
    const operation = operationIn(body);
    return `${head.method} ${pattern.slice(0, LONGEST_ROUTE)}${operation ? ` (${operation})` : ''}`;
  }
}

/**
 * Whether a redirect has this pattern. Two segments also match if each has a digit or a capital,
 * since they may be generated codes.
 */
export const leadsTo = (location: string | undefined, pattern: string | undefined): boolean => {
  if (location === undefined || pattern === undefined) return location === pattern;
  const actual = pathOf(location).split('/');
  const expected = pattern.split('/');
  const fits = (segment: string, index: number): boolean =>
    segment === actual[index] ||
    segment.startsWith(ID) ||
    [segment, actual[index] ?? ''].every((part) => /[\dA-Z]/.test(part));
  return actual.length === expected.length && expected.every(fits);
};
