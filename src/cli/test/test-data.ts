/**
 * `test` with an invariant: the races first, and then the other trials of the data beside the test
 * of the lock.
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
  /** Runs the scenarios and the sweep. */
  readonly testLock: (signal: AbortSignal, data: DataShare) => Promise<void>;
}

/**
 * A run folder stores neither the user's servers nor the variables. A value that may be secret is
 * left to be typed again.
 */
const replayOptions = ({ env = {}, server = [], servers = [] }: RunFlags): string[] => {
  const isMysql = server.join() === MYSQL;
  const implied = isMysql ? databaseVariables(MYSQL, '{host}', '{port}') : {};
  const variables = Object.entries(env).filter(([name, value]) => implied[name] !== value);
  return [
    ...(isMysql ? ['--on', MYSQL] : server.flatMap((one) => ['--server', one])),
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
  using _ = { [Symbol.dispose]: () => record.setData(sweep.facts) };
  await sweep.race();
  const asked = await sweep.planFaults();

  const skipLock = (reason: string, lockError?: string): void => {
    record.skipLock(reason, lockError);
    if (flags.shard) context.record.shard = partWithoutRuns({ ...flags, shard: flags.shard });
  };
  const ofLock = async (): Promise<void> => {
    if (sweep.hasRace) return skipLock(RACE_FIRST);
    // Only scenarios count the jobs.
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
    [sweep.injectFaults(), ofLock()].map((part) =>
      part.catch((error: unknown) => failure.abort(error)),
    ),
  );
  failure.signal.throwIfAborted();
};
