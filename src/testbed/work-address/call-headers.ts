/**
 * Reads the headers `Idempotency-Key` and `Fencing-Token` of a call to the *work address*. That is
 * the test's HTTP server (`WORK_URL`), which an application calls in place of its real work. The
 * headers are recorded with the call, so that the judge can tell whether a real API would have
 * ignored a repeated or stale call.
 */

import { createHmac, randomBytes } from 'node:crypto';
import type { Safeguards } from '../../model/delivery.ts';
import type { ApiRequest } from './call-route.ts';

/**
 * An idempotency key may be made of customers' data, so only its digest is recorded. With a secret
 * salt, the key cannot be guessed from that digest.
 */
const SALT = randomBytes(16);
const DIGEST_LENGTH = 16;

/** @returns the headers' values, or a message for the user if one cannot be read */
export const safeguardsOf = ({
  headers: { 'idempotency-key': key, 'fencing-token': token },
}: ApiRequest): Safeguards | string => {
  if (token !== undefined && !/^\d{1,40}$/.test(String(token))) {
    return 'Fencing-Token must be a whole number that grows with each grant, such as 12';
  }
  return {
    ...(typeof key === 'string' &&
      key !== '' && {
        idempotency: createHmac('sha256', SALT).update(key).digest('hex').slice(0, DIGEST_LENGTH),
      }),
    ...(token !== undefined && { fencing: String(token) }),
  };
};
