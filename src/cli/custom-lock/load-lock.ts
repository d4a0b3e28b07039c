/**
 * Loads a custom lock: a program behind `--`, or a module as `--lock ./lock.mjs`. A preflight finds
 * out its traits.
 */

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { CustomLock, Source } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { Scenario } from '../../model/scenario.ts';
import {
  ARRANGEMENTS,
  KEY_STORING_ROLES,
  TOPOLOGY_KINDS,
  type TopologyKind,
} from '../../model/topology.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { lookForProgram } from '../../servers/runtime/programs.ts';
import { startWatchdog } from '../../servers/runtime/watchdog.ts';
import { modeFor } from '../../testbed/deployment.ts';
import { environmentOfPrograms } from '../../testbed/environment.ts';
import { nearMisses } from '../../testbed/placeholder-checks.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import { START_DIRECTLY } from '../../testbed/unreached-copy.ts';
import {
  externalServersOf,
  serverNamesOf,
  type UsersServers,
} from '../../testbed/users-servers.ts';
import { externalTopology } from '../../workloads/lock/planning/choose-story.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { describeModule } from '../../workloads/lock/preflight/describe-module.ts';
import { preflightOnKnownServers, preflightOnOpaqueServers } from '../../workloads/preflight.ts';
import { contractIn } from '../contract-options.ts';
import { describeStack, withImages } from '../external-servers/compose-servers.ts';
import { checkAnswers, usersServersIn } from '../external-servers/external-servers.ts';
import { isModule } from '../options.ts';
import { flagOf } from '../renamed-options.ts';
import { anyServerOption, type RunFlags, setsUpAsProgram } from '../run-flags.ts';
import { serviceOptionsIn } from './service-options.ts';

/** The values of `--on`. */
export const CUSTOM_LOCK_SERVERS = TOPOLOGY_KINDS.filter(
  (kind) => kind !== 'other' && clientsOf(kind),
);

/**
 * One program, any number of modules, or nothing.
 * @throws UsageError for flags that contradict each other
 */
export const sourcesOf = (flags: RunFlags, command: readonly string[]): Source[] => {
  const { lock = [], replay, on } = flags;
  const option = anyServerOption(flags);
  const files = lock.filter(isModule);
  const isProgram = command.length > 0;
  const service = serviceOptionsIn(flags, command);
  if (option && on !== undefined) {
    throw new UsageError(`--on ${on} starts servers, and ${flagOf(option)} names others`, {
      hint: 'Leave out one of them.',
    });
  }
  if (!isProgram && files.length === 0) {
    if (option && replay === undefined) {
      throw new UsageError(`${flagOf(option)}: which lock?`, {
        hint: 'Name a program behind --, or a module (--lock ./lock.mjs).',
      });
    }
    if (on !== undefined) {
      throw new UsageError(`--on ${on}: which lock?`, {
        hint: 'Name a module (--lock ./lock.mjs), or a program behind --.',
      });
    }
    return [];
  }
  if (replay !== undefined) {
    throw new UsageError('--replay always uses the lock of the original run', {
      hint: 'Leave out one of them.',
    });
  }
  if (lock.length > (isProgram ? 0 : files.length)) {
    throw new UsageError(
      isProgram
        ? 'a program cannot be combined with other locks'
        : 'a module cannot be combined with built-in locks',
      {
        hint: 'Leave out the other locks, or compare modules: --lock ./a.mjs,./b.mjs.',
      },
    );
  }
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) throw new UsageError(`${missing}: there is no such file`);
  const setup = {
    ...(setsUpAsProgram(flags) && flags.setup !== undefined && { setup: flags.setup }),
    ...(flags.data !== undefined && { data: flags.data }),
  };
  if (isProgram) return [{ kind: 'program', command, ...(service && { service }), ...setup }];
  return [...new Set(files.map((file) => resolve(file)))].map((file) => ({
    kind: 'module',
    file,
    ...setup,
  }));
};

/** A path, or a name on the PATH. */
export const checkProgram = (program: string): void => {
  // The first kill would show this too, but only after containers were started that the test cannot
  // remove.
  if (/^docker(?:-compose)?$/.test(basename(program))) {
    throw new UsageError(
      `${program}: a container is a child of the Docker daemon, so no pause or kill would reach it`,
      {
        hint: START_DIRECTLY,
      },
    );
  }
  if (program.includes('/') ? existsSync(program) : lookForProgram(program) !== undefined) return;
  throw new UsageError(`${program}: there is no such program`, {
    hint: 'Name it as in a shell: -- python worker.py.',
  });
};

interface LoadContext {
  /** The scenarios that will be run, if they fit. Absent: not known yet. */
  readonly scenarios?: readonly Scenario[];
  readonly pool?: TestbedPool | undefined;
  /**
   * Gets the likely result before a long wait, unless runs would share their servers with the
   * preflight.
   */
  readonly onForecast?: ((lock: CustomLock) => void) | undefined;
  readonly say: (line: string) => void;
  readonly doing: (text: string) => void;
  readonly signal: AbortSignal;
}

export const loadCustomLock = async (
  source: Source,
  flags: RunFlags,
  context: LoadContext,
): Promise<LockDefinition> => customLockDefinition(await observeCustomLock(source, flags, context));

export const observeCustomLock = async (
  source: Source,
  flags: RunFlags,
  context: LoadContext,
): Promise<CustomLock> => {
  const { pool, onForecast, say, doing, signal } = context;
  const { infra, publishAddress, env: environment = {} } = flags;
  if (source.kind === 'program') checkProgram(source.command[0] ?? '');
  const named = usersServersIn(flags, source);
  using _ = startWatchdog();
  if (anyServerOption(flags)) return await loadOnOpaqueServer(source, flags, named, context);
  const externalServers = externalServersOf(named).length;
  const possible = externalServers > 0 ? [externalTopology(externalServers)] : CUSTOM_LOCK_SERVERS;
  const on = await serversFor(source, environment, possible, flags.on);
  const compose = readComposeFile(flags.composeFile ?? composePath());
  const { nodes } = planCluster(compose, { topologies: [on], apart: [] });
  const serverNames = nodes.flatMap(({ name, role }) =>
    KEY_STORING_ROLES.includes(role) ? [name] : [],
  );
  for (const warning of nearMisses({ source, on, environment }, serverNames)) say(warning);
  doing(`preflight without faults on ${ARRANGEMENTS[on].words}`);
  // The preflight never uses external servers: the lock might change other keys on them.
  const mode = await modeFor(infra, {
    say,
    signal,
    publishAddress,
    composeFile: flags.composeFile,
  });
  const deployment = { mode, publishAddress };
  return await preflightOnKnownServers(source, on, {
    ...(externalServers === 0 && { onForecast }),
    compose,
    deployment,
    environment,
    contract: contractIn(flags),
    ttl: flags.ttl,
    stories: context.scenarios?.flatMap(({ stories }) => Object.values(stories)),
    pool,
    say,
    doing,
    signal,
    // The run will use this many external servers. The preflight starts as many of its own, and
    // allows the lock no key but LOCK_KEY.
    ...(externalServers > 0 && { confinedOn: externalServers }),
  });
};

const loadOnOpaqueServer = async (
  source: Source,
  flags: RunFlags,
  usersServers: UsersServers | undefined,
  { scenarios, pool, onForecast, say, doing, signal }: LoadContext,
): Promise<CustomLock> => {
  const { composeFile, env: environment = {}, publishAddress, ttl, infra } = flags;
  for (const warning of nearMisses(
    { source, on: 'other', environment },
    serverNamesOf(usersServers),
  )) {
    say(warning);
  }
  await checkAnswers(externalServersOf(usersServers), signal);
  doing('preflight, preparing its servers');
  const mode = await modeFor(infra, { say, signal, publishAddress, composeFile });
  const deployment = {
    mode,
    usersServers: await withImages(usersServers, say, signal),
    publishAddress,
  };
  if (deployment.usersServers?.kind === 'compose') {
    await describeStack(deployment.usersServers, source, say);
  }
  const compose = readComposeFile(composeFile ?? composePath());
  const options = {
    compose,
    deployment,
    environment,
    contract: contractIn(flags),
    pool,
    say,
    doing,
    signal,
    ttl,
    stories: scenarios?.flatMap(({ stories }) => stories.other ?? []),
    ...(externalServersOf(usersServers).length === 0 && { onForecast }),
  };
  return preflightOnOpaqueServers(source, options);
};

export const serversFor = async (
  source: Source,
  environment: Readonly<Record<string, string>>,
  possible: readonly TopologyKind[],
  wanted: TopologyKind | undefined,
): Promise<TopologyKind> => {
  const isDescribed = wanted === undefined && source.kind === 'module';
  const named = isDescribed
    ? await describeModule(source.file, environmentOfPrograms(environment))
    : wanted && [wanted];
  const [kind, ...more] = possible.filter((one) => named?.includes(one) ?? true);
  if (kind !== undefined && more.length === 0) return kind;
  const wrong = named && kind === undefined ? `it names ${named.join(', ')}; ` : '';
  throw new UsageError(
    `which servers is this lock for? ${wrong}--on ${possible.join(', or --on ')}`,
  );
};
