/**
 * The part of `test` for a command with an invariant, a condition that the user's data must always
 * meet. It first tries races, in which two calls to the service overlap. Their outcome decides
 * whether the service's lock is worth testing too. The remaining trials of the data, which inject
 * faults, then run beside that test of the lock.
 */

import { RACE_FIRST } from '../../model/data.ts';
import { BypassError, UsageError } from '../../model/errors.ts';
import { duration } from '../../model/phrases.ts';
import { StoryRunner } from '../../search/story-runner.ts';
import { databaseVariables } from '../../servers/data-server.ts';
import { DataSweep } from '../../workloads/data/data-sweep.ts';
import { dataWorkload } from '../../workloads/data/data-workload.ts';
import { topologyOfCases } from '../../workloads/data/plan-data.ts';
import { MYSQL } from '../data-options.ts';
import { isNoSecret } from '../hunt/hand-back.ts';
import type { LearnedData } from '../run/data-preflight.ts';
import { concurrencyOf, type RunFlags } from '../run-flags.ts';
import { partWithoutRuns } from '../selection/part-of-cells.ts';
import type { DataShare } from './choose-test-runs.ts';
import type { TestContext } from './test-context.ts';

interface DataTestSettings {
  /** Also aborts at the time limit. */
  readonly signal: AbortSignal;
  /** Tests the lock, with its scenarios and its own sweep of faults. */
  readonly testLock: (signal: AbortSignal, data: DataShare) => Promise<void>;
}

/**
 * The options that `run --replay` needs to repeat a finding, since a run's folder stores neither
 * the user's servers nor the variables. A value that may be secret is left to be typed again.
 */
const replayOptions = ({ env = {}, server = [], servers = [] }: RunFlags): string[] => {
  const isMysql = server.join() === MYSQL;
  const implied = isMysql ? databaseVariables(MYSQL, '{host}', '{port}') : {};
  const variables = Object.entries(env).filter(([name, value]) => implied[name] !== value);
  return [
    ...(isMysql ? ['--on', MYSQL] : server.flatMap((address) => ['--server', address])),
    ...servers.flatMap((file) => ['--stack', file]),
    ...variables.flatMap(([name, value]) => [
      '--env',
      process.env[name] === value ? name : `${name}=${isNoSecret(value) ? value : '…'}`,
    ]),
  ];
};

/** @throws the first error, once both parts have cleaned up */
export const testData = async (
  { service, calls, result, execution }: LearnedData,
  { testLock, ...settings }: DataTestSettings,
  { context, scheduler, record }: TestContext,
): Promise<void> => {
  const { flags, progress, onInternalError } = context;
  const failure = new AbortController();
  const signal = AbortSignal.any([settings.signal, failure.signal]);
  scheduler.setLimits(concurrencyOf(flags)(execution.deployment.mode));
  record.beginData(result, replayOptions(flags));
  // The test cannot tell one call from the next, so it checks the data only after each scenario.
  if (calls.requests.length === 0) return await testLock(signal, { calls });

  using runner = new StoryRunner(
    { workload: dataWorkload(service), topology: topologyOfCases([], service) },
    execution,
  );
  using line = progress.ofRun('data');
  const sweep = new DataSweep({
    service,
    runner,
    calls,
    ignored: record.rules.ignored,
    onInternalError,
    signal: AbortSignal.any([signal, record.signal]),
    admit: scheduler.admit,
    seed: result.seed,
    shard: flags.shard,
    preflight: result,
    doing: line.doing,
    onFind: (found, name) => record.addDataFind(found, name),
  });
  // The report needs what was tried, also after an error or at the time limit.
  using _ = { [Symbol.dispose]: () => record.setData(sweep.facts) };
  await sweep.race();
  const asked = await sweep.planFaults();

  const skipLock = (reason: string, lockError?: string): void => {
    record.skipLock(reason, lockError);
    if (flags.shard) context.record.shard = partWithoutRuns({ ...flags, shard: flags.shard });
  };
  const testLockIfUseful = async (): Promise<void> => {
    if (sweep.hasRace) return skipLock(RACE_FIRST);
    // `--delivery` asks whether each job of a queue is done, and only scenarios check that.
    if (flags.delivery) return await testLock(signal, {});
    if (sweep.isLeaseTooLong) {
      return skipLock(`its lease of ${duration(calls.lease ?? 0)} is too long to wait for`);
    }
    if (!sweep.hasBarrier && !calls.locks) return skipLock('nothing keeps a second call out');
    await testLock(signal, calls.loop ? { calls } : { asked }).catch((error: unknown) => {
      // The data has its answer without a lock that the test can follow.
      if (!(error instanceof UsageError) || error instanceof BypassError || record.hasScenarios) {
        throw error;
      }
      skipLock('the test found no lock that it can follow', error.message);
    });
  };
  await Promise.all(
    [sweep.injectFaults(), testLockIfUseful()].map((part) =>
      part.catch((error: unknown) => failure.abort(error)),
    ),
  );
  failure.signal.throwIfAborted();
};
