/**
 * Rewrites a scenario's usual story for a program that takes its locks by itself, and so waits at
 * no gates.
 *
 * How much of the story remains depends on the program's *steering*. With `gates`, the test
 * imitates the gates (stage/service-gates.ts). Otherwise it can only start the instances, and steps
 * must wait for what these do by themselves.
 */

import { FAILOVER_TIME, PROMPT_TAKEOVER } from '../../../faults/server-failures/lock-losses.ts';
import type { LockProfile } from '../../../model/lock-profile.ts';
import { contenderNames, type Step, type Story, type Trigger } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import {
  awaitsPromotion,
  injects,
  keptBy,
  letsIn,
  mapSteps,
  onlyAwaitsExit,
  waitsFor,
} from '../../../run/planning/story-steps.ts';
import { holdsAwaited, withLongerLimits } from '../../lock/planning/limits.ts';

/** @param story must already have been given the lock's lease */
export const forSteering = (story: Story, lock: LockProfile): Story => {
  // A self-driven program decides its own timing and threads, so the behaviours (`roles`) are
  // dropped.
  const { roles: _, ...workload } = story.workload;
  const withoutBehaviours = { ...story, workload };
  return lock.steering === 'gates'
    ? forGates(withoutBehaviours, lock)
    : forUnsteered(withoutBehaviours, lock);
};

/**
 * Lengthens the limits, since the program's own work takes time. The recovery waits for at most two
 * grants per contender, since a few prove as much as many.
 * @param holdsOf how many holds a step may have to wait for
 */
const withTimeForWork = (story: Story, usualHold: Millis, holdsOf: (step: Step) => number): Story =>
  withLongerLimits(story, {
    forStep: (step) => 2 * usualHold * holdsOf(step),
    forRecovery: 4 * usualHold,
    grants: Math.min(story.recovery.grants, 2 * story.workload.contenders),
  });

/**
 * A service asks at its own pace, and no query shows while its servers are down. So a step that
 * counts attempts waits only this long.
 */
const ATTEMPTS_LIMIT: Millis = 1_500;
const ATTEMPT_EVENTS = ['invoke', 'ok', 'fail', 'info', 'done'] as const;

/** For a service whose gates the test imitates. */
const forGates = (story: Story, lock: LockProfile): Story => {
  const { usualHold } = lock;
  const lengthened = withTimeForWork(story, usualHold, (step) => holdsAwaited(step, story));
  const paced = mapSteps(lengthened, (step) =>
    ATTEMPT_EVENTS.some((type) => waitsFor(step, type))
      ? { atLatest: ATTEMPTS_LIMIT + usualHold, ...step }
      : step,
  );
  // A service that `fallsIdle` stops asking when its load stops, so it can be made to wait at any
  // time.
  const gathered = lock.fallsIdle ? paced : gatheredFromStart(paced);
  const failoverOutlastsLease = lock.hasLease && story.workload.ttl < FAILOVER_TIME;
  return failoverOutlastsLease && lock.canHandOver ? withPromptTakeover(gathered) : gathered;
};

/** The holder is detained for less than its lease, which a failover would outlast. */
const withPromptTakeover = (story: Story): Story => {
  const { steps, coverage } = story;
  const promotionIndex = steps.findIndex(awaitsPromotion);
  // This applies only if the step before the promotion takes the primary away, and keeps a holder
  // inside until another one has been in too.
  const deposing = steps[promotionIndex - 1];
  if (deposing?.detain?.until !== 'another-exit' || !injects(deposing, 'deposesPrimary')) {
    return story;
  }
  const faults = steps.filter((step) => 'inject' in step).map(({ name }) => name);
  return {
    ...story,
    steps: steps.toSpliced(promotionIndex, 0, { ...PROMPT_TAKEOVER, when: { on: 'previous' } }),
    // `true` demands that every fault hits while the lock is held. The added step is exempted from
    // that by listing the original ones.
    coverage:
      coverage.faultsMeetLiveLock === true ? { ...coverage, faultsMeetLiveLock: faults } : coverage,
  };
};

/**
 * An instance with work of its own can be held back only before its first query. So a story that
 * begins by gathering the contenders at their gates has them wait there from the start.
 */
const gatheredFromStart = (story: Story): Story => {
  const [first, ...rest] = story.steps;
  if (first?.when.on !== 'gate') return story;
  const { contenders, waiting = [] } = story.workload;
  const names = contenderNames(contenders);
  // These contenders were to go on after the gathering, so a new step lets them start.
  const free = names.filter((name) => !waiting.includes(name) && !keptBy(first).includes(name));
  const steps: Step[] = [
    { ...first, when: { on: 'previous' } },
    { name: 'start', when: { on: 'previous' }, let: free },
    ...rest,
  ];
  return { ...story, workload: { ...story.workload, waiting: names }, steps };
};

/**
 * For a program whose attempts cannot be delayed, and whose holders cannot be detained. An instance
 * that should wait is started later instead.
 */
const forUnsteered = (story: Story, { usualHold }: LockProfile): Story => {
  const steps = withTimeToStart(withTimeToFinish(story, usualHold), usualHold).map(
    ({ detain: _, ...step }, index): Step => {
      // An earlier step that waited for an event, such as `enter`, has picked a holder.
      const hasHolder = story.steps.slice(0, index).some((before) => before.when.on === 'event');
      return { ...step, when: unsteeredTrigger(step, hasHolder) };
    },
  );
  return withTimeForWork({ ...story, steps }, usualHold, (step) =>
    Math.max(1, holdsAwaited(step, story)),
  );
};

/**
 * Adapts a story that sends SIGTERM to a holder. If its work is to end before SIGKILL, the holder
 * gets the time to finish it, even if another instance enters. If the work is cut short, the story
 * waits for the next holder instead.
 */
const withTimeToFinish = ({ steps, workload }: Story, usualHold: Millis): readonly Step[] => {
  const sigterm = steps.find((step) => injects(step, 'terminates'));
  if (!sigterm || !('inject' in sigterm)) return steps;
  const atLatest = Math.round(usualHold + 2 * workload.ttl);
  // If the work is to end in time, the story has a step that heals the SIGTERM when the holder
  // leaves.
  const healingStep = steps.find(
    (step) => 'heal' in step && step.heal.includes(sigterm.name) && waitsFor(step, 'exit'),
  );
  if (!healingStep) {
    return [
      ...steps,
      {
        name: 'next-holder',
        when: { on: 'event', type: 'enter', held: true },
        atLatest,
        limit: 2 * atLatest,
        let: [],
      },
    ];
  }
  const exitWithin = Number(sigterm.inject['exitWithin'] ?? 0) + Math.round(2 * usualHold);
  return steps
    .with(steps.indexOf(sigterm), { ...sigterm, inject: { ...sigterm.inject, exitWithin } })
    .with(steps.indexOf(healingStep), { atLatest, ...healingStep });
};

/**
 * Replaces a trigger that needs a gate, or a particular instance. After a fault on a holder, the
 * step waits for whichever instance takes over its lock.
 */
const unsteeredTrigger = (step: Step, hasHolder: boolean): Trigger => {
  const { when } = step;
  if (when.on === 'gate') {
    // The gate was to close after `after` exits, so the step waits for just those.
    return when.after > 0 ? { on: 'event', type: 'exit', count: when.after } : { on: 'previous' };
  }
  const waitsForNamedInstance = when.on === 'event' && when.by !== undefined;
  if (waitsForNamedInstance && hasHolder && !onlyAwaitsExit(step)) {
    return { on: 'event', type: 'enter', held: true };
  }
  return when;
};

/**
 * A story may end with a step that lets a waiting instance start. Normally the detained holder then
 * keeps the story, and its faults, going. This program's holder cannot be detained, so the faults
 * would be healed before the instance has started. An added step prevents that by waiting for a
 * holder to leave.
 */
const withTimeToStart = (steps: readonly Step[], usualHold: Millis): readonly Step[] =>
  letsIn(steps.at(-1)) && steps.some(({ detain }) => detain)
    ? [
        ...steps,
        {
          name: 'end-of-work',
          when: { on: 'event', type: 'exit' },
          atLatest: 2 * usualHold,
          let: [],
        },
      ]
    : steps;
