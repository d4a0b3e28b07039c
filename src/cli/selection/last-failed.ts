/**
 * Implements `run --last-failed`, which repeats the runs that failed in the last command. That
 * command's options and results are read from `.redlock-chaos/last.json`.
 */
import { UsageError } from '../../model/errors.ts';
import { type RunFlags, type ServerOption, serverOrStackOption } from '../run-flags.ts';
import { readLastCommand } from '../stored-runs/last-command.ts';
import { serverOptionOf } from './replay.ts';
import type { Selection } from './selection.ts';
import { type Pair, pairOf } from './unfit-pairs.ts';

export interface NamedRun {
  readonly scenario: string;
  readonly lock: string;
}

/** These options select runs, and so conflict with `--last-failed`. */
const SELECTING_OPTIONS = [
  'scenario',
  'skip',
  'lock',
  'on',
  'replay',
  'shard',
] as const satisfies readonly (keyof RunFlags)[];

interface RepeatedCommand {
  readonly flags: Partial<RunFlags>;
  /** The program of a custom lock. */
  readonly command: readonly string[];
}

/**
 * Builds the command that repeats the failures. `typed` holds the options that were given with
 * `--last-failed`, which override the stored ones.
 * @throws UsageError if nothing failed, or something contradicts the last command
 */
export const repeatFailed = (
  typed: Partial<RunFlags>,
  program: readonly string[],
): RepeatedCommand => {
  const contradiction =
    program.length > 0
      ? '--'
      : SELECTING_OPTIONS.filter((name) => typed[name] !== undefined).map((name) => `--${name}`)[0];
  if (contradiction !== undefined) {
    throw new UsageError(
      `--last-failed repeats the scenarios and the program of the last command`,
      {
        hint:
          contradiction === '--'
            ? 'Leave out the program after --.'
            : `Leave out ${contradiction}.`,
      },
    );
  }
  // `env` has only the names of the variables.
  const { command, options, env, runs, results } = readLastCommand();
  if (results.test) {
    throw new UsageError('--last-failed: the last command was `test`', {
      hint: 'Repeat one of its runs with --replay FOLDER.',
    });
  }
  const lastFailed = runs
    .filter(({ passed }) => !passed)
    .map(({ scenario, lock }) => ({ scenario, lock }));
  if (lastFailed.length === 0) {
    throw new UsageError('nothing to run: all runs of the last command came out as expected');
  }
  const missing = env.find((name) => typed.env?.[name] === undefined);
  if (missing !== undefined) {
    throw new UsageError(
      `--last-failed: your program needs ${missing}, and values of --env are not stored`,
      {
        hint: `Pass it again: --env ${missing}=value.`,
      },
    );
  }
  return { flags: { ...options, ...typed, lastFailed }, command };
};

/**
 * The option that must name the servers of the last command again, if any. `--server` and `--stack`
 * are stored with the command, so they need not be repeated. `--own-redis` is not stored. `infra`
 * is the typed `--infra`.
 */
export const serverOptionOfLast = (
  infra: RunFlags['infra'] | undefined,
): ServerOption | undefined => {
  const { options } = readLastCommand();
  if (serverOrStackOption(options)) return undefined;
  // The last command was itself a `--replay`, so the replayed run knows the servers.
  if (options.replay !== undefined) return serverOptionOf(options.replay, infra);
  return (infra ?? options.infra) === 'external' ? 'ownRedis' : undefined;
};

/** @throws UsageError if one of these runs cannot be made any more */
export const onlyRuns = (selection: Selection, runs: readonly NamedRun[]): Selection => {
  const isRun = ({ scenario, lock }: Pair, run: NamedRun): boolean =>
    scenario.name === run.scenario && lock === run.lock;
  const cells = selection.cells.filter((cell) => runs.some((run) => isRun(pairOf(cell), run)));
  const missing = runs.find((run) => !cells.some((cell) => isRun(pairOf(cell), run)));
  // Each of these runs is wanted, so none may be skipped later either.
  if (!missing) return { ...selection, cells, skipped: [], maySkip: () => false };
  throw new UsageError(
    `--last-failed: ${missing.scenario} on ${missing.lock} cannot run any more`,
    {
      hint:
        selection.skipped.find((pair) => isRun(pair, missing))?.error.message ??
        'Run all again, without --last-failed.',
    },
  );
};
