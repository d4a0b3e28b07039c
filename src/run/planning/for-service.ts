/** Adapts a story to a service whose copies the test can hold back and detain (run/service/steering.ts), and says which stories do not fit it. */
import { type CustomLock, fixedLease, hasLease } from '../../model/custom-lock.ts';
import { contenderNames, DEFAULT_LIMIT, faultsOf, longestHold, type Step, type Story } from '../../model/scenario.ts';
import { type ServiceTraits, witnessOf } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import { recoveryOfJobs } from './for-jobs.ts';
import { hasFault, isExtended, mapSteps } from './story-steps.ts';

/** A service asks at its own pace, and no request shows while its servers are down. So a step that counts attempts waits only this long. */
const ATTEMPTS_LIMIT: Millis = 1_500;

const keptBy = (step: Step): readonly string[] => ('keep' in step ? step.keep : []);

/**
 * A copy with work of its own can be held back only before its first request. So a story that begins by gathering the contenders at their gates has
 * them wait there from the start.
 */
const gatheredFromStart = (story: Story): Story => {
  const [first, ...rest] = story.steps;
  if (first?.when.on !== 'gate') return story;
  const { contenders, waiting = [] } = story.workload;
  const names = contenderNames(contenders);
  const free = names.filter((name) => !waiting.includes(name) && !keptBy(first).includes(name));
  const steps: Step[] = [{ ...first, when: { on: 'previous' } }, { name: 'start', when: { on: 'previous' }, let: free }, ...rest];
  return { ...story, workload: { ...story.workload, waiting: names }, steps };
};

export const forService = (story: Story, { hasOwnWork }: ServiceTraits, usualHold: Millis): Story => {
  const { roles: _, ...workload } = story.workload;
  const paced = mapSteps({ ...story, workload, recovery: recoveryOfJobs(story, usualHold) }, (step) => {
    const { when, limit = DEFAULT_LIMIT } = step;
    if (when.on !== 'event' && when.on !== 'gate') return step;
    const countsRequests = when.on === 'event' && ['invoke', 'ok', 'fail', 'info', 'done'].includes(when.type);
    const holds = when.on === 'gate' ? when.after + workload.contenders : (when.count ?? 1);
    return {
      ...step,
      limit: limit + 2 * usualHold * holds,
      ...(countsRequests && { atLatest: step.atLatest ?? ATTEMPTS_LIMIT + usualHold }),
    };
  });
  return hasOwnWork ? gatheredFromStart(paced) : paced;
};

/** The objection to a story for any service, which follows the scenario's name. */
export const unfitForService = (story: Story, { traits }: CustomLock): string | undefined => {
  if (!traits.service) return undefined;
  const needsLongWork = longestHold(story) > story.workload.ttl || isExtended(story);
  const worksLong = (traits.jobDuration ?? 0) > (fixedLease(traits) ?? Number.POSITIVE_INFINITY);
  if (needsLongWork && !worksLong && !hasFault(story, 'stallsHolder'))
    return 'needs work that takes longer than the lease, and the holds of this service are shorter. Let its work request $WORK_URL/KEY';
  if (isExtended(story) && faultsOf(story).length > 0 && hasLease(traits) && !traits.renews)
    return 'needs a lock that renews its lease, and its holds are too short to show a renewal. Let its work request $WORK_URL/KEY';
  if (witnessOf(traits.service) === 'requests' && hasFault(story, 'holdsReplies') && !hasFault(story, 'killsContender'))
    return 'tests whether a late grant is used, and requests do not show that: let the service log its holds';
  return undefined;
};

/** The objection to a story for a service that is steered. */
export const unfitForSteering = (story: Story, { hasOwnWork, locks }: ServiceTraits): string | undefined => {
  const { steps, workload } = story;
  if (!locks && steps.some(({ when, losesKey }) => when.on === 'key' || losesKey))
    return 'must watch the key of the lock, and only the log of this service names it';
  const stopsLater = (step: Step, index: number): boolean =>
    (step.when.on === 'gate' || 'keep' in step) && (index > 0 || step.when.on !== 'gate' || keptBy(step).length === workload.contenders);
  return hasOwnWork && steps.some(stopsLater) ? 'needs copies that fall idle, and this service has work of its own' : undefined;
};
