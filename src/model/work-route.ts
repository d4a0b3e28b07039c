/**
 * Describes an HTTP call to the work address, which stands in for an API such as a payment
 * provider's. In a test of the data, such a call is recorded like a query.
 */

import { UsageError } from './errors.ts';
import { orUndefined } from './or-undefined.ts';

/** The work address's name among the servers. No server of the user can have this name. */
export const WORK_NODE = '{work}';

/** In `--call`, it marks the part of the path that says which work is meant. */
export const KEY = '{key}';

const READ_ONLY_METHODS = ['GET', 'HEAD', 'OPTIONS'];
/**
 * A part of a path that is made of words, such as `payment_intents` or `sendMail`, or that names a
 * version, such as `v1`. Anything else may be an id, which differs from call to call.
 */
const FIXED_SEGMENT =
  /^(?:v\d{1,2}|[A-Za-z][a-z]{0,19}(?:[A-Z][a-z]{2,19}|[_.:-][a-z]{1,19}){0,4})$/;

export const withoutOuterSlashes = (path: string): string => path.replace(/^\/+|\/+$/g, '');

/**
 * Splits the target of a request, such as `/a%20b?x=1`, into its decoded path and its query string.
 */
export const partsOfTarget = (target: string): { path: string; query: URLSearchParams } => {
  const [encodedPath = '', ...rest] = target.split('?');
  const query = new URLSearchParams(rest.join('?'));
  return { path: orUndefined(() => decodeURIComponent(encodedPath)) ?? encodedPath, query };
};

interface MethodAndPath {
  readonly method: string;
  readonly path: string;
}

/** The value of `--call`, such as `POST /orders/{key}/charge`. */
export interface CallPattern {
  readonly path: string;
  /** For a call that fits: its whole path, and then the part that stands for `{key}`. */
  match(call: MethodAndPath): RegExpExecArray | null;
}

/** @throws UsageError if the text is no route */
export const callPatternOf = (text: string): CallPattern => {
  const [, method, path] = /^(?:([a-z]+)\s+)?(\/[^\s?]*)$/i.exec(text.trim()) ?? [];
  if (path === undefined) {
    throw new UsageError(`--call ${text}: not a route`, {
      hint: "Such as --call 'POST /orders/{key}/charge'.",
    });
  }
  // `{key}` and `*` match within one segment of the path.
  const parts = withoutOuterSlashes(path)
    .split(/(\{key\}|\*)/)
    .map((part) => {
      if (part === KEY) return '([^/]+)';
      return part === '*' ? '[^/]+' : RegExp.escape(part);
    });
  const pattern = new RegExp(`^${parts.join('')}$`);
  return {
    path,
    match: (call) =>
      method === undefined || method.toUpperCase() === call.method
        ? pattern.exec(withoutOuterSlashes(call.path))
        : null,
  };
};

export interface WorkRoute {
  readonly route: string;
  /** The call changes something at the API, as a charge does. Otherwise it only reads. */
  readonly isEffect: boolean;
}

/** With `--call`, exactly the calls that fit are effects. Without it, the method decides. */
export const workRouteOf = (call: MethodAndPath, pattern: CallPattern | undefined): WorkRoute => {
  const { method, path } = call;
  if (pattern?.match(call)) return { route: `${method} ${pattern.path}`, isEffect: true };
  const segments = withoutOuterSlashes(path)
    .split('/')
    .map((segment) => (segment === '' || FIXED_SEGMENT.test(segment) ? segment : '{id}'));
  return {
    route: `${method} /${segments.join('/')}`,
    isEffect: !pattern && !READ_ONLY_METHODS.includes(method),
  };
};
