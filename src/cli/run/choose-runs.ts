/**
 * Turns the options of `run` into the cells to run. Which scenarios fit a custom lock depends on
 * its traits, so its preflight is made here too.
 */

import type { CustomLock, Source } from '../../model/custom-lock.ts';
import { sourceInWords } from '../../model/custom-lock.ts';
import type { Scenario } from '../../model/scenario.ts';
import { removeRun } from '../../testbed/privacy/private-folders.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { observeCustomLock } from '../custom-lock/load-lock.ts';
import { trialsOf } from '../run-flags.ts';
import { cellsOf } from '../selection/cells.ts';
import { onlyRuns } from '../selection/last-failed.ts';
import { partOf } from '../selection/part-of-cells.ts';
import { selectReplay } from '../selection/replay.ts';
import type { Selection } from '../selection/selection.ts';
import { executionOf, preflightOfData, withInvariantChecks } from './data-preflight.ts';
import { recordingTerminalOf } from './recording-terminal.ts';
import type { CommandContext } from './run-context.ts';

/**
 * Runs the preflight of a user's program or module.
 * @param onForecast may get the likely result early, before a long wait
 */
export const preflightOf = async (
  source: Source,
  chosen: readonly Scenario[],
  { flags, progress, say, pool, commandGuard }: CommandContext,
  signal: AbortSignal,
  onForecast?: (lock: CustomLock) => void,
): Promise<CustomLock> => {
  using statusLine = progress.ofRun(sourceInWords(source));
  const loadContext = { scenarios: chosen, commandGuard, say, signal, doing: statusLine.doing };
  // The user's running servers need consent before the first run, so they get no head start.
  if (flags.infra === 'external') return await observeCustomLock(source, flags, loadContext);
  return await observeCustomLock(source, flags, { ...loadContext, pool, onForecast });
};

/**
 * Notes the seed and the skipped runs in the command's record, from which reports are made.
 * @returns the runs to make here: with `--shard`, only a part
 */
export const recordSelection = (
  selection: Selection,
  { flags, record }: CommandContext,
): Selection => {
  record.seed = selection.cells[0]?.seed;
  record.skip(selection.skipped);
  if (!flags.shard) return selection;
  const { cells, shard } = partOf(selection.cells, trialsOf(flags), {
    ...flags,
    shard: flags.shard,
  });
  record.shard = shard;
  return { ...selection, cells };
};

/**
 * A scenario sends only the last `--load`, which is in `service.load`. So the list of all requests
 * is dropped, and the first run need not learn the others.
 */
const withOneLoad = (source: Source): Source => {
  if (source.kind !== 'program' || !source.service) return source;
  const { requests: _, ...service } = source.service;
  return { ...source, service };
};

export const chooseRuns = async (
  scenarios: readonly Scenario[],
  sources: readonly Source[],
  context: CommandContext,
): Promise<Selection> => {
  const { flags, signal } = context;
  // `cellsOf` calls these functions once it has chosen the scenarios.
  const preflights = sources.map((source) => async (chosen: readonly Scenario[]) => {
    // With an invariant (`--verify`, `--verify-sql`), another run comes first, and learns which
    // queries a request to the service sends. Only that knowledge is kept, and not the run's
    // folder.
    const data = await preflightOfData(withOneLoad(source), context, signal);
    await data?.[Symbol.asyncDispose]();
    for (const warning of data?.warnings ?? []) context.say(`Warning: ${warning}`);
    if (data) removeRun(data.result.folder);
    const lock = customLockDefinition(await preflightOf(source, chosen, context, signal));
    return withInvariantChecks(lock, data?.profile);
  });
  const requested =
    flags.replay === undefined
      ? await cellsOf(flags, scenarios, preflights)
      : selectReplay(
          flags.replay,
          flags,
          (selection) => executionOf(selection, context),
          recordingTerminalOf(context),
        );
  return recordSelection(
    flags.lastFailed ? onlyRuns(requested, flags.lastFailed) : requested,
    context,
  );
};
