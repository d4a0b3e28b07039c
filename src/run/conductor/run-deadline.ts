/**
 * Computes the overall deadline of a run, which ends it if anything hangs. Every wait in the run's
 * steps has its own limit, so the deadline is the sum of those, plus time to start and to stop.
 */

import { serviceOptionsOf, setupLimitOf } from '../../model/custom-lock.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { duration } from '../../model/phrases.ts';
import type { Trigger } from '../../model/scenario.ts';
import { DEFAULT_LIMIT, inMillis, type Step, type Story } from '../../model/scenario.ts';
import { startLimitOf } from '../../model/service.ts';
import { LONGEST_TIMER, type Millis } from '../../model/time.ts';
import { LONGEST_AWAITED_SESSION, OVERTIME } from '../../model/tolerances.ts';
import type { Trial } from '../../model/trial.ts';
import type { Workload } from '../workload.ts';

/**
 * The time for a run's start, its final healing and its stop together. Each of the three also has a
 * shorter limit of its own.
 */
const START_AND_STOP_LIMIT: Millis = 120_000;

/**
 * The time for one trial. Its waits have limits that add up to more, but only one can run out,
 * because that ends the steps.
 */
const TRIAL_LIMIT: Millis = 90_000;
/** How many leases a trial may wait for, in addition to its limit. */
const TRIAL_LEASES = 20;
/** A trial that probes the lock's behaviour repeats its experiment up to this often. */
const PROBE_ROUNDS = 4;

/** The longest deliberate delay of a trigger. */
const delayOf = (when: Trigger, ttl: Millis): Millis => {
  if (when.on === 'time') return when.at;
  if (when.on === 'session')
    return Math.max(LONGEST_AWAITED_SESSION + when.plus, when.atLeast ?? 0);
  if (when.on === 'chance') return when.between[1];
  return when.on === 'previous' ? inMillis(when.plus ?? 0, ttl) : 0;
};

const longestTrial = ({ lasts, probe }: Trial, ttl: Millis): Millis => {
  // A fault's length may also be a word, such as `moment`. `TRIAL_LIMIT` and `TRIAL_LEASES` leave
  // time for those.
  const faultTime = typeof lasts === 'number' ? lasts : 0;
  const timePerRound = TRIAL_LIMIT + TRIAL_LEASES * ttl + faultTime;
  return probe ? PROBE_ROUNDS * timePerRound : timePerRound;
};

/** The wait for the trigger and the proof of the fault may each take the step's limit. */
const longestStep = (step: Step, ttl: Millis): Millis => {
  const { when, limit = DEFAULT_LIMIT, atLatest: triggerLimit = limit } = step;
  const faultTime = 'inject' in step && step.for !== undefined ? inMillis(step.for, ttl) : 0;
  const trialTime = 'trial' in step ? longestTrial(step.trial, ttl) : 0;
  return triggerLimit + limit + delayOf(when, ttl) + faultTime + trialTime;
};

/**
 * Both limits count twice. The setup runs again when a fault has erased the servers' data, and a
 * start is awaited first until the service listens, and then until it works.
 */
const timeForUsersCode = ({ program }: Pick<Workload, 'program'>): Millis => {
  if (!program) return 0;
  const { source } = program;
  const isService = source.kind === 'program' && source.service !== undefined;
  return 2 * (setupLimitOf(source) + (isService ? startLimitOf(serviceOptionsOf(source)) : 0));
};

/**
 * After the steps, the run waits up to `recovery.within` for the lock to work again. It may also
 * wait for the session of a dead holder, which can last twice its `ttl`.
 */
export const deadlineOf = (
  { steps, recovery, workload: { ttl, contenders } }: Story,
  workload: Pick<Workload, 'timeLimitOf' | 'program'> = {},
): Millis => {
  const limitOf = (step: Step): Millis => {
    const limitFromWorkload = 'trial' in step ? workload.timeLimitOf?.(step.trial) : undefined;
    return limitFromWorkload ?? longestStep(step, ttl);
  };
  const timeOfSteps = steps.reduce((sum, step) => sum + limitOf(step), 0);
  const timeToRecover = Math.max(recovery.within, recovery.limit ?? 0) + 2 * ttl;
  // The user's own lock also gets overtime, and a roll call with an experiment on each instance.
  const timeForLateWork = workload.program ? (contenders + 3) * (timeToRecover + 2 * OVERTIME) : 0;
  return (
    START_AND_STOP_LIMIT +
    timeForUsersCode(workload) +
    timeOfSteps +
    timeToRecover +
    timeForLateWork
  );
};

/** Gives a signal that aborts with `signal`, or with an InfrastructureError after `limit`. */
export const withDeadline = (
  limit: Millis,
  signal: AbortSignal,
): { readonly signal: AbortSignal } & Disposable => {
  const deadline = new AbortController();
  const timer = setTimeout(
    () => deadline.abort(new InfrastructureError(`the run did not end within ${duration(limit)}`)),
    Math.min(limit, LONGEST_TIMER),
  );
  return {
    signal: AbortSignal.any([signal, deadline.signal]),
    [Symbol.dispose]: () => clearTimeout(timer),
  };
};
