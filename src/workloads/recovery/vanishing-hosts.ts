/** Decides on which servers the test lets the primary vanish. It does so only on request. */

import { failoversOf, type ListedFailover } from '../../faults/server-failures/catalogue.ts';
import { type FailoverName, failoverNameOf } from '../../model/failovers.ts';
import { kindNameOf } from '../../model/name-tree.ts';
import { isKindNamed, type SituationChoice } from '../../model/situation-names.ts';
import { whyNoDropper } from '../../servers/runtime/vanish/dropper.ts';
import type { AppServer } from '../../testbed/app-servers.ts';

const NO_REPLICA = 'only the primary of a Redis, PostgreSQL or MySQL that has a replica can vanish';

const isVanishing = ({ failover }: ListedFailover): boolean => failover === 'vanished';

/** Gives each server that cannot vanish an entry that says why. */
export const withObstaclesToVanishing = (
  all: readonly ListedFailover[],
  obstacle = whyNoDropper(),
): ListedFailover[] => {
  const servers = new Set(all.flatMap((listed) => ('steps' in listed ? [listed.server] : [])));
  const lone = [...servers].filter(
    (server) => !all.some((listed) => isVanishing(listed) && listed.server === server),
  );
  return [
    ...all.map((listed) =>
      obstacle && isVanishing(listed) ? { ...listed, whyNot: obstacle } : listed,
    ),
    ...lone.map(
      (server): ListedFailover => ({
        failover: 'vanished',
        ...(server && { server }),
        whyNot: NO_REPLICA,
      }),
    ),
  ];
};

/** The answer mentions a vanished host anyway, so the kind is not even listed unless it is named. */
export const withoutUnnamedVanishing = (
  all: readonly ListedFailover[],
  choice: SituationChoice,
): ListedFailover[] =>
  all.filter((listed) => !isVanishing(listed) || isKindNamed(kindNameOf(listed), choice));

/**
 * The kinds with which a report tells the user to check keepalives. An interruption of the default
 * server names no server, so that one is listed without its name too.
 */
export const vanishingKindsOf = (
  servers: readonly AppServer[],
  obstacle = whyNoDropper(),
): FailoverName[] => {
  const kinds = withObstaclesToVanishing(failoversOf(servers), obstacle)
    .filter((listed) => isVanishing(listed) && !('whyNot' in listed))
    .flatMap((listed): FailoverName[] => {
      const isOfDefault = servers.some(
        ({ name, isDefault }) => isDefault && name === listed.server,
      );
      return isOfDefault ? ['vanished', failoverNameOf(listed)] : [failoverNameOf(listed)];
    });
  return [...new Set(kinds)];
};
