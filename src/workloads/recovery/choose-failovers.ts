/** Chooses the failovers that a test plays on the program's servers, and says why it omits others. */

import { failoversOf, type ListedFailover } from '../../faults/server-failures/catalogue.ts';
import type { Failover } from '../../faults/server-failures/failover.ts';
import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { type FailoverCase, LONG_KINDS } from '../../model/failovers.ts';
import { covers, groupOf, kindNameOf } from '../../model/name-tree.ts';
import {
  isKindNamed,
  LEFT_OUT_BY_ONLY,
  LEFT_OUT_BY_SKIP,
  type SituationChoice,
} from '../../model/situation-names.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { appServersOf, isDataServer } from '../../testbed/app-servers.ts';
import { sharesLinks, type UsersServers } from '../../testbed/users-servers.ts';
import type { RecoveryOptions } from './recovery-host.ts';
import { withObstaclesToVanishing, withoutUnnamedVanishing } from './vanishing-hosts.ts';

const ON_REQUEST = 'that takes long; add --only recovery or --require recovery';
const PAST_THE_PROXY = "with {announce}, the clients' connections do not pass the test's proxy";

export type ChosenFailover = ListedFailover & {
  /** The kind that is played if this one gives no answer. */
  readonly standIn?: FailoverCase & Failover;
};

/** The real failovers of its server show the same, so it is not even listed unless it is named. */
const isNeedless = (listed: ListedFailover, choice: SituationChoice): boolean =>
  listed.isImitation === true && !isKindNamed(kindNameOf(listed), choice);

const isPlayed = (listed: ListedFailover): boolean => !('whyNot' in listed);

const checkPossible = (name: string, all: readonly ListedFailover[]): void => {
  const named = all.filter((listed) => covers(name, kindNameOf(listed)));
  if (named.some(isPlayed)) return;
  const [why = 'these servers have no such failover'] = named.flatMap((listed) =>
    'whyNot' in listed ? listed.whyNot : [],
  );
  const possible = all.filter(isPlayed).map(kindNameOf);
  // `run` gets here too, so the message names no option.
  throw new UsageError(`${name.replace(/\/all$/, '')} cannot be tested: ${why}`, {
    ...(possible.length > 0 && { hint: `These servers have ${possible.join(', ')}.` }),
  });
};

/** @throws UsageError if the user names a kind that these servers cannot have, or skips them all */
export const chooseFailovers = (
  source: Pick<Source, 'data'>,
  on: TopologyKind,
  usersServers: UsersServers | undefined,
  { only = [], require: required = [], namedKinds = [], recoveryKinds, outage }: RecoveryOptions,
): ChosenFailover[] => {
  const servers = appServersOf(on, source.data, usersServers);
  const serverOf = ({ server }: ListedFailover) =>
    servers.find(({ name, isDefault }) => (server === undefined ? isDefault : name === server));
  const isOnItsOwnLinks = (listed: ListedFailover): boolean =>
    !sharesLinks(usersServers) ||
    (listed.server !== undefined && serverOf(listed)?.getsOnlyFailovers === true);
  const all = withObstaclesToVanishing(failoversOf(servers, outage)).map((listed) =>
    isPlayed(listed) && !isOnItsOwnLinks(listed) ? { ...listed, whyNot: PAST_THE_PROXY } : listed,
  );
  const { only: chosen, skipped = [] } = recoveryKinds ?? {};
  for (const name of namedKinds.filter((kind) => groupOf(kind) === 'recovery')) {
    checkPossible(name, all);
  }
  const isAskedFor = [...only, ...required].includes('recovery');
  const whyLeftOut = (listed: ListedFailover): string | undefined => {
    const isAmong = (names: readonly string[]): boolean =>
      names.some((name) => covers(name, kindNameOf(listed)));
    // One reason for all that is left out gives one entry in the answer.
    if (chosen) return isAmong(chosen) && !isAmong(skipped) ? undefined : LEFT_OUT_BY_ONLY;
    return isAmong(skipped) ? LEFT_OUT_BY_SKIP : undefined;
  };
  const needless = all.filter((listed) => isNeedless(listed, { namedKinds }));
  // Silence needs no promotion, so it may get the answer that a freeze has not.
  const standInsFor = ({ failover, server }: ListedFailover) =>
    needless
      .filter((one) => failover === 'frozen' && one.failover === 'silent' && one.server === server)
      .flatMap((one) => ('whyNot' in one || whyLeftOut(one) ? [] : one));
  const failovers = withoutUnnamedVanishing(all, { namedKinds })
    .filter((listed) => !needless.includes(listed))
    .map((listed): ChosenFailover => {
      const isWanted = isAskedFor || isKindNamed(kindNameOf(listed), { namedKinds });
      const isOnRequest = LONG_KINDS.includes(listed.failover) && isPlayed(listed) && !isWanted;
      const whyNot = whyLeftOut(listed) ?? (isOnRequest && !chosen ? ON_REQUEST : undefined);
      if (whyNot !== undefined) return { ...listed, whyNot, reason: 'left-out' };
      const [standIn] = standInsFor(listed);
      return { ...listed, ...(standIn && { standIn }) };
    });
  if (isAskedFor && skipped.length > 0 && !failovers.some(isPlayed)) {
    throw new UsageError(`--skip ${skipped.join()} leaves no failover to test`, {
      hint: 'Skip fewer failovers, or leave recovery out of --only and --require.',
    });
  }
  // If a second server can fail over, each run says which of them it is about.
  const hasFailingDataServer = servers.some((one) => isDataServer(one) && one.failingTopology);
  return servers.length > 1 && hasFailingDataServer
    ? failovers.map((listed) => (listed.server ? listed : { failingTopology: on, ...listed }))
    : failovers;
};
