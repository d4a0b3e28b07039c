/**
 * Turns the command line into a custom lock: the user's program behind `--`, or a module as in
 * `--lock ./lock.mjs`. `sourcesOf` reads and checks the flags. `loadCustomLock` then chooses the
 * servers and runs the preflight.
 */

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import {
  type CustomLock,
  type Source,
  type SourceOptions,
  serviceOptionsOf,
} from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { isModule } from '../../model/options/parsers.ts';
import { CUSTOM_LOCK_SERVERS } from '../../model/options/server-options.ts';
import { flagOf, optionsStoredIn, valuesOf } from '../../model/options/table.ts';
import { isOnlyRecovery } from '../../model/question.ts';
import { type Role, wordsOfCommand } from '../../model/roles.ts';
import type { Scenario } from '../../model/scenario.ts';
import { checksData } from '../../model/service.ts';
import { ARRANGEMENTS, KEY_STORING_ROLES, type TopologyKind } from '../../model/topology.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { lookForProgram } from '../../servers/runtime/programs.ts';
import { startWatchdog } from '../../servers/runtime/watchdog.ts';
import { soleRedisOf } from '../../servers/use-stack.ts';
import { modeFor } from '../../testbed/deployment.ts';
import type { CommandGuard } from '../../testbed/guard/command-guard.ts';
import { nearMisses } from '../../testbed/placeholder-checks.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import { START_DIRECTLY } from '../../testbed/unreached-instance.ts';
import {
  externalServersOf,
  serverNamesOf,
  type UsersServers,
} from '../../testbed/users-servers.ts';
import { externalTopology } from '../../workloads/lock/planning/choose-story.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import { describeModule } from '../../workloads/lock/preflight/describe-module.ts';
import type { PreflightOptions } from '../../workloads/lock/preflight/preflight-bed.ts';
import { preflightOnKnownServers, preflightOnOpaqueServers } from '../../workloads/preflight.ts';
import { contractIn } from '../contract-options.ts';
import { describeStack, withImages } from '../external-servers/compose-servers.ts';
import { checkAnswers, usersServersIn } from '../external-servers/external-servers.ts';
import { checkRedisVersionApplies } from '../redis-version-option.ts';
import { unusedLoadsNotice } from '../requests/unused-requests.ts';
import {
  failsStackOver,
  type RunFlags,
  serverOrStackOption,
  setsUpAsProgram,
} from '../run-flags.ts';
import { rolesIn } from './role-options.ts';
import { serviceOptionsIn } from './service-options.ts';
import { checkPlaceholdersFilled } from './unfilled-placeholders.ts';

/**
 * The options that are stored with the source. `--setup` is among them if it must run with the
 * program's variables. Otherwise it runs as part of starting the servers of `--server`.
 */
const sourceOptionsOf = (flags: RunFlags, hasRoles: boolean): SourceOptions => {
  const { setup, ...otherOptions } = valuesOf(flags, optionsStoredIn('source'));
  return {
    ...((hasRoles || setsUpAsProgram(flags)) && setup !== undefined && { setup }),
    ...otherOptions,
  };
};

const wordsOfRole = ({ name, command }: Role): string[] =>
  command === undefined ? [name] : wordsOfCommand(command);

/** @throws UsageError if both `--on` and another option name the servers */
const checkOnFitsServers = (flags: RunFlags): void => {
  const serverOption = serverOrStackOption(flags);
  if (!serverOption || flags.on === undefined || failsStackOver(flags)) return;
  const alternative = flags.stack ? ", or use --on managed to fail over the file's Redis" : '';
  throw new UsageError(
    `--on ${flags.on} starts servers, and ${flagOf(serverOption)} names others`,
    { hint: `Leave out one of them${alternative}.` },
  );
};

/**
 * The custom locks that the command line names: one program, any number of modules, or none.
 * @throws UsageError for flags that contradict each other
 */
export const sourcesOf = (flags: RunFlags, typedCommand: readonly string[]): Source[] => {
  const { lock = [], replay } = flags;
  const roles = rolesIn(flags, typedCommand);
  const command = roles?.[0] ? wordsOfRole(roles[0]) : typedCommand;
  const files = lock.filter(isModule);
  const isProgram = command.length > 0;
  const service = serviceOptionsIn(flags, command, roles);
  checkOnFitsServers(flags);
  if (!isProgram && files.length === 0) {
    refuseServerOptions(flags);
    return [];
  }
  if (replay !== undefined) {
    throw new UsageError('--replay always runs the same program or lock as the original run', {
      hint: 'Leave out one of them.',
    });
  }
  const hasOtherLocks = lock.length > (isProgram ? 0 : files.length);
  if (hasOtherLocks) {
    throw new UsageError(
      isProgram
        ? 'a program cannot be combined with other locks'
        : 'a module cannot be combined with built-in locks',
      { hint: 'Leave out the other locks, or compare modules: --lock ./a.mjs,./b.mjs.' },
    );
  }
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) throw new UsageError(`${missing}: there is no such file`);
  const options = sourceOptionsOf(flags, roles !== undefined);
  const application = { ...(service && { service }), ...(roles && { roles }) };
  const modules = [...new Set(files.map((file) => resolve(file)))];
  const sources: Source[] = isProgram
    ? [{ kind: 'program', command, ...application, ...options }]
    : modules.map((file) => ({ kind: 'module', file, ...options }));
  for (const source of sources) checkPlaceholdersFilled(source, flags);
  return sources;
};

const nothingToTest = (premise: string): UsageError =>
  new UsageError(`${premise}, but nothing names the program to test`, {
    hint: 'Put the command that starts it at the end, after two dashes, as in: -- python app.py. For a JavaScript module that exports a lock, add --lock ./lock.mjs instead.',
  });

/** @throws UsageError if a flag names servers, which only makes sense for a custom lock */
const refuseServerOptions = (flags: RunFlags): void => {
  const serverOption = serverOrStackOption(flags);
  // With `--replay`, the lock comes from the stored run.
  if (serverOption && flags.replay === undefined) {
    throw nothingToTest(`${flagOf(serverOption)} names the servers`);
  }
  const runsBuiltInOnManaged = flags.on === 'managed' && flags.scenario !== undefined;
  if (flags.on !== undefined && !runsBuiltInOnManaged) {
    throw nothingToTest(`--on ${flags.on} names the servers`);
  }
};

/** @throws UsageError if the source names a program that does not exist, or is Docker */
export const checkProgram = (source: Source): void => {
  if (source.kind !== 'program' || source.roles) return;
  const [program = ''] = source.command;
  // Faults cannot reach a container through the `docker` command. The first kill would show that
  // too, but by then containers would be running that the test cannot remove.
  if (/^docker(?:-compose)?$/.test(basename(program))) {
    throw new UsageError(
      `${program}: a container is a child of the Docker daemon, so no pause or kill would reach it`,
      {
        hint: START_DIRECTLY,
      },
    );
  }
  if (program.includes('/') ? existsSync(program) : lookForProgram(program) !== undefined) return;
  if (program === 'cd') {
    throw new UsageError('cd: the command is started without a shell', {
      hint: "Name one, as in: sh -c 'cd worker && exec node lock.mjs'.",
    });
  }
  throw new UsageError(`${program}: there is no such program`, {
    hint: /\s/.test(program)
      ? 'After --, write the command as you would in a shell, without quotes around the whole of it: -- python app.py.'
      : 'Check its name and your PATH. If it is in a virtual environment, activate that first.',
  });
};

interface LoadContext {
  /** The scenarios that will be run, if they fit. Absent: not known yet. */
  readonly scenarios?: readonly Scenario[];
  /** Processes that were started in advance, for the preflight to use. */
  readonly pool?: TestbedPool | undefined;
  readonly commandGuard: CommandGuard;
  /**
   * Is called with the likely result before a long wait in the preflight, so that runs can start
   * early. It is not called if they would share their servers with the preflight.
   */
  readonly onForecast?: ((lock: CustomLock) => void) | undefined;
  readonly say: (line: string) => void;
  readonly doing: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Runs the preflight, and describes the lock in the same form as a built-in one. */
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
  const { pool, commandGuard, onForecast, say, doing, signal } = context;
  const { infra, publishAddress, env: environment = {} } = flags;
  checkProgram(source);
  // The notice says that only the last of several `--load` commands is used. That is untrue if
  // `test` checks the data, since it races them all. So with a check of the data, the notice is
  // left to `run`.
  const service = serviceOptionsOf(source);
  const notice = checksData(service) ? undefined : unusedLoadsNotice(service);
  if (notice !== undefined) say(notice);
  const usersServers = usersServersIn(flags, source);
  // The watchdog removes the preflight's servers and processes if this process is killed.
  using _ = startWatchdog();
  if (serverOrStackOption(flags))
    return await preflightOnUsersServers(source, flags, usersServers, context);
  // External servers are the running Redis servers of `--own-redis`. Their number fixes the kind: a
  // single Redis, or several independent ones.
  const externalCount = externalServersOf(usersServers).length;
  const possibleKinds = externalCount > 0 ? [externalTopology(externalCount)] : CUSTOM_LOCK_SERVERS;
  const asksModule = flags.on === undefined && source.kind === 'module';
  const on = serversFor(
    possibleKinds,
    asksModule ? await describeModule(source, environment, context) : flags.on,
  );
  checkRedisVersionApplies({ ...flags, on });
  const compose = readBuiltInServers(flags);
  // The servers are planned here only for their names, which are valid placeholders in `--env`.
  // Text that merely looks like a placeholder gets a warning.
  const { nodes } = planCluster(compose, { topologies: [on], apart: [] });
  const serverNames = nodes.flatMap(({ name, role }) =>
    KEY_STORING_ROLES.includes(role) ? [name] : [],
  );
  for (const warning of nearMisses({ source, on, environment }, serverNames)) say(warning);
  doing(`preflight without faults on ${ARRANGEMENTS[on].words}`);
  // The preflight never uses external servers: the lock might change other keys on them.
  const mode = await modeFor(infra, { ...flags, say, signal });
  const deployment = { mode, publishAddress, storedOptions: flags.storedOptions };
  return await preflightOnKnownServers(source, on, {
    ...(externalCount === 0 && { onForecast }),
    compose,
    deployment,
    environment,
    contract: contractIn(flags),
    ttl: flags.ttl,
    isForRecovery: isOnlyRecovery(flags.only),
    stories: context.scenarios?.flatMap(({ stories }) => Object.values(stories)),
    pool,
    commandGuard,
    say,
    doing,
    signal,
    // The run will use this many external servers. The preflight starts as many of its own, and
    // allows the lock no key but the one in the variable LOCK_KEY.
    ...(externalCount > 0 && { confinedOn: externalCount }),
  });
};

/**
 * The preflight on the Redis of the user's compose file. If the file has a database too, the lock
 * may be there instead, and the result is undefined unless the lock was seen on that Redis.
 */
const preflightOnStackRedis = async (
  source: Source,
  on: TopologyKind,
  options: PreflightOptions,
  isOnlyServer: boolean,
): Promise<CustomLock | undefined> => {
  if (isOnlyServer) return preflightOnKnownServers(source, on, options);
  const lock = await preflightOnKnownServers(source, on, {
    ...options,
    onForecast: undefined,
  }).catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
  });
  const wasSeenOnRedis = Boolean(lock?.traits.foundLock ?? lock?.traits.service?.locks);
  if (wasSeenOnRedis) return lock ?? undefined;
  options.say('No lock was seen on Redis, so faults will hit the database too.');
  return undefined;
};

/**
 * Runs the preflight on servers that the user supplies, as with `--server` or `--stack`. The test
 * does not know their protocol, except for the Redis of an application in containers.
 */
const preflightOnUsersServers = async (
  source: Source,
  flags: RunFlags,
  usersServers: UsersServers | undefined,
  { scenarios, pool, commandGuard, onForecast, say, doing, signal }: LoadContext,
): Promise<CustomLock> => {
  const { env: environment = {}, publishAddress, ttl, infra } = flags;
  // Warn about text that looks like a placeholder, but will not be filled in.
  const warnings = nearMisses({ source, on: 'other', environment }, serverNamesOf(usersServers));
  for (const warning of warnings) say(warning);
  await checkAnswers(externalServersOf(usersServers), signal);
  doing('preflight, preparing its servers');
  const mode = await modeFor(infra, { ...flags, say, signal });
  const deployment = {
    mode,
    usersServers: await withImages(usersServers, say, signal),
    publishAddress,
    storedOptions: flags.storedOptions,
  };
  if (deployment.usersServers?.kind === 'compose') {
    await describeStack(deployment.usersServers, source, say);
  }
  const compose = readBuiltInServers(flags);
  const storiesOn = (on: TopologyKind) => scenarios?.flatMap(({ stories }) => stories[on] ?? []);
  const onRedis = flags.on ?? 'single';
  const options = {
    compose,
    deployment,
    environment,
    contract: contractIn(flags),
    pool,
    commandGuard,
    say,
    doing,
    signal,
    ttl,
    stories: storiesOn(onRedis),
    ...(externalServersOf(usersServers).length === 0 && { onForecast }),
  };
  const lockOnRedis =
    deployment.usersServers?.kind === 'compose' && soleRedisOf(deployment.usersServers)
      ? await preflightOnStackRedis(
          source,
          onRedis,
          options,
          deployment.usersServers.servers.length === 1,
        )
      : undefined;
  return (
    lockOnRedis ?? preflightOnOpaqueServers(source, { ...options, stories: storiesOn('other') })
  );
};

/**
 * Chooses the kind of servers to start, such as `sentinel`.
 * @param requestedKinds the value of `--on`, or the export `on` of a lock module
 * @throws UsageError unless exactly one of the possible kinds fits
 */
export const serversFor = (
  possibleKinds: readonly TopologyKind[],
  requestedKinds: string | readonly string[] | undefined,
): TopologyKind => {
  const namedKinds = typeof requestedKinds === 'string' ? [requestedKinds] : requestedKinds;
  // If nothing is named, every possible kind remains.
  const [kind, ...otherKinds] = possibleKinds.filter(
    (candidate) => namedKinds?.includes(candidate) ?? true,
  );
  if (kind !== undefined && otherKinds.length === 0) return kind;
  const mismatch =
    namedKinds && kind === undefined
      ? `, because ${namedKinds.join(', ')} cannot be used here`
      : '';
  throw new UsageError(`the test does not know which servers to start${mismatch}`, {
    hint: `Add --on with one of these: ${possibleKinds.join(', ')}.`,
  });
};
