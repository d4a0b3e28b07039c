/** Finds what tells a request from the next one of its kind, and renews it for a new request. */

import type { AppRequest, RequestIdentity } from '../../../../model/app-request.ts';
import { JOB } from '../../../../model/delivery.ts';
import { hasPlaceholder } from '../../../../model/placeholder.ts';
import { IDEMPOTENCY_HEADER } from '../../../../testbed/work-address/call-headers.ts';
import type { RawRequest } from './raw-request.ts';
import type { HttpMessage } from './send-http.ts';

/** A key that is written out, as in `-H 'Idempotency-Key: k-1'` or `"idempotency_key": "k-1"`. */
const BEFORE_KEY = String.raw`(?<=idempoten[\w-]*key\\?["']?[:=] ?\\?["']?)`;
const KEY_IN_TEXT = new RegExp(`${BEFORE_KEY}[\\w-]+`, 'gi');
const JOB_IN_KEY = new RegExp(`${BEFORE_KEY}[\\w-]*\\{job\\}`, 'i');

const isKeyHeader = (name: string): boolean => IDEMPOTENCY_HEADER.test(name.toLowerCase());

/** Only the end changes, since a service may demand a UUID, a prefix or a certain length. */
const renewed = (key: string, job: string): string =>
  key.replace(new RegExp(`[^"]{1,${job.length}}(?="?$)`), job);

const fieldWithNewKey = (
  [name, value]: readonly [string, string],
  job: string,
): [string, string] => [name, isKeyHeader(name) ? renewed(value, job) : value];

export const textWithNewKey = (text: string, job: string): string =>
  text.replaceAll(KEY_IN_TEXT, (key) => renewed(key, job));

export const httpWithNewKey = (http: HttpMessage, job: string): HttpMessage => ({
  ...http,
  headers: Object.fromEntries(
    Object.entries(http.headers ?? {}).map((field) => fieldWithNewKey(field, job)),
  ),
  ...(typeof http.body === 'string' && { body: textWithNewKey(http.body, job) }),
});

/** The body stays as it is, since its framing is recorded too. */
export const recordedWithNewKey = (request: RawRequest, job: string): RawRequest => ({
  ...request,
  head: {
    ...request.head,
    fields: request.head.fields.map((field) => fieldWithNewKey(field, job)),
  },
});

export const identityOfRecorded = ({ head }: RawRequest): RequestIdentity | undefined =>
  head.fields.some(([name]) => isKeyHeader(name)) ? 'key' : undefined;

/** Undefined if every sending has the same bytes, so that no new request can be made. */
export const identityOf = (
  request: { readonly http: HttpMessage } | { readonly command: string },
): RequestIdentity | undefined => {
  const { path, headers = {}, body } = 'http' in request ? request.http : { body: request.command };
  const text = typeof body === 'string' ? body : '';
  if ([path, text, ...Object.values(headers)].some((part) => hasPlaceholder(part, JOB)))
    return 'job';
  const hasKey = Object.keys(headers).some(isKeyHeader) || text.search(KEY_IN_TEXT) !== -1;
  return hasKey ? 'key' : undefined;
};

/** Whether each sending has an idempotency key of its own, which says that a client may retry it. */
export const isRetrySafe = (request: AppRequest): boolean => {
  const { headers = {}, body = '' } = 'http' in request ? request.http : { body: request.command };
  const isOwnKey = ([name, value]: [string, string]): boolean =>
    isKeyHeader(name) && hasPlaceholder(value, JOB);
  return Object.entries(headers).some(isOwnKey) || JOB_IN_KEY.test(body);
};
