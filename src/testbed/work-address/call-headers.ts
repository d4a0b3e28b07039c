/** Reads the idempotency key and the fencing token of a call. */

import { createHmac, randomBytes } from 'node:crypto';
import type { Safeguards } from '../../model/delivery.ts';
import type { ApiRequest } from './call-route.ts';

/**
 * A key may be made of customers' data. With a secret salt, its digest cannot be found by guessing.
 */
const SALT = randomBytes(16);
const DIGEST_LENGTH = 16;

/** @returns what is wrong, if a header cannot be read */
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
