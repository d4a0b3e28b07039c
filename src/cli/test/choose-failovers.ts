/** Chooses the failovers that a test plays on the program's servers, and says why it omits others. */

import { failoversOf, type ListedFailover } from '../../faults/server-failures/catalogue.ts';
import type { Source } from '../../model/custom-lock.ts';
import { DATA_NODE } from '../../model/data.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { serverNamesOf, sharesLinks, type UsersServers } from '../../testbed/users-servers.ts';
import type { RunFlags } from '../run-flags.ts';

const ON_REQUEST = 'that takes long; add --only recovery or --require recovery';
const PAST_THE_PROXY = "with {announce}, the clients' connections do not pass the test's proxy";

export const chooseFailovers = (
  { data }: Pick<Source, 'data'>,
  on: TopologyKind,
  usersServers: UsersServers | undefined,
  { only = [], require: required = [] }: Pick<RunFlags, 'only' | 'require'>,
): ListedFailover[] => {
  const names = serverNamesOf(usersServers);
  // If the Redis of a stack is tested as `single`, its database takes the place of `--data`.
  const servers =
    on === 'other'
      ? { on, names, hasDataServer: data !== undefined }
      : { on, names: [], hasDataServer: data !== undefined || names.length > 1 };
  const isAskedFor = [...only, ...required].includes('recovery');
  return failoversOf(servers).map((listed) => {
    if ('whyNot' in listed) return listed;
    if (sharesLinks(usersServers) && listed.server !== DATA_NODE) {
      return { ...listed, whyNot: PAST_THE_PROXY };
    }
    return listed.failover === 'silent' && !isAskedFor ? { ...listed, whyNot: ON_REQUEST } : listed;
  });
};
