/** Rewrites the steps of a story for a program that does not take the test's orders. */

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

/** `story`: it has the lease of the lock. */
export const forSteering = (story: Story, lock: LockProfile): Story => {
  const { roles: _, ...workload } = story.workload;
  return (lock.steering === 'gates' ? forGates : forUnsteered)({ ...story, workload }, lock);
};

/**
 * Work of its own takes time, and a few grants prove as much as many. `holdsOf`: how many holds a
 * step may have to wait for.
 */
const withTimeForWork = (story: Story, usualHold: Millis, holdsOf: (step: Step) => number): Story =>
  withLongerLimits(story, {
    forStep: (step) => 2 * usualHold * holdsOf(step),
    forRecovery: 4 * usualHold,
    grants: Math.min(story.recovery.grants, 2 * story.workload.contenders),
  });

/**
 * A service asks at its own pace, and no request shows while its servers are down. So a step that
 * counts attempts waits only this long.
 */
const ATTEMPTS_LIMIT: Millis = 1_500;
const ATTEMPT_EVENTS = ['invoke', 'ok', 'fail', 'info', 'done'] as const;

const forGates = (story: Story, lock: LockProfile): Story => {
  const { usualHold } = lock;
  const patient = withTimeForWork(story, usualHold, (step) => holdsAwaited(step, story));
  const paced = mapSteps(patient, (step) =>
    ATTEMPT_EVENTS.some((type) => waitsFor(step, type))
      ? { atLatest: ATTEMPTS_LIMIT + usualHold, ...step }
      : step,
  );
  const gathered = lock.fallsIdle ? paced : gatheredFromStart(paced);
  return lock.hasLease && story.workload.ttl < FAILOVER_TIME && lock.canHandOver
    ? withPromptTakeover(gathered)
    : gathered;
};

/** Servers may need this long to notice that the primary is gone, and to replace it. */
const FAILOVER_TIME: Millis = 5_000;

/**
 * The holder is detained for less than its lease, which a failover would outlast. So the test
 * requests the promotion at once, as an operator would.
 */
const withPromptTakeover = (story: Story): Story => {
  const { steps, coverage } = story;
  const at = steps.findIndex(awaitsPromotion);
  const deposing = steps[at - 1];
  if (deposing?.detain?.until !== 'another-exit' || !injects(deposing, 'deposesPrimary')) {
    return story;
  }
  const faults = steps.filter((step) => 'inject' in step).map(({ name }) => name);
  return {
    ...story,
    steps: steps.toSpliced(at, 0, {
      name: 'takeover',
      when: { on: 'previous' },
      inject: { kind: 'planned-failover' },
    }),
    coverage:
      coverage.faultsMeetLiveLock === true ? { ...coverage, faultsMeetLiveLock: faults } : coverage,
  };
};

/**
 * A copy with work of its own can be held back only before its first request. So a story that
 * begins by gathering the contenders at their gates has them wait there from the start.
 */
const gatheredFromStart = (story: Story): Story => {
  const [first, ...rest] = story.steps;
  if (first?.when.on !== 'gate') return story;
  const { contenders, waiting = [] } = story.workload;
  const names = contenderNames(contenders);
  const free = names.filter((name) => !waiting.includes(name) && !keptBy(first).includes(name));
  const steps: Step[] = [
    { ...first, when: { on: 'previous' } },
    { name: 'start', when: { on: 'previous' }, let: free },
    ...rest,
  ];
  return { ...story, workload: { ...story.workload, waiting: names }, steps };
};

/**
 * No attempt is delayed, and no holder is detained. A copy that should wait starts later instead.
 */
const forUnsteered = (story: Story, { usualHold }: LockProfile): Story => {
  const steps = withTimeToStart(withTimeToFinish(story, usualHold), usualHold).map(
    ({ detain: _, ...step }, index): Step => {
      const hasHolder = story.steps.slice(0, index).some((before) => before.when.on === 'event');
      return { ...step, when: unsteeredTrigger(step, hasHolder) };
    },
  );
  return withTimeForWork({ ...story, steps }, usualHold, (step) =>
    Math.max(1, holdsAwaited(step, story)),
  );
};

/**
 * Work that is to end before SIGKILL must get that time even if a rival enters. Only work that is
 * cut short has a next holder.
 */
const withTimeToFinish = ({ steps, workload }: Story, usualHold: Millis): readonly Step[] => {
  const signal = steps.find((step) => injects(step, 'terminates'));
  if (!signal || !('inject' in signal)) return steps;
  const atLatest = Math.round(usualHold + 2 * workload.ttl);
  const end = steps.find(
    (step) => 'heal' in step && step.heal.includes(signal.name) && waitsFor(step, 'exit'),
  );
  if (!end) {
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
  const exitWithin = Number(signal.inject['exitWithin'] ?? 0) + Math.round(2 * usualHold);
  return steps
    .with(steps.indexOf(signal), { ...signal, inject: { ...signal.inject, exitWithin } })
    .with(steps.indexOf(end), { atLatest, ...end });
};

/** After a fault on a holder, the next holder is the one that takes over its lock. */
const unsteeredTrigger = (step: Step, hasHolder: boolean): Trigger => {
  const { when } = step;
  if (when.on === 'gate') {
    return when.after > 0 ? { on: 'event', type: 'exit', count: when.after } : { on: 'previous' };
  }
  if (when.on === 'event' && when.by !== undefined && hasHolder && !onlyAwaitsExit(step)) {
    return { on: 'event', type: 'enter', held: true };
  }
  return when;
};

/**
 * Faults last while a holder is detained. Without the detention, a story that ends with `let` would
 * heal them before that copy has started.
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
