/**
 * Rules that decide whether a story can run with a lock, whether that is built in or custom. They
 * also apply to the replay of a stored run.
 */

import { SOUND_LOCKS } from '../../../../locks/built-in/catalogue.ts';
import { effectsOf } from '../../../../model/fault-kinds.ts';
import { canChoosePhase, steeringOf } from '../../../../model/lock-profile.ts';
import { duration } from '../../../../model/phrases.ts';
import { askerNames, faultsOf, type Story } from '../../../../model/scenario.ts';
import {
  castOf,
  needsSibling,
  SIBLING,
  THIRD,
  type Trial,
  thirdBehaviourOf,
  VICTIM,
} from '../../../../model/trial.ts';
import { hasFault } from '../../../../run/planning/story-steps.ts';
import type { Rule } from './rule.ts';

export const suitableForLock: Rule = (candidate) =>
  lockHasFeatures(candidate) ??
  trialsHaveContenders(candidate) ??
  trialsCanBeDirected(candidate) ??
  hasHolderToDisturb(candidate);

const trialsOf = ({ steps }: Story): Trial[] =>
  steps.flatMap((step) => ('trial' in step ? [step.trial] : []));

/** The lock, and the work of `--work`, must support the story's thresholds, checks and faults. */
const lockHasFeatures: Rule = ({ story, lock, holdTime }) => {
  const [threshold] = story.thresholds ?? [];
  if (holdTime !== undefined && threshold !== undefined) {
    return {
      why: `has the threshold "${threshold}", and work of ${duration(holdTime)} would miss it`,
      hint: 'Leave out --work, or this scenario.',
    };
  }
  if (story.workload.fenced && !lock.fenced) {
    const fencedLocks = SOUND_LOCKS.filter((builtIn) => builtIn.fenced).map(({ name }) => name);
    return {
      why: `checks fencing tokens, and the lock ${lock.name} gives no fencing token`,
      hint: lock.customLock
        ? "A program prints it as `enter KEY fencing=12`, and a module's `tell` returns it."
        : `Locks that do: ${fencedLocks.join(', ')}.`,
    };
  }
  if (hasFault(story, 'terminates') && lock.customLock?.source.kind !== 'program') {
    return {
      why: 'sends SIGTERM to a program, and this lock has no process of its own',
      hint: 'Test the program that uses it.',
      inShort: 'needs a program, and this lock is a module',
    };
  }
  if (hasFault(story, 'failsWork') && !lock.customLock?.traits.service?.callsWork) {
    return {
      why: 'needs work that the test can make fail',
      hint: 'Test an application whose work calls $WORK_URL/KEY.',
      inShort: 'needs work that calls $WORK_URL/KEY',
    };
  }
  return undefined;
};

/**
 * The story must have every contender that its trials direct. This catches mistakes in scenario
 * files.
 */
const trialsHaveContenders: Rule = ({ story }) => {
  const trials = trialsOf(story);
  if (trials.length > 0 && story.workload.contenders < 2) {
    return { why: 'has a trial, which needs two contenders' };
  }
  if (trials.some(needsSibling) && !askerNames(story.workload).includes(SIBLING)) {
    return { why: `has a trial with ${SIBLING}`, hint: `Give ${VICTIM} a role with askers: 2.` };
  }
  const missingAsker = trials
    .flatMap(castOf)
    .find((name) => !askerNames(story.workload).includes(name));
  if (missingAsker !== undefined) {
    return { why: `has a trial with ${missingAsker}`, hint: 'Give its workload more contenders.' };
  }
  if (trials.map(castOf).some((cast) => new Set(cast).size < cast.length)) {
    return {
      why: 'has a trial in which one contender has two parts',
      hint: 'Change its `victim` or its `against`.',
    };
  }
  // Some trials need a setting in the third contender's behaviour, for example that it is a reader.
  const behaviour = trials
    .flatMap((trial) => thirdBehaviourOf(trial) ?? [])
    .find(({ field }) => !story.workload.roles?.[THIRD]?.[field]);
  if (behaviour) {
    return {
      why: `has a trial with ${behaviour.purpose}`,
      hint: `Give ${THIRD} a role with ${behaviour.field}: true.`,
    };
  }
  return undefined;
};

/** The test must be able to bring the lock into the phase of each trial. */
const trialsCanBeDirected: Rule = ({ story, lock }) => {
  const steering = steeringOf(lock.customLock?.traits);
  const takesOrders = steering === 'orders';
  const canPlay = ({ phase, probe }: Trial): boolean => {
    // `working` means any time during a program's own work, and a lock that takes orders has none.
    if (takesOrders) return phase !== 'working';
    // Most probes are fixed sequences of acquires and releases, and so need orders. For a takeover
    // it is enough that the test can detain a holder.
    if (probe) return probe === 'takeover' && phase === 'working' && steering === 'work-address';
    // The test can bring some applications to acquire, wait, hold or release, but never into
    // `starting`.
    return phase === 'working' || (phase !== 'starting' && canChoosePhase(lock.customLock?.traits));
  };
  if (!trialsOf(story).every(canPlay)) {
    return {
      why: takesOrders
        ? 'has a trial in the phase `working`, which is for programs with work of their own'
        : 'must decide when each instance asks for the lock, and this program decides that itself',
    };
  }
  return undefined;
};

const hasHolderToDisturb: Rule = ({ story, lock }) => {
  const isOptimistic = lock.stores === 'compare';
  if (isOptimistic && story.steps.length > 0) {
    return {
      why: `needs a holder to disturb, and ${lock.name} is an optimistic lock without holders`,
      hint: 'Choose a scenario without steps, such as lost-update.',
    };
  }
  return undefined;
};

/** Only a custom lock can have several askers, or cancel an operation. */
export const supportedByAskers: Rule = ({ story, lock }) => {
  const { askers = 1, cancels } = lock.customLock?.traits ?? {};
  const neededAskers = Math.max(
    1,
    ...Object.values(story.workload.roles ?? {}).map((behaviour) => behaviour.askers ?? 1),
  );
  if (neededAskers > askers) {
    return {
      why: `needs ${neededAskers} askers in one process, and the lock ${lock.name} has ${askers}`,
      hint: 'Use a module, or a program whose threads print `try KEY as=1`, `try KEY as=2`, …',
    };
  }
  if (!cancels && faultsOf(story).some(({ kind }) => effectsOf(kind).cancels)) {
    return {
      why: `cancels an acquire or a release, which the lock ${lock.name} does not support`,
      hint: 'Use a module whose functions take a signal, or a program that prints `try KEY cancellable`.',
    };
  }
  return undefined;
};
