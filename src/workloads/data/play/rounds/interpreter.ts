/**
 * Plays the script of one trial, step by step. It knows no kind of trial, and only keeps track of
 * the calls that have begun and the query that is held back. `Actions` does the real work on the
 * servers and instances.
 */

import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Millis } from '../../../../model/time.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';
import type { FailoverStep, Hold, InstanceName, RoundStep, Script, ScriptStep } from './steps.ts';

/** `RoundStep` says what each of these does. */
export interface Actions {
  /** Begins a call, which becomes the latest one. */
  start(call: PlannedCall): Promise<void>;
  startTogether(calls: readonly PlannedCall[], turns?: readonly number[]): Promise<void>;
  /**
   * Begins a call, and waits until one of its queries is held back.
   * @returns the instance that has sent it, or undefined if the call ended without it
   */
  startHeld(call: PlannedCall, hold: Hold): Promise<string | undefined>;
  awaitLatest(): Promise<void>;
  /** @returns false if the latest call has got no reply in its usual time */
  awaitReply(): Promise<boolean>;
  retryLatest(patience: Millis): Promise<void>;
  repairWithLatest(limit: Millis): Promise<void>;
  insist(): Promise<void>;
  awaitJob(limit: Millis, isNeeded: boolean): Promise<void>;
  wait(time: Millis): Promise<void>;
  inject(name: string, fault: FaultSpec): Promise<void>;
  heal(name: string): Promise<void>;
  disconnect(): Promise<void>;
  drop(): Promise<void>;
  release(): Promise<void>;
  holdRival(at: CallQuery): Promise<void>;
  releaseRival(): Promise<void>;
  finish(): Promise<void>;
  evict(family: string): Promise<void>;
  observe(): Promise<unknown>;
  check(after: 'trial' | 'control'): Promise<void>;
}

export interface FailoverActions {
  has(step: ScriptStep): step is FailoverStep;
  /** @returns false if the query to hold back did not come */
  play(step: FailoverStep): Promise<boolean>;
}

/** The steps that do not depend on which instance is held. */
const act = (
  step: Exclude<RoundStep, { do: 'start' | 'inject' | 'await-reply' }>,
  actions: Actions,
): Promise<unknown> => {
  switch (step.do) {
    case 'start-together':
      return actions.startTogether(step.calls, step.turns);
    case 'await':
      return actions.awaitLatest();
    case 'retry':
      return actions.retryLatest(step.for);
    case 'repair':
      return actions.repairWithLatest(step.for);
    case 'await-job':
      return actions.awaitJob(step.for, step.isNeeded);
    case 'wait':
      return actions.wait(step.for);
    case 'heal':
      return actions.heal(step.name);
    case 'hold-rival':
      return actions.holdRival(step.at);
    case 'release-rival':
      return actions.releaseRival();
    case 'evict':
      return actions.evict(step.family);
    case 'check':
      return actions.check(step.after);
    default:
      return actions[step.do]();
  }
};

const instanceOf = (name: InstanceName, held: string): string => {
  if (name === 'held') return held;
  if (name !== 'other') return name;
  return held === VICTIM ? RIVAL : VICTIM;
};

const callOf = ({ on, side }: Extract<ScriptStep, { do: 'start' }>, held: string): PlannedCall => ({
  instance: instanceOf(on, held),
  side,
});

/**
 * The calls that a script makes, without its retries. This assumes that the held query comes from
 * the instance that has got the call.
 */
export const plannedCallsOf = (script: Script): PlannedCall[] => {
  const starts = script.filter((step) => step.do === 'start');
  const held = starts.find(({ hold }) => hold)?.on ?? VICTIM;
  return script.flatMap((step): PlannedCall | readonly PlannedCall[] => {
    if (step.do === 'start-together') return step.calls;
    if (step.do === 'follow-up') return { side: 1, instance: RIVAL };
    return step.do === 'start' ? callOf(step, held) : [];
  });
};

const aimedAt = (instance: string, fault: FaultSpec): FaultSpec =>
  'contender' in fault ? { ...fault, contender: instance } : fault;

const awaitReplyOrEndRound = async (actions: Actions): Promise<boolean> => {
  if (await actions.awaitReply()) return true;
  await actions.release();
  await actions.finish();
  return false;
};

/** @returns false if the query to hold back or a reply did not come, which ends the script there */
export const playScript = async (
  script: Script,
  actions: Actions,
  failover?: FailoverActions,
): Promise<boolean> => {
  let held: string = VICTIM;
  // Faults hit the held instance, but a call can only go to web, even if a worker is held.
  let heldWeb: string = VICTIM;
  const startHeld = async (call: PlannedCall, hold: Hold): Promise<boolean> => {
    const sender = await actions.startHeld(call, hold);
    if (sender === undefined) return false;
    held = sender;
    heldWeb = WEB_INSTANCES.includes(sender) ? sender : call.instance;
    return true;
  };
  const play = async (step: RoundStep): Promise<boolean> => {
    if (step.do === 'await-reply') return awaitReplyOrEndRound(actions);
    if (step.do === 'inject') await actions.inject(step.name, aimedAt(held, step.fault));
    else if (step.do !== 'start') await act(step, actions);
    else if (step.hold) return startHeld(callOf(step, heldWeb), step.hold);
    else await actions.start(callOf(step, heldWeb));
    return true;
  };
  for (const step of script) {
    if (!(await (failover?.has(step) ? failover.play(step) : play(step as RoundStep))))
      return false;
  }
  return true;
};
