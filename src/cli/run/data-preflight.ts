/**
 * The first run of a command that checks the user's data, by an invariant or by the serial check.
 * It calls the user's service a few times, one call after the other and without faults. That shows
 * which queries a call sends to the servers, and that the data is right when nothing goes wrong.
 * Nothing needs to be known of the service's lock for this.
 */

import { join, relative } from 'node:path';
import { profilesIn } from '../../model/call-profile.ts';
import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { CALLS_IN_TURN } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import type { LockDefinition } from '../../model/lock.ts';
import { CUSTOM_LOCK_SERVERS } from '../../model/options/server-options.ts';
import { isChosen, isOnlyFailovers } from '../../model/question.ts';
import { appRequestsOf, checksData } from '../../model/service.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import { type Millis, nanosToMillis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { recordingInWords } from '../../report/answer/recording-in-words.ts';
import { type ExecuteOptions, writeResult } from '../../run/conductor/execute.ts';
import { errorOfRun } from '../../run/conductor/outcome.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import { stackInWords } from '../../servers/runtime/stack/stack.ts';
import { appServersOf } from '../../testbed/app-servers.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import { type FirstRunSettings, makeFirstRun } from '../../testbed/first-run.ts';
import { StoppedWorkError } from '../../workloads/application/preflight/stopped-preflight.ts';
import type { SerialChecks } from '../../workloads/data/judge/serial/serial-checks.ts';
import { type Recordings, recordingsFor } from '../../workloads/data/learn/recording/recordings.ts';
import { scopeOfRecheck, scopeOfShard } from '../../workloads/data/learn/recording/scope.ts';
import { joinedProfiles } from '../../workloads/data/learn/requests/learn-calls.ts';
import { limitsInWords } from '../../workloads/data/learn/requests/limits-in-words.ts';
import { topologyOfCases } from '../../workloads/data/search/plan/plan-data.ts';
import { dataWorkload } from '../../workloads/data/search/stages/data-workload.ts';
import { serialChecksOf } from '../../workloads/data/search/sweep/fresh-orders.ts';
import { LiveRun } from '../../workloads/data/search/sweep/live-run.ts';
import { mostRunsFor } from '../../workloads/data/search/sweep/live-runs.ts';
import { SpareRuns } from '../../workloads/data/search/sweep/spare-runs.ts';
import {
  type DataService,
  DEFAULT_TTL,
  withProfile,
} from '../../workloads/data/service/data-service.ts';
import { checkProgram, serversFor } from '../custom-lock/load-lock.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { concurrencyOf } from '../run-flags.ts';
import type { StartCost } from '../scheduling/start-turns.ts';
import { seedIn } from '../selection/cells.ts';
import type { Selection } from '../selection/selection.ts';
import { deploymentOf } from './prepare-runs.ts';
import { recordingTerminalOf } from './recording-terminal.ts';
import { withReplicaObstacles } from './replica-obstacles.ts';
import type { CommandContext } from './run-context.ts';

/** What is known of a service once its requests have worked, even before it has a profile. */
export interface WorkingService {
  readonly service: DataService;
  readonly deployment: Deployment;
  /** How long the first run took to start, with its setup. */
  readonly startTime: Millis;
  readonly startCost: StartCost;
  readonly recordings?: Recordings | undefined;
}

interface FirstRunHooks {
  /** Pauses the time limit while the user records requests by hand. */
  readonly stopClock?: () => Disposable;
  /** Called when the instances are ready, and the first run is about to send its written requests. */
  readonly onStarted?: (working: WorkingService) => void;
  /** Called before the end of a first run that has only long waits left. */
  readonly onSlowLearning?: (working: WorkingService) => void;
}

/** Disposing of it ends the first run, and removes the folders of all runs of `runner`. */
export interface LearnedData extends WorkingService, AsyncDisposable {
  readonly profile: CallProfile;
  /** The calls that were made one after the other, as a run with a folder of its own. */
  readonly result: RunResult;
  /** Its servers and instances are still up, so that trials can use them. */
  readonly firstRun: LiveRun;
  readonly spareRuns: SpareRuns;
  /** When its instances were ready, on the clock of the command. */
  readonly readyAt: Millis;
  /** Makes further runs of the data. */
  readonly runner: StoryRunner;
  /**
   * Finds out how the requests end one after the other, on fresh servers. All runs share the
   * results.
   */
  readonly serialChecks: SerialChecks | undefined;
  /** Remarks for the user, which fail nothing. Later runs add theirs. */
  readonly warnings: Set<string>;
}

const noDatabaseError = (cause: unknown): UsageError =>
  new UsageError('the test does not know which database to start', {
    hint: 'Add --on postgresql-single, --on mysql or --on mongodb. If it also uses Redis, add --on single --data postgresql. To test a failover of Redis, use --on managed, sentinel or cluster.',
    cause,
  });

/**
 * How to start runs of the data on these servers.
 * @param deployment that of an earlier run, so that nothing is fetched or asked again
 */
export const executionOf = async (
  servers: Pick<Selection, 'infra' | 'usersServers' | 'topologyFile'>,
  context: Pick<CommandContext, 'flags' | 'pool' | 'onInternalError' | 'say' | 'signal'>,
  deployment?: Deployment,
): Promise<Omit<ExecuteOptions, 'signal'> & { readonly deployment: Deployment }> => {
  const { flags, pool, onInternalError } = context;
  return {
    compose: readBuiltInServers({ ...flags, topologyFile: servers.topologyFile }),
    deployment: deployment ?? (await deploymentOf(servers, context)),
    environment: flags.env ?? {},
    pool,
    onInternalError,
  };
};

/**
 * Makes the first run, and leaves its servers up. Undefined if the command checks no data.
 * @throws UsageError, InfrastructureError, and StoppedWorkError if calls in turn break the
 * invariant
 */
export const preflightOfData = async (
  source: Source,
  context: CommandContext,
  signal: AbortSignal,
  hooks: FirstRunHooks = {},
): Promise<LearnedData | undefined> => {
  if (!checksData(serviceOptionsOf(source)) || source.kind !== 'program') return undefined;
  const {
    pool: { commandSupport },
    say,
  } = context;
  return makeFirstRun({ commandSupport, signal, say }, (settings) =>
    learnData(source, context, settings, hooks),
  );
};

const RECORDS_AGAIN =
  'Several recorded requests could not be replayed. Other instances of your application were starting at that time, and may have cleared files that they share. The test runs your client again, and starts those instances later.';

/**
 * An instance may clear files when it starts, such as the sessions of the first run. That breaks
 * all later replays, whereas a single broken route is common, and seldom has that cause.
 */
const mayBeSpoiled = (recordings: Recordings | undefined): boolean =>
  (recordings?.facts?.leftOut ?? []).filter(({ isBroken }) => isBroken).length > 1;

const scopeOf = ({ racesOnly, only, rechecked }: CommandContext['flags']) => ({
  isRacesOnly: racesOnly,
  // A finding is gone only if all races of its pair have passed.
  isOnlyFailovers: isOnlyFailovers(only) && !rechecked,
  isDeployLeftOut: !isChosen('deploy', only),
});

const builtInServersFor = (source: DataService['source'], wanted: TopologyKind | undefined) => {
  try {
    return serversFor(CUSTOM_LOCK_SERVERS, wanted);
  } catch (cause) {
    const needsDatabase = serviceOptionsOf(source).verifySerial && wanted === undefined;
    throw needsDatabase && cause instanceof UsageError ? noDatabaseError(cause) : cause;
  }
};

const learnData = async (
  source: DataService['source'],
  context: CommandContext,
  settings: FirstRunSettings,
  hooks: FirstRunHooks,
  // A person cannot be asked to click again if a spare run spoils the recording.
  mostSpareRuns = source.service?.record ? 0 : mostRunsFor('races') - 1,
): Promise<LearnedData> => {
  const { signal, waitsForDisk } = settings;
  const { flags, progress } = context;
  const { infra, topologyFile, ttl } = flags;
  checkProgram(source);
  const usersServers = usersServersIn(flags, source);
  const on = usersServers ? 'other' : builtInServersFor(source, flags.on);
  using statusLine = progress.ofRun('data');
  statusLine.doing('sending one request at a time');
  const execution = await executionOf({ infra, usersServers, topologyFile }, context);
  const { deployment } = execution;
  if (deployment.usersServers?.kind === 'compose') {
    for (const line of stackInWords(deployment.usersServers)) context.say(line);
  }
  const service: DataService = {
    source,
    on,
    servers: appServersOf(on, source.data, withReplicaObstacles(usersServers, context)),
    ttl: ttl ?? DEFAULT_TTL,
    waitsForDisk,
    ...scopeOf(flags),
  };
  // Without faults to inject (the empty list), the smallest arrangement of these servers will do.
  const subject = { workload: dataWorkload(service), topology: topologyOfCases([], service) };
  const runner = new StoryRunner(subject, execution);
  const warnings = new Set<string>();
  const seed = seedIn(flags);
  let profile: CallProfile | undefined;
  const serialChecks = serialChecksOf(service, () => ({
    service: { ...service, profile },
    runner,
    seed,
  }));
  const recordings = recordingsFor(
    source.service,
    recordingTerminalOf(context, hooks.stopClock),
    flags.rechecked ? scopeOfRecheck(flags.rechecked) : scopeOfShard(flags.shard),
  );
  const common = {
    serialChecks,
    recordings,
    onWarning: (warning: string) => warnings.add(warning),
  };
  const startSpareRun = (number: number, unwanted: AbortSignal): Promise<LiveRun> =>
    LiveRun.start(runner, service, {
      ...common,
      seed: `${seed}-e${number}`,
      signal: AbortSignal.any([signal, unwanted]),
      isSpare: true,
    });
  const freeJobs = concurrencyOf(flags)(deployment.mode).least - 1;
  const spareRuns = new SpareRuns(startSpareRun, Math.min(mostSpareRuns, freeJobs));
  const began = nanosToMillis(context.clock.now());
  let firstStart: StartCost | undefined;
  const working = (): WorkingService => {
    const { time: startTime = 0, busyTime = 0 } = firstStart ?? {};
    const startCost = { time: context.pool.setupDump.laterStartAfter(startTime), busyTime };
    return { service, deployment, startTime, startCost, recordings };
  };
  const startRun = (requestIndex: number): Promise<LiveRun> =>
    LiveRun.start(runner, service, {
      seed,
      signal,
      learns: requestIndex,
      ...common,
      onDoing: statusLine.doing,
      say: context.say,
      onReady(busyTime) {
        firstStart ??= { time: nanosToMillis(context.clock.now()) - began, busyTime };
      },
      onSlowLearning: () => hooks.onSlowLearning?.(working()),
      onLearning(requestCount) {
        if (!recordings) hooks.onStarted?.(working());
        if (flags.rechecked) spareRuns.startUpTo(flags.rechecked.occurrences.length - 1);
        // A test of failovers has too few races for further runs.
        else if (!service.isOnlyFailovers) spareRuns.startFor(requestCount);
      },
    });
  const profileOf = async (run: LiveRun): Promise<CallProfile> => {
    signal.throwIfAborted();
    return run.profile ?? throwFailureOf(await run.keep(), context);
  };
  const firstRun = await startRun(0).catch(async (error: unknown) => {
    await spareRuns[Symbol.asyncDispose]();
    throw error;
  });
  const close = async (): Promise<void> => {
    using _ = runner;
    await using _spare = spareRuns;
    await firstRun.discard();
  };
  if (spareRuns.count > 0 && mayBeSpoiled(recordings)) {
    await close();
    context.say(RECORDS_AGAIN);
    return await learnData(source, context, settings, hooks, 0);
  }
  try {
    const profiles = profilesIn(await profileOf(firstRun));
    // The first run learns all requests if it can restore the data between them. Otherwise each
    // further request is learned in a run of its own, on fresh servers.
    while (profiles.length < appRequestsOf(serviceOptionsOf(source)).length) {
      await firstRun.close();
      const run = await startRun(profiles.length);
      try {
        profiles.push(await profileOf(run));
      } finally {
        await run.discard();
      }
    }
    // The profile has `others` if the first run has learned the further requests itself.
    profile = firstRun.profile?.others ? firstRun.profile : joinedProfiles(profiles);
    // Tell the user what the test cannot do with this service, such as restore its data.
    for (const sentence of limitsInWords(profile)) context.say(sentence);
    if (recordings?.facts) context.say(recordingInWords(recordings.facts));
    const result = await firstRun.saveExcerptOfLearning();
    const learned = {
      ...working(),
      service: withProfile(service, profile),
      profile,
      result,
      warnings,
      spareRuns,
    };
    const readyAt = began + firstRun.startTime;
    return { ...learned, firstRun, readyAt, runner, serialChecks, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
};

/**
 * The first run has ended without a profile. If no error cut it short, the service itself went
 * wrong without any fault, and the error carries that result to the reports.
 */
const throwFailureOf = (run: RunResult, { say }: CommandContext): never => {
  const result = { ...run, scenario: CALLS_IN_TURN };
  writeResult(result);
  if (result.failure === undefined) throw new StoppedWorkError(result);
  say(`Your program's output is in ${relative('.', join(result.folder, 'logs'))}.`);
  throw errorOfRun(result);
};

/**
 * Adds the profile of a call to the lock's traits. That makes each scenario end by checking the
 * invariants.
 */
export const withInvariantChecks = (
  lock: LockDefinition,
  profile: CallProfile | undefined,
): LockDefinition =>
  lock.customLock && profile
    ? {
        ...lock,
        customLock: { ...lock.customLock, traits: { ...lock.customLock.traits, calls: profile } },
      }
    : lock;
