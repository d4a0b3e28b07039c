/**
 * Sets up what one run needs to test a program as it is (a "service"), apart from its servers and
 * processes. It opens the witness, which records when each copy (instance) is in its critical
 * section, for example from its log. It then chooses how the scenario's steps can act on the
 * copies:
 *
 * - If the preflight has measured the lock by experiments, they keep holders inside through the
 *   work address (application-stage.ts).
 * - If it has found a key that the service takes again and again, they hold back requests and stop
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
 * Must be called before the copies start.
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
    copies: begin.contenders,
    addresses,
    logs,
    quorum: grantsNeeded(begin),
  });
  // The copies that start at once. The `waiting` ones are started later, by a step.
  const copies = begin.contenders.filter((copy) => !story.workload.waiting?.includes(copy));
  const isPeriodic = begin.contract?.oncePer !== undefined;
  // `application` has the results of the preflight's experiments, if it made any.
  if (service.application) {
    return applicationStage({
      isTrial: hasTrials(story),
      progress,
      service,
      copies,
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
  // The gates imitate the two points at which a test program waits for the test: before an acquire,
  // and before a release. They need a key that the service takes again and again.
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
  // A service that works without `--load` would begin at once, so the proxy (`tap`) holds it back.
  if (hasOwnWork) {
    await gates?.holdFirstRequests(proxy).catch((error: unknown) => {
      close();
      throw error;
    });
  }
  return {
    async stage() {
      if (!gates) return undefined;
      const firstKey = await gates.firstRequests({
        limit: startLimitOf(options),
        logs,
        doing: progress,
      });
      // By default, the steps are about the key that was used most in the preflight. The key of the
      // first request is certain to be asked for, so it is taken instead if no `--load` asks for
      // the usual key, or if a step waits for the key to appear on the servers.
      const needsFirstKey =
        options.load === undefined || story.steps.some(({ when }) => when.on === 'key');
      if (firstKey !== undefined && needsFirstKey) gates.key = firstKey;
      return {
        key: gates.key,
        contenders: gates.contenders,
        // `gates.watch` shows the holds of one key only. A trial, which injects a fault at a single
        // request, may hit any key and must see all events.
        watch: hasTrials(story) ? history.watch : gates.watch,
        go: () => gates.go(story.workload.waiting ?? []),
      };
    },
    [Symbol.dispose]: close,
  };
};
