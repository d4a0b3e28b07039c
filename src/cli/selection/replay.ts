/**
 * Implements `run --replay FOLDER`, which repeats an earlier run. Every run stores a recipe in its
 * folder: the scenario, lock, options and random seed. This file plans the same run from that
 * recipe, and refuses options that contradict it.
 */

import type { CustomLock, Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { SECRET_LABEL } from '../../model/hidden-labels.ts';
import { scenarioIn } from '../../model/name-tree.ts';
import { flagOf, OPTIONS, optionsStoredIn, valuesOf } from '../../model/options/table.ts';
import { runsInContainers } from '../../model/roles.ts';
import { readUserText } from '../../model/user-file.ts';
import type { ExecuteOptions } from '../../run/conductor/execute.ts';
import { type Recipe, readRecipe } from '../../run/conductor/recipe.ts';
import { planRun } from '../../run/planning/plan-run.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import { workloadOfRecipe } from '../../workloads/catalogue.ts';
import type { RecordingTerminal } from '../../workloads/data/learn/recording/recorder.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { type RunFlags, type ServerOption, serverOrStackOption, trialsOf } from '../run-flags.ts';
import { storedRunFolder } from '../stored-runs/last-command.ts';
import { overridesOf, type Selection, seedOf } from './selection.ts';

/** @throws UsageError if an option contradicts the scenario, lock or seed of the run */
const checkAgrees = (folder: string, { scenario, lock, seed }: Recipe, flags: RunFlags): void => {
  const comparisons = [
    {
      option: '--scenario',
      recorded: scenario.name,
      requested: (flags.scenario ?? []).map((name) => scenarioIn(name) ?? name),
    },
    { option: '--lock', recorded: lock, requested: flags.lock ?? [] },
    { option: '--seed', recorded: seed, requested: flags.seed === undefined ? [] : [flags.seed] },
  ];
  for (const { option, recorded, requested } of comparisons) {
    const conflicting = requested.find((name) => name !== recorded);
    if (conflicting !== undefined) {
      throw new UsageError(
        `${option} ${conflicting}: ${folder} is a run with ${option} ${recorded}, and --replay runs the same again`,
        {
          hint: `Leave out ${option}, or --replay.`,
        },
      );
    }
  }
};

const hasUsersServers = (lock: CustomLock | undefined): lock is CustomLock =>
  lock !== undefined && (lock.on === 'other' || runsInContainers(lock.source));

/**
 * A recipe may lack the user's servers, as when they came from the configuration file.
 * @throws UsageError if the run needs `--server` or `--stack` and lacks it, or the reverse
 */
const checkServer = (
  folder: string,
  { lock, customLock, infra }: Recipe,
  flags: RunFlags,
): void => {
  const option = serverOrStackOption(flags);
  const needsUsersServers = hasUsersServers(customLock);
  if (needsUsersServers && !option) {
    // A user's server that ran in Docker came from `--stack`, and any other from `--server`.
    if (infra === 'docker') {
      throw new UsageError(`${folder} is a run on a compose file of yours, which is not stored`, {
        hint: `Name it again, as for that run: --stack compose.yml${runsInContainers(customLock.source) ? '' : " --env 'URL={service}'"}.`,
      });
    }
    const env = customLock.source.kind === 'program' ? " --env 'URL={server}'" : '';
    throw new UsageError(`${folder} is a run on a server of yours, whose address is not stored`, {
      hint: `Name it again, as for that run: --server 127.0.0.1:4222${env}.`,
    });
  }
  if (option && !needsUsersServers) {
    throw new UsageError(
      `${flagOf(option)}: ${folder} is a run of ${lock}, which did not use ${flagOf(option)}`,
      {
        hint: `Leave out ${flagOf(option)}.`,
      },
    );
  }
};

/**
 * The option that must name the user's servers again when a run is repeated: `servers` (`--stack`),
 * `server` (`--server`) or `nodes` (`--own-redis`). Undefined for built-in servers. `infra` is the
 * typed `--infra`.
 */
export const serverOptionOf = (
  run: string,
  infra: RunFlags['infra'] | undefined,
): ServerOption | undefined => {
  const recipe = readRecipe(storedRunFolder(run));
  if (hasUsersServers(recipe.customLock)) return recipe.infra === 'docker' ? 'stack' : 'server';
  return (infra ?? recipe.infra) === 'external' ? 'ownRedis' : undefined;
};

/** Some typed options replace the stored ones, such as timeouts for a slower machine. */
const withReplacedOptions = (source: Source, flags: RunFlags): Source => {
  const typedFor = <Place extends 'source' | 'service'>(place: Place) =>
    valuesOf(
      flags,
      optionsStoredIn(place).filter((name) => OPTIONS[name].isReplacedInReplay),
    );
  return {
    ...source,
    ...typedFor('source'),
    ...(source.kind === 'program' &&
      source.service && { service: { ...source.service, ...typedFor('service') } }),
  };
};

/** A replay takes its requests and `--show-values` from the run, and not from the options. */
const maskAsBefore = (source: Source | undefined): void => {
  if (source?.kind === 'program' && source.service?.showValues) commandMask.showTokens();
  else commandMask.hideTokens(JSON.stringify(source ?? {}));
};

/** @throws UsageError if the run's copy of `--topology-file` has lost a secret to the mask */
const usableCopy = (file: string | undefined): string | undefined => {
  if (file === undefined || !readUserText(file).match(SECRET_LABEL)) return file;
  throw new UsageError(`${file} is a copy of your file without its secrets`, {
    hint: 'Name your own file again, as for that run: --topology-file FILE.',
  });
};

type ExecutionOf = (selection: Selection) => Promise<Omit<ExecuteOptions, 'signal'>>;

const refuseFurtherRuns: ExecutionOf = () => {
  throw new UsageError('this run needs further servers for its serial orders', {
    hint: 'Repeat it with `run --replay`.',
  });
};

/**
 * Plans a run again with its scenario, lock, options and seed. `--infra` may run the servers
 * elsewhere.
 * @param run its folder, or `last`
 * @param executionOf says how to start the further runs that the serial check may need
 * @param terminal talks to the user if requests must be recorded
 */
export const selectReplay = (
  run: string,
  flags: RunFlags,
  executionOf: ExecutionOf = refuseFurtherRuns,
  terminal?: RecordingTerminal,
): Selection => {
  const folder = storedRunFolder(run);
  const recipe = commandMask.revealed(readRecipe(folder));
  maskAsBefore(recipe.customLock?.source);
  checkAgrees(folder, recipe, flags);
  checkServer(folder, recipe, flags);
  const { scenario, customLock, lockOptions, seed, reference, ...recorded } = recipe;
  // A new `--setup` replaces the setup that is stored with the lock. With `--server` or `--stack`,
  // and no stored setup, it prepares those servers instead, and is not given to the lock.
  const setup = flags.setup !== undefined &&
    (!serverOrStackOption(flags) || customLock?.source.setup !== undefined) && {
      setup: flags.setup,
    };
  const workload = workloadOfRecipe(
    {
      ...recipe,
      ...(customLock && {
        customLock: {
          ...customLock,
          source: withReplacedOptions({ ...customLock.source, ...setup }, flags),
        },
      }),
    },
    () => executionOf(selection),
    terminal,
  );
  const infra = flags.infra === 'auto' ? recorded.infra : flags.infra;
  // `usersServersIn` tells a module from a program by `--lock`, so that option is rebuilt.
  const modules = customLock?.source.kind === 'module' ? [customLock.source.file] : [];
  const usersServers = usersServersIn({ ...flags, infra, lock: modules }, customLock?.source);
  const requestedOverrides = overridesOf(flags, usersServers);
  const overrides = {
    ...requestedOverrides,
    replay: { reference },
    lockOptions: { ...lockOptions, ...requestedOverrides.lockOptions },
  };
  const plan = planRun(scenario, workload, overrides, seedOf(seed, 1, trialsOf(flags)));
  const topologyFile = flags.topologyFile ?? usableCopy(recorded.topologyFile);
  const cells = [{ plan, overrides, seed }];
  const selection: Selection = {
    cells,
    skipped: [],
    maySkip: () => true,
    infra,
    usersServers,
    topologyFile,
  };
  return selection;
};
