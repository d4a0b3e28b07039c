/** The first line of a history. It has everything that judging the rest needs. */

import { WORK_LIMIT } from '../../model/application.ts';
import { askedBy } from '../../model/asked-by.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { applicationOf, hasHiddenLease, isOnRecord } from '../../model/custom-lock.ts';
import { type Begin, HISTORY_VERSION } from '../../model/event.ts';
import { steeringOf } from '../../model/lock-profile.ts';
import { askerNames, hasTrials, isLongWork, testsData } from '../../model/scenario.ts';
import { witnessOf } from '../../model/service.ts';
import type { Clock, Origin } from '../../model/time.ts';
import { ARRANGEMENTS, can } from '../../model/topology.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { hasProcessorTime } from '../../servers/runtime/processor-time.ts';
import { type Deployment, infraOf } from '../../testbed/deployment.ts';
import type { RunPlan } from '../../workloads/plan-run.ts';
import { hasFault } from '../planning/story-steps.ts';

interface RunContext {
  readonly plan: RunPlan;
  readonly deployment: Deployment;
  readonly seed: string;
  readonly origin: Origin;
  readonly clock: Clock;
}

export const beginLineOf = (
  { plan, deployment, seed, origin, clock }: RunContext,
  { keys, nodes }: Pick<Begin, 'keys' | 'nodes'>,
): Begin => {
  const { scenario, lock, topology, story, expectation, reference } = plan;
  const { ttl, fenced } = story.workload;
  const { grants, needs } = ARRANGEMENTS[topology];
  const traits = lock.customLock?.traits;
  const takesOrders = steeringOf(traits) === 'orders';
  const { application, log } = traits?.service ?? {};
  // The lease of an application is measured, whatever its servers offer.
  const hasSessions = !application && clientsOf(topology)?.sessions === true;
  const expires = application
    ? typeof traits?.ownTtl === 'number'
    : lock.lease && !traits?.leaseInValue;
  const { contract } = story.workload;
  // The value of a key with several holders shows no holder's lease. Self-driven programs are
  // judged without it anyway.
  const isUnseen =
    application !== undefined ||
    !isOnRecord(topology, traits) ||
    (!hasOneHolder(contract) && takesOrders);
  const isUnkept =
    !story.steps.some(({ detain }) => detain) &&
    !hasFault(story, 'slowsApproach') &&
    !(traits?.service?.callsWork && hasTrials(story));
  // The runs of older versions have `jobLock` or `locks` in place of `foundLock`.
  const isFound = takesOrders
    ? !traits?.unseen
    : Boolean(traits?.foundLock ?? traits?.jobLock ?? traits?.service?.locks);
  const hasLeasedJobs =
    !takesOrders && !traits?.service && can(topology, 'redis') && traits?.ownTtl !== null;
  // The judge looks for the lock of each key that the work names, unless the test keeps the holders
  // of an application inside.
  const hasLockPerKey =
    hasLeasedJobs || (traits?.service !== undefined && (!application || isUnkept));
  const isVerified = testsData(story) || (traits?.calls !== undefined && !hasTrials(story));
  // An adapter keeps the question of a story. An application has stories of its own.
  const asked = askedBy(
    (application || traits?.keepsLock ? undefined : scenario.stories[topology]) ?? story,
    topology,
  );
  return {
    type: 'begin',
    version: HISTORY_VERSION,
    scenario: scenario.name,
    lock: lock.name,
    topology,
    deciding: { grants, needs },
    infra: infraOf(deployment),
    seed,
    ...(asked && { asked }),
    keys,
    ...(traits?.otherKeys && { otherKeys: traits.otherKeys }),
    ...(contract && { contract }),
    ...(expires && !isUnseen ? { ttl } : (expires || hasSessions) && { session: ttl }),
    ...(traits?.delay !== undefined && { lockDelay: traits.delay }),
    ...(isVerified && {
      data: {
        ...(testsData(story) && { trials: true }),
        ...(lock.customLock?.source.data && { isApart: true }),
      },
    }),
    ...(!isFound && !testsData(story) && { notFound: true }),
    ...(isUnseen && { unseen: true }),
    ...((traits ? traits.renews : hasSessions) && { renewed: true }),
    ...(fenced && { fenced: true }),
    ...(lock.stores && { stores: lock.stores }),
    ...((traits?.staysWhenFree || contract?.leader) && { staysWhenFree: true }),
    contenders: askerNames(story.workload),
    ...(!takesOrders && { work: true }),
    ...(traits?.service && { witness: witnessOf(traits.service) }),
    ...(application && {
      application: {
        interval: application.interval,
        ...(application.backOff && { backOff: application.backOff }),
        ...(application.isLeaseSeen && { isLeaseSeen: true }),
        ...(log?.leader && { leads: true }),
        ...(isUnkept && { unkept: true }),
      },
    }),
    ...(application?.jobs && {
      jobs: { deadline: applicationOf(traits)?.takeoverLimit ?? WORK_LIMIT, ...application.jobs },
    }),
    ...(traits?.foundLock && { foundLock: traits.foundLock }),
    ...(hasLockPerKey && { lockPer: traits?.isQueue ? 'job' : 'key' }),
    ...(hasLeasedJobs && !isFound && { unwatched: true }),
    ...((lock.customLock?.source.kind !== 'program' || hasProcessorTime()) && { allGaps: true }),
    ...(isLongWork(story) && { longWork: true }),
    ...(lock.customLock && !application && hasHiddenLease(lock.customLock) && { askedTtl: ttl }),
    nodes,
    expectation,
    ...(reference && { reference }),
    thresholds: story.thresholds ?? [],
    coverage: story.coverage,
    origin,
    startedAt: clock.date().toISOString(),
  };
};
