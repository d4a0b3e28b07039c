/** Implements `test --only`, which chooses the situations to test. */

import type { Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { isChosen, isOnlyFailovers } from '../../model/question.ts';
import { whyLeftOut } from '../../model/situation-names.ts';
import { hasAbility, topologyInWords } from '../../model/topology.ts';
import { appServersOf } from '../../testbed/app-servers.ts';
import { chooseFailovers } from '../../workloads/recovery/choose-failovers.ts';
import { type RunFlags, SERVER_OPTIONS } from '../run-flags.ts';

/** @throws UsageError if another option asks for something that `--only` leaves out */
export const checkOnly = (flags: RunFlags): void => {
  const { only, on, data, racesOnly } = flags;
  if (!only) return;
  if (only.length === 0)
    throw new UsageError('--only names no scenario', { hint: 'Such as --only recovery.' });
  if (racesOnly) {
    throw new UsageError(`--only ${only.join()} needs faults, and --races-only tries none`, {
      hint: 'Leave out one of them.',
    });
  }
  const needsReplica = only.includes('failover') && isOnlyFailovers(only);
  const isLoneRedis = on !== undefined && hasAbility(on, 'redis') && hasAbility(on, 'sole-server');
  if (!needsReplica || !isLoneRedis) return;
  if (appServersOf(on, data, undefined).every(({ failingTopology }) => !failingTopology)) {
    throw new UsageError(`a failover needs a replica, and ${topologyInWords(on)} has none`, {
      hint: 'Use --on managed, --on sentinel or --on cluster, whichever is most like your production.',
    });
  }
};

/** @throws UsageError if no failover would check the limit of `--recover-within` */
export const checkRecoverWithin = (flags: RunFlags): void => {
  const { recoverWithin, only, racesOnly } = flags;
  if (recoverWithin === undefined || (!whyLeftOut('recovery', flags) && !racesOnly)) return;
  const choice = isChosen('recovery', only) ? '--skip recovery' : `--only ${only?.join()}`;
  const option = racesOnly ? '--races-only' : choice;
  throw new UsageError(`--recover-within needs the group recovery, and ${option} leaves it out`, {
    hint: 'Leave out one of them. If the limit is in redlock-chaos.yaml, move it to the command of your full test.',
  });
};

/**
 * With `--on`, the servers are known before anything starts. Otherwise the kinds are checked when
 * their runs are planned.
 * @throws UsageError if a named kind of failover is impossible
 */
export const checkKindsEarly = (source: Source, flags: RunFlags): void => {
  const hasOwnServers = SERVER_OPTIONS.some((option) => flags[option]);
  if (!flags.on || hasOwnServers || flags.racesOnly || whyLeftOut('recovery', flags)) return;
  chooseFailovers(source, flags.on, undefined, flags);
};
