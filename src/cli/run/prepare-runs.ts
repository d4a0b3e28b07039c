/** Finds out where runs are made, and which of them can be made there. Nothing is started yet. */

import { type ComposeFile, readComposeFile } from '../../infra/compose/file.ts';
import { cleanUp } from '../../infra/leftovers.ts';
import { composePath } from '../../infra/package-root.ts';
import { messageOf, RedlockChaosError } from '../../model/errors.ts';
import { checkNodes } from '../../planning/cluster-wish.ts';
import { comparedLeaseInWords, fixedLeaseInWords, longLeaseInWords } from '../../planning/lease-time.ts';
import { checkMode } from '../../servers/check-mode.ts';
import { type Deployment, modeFor } from '../../testbed/deployment.ts';
import { withImages } from '../external-servers/compose-servers.ts';
import { agreeOnServers } from '../external-servers/external-servers.ts';
import { checkInFile } from '../selection/names-in-files.ts';
import type { Cell, Selection } from '../selection/selection.ts';
import type { CommandContext } from './run-context.ts';

export interface PreparedRuns {
  readonly cells: readonly Cell[];
  readonly compose: ComposeFile;
  readonly deployment: Deployment;
}

export const prepareRuns = async (selection: Selection, context: CommandContext): Promise<PreparedRuns> => {
  sayLeases(selection.cells, context);
  const compose = readComposeFile(selection.composeFile ?? composePath());
  // With `all`, the error becomes the one-line reason for skipping the run.
  const checkNames = ({ plan }: Cell): void =>
    checkInFile(selection.all ? undefined : selection.wrongNames?.get(plan.scenario), () => checkNodes(plan, compose));
  // External servers are not in the compose file, so that names in scenarios cannot be checked against it.
  const cellsWithNodes =
    selection.usersServers?.kind === 'external' ? selection.cells : await supportedCells(selection, selection.cells, checkNames, context);
  const deployment = await deploymentOf(selection, context);
  void removeLeftovers(deployment.mode, context.say);
  const cells = await supportedCells(selection, cellsWithNodes, (cell) => checkMachine(cell, deployment.mode, compose, context), context);
  return { cells, compose, deployment };
};

/** How long the lease of a custom lock takes, and whether `--ttl` and `--work` change it. */
const sayLeases = (cells: readonly Cell[], { flags: { ttl, work }, say }: CommandContext): void => {
  const plans = cells.map(({ plan }) => plan);
  for (const line of [fixedLeaseInWords(plans, ttl), comparedLeaseInWords(plans, work, ttl), longLeaseInWords(plans)])
    if (line !== undefined) say(line);
};

/** Skips runs that cannot be made, with the reason. If the user named the run, it is an error instead. */
const supportedCells = async (
  { all }: Selection,
  cells: readonly Cell[],
  check: (cell: Cell) => Promise<void> | void,
  { record }: CommandContext,
): Promise<readonly Cell[]> => {
  const passed: Cell[] = [];
  for (const cell of cells)
    try {
      await check(cell);
      passed.push(cell);
    } catch (error) {
      if (!(all || cell.isOptional) || !(error instanceof RedlockChaosError)) throw error;
      record.skipCell(cell, error.message);
    }
  return passed;
};

const deploymentOf = async (
  { infra, usersServers }: Selection,
  { flags: { yes, publishAddress }, say, signal }: CommandContext,
): Promise<Deployment> => ({
  usersServers:
    usersServers?.kind === 'external'
      ? { ...usersServers, servers: await agreeOnServers(usersServers.servers, { yes: yes === true, say, signal }) }
      : await withImages(usersServers, say, signal),
  mode: await modeFor(infra, say, publishAddress),
  publishAddress,
});

/** Runs beside the first ones, and changes nothing in their results. */
const removeLeftovers = async (mode: Deployment['mode'], say: (line: string) => void): Promise<void> => {
  try {
    const removed = await cleanUp(mode);
    if (removed.length > 0) say(`Removed what killed runs had left: ${removed.join(', ')}.`);
  } catch (error) {
    say(`What killed runs have left is still there: ${messageOf(error)}`);
  }
};

/** @throws UsageError or InfrastructureError for what this machine lacks */
const checkMachine = async (
  { plan }: Cell,
  mode: Deployment['mode'],
  compose: ComposeFile,
  { say, signal }: CommandContext,
): Promise<void> => {
  const { topology, needs } = plan;
  await checkMode(mode, { topology, counters: needs.throttleCounts, compose, say, signal });
};
