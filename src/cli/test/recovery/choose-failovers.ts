/** Chooses the failovers that a test plays on the program's servers, and says why it omits others. */

import {
  failoversOf,
  failoversOfData,
  type ListedFailover,
} from '../../../faults/server-failures/catalogue.ts';
import type { Source } from '../../../model/custom-lock.ts';
import { DATA_NODE } from '../../../model/data.ts';
import { UsageError } from '../../../model/errors.ts';
import { dataTopologyOf } from '../../../model/failovers.ts';
import {
  covers,
  kindNameOf,
  LEFT_OUT_BY_ONLY,
  LEFT_OUT_BY_SKIP,
  situationIn,
} from '../../../model/situation-names.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import {
  serverNamesOf,
  sharesLinks,
  stackRedisOf,
  type UsersServers,
} from '../../../testbed/users-servers.ts';
import type { RunFlags } from '../../run-flags.ts';

const ON_REQUEST = 'that takes long; add --only recovery or --require recovery';
const PAST_THE_PROXY = "with {announce}, the clients' connections do not pass the test's proxy";

type Choice = Pick<RunFlags, 'only' | 'require' | 'namedKinds' | 'recoveryKinds'>;

const isPlayed = (listed: ListedFailover): boolean => !('whyNot' in listed);

const failsDataOver = (listed: ListedFailover): boolean => dataTopologyOf(listed) !== undefined;

const isOnRequest = (listed: ListedFailover): boolean =>
  listed.failover === 'silent' || failsDataOver(listed);

/** If both servers can fail over, each run says which of them it is about. */
const withTopologies = (failovers: ListedFailover[], on: TopologyKind): ListedFailover[] =>
  failovers.some(failsDataOver)
    ? failovers.map((listed) => (listed.server ? listed : { ...listed, failingTopology: on }))
    : failovers;

const failoversOn = (
  { data }: Pick<Source, 'data'>,
  on: TopologyKind,
  usersServers: UsersServers | undefined,
): ListedFailover[] => {
  const names = serverNamesOf(usersServers);
  // If the Redis of a stack is tested as `single`, its database takes the place of `--data`.
  const servers =
    on === 'other'
      ? { on, names, hasDataServer: data !== undefined }
      : { on, names: [], hasDataServer: data !== undefined || names.length > 1 };
  const ofData = usersServers ? [] : failoversOfData(on, data);
  return [...failoversOf({ ...servers, stack: stackRedisOf(usersServers) }), ...ofData].map(
    (listed) =>
      isPlayed(listed) && sharesLinks(usersServers) && listed.server !== DATA_NODE
        ? { ...listed, whyNot: PAST_THE_PROXY }
        : listed,
  );
};

const checkPossible = (flag: string, name: string, all: readonly ListedFailover[]): void => {
  const named = all.filter((listed) => covers(name, kindNameOf(listed)));
  if (named.some(isPlayed)) return;
  const [why = 'these servers have no such kind of failover'] = named.flatMap((listed) =>
    'whyNot' in listed ? listed.whyNot : [],
  );
  const possible = all.filter(isPlayed).map(kindNameOf);
  throw new UsageError(`${flag} ${name}: ${why}`, {
    ...(possible.length > 0 && { hint: `These servers have ${possible.join(', ')}.` }),
  });
};

/** @throws UsageError if the user names a kind that these servers cannot have, or skips them all */
export const chooseFailovers = (
  source: Pick<Source, 'data'>,
  on: TopologyKind,
  usersServers: UsersServers | undefined,
  { only = [], require: required = [], namedKinds = [], recoveryKinds }: Choice,
): ListedFailover[] => {
  const all = failoversOn(source, on, usersServers);
  const { only: chosen, skipped = [] } = recoveryKinds ?? {};
  for (const name of namedKinds.filter((kind) => situationIn(kind) === 'recovery')) {
    checkPossible(chosen?.includes(name) ? '--only' : '--require', name, all);
  }
  for (const name of skipped) checkPossible('--skip', name, all);
  const isAskedFor = [...only, ...required].includes('recovery');
  const whyOmitted = (listed: ListedFailover): string | undefined => {
    const isAmong = (names: readonly string[]): boolean =>
      names.some((name) => covers(name, kindNameOf(listed)));
    // One reason for all that is left out gives one entry in the answer.
    if (chosen) return isAmong(chosen) && !isAmong(skipped) ? undefined : LEFT_OUT_BY_ONLY;
    if (isAmong(skipped)) return LEFT_OUT_BY_SKIP;
    return isPlayed(listed) && isOnRequest(listed) && !isAskedFor ? ON_REQUEST : undefined;
  };
  const failovers = all.map((listed) => {
    const whyNot = whyOmitted(listed);
    return whyNot === undefined ? listed : { ...listed, whyNot };
  });
  if (isAskedFor && skipped.length > 0 && !failovers.some(isPlayed)) {
    throw new UsageError(`--skip ${skipped.join()} leaves no kind of recovery to test`, {
      hint: 'Skip fewer kinds, or leave recovery out of --only and --require.',
    });
  }
  return withTopologies(failovers, on);
};
