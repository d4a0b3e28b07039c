/**
 * The part of `test` for a command that checks the user's data, by an invariant or by the serial
 * check. It first tries races. Their outcome decides whether the service's lock is worth testing
 * too. Then it injects faults into calls and checks the data after each, side by side with that
 * test of the lock. With `--races-only`, it ends after the races.
 */

import { hasWorkEffects, profilesIn } from '../../model/call-profile.ts';
import type { Source } from '../../model/custom-lock.ts';
import { DATA_FAULTS, NO_LOCK_SEEN, RACE_FIRST } from '../../model/data.ts';
import { BypassError, UsageError } from '../../model/errors.ts';
import { LAGGING_STANDBY, needsTest, scenarioIn } from '../../model/name-tree.ts';
import { duration } from '../../model/phrases.ts';
import { entriesForOthers } from '../../model/recheck.ts';
import { rolesOf } from '../../model/roles.ts';
import { recordsClient, type ServiceOptions } from '../../model/service.ts';
import { isKindNamed, remainingSituations } from '../../model/situation-names.ts';
import type { CallProfile } from '../../model/stored/call-profile.ts';
import type { DataFacts } from '../../model/stored/data-facts.ts';
import { RACES_ONLY } from '../../model/test-facts.ts';
import { WORK_NODE } from '../../model/work-route.ts';
import type { TestWork } from '../../report/terminal/test-progress.ts';
import { withLateWritesJoined } from '../../workloads/data/play/rounds/late-writes.ts';
import { DataSweep } from '../../workloads/data/search/sweep/data-sweep.ts';
import { LiveRun } from '../../workloads/data/search/sweep/live-run.ts';
import { LiveRuns } from '../../workloads/data/search/sweep/live-runs.ts';
import { withProfile } from '../../workloads/data/service/data-service.ts';
import type { LearnedData } from '../run/data-preflight.ts';
import { concurrencyOf, type RunFlags } from '../run-flags.ts';
import { partWithoutRuns } from '../selection/part-of-cells.ts';
import type { DataTestCoverage } from './choose-test-runs.ts';
import type { TestContext } from './test-context.ts';

const MOST_WARNINGS = 8;
const HAS_NO_JOBS = 'its calls to {work} do not tell one job from the next (see --call-key)';
const LEFT_OUT_BY_RECHECK = 'left out by --recheck';
const NEEDS_LOAD = 'to test that, add --load with a command that sends the request';
const NEEDS_OWN_TEST =
  'to test that, give --load a command that sends the request, in a test of its own';
const NEEDS_ONE_ROLE = 'to test that, start only the process that takes the lock';

/** @throws UsageError with `--races-only`, which would otherwise pass without a single race */
const refuseRacesOnly = ({ racesOnly }: RunFlags): void => {
  if (!racesOnly) return;
  throw new UsageError('--races-only: the test found no request or job that it could race', {
    hint: 'Add --request or --load, or leave out --races-only.',
  });
};

const cappedWarnings = (warnings: readonly string[]): string[] =>
  warnings.length > MOST_WARNINGS + 1
    ? [
        ...warnings.slice(0, MOST_WARNINGS),
        `${warnings.length - MOST_WARNINGS} more warnings are not shown. Test fewer requests to see them.`,
      ]
    : [...warnings];

const withWarnings = (facts: DataFacts, remarks: readonly string[]): DataFacts => {
  const warnings = cappedWarnings(withLateWritesJoined(remarks));
  return { ...facts, ...(warnings.length > 0 && { warnings }) };
};

const callsWorkAddress = (learnedProfile: CallProfile): boolean =>
  profilesIn(learnedProfile).some(({ requests: queries }) =>
    queries.some(({ node }) => node === WORK_NODE),
  );

/**
 * Why the lock's scenarios cannot run, if they lack a `--load`. They run that command again and
 * again, and cannot send a written or recorded request.
 */
const whyNoLoad = (options: ServiceOptions, learnedProfile: CallProfile): string | undefined => {
  if (recordsClient(options)) return NEEDS_OWN_TEST;
  const { load, requests, delivery } = options;
  // With `--delivery`, the scenarios run even without `--load`. The exception is requests that call
  // the work address, since the trials of the data then count those calls.
  const needsLoad =
    requests !== undefined && load === undefined && (!delivery || callsWorkAddress(learnedProfile));
  return needsLoad ? NEEDS_LOAD : undefined;
};

/** Why the lock is no part of this test, whatever the races show. */
const whyOnlyData = (source: Source, { rechecked }: RunFlags): string | undefined => {
  if (rechecked) return LEFT_OUT_BY_RECHECK;
  return rolesOf(source).length > 1 ? NEEDS_ONE_ROLE : undefined;
};

/**
 * Whether the trials of the data would notice work that is done twice. They may miss it in a loop
 * or a queue, because only the scenarios wait for as long as its next try may take.
 */
const trialsFindRepeatedWork = (learnedProfile: CallProfile): boolean =>
  hasWorkEffects(learnedProfile) &&
  profilesIn(learnedProfile).every(({ loop, isAsync }) => !loop && !isAsync);

/** Whether the user has named something that only the scenarios of a lock can test. */
const asksForScenarios = (
  { only = [], require: required = [] }: RunFlags,
  coveredGroups: readonly string[],
): boolean =>
  only.some(scenarioIn) ||
  required.some((name) => !needsTest(name) && !coveredGroups.includes(name));

/** The trials of this part, for the live display. */
const workOf = (sweep: DataSweep, part: 'races' | 'faults'): TestWork[] =>
  sweep.progress
    .filter(({ fault }) => (fault === 'race') === (part === 'races'))
    .map(({ fault, ...work }) => ({ ...work, situations: DATA_FAULTS[fault] }));

/** Adds an estimate for the pairs of recorded requests that are yet to be found. */
const withLikelyPairs = (work: TestWork[], { timeOfLaterPairs: usual }: DataSweep): TestWork[] =>
  usual > 0 ? [...work, { usual, state: 'waiting', situations: DATA_FAULTS.race }] : work;

interface DataTestSettings {
  /** Also aborts at the time limit. */
  readonly signal: AbortSignal;
  readonly testLock: (signal: AbortSignal, data: DataTestCoverage) => Promise<void>;
}

/** @throws the first error, once both the test of the data and that of the lock have cleaned up */
export const testData = async (
  {
    service,
    profile: learnedProfile,
    result,
    deployment,
    firstRun,
    spareRuns,
    runner,
    serialChecks,
    recordings,
    warnings,
    readyAt,
  }: LearnedData,
  { testLock, ...settings }: DataTestSettings,
  test: TestContext,
): Promise<void> => {
  const { context, scheduler, startTurns, record, display, phases } = test;
  const { flags, onInternalError } = context;
  const failure = new AbortController();
  const signal = AbortSignal.any([settings.signal, failure.signal]);
  scheduler.setLimits(concurrencyOf(flags)(deployment.mode));
  record.beginData(result);
  // Races and faults aim at the queries of one call. If those are unknown, the invariant is only
  // checked after each scenario of the lock.
  const canTellCallsApart =
    recordings !== undefined ||
    profilesIn(learnedProfile).some(({ requests: queries }) => queries.length > 0);
  // The trials reuse the servers of the first run if the data can be restored there. Otherwise each
  // trial needs fresh servers.
  const canRestoreData = profilesIn(learnedProfile).some((profile) => profile.restores);
  if (!canTellCallsApart || !canRestoreData) {
    await Promise.all([firstRun.discard(), spareRuns[Symbol.asyncDispose]()]);
  }
  if (!canTellCallsApart) {
    refuseRacesOnly(flags);
    display.leaveOut('races', 'faults');
    return await testLock(signal, { profile: learnedProfile });
  }

  phases.splitFirstRun(readyAt);
  const trialSignal = AbortSignal.any([signal, record.signal]);
  await using runs = new LiveRuns({
    first: firstRun,
    spare: { runs: spareRuns, profile: learnedProfile },
    admit: scheduler.admit,
    async start(dataCase, number, latestProfile = learnedProfile) {
      const losesLock = dataCase.trial.data.fault === 'failover';
      const turn = await startTurns.take(losesLock ? 'lost-lock' : 'long-wait');
      return LiveRun.start(runner, withProfile(service, latestProfile), {
        dataCase,
        seed: `${result.seed}-d${number}`,
        signal: trialSignal,
        serialChecks,
        recordings,
        turn,
        onWarning: (warning) => warnings.add(warning),
      });
    },
  });
  const { recheck } = record.rules;
  const entries = recheck ? entriesForOthers(recheck) : record.baseline.entries;
  const sweep = new DataSweep({
    service,
    runs,
    profile: learnedProfile,
    serialChecks,
    pairSearch: recordings?.search,
    ignored: record.rules.ignored,
    onInternalError,
    signal: trialSignal,
    shard: flags.shard,
    isRacesOnly: flags.racesOnly,
    areStartsCostly: startTurns.areCostly,
    mayStandbyLag: isKindNamed(LAGGING_STANDBY, flags),
    only: remainingSituations(flags),
    onWarning: (warning, proof) => record.announceWarning(warning, proof),
    onFind: (found, name, isAccepted) => record.addDataFind(found, name, isAccepted),
    recheck,
    acceptance: { entries, acceptsAll: flags.updateBaseline === true },
  });
  record.followData(() =>
    withWarnings({ ...sweep.facts, ...(recordings?.facts && { recording: recordings.facts }) }, [
      ...warnings,
    ]),
  );
  display.follow('races', () => ({
    work: withLikelyPairs(workOf(sweep, 'races'), sweep),
    isPlanned: true,
  }));
  const skipLock = (reason: string, lockError?: string): void => {
    record.skipLock(reason, lockError);
    display.leaveOut('scenarios', 'queries');
    // The report of a `--shard` part must say which part it is, even if it runs no scenario.
    const { shard } = flags;
    if (shard) context.record.shard = partWithoutRuns({ ...flags, shard }, service.source);
  };
  if (flags.racesOnly) {
    skipLock(RACES_ONLY);
    phases.begin('races');
    return await sweep.race();
  }
  display.follow('faults', () => ({ work: workOf(sweep, 'faults'), isPlanned: false }));
  // If the lock cannot be tested, that is recorded before the races. Otherwise a test that runs out
  // of time would list its scenarios as unfinished.
  const missingLoadReason = whyNoLoad(service.source.service ?? {}, learnedProfile);
  const whyLockIsLeftOut = whyOnlyData(service.source, flags);
  const whyLockIsUntestable = whyLockIsLeftOut ?? missingLoadReason;
  const hasLock = profilesIn(learnedProfile).some(({ locks }) => locks);
  if (whyLockIsUntestable) skipLock(hasLock ? whyLockIsUntestable : NO_LOCK_SEEN);
  const endOnError = (part: Promise<void>) => part.catch((error: unknown) => failure.abort(error));
  phases.begin('races');
  const races = endOnError(sweep.race());
  // A user who has asked about the failover should not wait for the races of a large application.
  const lostWrites = flags.only?.includes('failover') && endOnError(sweep.loseWritesEarly());
  await using _ = {
    async [Symbol.asyncDispose]() {
      await lostWrites;
      failure.signal.throwIfAborted();
    },
  };
  await races;
  phases.begin('faults');
  const coveredSituations = await sweep.planFaults();
  if (signal.aborted) return;
  display.follow('faults', () => ({ work: workOf(sweep, 'faults'), isPlanned: true }));

  const findsRepeatedWork = trialsFindRepeatedWork(learnedProfile);
  const asksForDelivery = flags.delivery !== undefined && !missingLoadReason;
  // `--delivery` asks whether each job of a queue is done, and only scenarios check that. They tell
  // jobs apart by the key of the call to the work address. If two calls have the same key, as two
  // deposits to one account do, the second would look like a job that ran twice.
  const testDelivery = async (): Promise<void> =>
    learnedProfile.repeatsWork
      ? skipLock(HAS_NO_JOBS)
      : await testLock(signal, { findsRepeatedWork });
  const testLockIfUseful = async (): Promise<void> => {
    // The lock was skipped above, before the races.
    if (whyLockIsLeftOut) return;
    // A race breaks the data without any fault, so the user must fix that first.
    if (sweep.hasRace) return skipLock(RACE_FIRST);
    if (asksForDelivery) return await testDelivery();
    if (sweep.tooLongLease !== undefined) {
      return skipLock(`its lease of ${duration(sweep.tooLongLease)} is too long to wait for`);
    }
    if (!sweep.showsLock && !asksForScenarios(flags, coveredSituations)) {
      return skipLock(NO_LOCK_SEEN);
    }
    if (missingLoadReason) return skipLock(missingLoadReason);
    // For a service that works in a loop of its own, each scenario checks the invariant too. For
    // any other, the scenarios of the covered situations can be left out.
    const coverage: DataTestCoverage = learnedProfile.loop
      ? { profile: learnedProfile }
      : { coveredSituations, findsRepeatedWork };
    await testLock(signal, coverage).catch((error: unknown) => {
      // A usage error before any scenario was planned means that the lock could not be recognised.
      // The data still has its result then. The error stands if the service bypasses the test's
      // proxy, since no network fault would have hit it.
      const isLockUnrecognised =
        error instanceof UsageError && !(error instanceof BypassError) && !record.hasScenarios;
      if (!isLockUnrecognised) throw error;
      skipLock('the test found no lock that it can follow', error.message);
    });
  };
  const faults = sweep.injectFaults().finally(() => runs[Symbol.asyncDispose]());
  await Promise.all([faults, testLockIfUseful()].map(endOnError));
};
