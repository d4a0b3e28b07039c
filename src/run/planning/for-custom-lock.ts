/** Adapts a story to a custom lock: to its lease, its traits, and what a program can be made to do. */

import { type CustomLock, hasHiddenLease, hasLease, isSelfDriven, PREFLIGHT_TTL } from '../../model/custom-lock.ts';
import { UsageError } from '../../model/errors.ts';
import { holds } from '../../model/expectation.ts';
import { duration } from '../../model/phrases.ts';
import { DEFAULT_LIMIT, hasTrials, isLongWork, type Role, type Step, type Story } from '../../model/scenario.ts';
import { isSteered } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import { millis } from '../../model/time.ts';
import { BACKOFF } from '../../model/tolerances.ts';
import { ARRANGEMENTS, can } from '../../model/topology.ts';
import { READINESS_LIMIT } from '../../servers/kinds/other/readiness.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { forJobs } from './for-jobs.ts';
import { forService } from './for-service.ts';
import { outlasting } from './hold-time.ts';
import { withTurns } from './in-turn.ts';
import { repeatsLoss, withRepeatedLoss } from './repeated-loss.ts';
import { countsAnswers, expectsOverrun, hasFault, injects, isExtended, mapRoles, mapSteps, waitsFor } from './story-steps.ts';

/** The lock that a story is adapted to. */
interface Target extends CustomLock {
  readonly scenario: string;
  /** The story before any adapter has changed it. */
  readonly original: Story;
  readonly lease: Millis;
}

/** Returns the story unchanged if it does not apply. */
type Adapter = (story: Story, target: Target) => Story;

/**
 * Example: with a program on Sentinel, the holder in `failover` is detained for at most 0.9 of its lease, and the primary is killed even if the
 * lock grants nothing.
 * @param requested the lease of `--ttl`
 * @throws UsageError if the lease is too short to be observed
 */
export const forCustomLock = (original: Story, customLock: CustomLock, requested: Millis | undefined, scenario: string): Story => {
  const target = { ...customLock, scenario, original, lease: leaseOf(original, customLock, requested) };
  const adapters: readonly Adapter[] = [
    withoutExtensions,
    (story, { lease, traits }) => withLease(story, lease, traits.delay),
    withLateReplies,
    untilNextHolder,
    (story, { scenario, traits }) => (repeatsLoss(scenario, traits) ? withRepeatedLoss(story) : story),
    forSelfDriven,
    withPromptTakeover,
    withinLease,
    afterFirstRenewal,
    withRefusals,
    withoutLandingLimits,
    withoutKeyChecks,
    withTimeToBackOff,
    withTimeToGetReady,
    (story, { traits }) => withTurns(story, traits.serverNames ?? []),
    expectedToHold,
  ];
  return adapters.reduce((story, adapt) => adapt(story, target), original);
};

/** Applies `--ttl` to a replayed story, which was adapted to its lock in the first run. */
export const withRequestedLease = (story: Story, customLock: CustomLock, requested: Millis | undefined): Story =>
  requested === undefined ? story : withLease(story, leaseOf(story, customLock, requested));

const forSelfDriven: Adapter = (story, { traits: { jobDuration, service } }) => {
  if (jobDuration === undefined) return story;
  return service && isSteered(service) ? forService(story, service, jobDuration) : forJobs(story, jobDuration);
};

/** Servers may need this long to notice that the primary is gone, and to replace it. */
const FAILOVER_TIME: Millis = 5_000;

/**
 * A service's holder is detained for less than its lease. If the servers may need longer than that to fail over, the test requests the promotion at
 * once, as an operator would.
 */
const withPromptTakeover: Adapter = (story, { on, traits, lease }) => {
  const { steps, coverage } = story;
  const at = steps.findIndex((step) => 'await' in step && step.await === 'promotion');
  const deposing = steps[at - 1];
  const isShort = traits.service && hasLease(traits) && lease < FAILOVER_TIME;
  if (!isShort || !can(on, 'handover') || deposing?.detain?.until !== 'another-exit' || !injects(deposing, 'deposesPrimary')) return story;
  const faults = steps.filter((step) => 'inject' in step).map(({ name }) => name);
  return {
    ...story,
    steps: steps.toSpliced(at, 0, { name: 'takeover', when: { on: 'previous' }, inject: { kind: 'planned-failover' } }),
    coverage: coverage.faultsMeetLiveLock === true ? { ...coverage, faultsMeetLiveLock: faults } : coverage,
  };
};

/** Servers that count in seconds round down: a lease of one second would read as zero. */
const LEAST_STEPS = 3;

/** The lock's own lease, or the requested one. @throws UsageError if it is too short to be observed */
const leaseOf = ({ workload }: Story, customLock: CustomLock, requested: Millis | undefined): Millis => {
  const { on, traits } = customLock;
  const least = LEAST_STEPS * (clientsOf(on)?.leaseStep ?? 1);
  const lease = traits.ownTtl ?? requested ?? (hasHiddenLease(customLock) ? PREFLIGHT_TTL : undefined);
  if (lease !== undefined && lease < least)
    throw new UsageError(`a lease of ${lease / 1_000} s is too short to observe: ${ARRANGEMENTS[on].words} reports whole seconds`, {
      hint: `Use ${least / 1_000} s or more.`,
    });
  return lease ?? Math.max(least, workload.ttl);
};

/** The test does not extend a lock that renews itself, or that cannot be extended. */
const withoutExtensions: Adapter = (story, { traits }) => {
  if (traits.extends && !traits.renews) return story;
  const { extend: _, ...workload } = story.workload;
  return mapRoles({ ...story, workload }, ({ extend: __, ...role }) => role);
};

/** Scales the times of a story to the lease of the lock. `delay`: how long the servers block a lock after its session has ended. */
const withLease = (story: Story, ttl: Millis, delay: Millis = 0): Story => {
  const before = story.workload.ttl;
  const ratio = ttl / before;
  const longer = (limit: Millis): Millis => Math.round(limit * Math.max(1, ratio)) + delay;
  // A holder that is to outlast its lease also has to wait out the delay.
  const extraDetention = expectsOverrun(story) ? delay : 0;
  const scaledStep = (step: Step): Step => ({
    ...step,
    limit: longer(step.limit ?? DEFAULT_LIMIT),
    ...(step.atLatest !== undefined && { atLatest: longer(step.atLatest) }),
    ...(step.detain && { detain: { ...step.detain, atMost: Math.round(step.detain.atMost * ratio) + extraDetention } }),
  });
  // A role that works for longer than its lease still does.
  const scaledRole = (role: Role): Role => {
    if (isLongWork(story)) return outlasting(role, before, ttl);
    const { hold } = role;
    return hold && hold[0] > before ? { ...role, hold: [longer(hold[0]), longer(hold[1])] } : role;
  };
  const recovery = { ...story.recovery, within: longer(story.recovery.within) };
  return mapRoles(mapSteps({ ...story, recovery, workload: { ...story.workload, ttl } }, scaledStep), scaledRole);
};

/** After a lease has ended, the next contender enters within this time. */
const TAKEOVER_LIMIT: Millis = 3_000;
/** Requests that a lock may send before the one that writes its key. */
const EARLIER_REQUESTS = 3;

/**
 * Some stories hold back all replies to a contender, and go on when its key is on the servers. A lock that sends another request first would
 * never write its key. So each reply does arrive, but too late for the lease.
 */
const withLateReplies: Adapter = (story, { scenario, lease }) => {
  const holding = story.steps.findIndex((step) => injects(step, 'holdsReplies'));
  if (holding < 0) return story;
  const atMost = lease + TAKEOVER_LIMIT;
  const limit = DEFAULT_LIMIT + EARLIER_REQUESTS * atMost;
  const leftOut = `${scenario} delays all replies, and the lock wrote no key within ${duration(limit)}. It probably sends several requests before that`;
  return mapSteps(story, (step, index) => {
    if (index === holding && 'inject' in step) return { ...step, inject: { ...step.inject, atMost } };
    return index > holding && step.when.on === 'key' && step.when.state === 'present' ? { ...step, limit, leftOut } : step;
  });
};

/**
 * Stories for sessions go on after a number of refusals. A program may ask seldom, and does not report refusals. If its lock has a lease, the
 * next holder is the better signal.
 */
const untilNextHolder: Adapter = (story, { traits }) => {
  if (!hasLease(traits) || !story.expectOf?.session) return story;
  return mapSteps(story, (step) => {
    const { when } = step;
    if (when.on !== 'event' || !countsAnswers(when)) return step;
    return { ...step, when: { on: 'event', type: 'exit', ...(when.by !== undefined && { by: when.by }) } };
  });
};

/**
 * Detains no holder for longer than its lease, since the test itself would cause that overlap. On an unknown protocol, the preflight measures the
 * lease by the next holder, which may ask seldom. The real lease may then be half as long.
 */
const withinLease: Adapter = (story, { on, traits, original, lease }) => {
  const isObserved = can(on, 'protocol');
  if (isSelfDriven(traits) || traits.renews || isExtended(original) || !(isObserved || hasLease(traits))) return story;
  const most = Math.round((isObserved ? 0.9 : 0.45) * lease);
  return mapSteps(story, (step) =>
    step.detain ? { ...step, detain: { ...step.detain, atMost: Math.min(most, step.detain.atMost) } } : step,
  );
};

/** The story needs a lock that renews its lease, and only the run can show whether this one does. */
export const mayRenew = ({ needs = [] }: Story, { on, traits }: CustomLock): boolean =>
  needs.includes('renewal') && can(on, 'protocol') && hasLease(traits) && !traits.extends && !traits.renews && !isSelfDriven(traits);

/** Delays the first step until the holder has renewed its lease. Without a renewal, the run is skipped. */
const afterFirstRenewal: Adapter = (story, target) => {
  const [first, ...rest] = story.steps;
  if (!mayRenew(story, target) || first?.when.on !== 'event') return story;
  const { when, detain, ...delayed } = first;
  const { scenario, lease } = target;
  const renewed: Step = {
    name: 'renewed',
    when: { on: 'event', type: 'ok', f: 'extend', ...(when.by !== undefined && { by: when.by }) },
    limit: lease,
    leftOut: `${scenario} needs a lock that renews its lease by itself, and this one did not within ${lease / 1_000} s`,
    let: [],
  };
  const inside: Step = { name: 'inside', when, ...(detain && { detain }), let: [] };
  return { ...story, steps: [inside, renewed, { ...delayed, when: { on: 'previous' } }, ...rest] };
};

/** Some locks refuse every contender while no replica has their key. Then the primary dies without a holder. */
const withRefusals: Adapter = (story) => {
  const cut = story.steps.findIndex((step) => injects(step, 'cutsReplication'));
  return mapSteps(story, (step, index) => (cut >= 0 && index > cut && waitsFor(step, 'enter') ? { ...step, refusable: true } : step));
};

/** Whether the lock is granted only when its key would survive a crash. Without replicas, WAIT protects nothing. */
const waitsUntilDurable = ({ on, traits }: CustomLock): boolean =>
  traits.waitsForDisk === true || (traits.waitsForReplicas === true && can(on, 'replication'));

/** The wait may be long, and it is how such a lock survives the fault. */
const withoutLandingLimits: Adapter = (story, target) =>
  waitsUntilDurable(target) ? mapSteps(story, ({ landsWithin: _, ...step }) => step) : story;

/** The key of such a lock may be there after a restart, even in a run that has tested the lock. */
const withoutKeyChecks: Adapter = (story, target) =>
  waitsUntilDurable(target) || target.traits.staysWhenFree ? mapSteps(story, ({ losesKey: _, ...step }) => step) : story;

/** A waiter that backs off makes its next attempt within this time. */
const NEXT_ATTEMPT: Millis = millis(BACKOFF) + 1_000;

const withTimeToBackOff: Adapter = (story) => {
  const { recovery, expect } = story;
  if (expect.kind === 'unavailable' || hasTrials(story) || recovery.within >= NEXT_ATTEMPT) return story;
  return { ...story, recovery: { ...recovery, within: NEXT_ATTEMPT } };
};

/** A server of an unknown kind counts as restarted when it answers a probe, and may serve its clients only later. */
const withTimeToGetReady: Adapter = (story, { on }) => {
  const { recovery } = story;
  if (can(on, 'protocol') || recovery.unhealed || !hasFault(story, 'stopsNode')) return story;
  return { ...story, recovery: { ...recovery, within: recovery.within + READINESS_LIMIT } };
};

/** A custom lock is expected to hold, except where no lock could work. With fencing tokens, two holders are allowed. Trials say what they allow. */
const expectedToHold: Adapter = ({ expectOf: _, options: __, ...story }) => {
  const { workload, expect } = story;
  if (expect.kind === 'unavailable' || hasTrials(story)) return story;
  if (!workload.fenced || expect.kind !== 'violations') return { ...story, expect: holds('nothing else is known of it') };
  return { ...story, expect: { ...expect, required: [], allowed: [...expect.required, ...expect.allowed] } };
};

/**
 * A client that waits inside its lock may not ask the new primary before the old lease has ended (Redisson). So a new contender joins after the
 * promotion, as new requests do in a real service.
 */
export const withNewcomer = (story: Story): Story => {
  const { steps, workload } = story;
  const at = steps.findIndex((step) => 'await' in step && step.await === 'promotion') + 1;
  // A story that was shrunk from a run has its newcomer already.
  if (at === 0 || steps.some((step) => step.name === 'newcomer')) return story;
  const name = `c${workload.contenders + 1}`;
  return {
    ...story,
    workload: { ...workload, contenders: workload.contenders + 1, waiting: [...(workload.waiting ?? []), name] },
    steps: steps.toSpliced(at, 0, { name: 'newcomer', when: { on: 'previous' }, let: [name] }),
  };
};
