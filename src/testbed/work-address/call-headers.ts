/**
 * Reads the idempotency key and the `Fencing-Token` of a call to the work address. The two values
 * are recorded with the call, so that the judge can tell whether a real API would have ignored a
 * repeated or stale call.
 */

import { createHmac, randomBytes } from 'node:crypto';
import type { Safeguards } from '../../model/stored/contender-lines.ts';
import { type ApiRequest, fieldOf } from './call-route.ts';

/**
 * An idempotency key may be made of customers' data, so only its digest is recorded. With a secret
 * salt, the key cannot be guessed from that digest.
 */
const SALT = randomBytes(16);
const DIGEST_LENGTH = 16;

/**
 * Matches Stripe's `Idempotency-Key`, its variants such as `X-Idempotency-Key` and
 * `Idempotence-Key`, PayPal's header, and that of the OASIS standard for repeatable requests.
 */
export const IDEMPOTENCY_HEADER = /idempoten|^(?:paypal|repeatability)-request-id$/;
/** Some APIs, such as Square's, take the key in the body. */
const IDEMPOTENCY_FIELDS = ['body.idempotency_key', 'body.idempotencyKey'];

/** Undefined if the call has none. */
export const idempotencyKeyOf = (call: ApiRequest): string | undefined => {
  const headers = Object.keys(call.headers).filter((name) => IDEMPOTENCY_HEADER.test(name));
  return [...headers.map((name) => `header.${name}`), ...IDEMPOTENCY_FIELDS]
    .map((place) => fieldOf(call, place))
    .find(Boolean);
};

/** @returns the headers' values, or a message for the user if one cannot be read */
export const safeguardsOf = (call: ApiRequest): Safeguards | string => {
  const key = idempotencyKeyOf(call);
  const token = call.headers['fencing-token'];
  if (token !== undefined && !/^\d{1,40}$/.test(String(token))) {
    return 'Fencing-Token must be a whole number that grows with each grant, such as 12';
  }
  return {
    ...(key !== undefined && {
      idempotency: createHmac('sha256', SALT).update(key).digest('hex').slice(0, DIGEST_LENGTH),
    }),
    ...(token !== undefined && { fencing: String(token) }),
  };
};
