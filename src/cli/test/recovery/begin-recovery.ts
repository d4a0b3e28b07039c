/** Chooses the workload with which the recovery of the user's program is tested. */

import { type Source, serviceOptionsOf } from '../../../model/custom-lock.ts';
import { UsageError } from '../../../model/errors.ts';
import { CUSTOM_LOCK_SERVERS } from '../../../model/options/server-options.ts';
import { checksData, isSelfDriven, recordsClient } from '../../../model/service.ts';
import { LEFT_OUT_BY_ONLY } from '../../../model/situation-names.ts';
import { stackInWords } from '../../../servers/runtime/stack/stack.ts';
import { workloadOf } from '../../../workloads/catalogue.ts';
import { DEFAULT_TTL } from '../../../workloads/data/data-service.ts';
import { customLockDefinition } from '../../../workloads/lock/planning/custom-lock-definition.ts';
import { checkProgram, serversFor } from '../../custom-lock/load-lock.ts';
import { usersServersIn } from '../../external-servers/external-servers.ts';
import { preflightOf } from '../../run/choose-runs.ts';
import type { LearnedData } from '../../run/data-preflight.ts';
import { partWithoutRuns } from '../../selection/part-of-cells.ts';
import type { TestContext } from '../test-context.ts';
import type { RecoveryTest } from './test-recovery.ts';

const NEEDS_WRITTEN_REQUEST =
  'a recorded request works only on restored data; name one that can be repeated, with --request';

/** A service that works by itself gets no requests, and its recovery begins with its lock's test. */
export const beginRecoveryOfService = (
  { service, deployment }: LearnedData,
  recovery: RecoveryTest,
): void => {
  const options = serviceOptionsOf(service.source);
  if (recordsClient(options)) recovery.leaveOut(service.on, NEEDS_WRITTEN_REQUEST);
  else if (!isSelfDriven(options)) recovery.beginStream(service, { deployment });
};

/**
 * For `--only recovery`. A web service then needs no first run, and the preflight of any other
 * program measures no lease.
 * @throws UsageError if no failover can be played
 */
export const beginRecoveryAlone = async (
  source: Source,
  recovery: RecoveryTest,
  { context, record, display }: TestContext,
  signal: AbortSignal,
): Promise<void> => {
  const { flags } = context;
  const { env = {}, ttl = DEFAULT_TTL, shard } = flags;
  const options = serviceOptionsOf(source);
  checkProgram(source);
  if (recordsClient(options)) throw new UsageError(`--only recovery: ${NEEDS_WRITTEN_REQUEST}`);
  record.skipLock(LEFT_OUT_BY_ONLY);
  display.leaveOut('races', 'faults', 'scenarios', 'queries');
  if (shard) context.record.shard = partWithoutRuns({ ...flags, shard }, source);
  if (source.kind === 'program' && checksData(options) && !isSelfDriven(options)) {
    const usersServers = usersServersIn(flags, source);
    if (usersServers?.kind === 'compose') context.say(stackInWords(usersServers));
    const on = usersServers
      ? 'other'
      : await serversFor(source, env, CUSTOM_LOCK_SERVERS, flags.on);
    return recovery.beginStream({ source, on, ttl }, { isUntried: true });
  }
  const lock = await preflightOf(source, [], context, signal);
  recovery.begin(workloadOf(customLockDefinition(lock)), lock.on);
};
