/** Connects the recovery (workloads/recovery) to the command, and chooses its workload. */

import { type Source, serviceOptionsOf } from '../../model/custom-lock.ts';
import { RACE_FIRST } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { groupOf } from '../../model/name-tree.ts';
import { CUSTOM_LOCK_SERVERS } from '../../model/options/server-options.ts';
import { checksData, isSelfDriven } from '../../model/service.ts';
import { LEFT_OUT_BY_ONLY } from '../../model/situation-names.ts';
import { stackInWords } from '../../servers/runtime/stack/stack.ts';
import { appServersOf } from '../../testbed/app-servers.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import { workloadOf } from '../../workloads/catalogue.ts';
import { recordingsFor } from '../../workloads/data/learn/recording/recordings.ts';
import type { TrialCost } from '../../workloads/data/search/plan/cost-of-lost-writes.ts';
import { DEFAULT_TTL } from '../../workloads/data/service/data-service.ts';
import { customLockDefinition } from '../../workloads/lock/planning/custom-lock-definition.ts';
import type { RecoveryHost } from '../../workloads/recovery/recovery-host.ts';
import { RecoveryTest } from '../../workloads/recovery/test-recovery.ts';
import { contractIn } from '../contract-options.ts';
import { checkProgram, serversFor } from '../custom-lock/load-lock.ts';
import { usersServersIn } from '../external-servers/external-servers.ts';
import { timeLimitOf } from '../hunt/hunt-bed.ts';
import { preflightOf } from '../run/choose-runs.ts';
import { executionOf, type WorkingService } from '../run/data-preflight.ts';
import { recordingTerminalOf } from '../run/recording-terminal.ts';
import { withReplicaObstacles } from '../run/replica-obstacles.ts';
import { concurrencyOf, type RunFlags, retriesOf } from '../run-flags.ts';
import { seedIn } from '../selection/cells.ts';
import { partWithoutRuns } from '../selection/part-of-cells.ts';
import { overridesOf } from '../selection/selection.ts';
import type { TestContext } from './test-context.ts';
import type { TimeLimit } from './time-limit.ts';

const recoveryHostOf = (source: Source, test: TestContext): RecoveryHost => {
  const { context, scheduler, startTurns, record, display, phases } = test;
  const { flags, pool, say, progress, signal } = context;
  const namedServers = (deployment?: Deployment) =>
    deployment ? deployment.usersServers : usersServersIn(flags, source);
  return {
    options: { ...flags, period: contractIn(flags)?.oncePer?.length },
    timeLimit: timeLimitOf(flags),
    retries: retriesOf(flags),
    interrupt: signal,
    record,
    pool,
    display,
    startTurns,
    admit: scheduler.admit,
    now: phases.now,
    say,
    sayDetail: (line) => progress.detail(line),
    seed() {
      context.record.seed ??= seedIn(flags);
      return context.record.seed;
    },
    usersServers: (deployment) => withReplicaObstacles(namedServers(deployment), context),
    overrides: (deployment) => overridesOf(flags, namedServers(deployment)),
    async execution(deployment, isFirstRun) {
      const { infra, topologyFile } = flags;
      const servers = { infra, topologyFile, usersServers: namedServers(deployment) };
      // The first run of the test has already said where the servers run.
      const speaker = isFirstRun ? context : { ...context, say: () => {} };
      const execution = await executionOf(servers, speaker, deployment);
      if (flags.only) scheduler.setLimits(concurrencyOf(flags)(execution.deployment.mode));
      return execution;
    },
  };
};

/** @param signal also aborts at the time limit */
export const recoveryOf = (source: Source, test: TestContext, signal: AbortSignal): RecoveryTest =>
  new RecoveryTest(source, recoveryHostOf(source, test), signal);

const namesRecovery = ({ only = [], require: required = [], recoverWithin }: RunFlags): boolean =>
  recoverWithin !== undefined ||
  [...only, ...required].some((name) => groupOf(name) === 'recovery');

/**
 * A service that works by itself gets no requests, and its recovery begins with its lock's test. A
 * recording may have more races than the time allows, so its failovers come last unless the user
 * has asked for them.
 * @param later `restOfTest` resolves when the test's other parts have ended
 */
export const beginRecoveryOfService = (
  { service, deployment, recordings, startTime }: WorkingService,
  recovery: RecoveryTest,
  flags: RunFlags,
  later: { readonly restOfTest: Promise<void>; readonly trialCost: Promise<TrialCost> },
): void => {
  const { restOfTest, trialCost } = later;
  if (recordings) {
    const start = {
      deployment,
      startTime,
      trialCost,
      isUntried: true,
      ...(!namesRecovery(flags) && { after: restOfTest }),
    };
    recovery.beginStream(service, start, recordings);
  } else if (!isSelfDriven(serviceOptionsOf(service.source))) {
    recovery.beginStream(service, { deployment, startTime, trialCost });
  }
};

const beginAfterPreflight = async (
  source: Source,
  recovery: RecoveryTest,
  context: TestContext['context'],
  signal: AbortSignal,
): Promise<void> => {
  const lock = await preflightOf(source, [], context, signal);
  recovery.begin(workloadOf(customLockDefinition(lock)), lock.on);
};

/** A service that works by itself gets its failovers even if the test has skipped its lock. */
export const beginRecoveryOfLoop = async (
  { source, on }: WorkingService['service'],
  recovery: RecoveryTest,
  { context, record }: TestContext,
  signal: AbortSignal,
): Promise<void> => {
  if (recovery.hasBegun) return;
  // Its instances race all the time, so the invariant would be false after any failover.
  if (record.hasRace) return recovery.leaveOut(on, RACE_FIRST);
  await beginAfterPreflight(source, recovery, context, signal).catch((error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    recovery.leaveOut(on, `the test cannot follow the work of this application (${error.message})`);
  });
};

/**
 * For `--only recovery`. A web service then needs no first run, since its first failover can record
 * its client. The preflight of any other program measures no lease.
 * @throws UsageError if no failover can be played
 */
export const beginRecoveryAlone = async (
  source: Source,
  recovery: RecoveryTest,
  { context, record, display }: TestContext,
  { signal, stop }: TimeLimit,
): Promise<void> => {
  const { flags } = context;
  const { ttl = DEFAULT_TTL, shard } = flags;
  const options = serviceOptionsOf(source);
  checkProgram(source);
  record.skipLock(LEFT_OUT_BY_ONLY);
  display.leaveOut('races', 'faults', 'scenarios', 'queries');
  if (shard) context.record.shard = partWithoutRuns({ ...flags, shard }, source);
  if (source.kind === 'program' && checksData(options) && !isSelfDriven(options)) {
    const usersServers = usersServersIn(flags, source);
    for (const line of usersServers?.kind === 'compose' ? stackInWords(usersServers) : [])
      context.say(line);
    const on = usersServers ? 'other' : serversFor(CUSTOM_LOCK_SERVERS, flags.on);
    const recordings = recordingsFor(options, recordingTerminalOf(context, stop));
    const servers = appServersOf(on, source.data, usersServers);
    return recovery.beginStream({ source, on, servers, ttl }, { isUntried: true }, recordings);
  }
  await beginAfterPreflight(source, recovery, context, signal);
};
