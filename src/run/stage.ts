/**
 * The hooks through which the nemesis controls the workload during one run.
 *
 * A story has steps such as "when c1 gets the lock, detain it and kill the primary". By default,
 * the nemesis does that by sending orders to the contenders. A user's application takes no orders,
 * so it needs other means. A field that a stage leaves out keeps the default.
 */

import type { FailWork } from '../faults/fault.ts';
import type { HistoryEvent } from '../model/event.ts';
import type { ControlResult, LoadLine } from '../model/stored/recovery-lines.ts';
import type { Millis } from '../model/time.ts';
import type { ContenderControl } from '../testbed/contender-control.ts';
import type { Watch } from '../testbed/watch.ts';
import type { Detainer } from './nemesis/detention.ts';
import type { TrialRunner, TrialsOptions } from './nemesis/trial-runner.ts';

export interface Stage {
  /** The lock key that the scenario's steps watch and aim their faults at. */
  readonly key?: string;
  readonly contenders?: ContenderControl;
  /** The events among which a step waits for its trigger. */
  readonly watch?: Watch;
  readonly detainer?: Detainer;
  /**
   * Keeps the holder of this `enter` line at work for the given time. Unlike a detention, that does
   * not make it the holder that the scenario tests.
   */
  prolong?(enter: HistoryEvent, time: Millis): void;
  /** Makes a holder's work fail, for the fault `fail-work`. */
  readonly failWork?: FailWork;
  /** Needed only if the story has a trial. */
  readonly trialsOf?: (options: TrialsOptions) => TrialRunner;
  /**
   * Says whether an instance is to get work during the roll call. By default that opens or closes
   * its acquire gate.
   */
  askToWork?(instance: string, isAsked: boolean): void;
  /**
   * Why the instances cannot be made to work again after the faults, such as "its work is done only
   * once". The run then does not wait for each of them.
   */
  readonly whyNoRollCall?: string | undefined;
  /** Kills an instance for the roll call, at a moment at which that loses no work. */
  whileAtRest?(kill: () => Promise<void>): Promise<void>;
  /**
   * Waits while two leaders work side by side, which a kill by the roll call would hide.
   * @returns false if the former one has not stepped down in time
   */
  awaitOneLeader?(): Promise<boolean>;
  /**
   * Sends the same requests in a run without a fault, to see whether they end in this refusal too.
   * @param streak how often in a row it has come here
   * @returns undefined if that has given no answer
   */
  readonly tryWithoutFault?:
    | ((first: LoadLine, streak: number) => Promise<ControlResult | undefined>)
    | undefined;
  /** The user's health checks. `run` writes their results into the history. */
  readonly health?: {
    has(instance: string): boolean;
    run(instances: readonly string[]): Promise<void>;
  };
  /** Resolves when each request that is open now has ended, or has been given up. */
  awaitReplies?(): Promise<void>;
  /** Called after the roll call of a run of `recovery`, before the faults are healed. */
  afterRollCall?(): Promise<void>;
  /** Gets ready for a further failover of a chain. Without this, a run plays only one. */
  beginLap?(): Promise<void>;
  /**
   * Keeps the work coming while `cure` gets the stuck instances of a chain going, and then waits for
   * the work that has piled up.
   * @param isNeedless ends that wait
   * @returns whether the cure has worked, and the data of a further lap can be judged
   */
  whileCuring?(cure: () => Promise<boolean>, isNeedless: () => boolean): Promise<boolean>;
  /** Called when the contenders have been told to begin, before the first step. */
  go?(): Promise<void>;
  /**
   * Waits for work that the faults have delayed. Called at the end, after the run has waited for
   * the lock to be granted again.
   */
  settle?(): Promise<void>;
}
