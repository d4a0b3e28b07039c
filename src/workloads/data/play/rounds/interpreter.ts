/**
 * Plays the script of one trial, step by step. It knows no kind of trial, and only keeps track of
 * the calls that have begun and the query that is held back. A `Round` does the real work on the
 * servers and instances.
 */

import type { FaultSpec } from '../../../../model/fault-kinds.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import { WEB_INSTANCES } from '../../../../model/workers.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';
import type { Round } from './round.ts';
import type { FailoverStep, Hold, InstanceName, RoundStep, Script, ScriptStep } from './steps.ts';

export interface FailoverActions {
  has(step: ScriptStep): step is FailoverStep;
  /** @returns false if the query to hold back did not come */
  play(step: FailoverStep): Promise<boolean>;
}

/** The steps that do not depend on which instance is held. */
const act = (
  step: Exclude<RoundStep, { do: 'start' | 'inject' | 'await-reply' }>,
  round: Round,
): Promise<unknown> => {
  switch (step.do) {
    case 'start-together':
      return round.startTogether(step.calls, step.turns);
    case 'await':
      return round.awaitLatest();
    case 'retry':
      return round.retryLatest(step.for);
    case 'repair':
      return round.repairWithLatest(step.for);
    case 'await-job':
      return round.awaitJob(step.for, step.isNeeded);
    case 'wait':
      return round.wait(step.for);
    case 'heal':
      return round.heal(step.name);
    case 'hold-rival':
      return round.holdRival(step.at);
    case 'release-rival':
      return round.releaseRival();
    case 'evict':
      return round.evict(step.family);
    case 'check':
      return round.check(step.after);
    default:
      return round[step.do]();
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

const awaitReplyOrEndRound = async (round: Round): Promise<boolean> => {
  if (await round.awaitReply()) return true;
  await round.release();
  await round.finish();
  return false;
};

/** @returns false if the query to hold back or a reply did not come, which ends the script there */
export const playScript = async (
  script: Script,
  round: Round,
  failover?: FailoverActions,
): Promise<boolean> => {
  let held: string = VICTIM;
  // Faults hit the held instance, but a call can only go to web, even if a worker is held.
  let heldWeb: string = VICTIM;
  const startHeld = async (call: PlannedCall, hold: Hold): Promise<boolean> => {
    const sender = await round.startHeld(call, hold);
    if (sender === undefined) return false;
    held = sender;
    heldWeb = WEB_INSTANCES.includes(sender) ? sender : call.instance;
    return true;
  };
  const play = async (step: RoundStep): Promise<boolean> => {
    if (step.do === 'await-reply') return awaitReplyOrEndRound(round);
    if (step.do === 'inject') await round.inject(step.name, aimedAt(held, step.fault));
    else if (step.do !== 'start') await act(step, round);
    else if (step.hold) return startHeld(callOf(step, heldWeb), step.hold);
    else await round.start(callOf(step, heldWeb));
    return true;
  };
  for (const step of script) {
    if (!(await (failover?.has(step) ? failover.play(step) : play(step as RoundStep))))
      return false;
  }
  return true;
};
