/** A small service, and profiles of its calls, for unit tests that need no servers. */

import type { CallProfile, CallRequest, RequestRole } from '../../model/data.ts';
import type { DataService } from './data-service.ts';

export const SERVICE: DataService = {
  source: { kind: 'program', command: ['shop'], data: 'postgresql' },
  on: 'single',
  ttl: 2_000,
};

/** Its shape is its purpose, unless `details` has a shape. */
export const place = (role: RequestRole, details: Partial<CallRequest> = {}): CallRequest => ({
  node: 'data',
  shape: role,
  count: 1,
  role,
  ...(!['lock', 'read', 'other'].includes(role) && { writes: true }),
  ...details,
});

export const profileOf = (
  requests: readonly (CallRequest | RequestRole)[],
  details: Partial<CallProfile> = {},
): CallProfile => ({
  requests: requests.map((request) => (typeof request === 'string' ? place(request) : request)),
  first: [],
  second: [],
  repeats: true,
  background: [],
  gap: 0,
  isAsync: false,
  restores: true,
  ...details,
});

export const namesOf = (cases: readonly { readonly name: string }[]): string[] =>
  cases.map(({ name }) => name);
