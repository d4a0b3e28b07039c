/**
 * Interprets an HTTP request to Consul for the proxy. It yields a text for the run's history, the
 * keys that the request names, and what it may do to their locks. For example,
 * `PUT /v1/kv/orders?acquire=<session>` may acquire `orders`.
 *
 * Only the URL parameters that locks use are read, since another one may be an access token.
 */
import { jsonIn } from '../../../model/or-undefined.ts';
import type { Millis } from '../../../model/time.ts';
import type { HttpMessage } from '../../links/proxy/http-messages.ts';
import { millisOf } from './duration.ts';

/** What a query may do to the holder of a key. */
export type ConsulWrite =
  | { readonly kind: 'acquire' | 'release'; readonly key: string; readonly session: string }
  | { readonly kind: 'delete'; readonly key: string; readonly isPrefix: boolean }
  | { readonly kind: 'destroy'; readonly session: string };

export interface ConsulCall {
  /** The method and the endpoint, such as `PUT kv`. */
  readonly name: string;
  readonly text: string;
  /**
   * The name with its lock parameters, such as `PUT kv acquire`. `text` has the key and the values
   * too.
   */
  readonly shape: string;
  readonly keys: readonly string[];
  readonly writes: readonly ConsulWrite[];
  /** True for a blocking query, which waits for a change. */
  readonly blocks?: boolean;
  /** The session that it renews, destroys or asks about. */
  readonly session?: string;
  /** The time to live of the session that it creates. Infinite if the query sets none. */
  readonly ttl?: Millis;
}

const LOCK_PARAMETERS = ['acquire', 'release', 'cas', 'recurse', 'index'];

/** Consul reads the names of JSON fields in any case. */
const fieldOf = (object: unknown, name: string): unknown =>
  Object.entries(object ?? {}).find(([fieldName]) => fieldName.toLowerCase() === name)?.[1];
const textOf = (object: unknown, name: string): string => String(fieldOf(object, name) ?? '');

/**
 * Shortens a session's id, or another parameter's value, for display. The beginning of an id is
 * enough to tell it from the others.
 */
export const shortId = (session: string): string => session.slice(0, 8);

const keyCall = (method: string, key: string, parameters: URLSearchParams): ConsulCall => {
  // `index` makes a read wait for a change. `index=0` does not, so it counts as absent.
  const lockParameters = LOCK_PARAMETERS.filter(
    (parameter) =>
      parameters.has(parameter) && (parameter !== 'index' || parameters.get(parameter) !== '0'),
  );
  const lockActions = (['acquire', 'release'] as const).filter(
    (kind) => method === 'PUT' && parameters.has(kind),
  );
  const writes: ConsulWrite[] = lockActions.map((kind) => ({
    kind,
    key,
    session: parameters.get(kind) ?? '',
  }));
  if (method === 'DELETE')
    writes.push({ kind: 'delete', key, isPrefix: parameters.has('recurse') });
  const parametersText = lockParameters
    .map((parameter) =>
      [parameter, shortId(parameters.get(parameter) ?? '')].filter(Boolean).join('='),
    )
    .join('&');
  const text = `${method} kv/${key}${parametersText && `?${parametersText}`}`;
  return {
    name: `${method} kv`,
    text,
    shape: [method, 'kv', ...lockParameters].join(' '),
    keys: [key],
    writes,
    blocks: lockParameters.includes('index'),
  };
};

/** A transaction is a list of operations, each either on a key (`KV`) or on a session. */
const transactionCall = (body: unknown): ConsulCall => {
  const operations = (Array.isArray(body) ? body : []).map((operation) => {
    const keyOperation = fieldOf(operation, 'kv');
    const session = fieldOf(operation, 'session');
    return {
      verb: textOf(keyOperation ?? session, 'verb'),
      key: keyOperation ? textOf(keyOperation, 'key') : undefined,
      pair: keyOperation,
      session,
    };
  });
  const writes = operations.flatMap(({ verb, key, pair: keyOperation, session }): ConsulWrite[] => {
    // Without a key, the operation is on a session. Deleting a session releases its locks.
    if (key === undefined) {
      return verb === 'delete'
        ? [{ kind: 'destroy', session: textOf(fieldOf(session, 'session'), 'id') }]
        : [];
    }
    if (verb.startsWith('delete')) {
      return [{ kind: 'delete', key, isPrefix: verb === 'delete-tree' }];
    }
    return ['lock', 'unlock'].includes(verb)
      ? [
          {
            kind: verb === 'lock' ? 'acquire' : 'release',
            key,
            session: textOf(keyOperation, 'session'),
          },
        ]
      : [];
  });
  const keys = operations.flatMap(({ key }) => key ?? []);
  const shape = `PUT txn ${operations.map(({ verb }) => verb).join('+')}`;
  return { name: 'PUT txn', text: `${shape} ${keys[0] ?? ''}`.trim(), shape, keys, writes };
};

const sessionCall = (
  method: string,
  [action = '', session = '']: readonly string[],
  body: string,
): ConsulCall => {
  const name = `${method} session/${action}`;
  const call = { name, text: name, shape: name, keys: [], writes: [] };
  if (action === 'create') {
    return { ...call, ttl: millisOf(textOf(jsonIn(body), 'ttl')) || Number.POSITIVE_INFINITY };
  }
  if (!['renew', 'destroy', 'info'].includes(action)) return call;
  return {
    ...call,
    text: `${name}/${shortId(session)}`,
    session,
    writes: action === 'destroy' ? [{ kind: 'destroy', session }] : [],
  };
};

/**
 * Interprets a request, whose path has the form `/v1/<endpoint>/<rest>`.
 * @throws URIError if the path is malformed
 */
export const consulCallOf = ({ start: [method, target], body }: HttpMessage): ConsulCall => {
  const [, path = '', parameters] = /^([^?]*)\??(.*)$/.exec(target) ?? [];
  const [, , endpoint = '', ...rest] = decodeURIComponent(path).split('/');
  if (endpoint === 'kv') return keyCall(method, rest.join('/'), new URLSearchParams(parameters));
  if (endpoint === 'txn') return transactionCall(jsonIn(body));
  if (endpoint === 'session') return sessionCall(method, rest, body);
  // A registration and its heartbeat must stay apart. Only what follows these two words is an id.
  const action = method === 'PUT' && endpoint === 'agent' ? rest.slice(0, 2) : [];
  const name = `${method} ${[endpoint, ...action].join('/')}`;
  return { name, text: name, shape: name, keys: [], writes: [] };
};
