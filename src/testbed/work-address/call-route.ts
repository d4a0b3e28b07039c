/**
 * Decides which calls to the work address stand for work under a lock, and under which lock. An
 * open call counts as a hold, so two open calls with the same key are an overlap.
 *
 * For example, with `--call 'POST /orders/{key}/charge'`, a POST to /orders/7/charge is a hold of
 * the key `7`. `--call-key body.order.id` takes the key from a field instead.
 */

import { hash } from 'node:crypto';
import { parseObject } from '../../history/parse-object.ts';
import { UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';
import type { ServiceOptions } from '../../model/service.ts';
import { callPatternOf, KEY, withoutOuterSlashes } from '../../model/work-route.ts';

/** An HTTP request that has arrived whole. */
export interface ApiRequest {
  readonly method: string;
  /** Decoded, and without its query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

/** The key of a call, or undefined if the call is no hold. */
export type KeyOfCall = (call: ApiRequest) => string | undefined;

const LONGEST_KEY = 200;
const DIGEST_LENGTH = 12;
const FIELDS_SHOWN = 8;
/** Hints name fields down to this level of a body, such as `body.order.customer.id`. */
const DEEPEST_FIELD = 3;

/** A long key ends in a digest, so that different keys stay different. */
const shortened = (key: string): string =>
  key.length <= LONGEST_KEY
    ? key
    : `${key.slice(0, LONGEST_KEY - DIGEST_LENGTH - 1)}~${hash('sha256', key).slice(0, DIGEST_LENGTH)}`;

const bodyOf = ({ body, headers }: ApiRequest): Readonly<Record<string, unknown>> => {
  const isForm = String(headers['content-type']).includes('x-www-form-urlencoded');
  return {
    ...(parseObject(body) ?? (isForm ? Object.fromEntries(new URLSearchParams(body)) : {})),
  };
};

/**
 * `fieldPath` is a value of `--call-key`, such as `body.order.id`, `query.id` or `header.X-Order`.
 */
const valueAt = (call: ApiRequest, fieldPath: string): unknown => {
  const [part, ...names] = fieldPath.split('.');
  if (part === 'query') return call.query.get(names.join('.'));
  if (part !== 'body') return call.headers[names.join('.').toLowerCase()];
  return names.reduce<unknown>(
    (outer, name) => (outer as Readonly<Record<string, unknown>> | undefined)?.[name],
    bodyOf(call),
  );
};

export const fieldOf = (call: ApiRequest, fieldPath: string): string | undefined => {
  const value = valueAt(call, fieldPath);
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
};

/**
 * Without `--call`, every call is a hold, and its path and query are the key.
 * @throws UsageError for options that cannot be read
 */
export const keyReaderOf = ({ call: route, callKey }: ServiceOptions): KeyOfCall => {
  if (route === undefined) {
    return ({ path, query }) =>
      shortened(`${withoutOuterSlashes(path) || 'work'}${query.size > 0 ? `?${query}` : ''}`);
  }
  const pattern = callPatternOf(route);
  if (callKey !== undefined && !/^(?:body|query|header)\.\S+$/.test(callKey)) {
    throw new UsageError(`--call-key ${callKey}: not a field of a request`, {
      hint: 'Such as body.order.id, query.id or header.X-Order.',
    });
  }
  if (callKey !== undefined && pattern.path.includes(KEY)) {
    throw new UsageError(`--call has ${KEY}, and --call-key names another place for it`, {
      hint: 'Leave out one of them.',
    });
  }
  return (call) => {
    const match = pattern.match(call);
    if (!match) return undefined;
    // A route without `{key}` has its whole path as the key. The root path is called `work`.
    const [wholePath, capturedKey] = match;
    const key =
      callKey === undefined ? (capturedKey ?? (wholePath || 'work')) : fieldOf(call, callKey);
    return key && shortened(key);
  };
};

/**
 * A call without its values, which may be secrets. Hints show it to help the user write `--call`.
 */
export interface SeenCall {
  /** Such as `POST /charge`. */
  readonly route: string;
  /** The field paths that `--call-key` can name. */
  readonly fields: readonly string[];
}

const fieldsIn = (value: unknown, fieldPath: string, depth: number): string[] => {
  if (!isRecord(value)) {
    return typeof value === 'string' || typeof value === 'number' ? [fieldPath] : [];
  }
  return depth === 0
    ? []
    : Object.entries(value).flatMap(([name, inner]) =>
        fieldsIn(inner, `${fieldPath}.${name}`, depth - 1),
      );
};

export const seenCallOf = (call: ApiRequest): SeenCall => ({
  route: `${call.method} ${call.path.slice(0, LONGEST_KEY)}`,
  fields: [
    ...[...call.query.keys()].map((name) => `query.${name}`),
    ...fieldsIn(bodyOf(call), 'body', DEEPEST_FIELD),
  ].slice(0, FIELDS_SHOWN),
});
