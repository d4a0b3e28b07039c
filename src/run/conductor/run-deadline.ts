/**
 * The overall deadline of a run: the sum of all limits of its story, plus time to start and stop.
 */
import { LONGEST_SETTLE } from '../../model/data.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { duration } from '../../model/phrases.ts';
import { DEFAULT_LIMIT, inMillis, type Step, type Story } from '../../model/scenario.ts';
import { LONGEST_TIMER, type Millis } from '../../model/time.ts';

/** For starting, healing and stopping. Each has a shorter limit of its own. */
const START_AND_STOP_LIMIT: Millis = 120_000;

/** Each wait of a trial has a limit of its own, and the first that is missed ends the story. */
const TRIAL_LIMIT: Millis = 90_000;
/** It may start copies, make several calls, and wait for the invariants after each. */
const DATA_TRIAL_LIMIT: Millis = 4 * LONGEST_SETTLE;
const TRIAL_LEASES = 20;
const PROBE_ROUNDS = 4;

/** The trigger and the proof may each take the limit, in addition to a fixed delay. */
const longestStep = (step: Step, ttl: Millis): Millis => {
  const { when, limit = DEFAULT_LIMIT } = step;
  const plus = when.on === 'previous' ? inMillis(when.plus ?? 0, ttl) : 0;
  const triggerDelay = when.on === 'time' ? when.at : when.on === 'chance' ? when.between[1] : plus;
  const faultTime = 'inject' in step && step.for !== undefined ? inMillis(step.for, ttl) : 0;
  const trialTime =
    'trial' in step
      ? TRIAL_LIMIT +
        TRIAL_LEASES * ttl +
        (typeof step.trial.lasts === 'number' ? step.trial.lasts : 0)
      : 0;
  if ('trial' in step && step.trial.data) return DATA_TRIAL_LIMIT + (step.trial.data.patience ?? 0);
  return (
    (step.atLatest ?? limit) +
    limit +
    triggerDelay +
    faultTime +
    trialTime * ('trial' in step && step.trial.probe ? PROBE_ROUNDS : 1)
  );
};

/** The recovery may also wait for an orphaned session, which lasts twice its length. */
export const deadlineOf = ({ steps, recovery, workload: { ttl } }: Story): Millis =>
  START_AND_STOP_LIMIT +
  recovery.within +
  2 * ttl +
  steps.reduce((sum, step) => sum + longestStep(step, ttl), 0);

/** Aborts with `signal`, or with an InfrastructureError after `limit`. Ends when disposed of. */
export const withDeadline = (
  limit: Millis,
  signal: AbortSignal,
): { readonly signal: AbortSignal } & Disposable => {
  const late = new AbortController();
  const timer = setTimeout(
    () => late.abort(new InfrastructureError(`the run did not end within ${duration(limit)}`)),
    Math.min(limit, LONGEST_TIMER),
  );
  return {
    signal: AbortSignal.any([signal, late.signal]),
    [Symbol.dispose]: () => clearTimeout(timer),
  };
};
