/**
 * Opens the witness for one run of a service, and chooses how the steps can act on its instances:
 *
 * - If the preflight has measured the lock by experiments, they keep holders inside through the
 *   work address (application-stage.ts).
 * - If it has found a key that the service takes again and again, they hold back queries and stop
 *   processes (service-gates.ts).
 * - Otherwise they only watch.
 */

import { grantsNeeded } from '../../../history/quorum.ts';
import type { CustomLock } from '../../../model/custom-lock.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { steeringOf } from '../../../model/lock-profile.ts';
import { faultsOf, hasTrials } from '../../../model/scenario.ts';
import { startLimitOf } from '../../../model/service.ts';
import type { WorkloadContext } from '../../../run/workload.ts';
import { openWitness } from '../witness/witnesses.ts';
import { applicationStage } from './application-stage.ts';
import { ServiceGates } from './service-gates.ts';
import type { ServiceRun } from './service-stage.ts';

/**
 * Must be called before the instances start.
 * @returns undefined if the program needs no witness, since it reports its holds itself and its
 *   lock was read from the servers
 */
export const openServiceRun = async (
  customLock: CustomLock,
  { plan: { story }, bed, history, logs, progress, signal }: WorkloadContext,
): Promise<ServiceRun | undefined> => {
  const { contenders, work: addresses, proxy } = bed;
  const { service, jobDuration: usualHold = 0 } = customLock.traits;
  if (!service || customLock.source.kind !== 'program') return undefined;
  const { begin } = history;
  const { hasOwnWork } = service;
  const options = customLock.source.service ?? {};
  const witness = await openWitness({
    service,
    options,
    history,
    instances: begin.contenders,
    addresses,
    logs,
    quorum: grantsNeeded(begin),
  });
  // The `waiting` instances are started later, by a step, and one that only submits never is.
  const { waiting = [], roles } = story.workload;
  const instances = begin.contenders.filter(
    (instance) => !waiting.includes(instance) && !roles?.[instance]?.onlySubmits,
  );
  const isPeriodic = begin.contract?.oncePer !== undefined;
  if (service.application) {
    return applicationStage({
      isTrial: hasTrials(story),
      progress,
      service,
      instances,
      isPeriodic,
      history,
      witness,
      contenders,
      logs,
      startLimit: startLimitOf(options),
      signal,
    });
  }
  const withholdsGrants = faultsOf(story).some(({ kind }) => effectsOf(kind).holdsReplies);
  const hasRecurringKey = steeringOf(customLock.traits) === 'gates';
  const gates = hasRecurringKey
    ? new ServiceGates({
        service,
        usualHold,
        withholdsGrants,
        begin,
        history,
        witness,
        contenders,
        signal,
      })
    : undefined;
  const close = (): void => {
    gates?.[Symbol.dispose]();
    witness[Symbol.dispose]();
  };
  // A service that works without `--load` would begin at once, so the proxy holds it back.
  if (hasOwnWork) {
    await gates?.holdFirstQueries(proxy).catch((error: unknown) => {
      close();
      throw error;
    });
  }
  return {
    async stage() {
      if (!gates) return undefined;
      const firstKey = await gates.firstQueries({
        limit: startLimitOf(options),
        logs,
        doing: progress,
      });
      // By default, the steps are about the key that was used most in the preflight. The key of the
      // first query is certain to be asked for, so it is taken instead if there is no `--load`, or
      // if a step waits for the key to appear on the servers.
      const needsFirstKey =
        options.load === undefined || story.steps.some(({ when }) => when.on === 'key');
      if (firstKey !== undefined && needsFirstKey) gates.key = firstKey;
      return {
        key: gates.key,
        contenders: gates.contenders,
        // `gates.watch` shows the holds of one key only. A trial may hit any key and must see all
        // events.
        watch: hasTrials(story) ? history.watch : gates.watch,
        go: () => gates.go(waiting),
      };
    },
    [Symbol.dispose]: close,
  };
};
