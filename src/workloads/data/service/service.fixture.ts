/** A small service, and profiles of its calls, for unit tests that need no servers. */

import type { CallProfile } from '../../../model/stored/call-profile.ts';
import type { CallQuery, QueryPurpose } from '../../../model/stored/call-query.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { appServersOf } from '../../../testbed/app-servers.ts';
import type { UsersServers } from '../../../testbed/users-servers.ts';
import type { DataService } from './data-service.ts';

export const serviceOn = (
  on: TopologyKind,
  data?: string,
  usersServers?: UsersServers,
): DataService => ({
  source: { kind: 'program', command: ['shop'], ...(data && { data }) },
  on,
  servers: appServersOf(on, data, usersServers),
  ttl: 2_000,
});

export const SERVICE = serviceOn('single', 'postgresql');

/** Its shape is its purpose, unless `details` has a shape. */
export const place = (purpose: QueryPurpose, details: Partial<CallQuery> = {}): CallQuery => ({
  node: 'data',
  shape: purpose,
  count: 1,
  role: purpose,
  ...(!['lock', 'read', 'other'].includes(purpose) && { writes: true }),
  ...details,
});

export const profileOf = (
  places: readonly (CallQuery | QueryPurpose)[],
  details: Partial<CallProfile> = {},
): CallProfile => ({
  requests: places.map((entry) => (typeof entry === 'string' ? place(entry) : entry)),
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
