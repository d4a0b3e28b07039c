/**
 * The step between choosing runs and making them. It decides where the servers will run (the
 * deployment: in Docker, as local processes, or the user's own), and checks each cell against that.
 * A cell that cannot run here is skipped if the selection allows that. No server is started yet.
 */

import { messageOf, RedlockChaosError } from '../../model/errors.ts';
import { hasAbility } from '../../model/topology.ts';
import { checkNodes } from '../../run/planning/cluster-requirements.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { checkMode } from '../../servers/check-mode.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import type { ComposeFile } from '../../servers/runtime/compose/file.ts';
import { cleanUp } from '../../servers/runtime/leftovers.ts';
import { type Deployment, modeFor } from '../../testbed/deployment.ts';
import {
  comparedLeaseInWords,
  fixedLeaseInWords,
  longLeaseInWords,
} from '../../workloads/lock/planning/lease-time.ts';
import { withImages } from '../external-servers/compose-servers.ts';
import { agreeOnServers } from '../external-servers/external-servers.ts';
import { checkRedisVersionApplies } from '../redis-version-option.ts';
import type { Cell, Selection } from '../selection/selection.ts';
import { fatalError, pairOf, type UnfitPair } from '../selection/unfit-pairs.ts';
import type { CommandContext } from './run-context.ts';

type Context = Pick<CommandContext, 'flags' | 'record' | 'say' | 'signal'>;

export interface PreparedRuns {
  readonly cells: readonly Cell[];
  readonly compose: ComposeFile;
  readonly deployment: Deployment;
}

/**
 * @throws UsageError or InfrastructureError if a run cannot be made here, and may not be skipped
 */
export const prepareRuns = async (
  selection: Selection,
  context: Context,
): Promise<PreparedRuns> => {
  const { say, signal, record } = context;
  sayLeases(selection.cells, context);
  const { redisVersion } = context.flags;
  const topologies = selection.cells.map(({ plan }) => plan.topology);
  checkRedisVersionApplies({
    redisVersion,
    on: topologies.find((on) => hasAbility(on, 'redis')) ?? topologies[0],
  });
  const compose = readBuiltInServers({ topologyFile: selection.topologyFile, redisVersion });
  const unfit = new Map<Cell, UnfitPair>();
  const remaining = (): Cell[] => selection.cells.filter((cell) => !unfit.has(cell));
  /**
   * Marks each cell as unfit for which `check` throws, and ends the command if that cell may not be
   * skipped. `fileErrors` then supplies a fuller error, with all wrong names in the scenario's
   * file.
   */
  const checkEach = async (
    check: (plan: RunPlan) => Promise<void> | void,
    fileErrors?: Selection['wrongNames'],
  ): Promise<void> => {
    for (const cell of remaining()) {
      try {
        await check(cell.plan);
      } catch (error) {
        if (!(error instanceof RedlockChaosError)) throw error;
        unfit.set(cell, { ...pairOf(cell), error, fileError: fileErrors?.get(cell.plan.scenario) });
        const fatal = fatalError(selection.maySkip, selection.cells.map(pairOf), [
          ...unfit.values(),
        ]);
        if (fatal) throw fatal;
      }
    }
  };

  // Servers that the user already runs are in no compose file.
  if (selection.usersServers?.kind !== 'external') {
    await checkEach((plan) => checkNodes(plan, compose), selection.wrongNames);
  }
  const deployment = await deploymentOf(selection, context);
  void removeLeftovers(deployment.mode, say);
  // Check that this machine has each run's server programs or images, and Docker's counters of CPU
  // throttling if a fault needs them.
  await checkEach(({ topology, needs }) =>
    checkMode(deployment.mode, { topology, counters: needs.throttleCounts, compose, say, signal }),
  );
  record.skip(unfit.values());
  return { cells: remaining(), compose, deployment };
};

/**
 * Tells the user how long the runs will wait for their lock's lease, and whether `--ttl` and
 * `--work` change that.
 */
const sayLeases = (cells: readonly Cell[], { flags: { ttl, work }, say }: Context): void => {
  const plans = cells.map(({ plan }) => plan);
  for (const line of [
    fixedLeaseInWords(plans, ttl),
    comparedLeaseInWords(plans, work, ttl),
    longLeaseInWords(plans),
  ]) {
    if (line !== undefined) say(line);
  }
};

/** Chooses Docker or local processes. It may ask the user before their own servers are used. */
export const deploymentOf = async (
  { infra, usersServers, topologyFile }: Pick<Selection, 'infra' | 'usersServers' | 'topologyFile'>,
  {
    flags: { yes, publishAddress, storedOptions, redisVersion },
    say,
    signal,
  }: Omit<Context, 'record'>,
): Promise<Deployment> => ({
  usersServers:
    usersServers?.kind === 'external'
      ? {
          ...usersServers,
          servers: await agreeOnServers(usersServers.servers, { yes: yes === true, say, signal }),
        }
      : await withImages(usersServers, say, signal),
  mode: await modeFor(infra, { say, signal, publishAddress, topologyFile, redisVersion }),
  publishAddress,
  storedOptions,
});

/**
 * Removes what killed commands have left behind. It works beside the first runs, and cannot fail
 * them.
 */
const removeLeftovers = async (
  mode: Deployment['mode'],
  say: (line: string) => void,
): Promise<void> => {
  try {
    const removed = await cleanUp(mode);
    if (removed.length > 0) say(`Removed what killed runs had left: ${removed.join(', ')}.`);
  } catch (error) {
    say(`Could not remove the leftovers of killed runs: ${messageOf(error)}`);
  }
};
