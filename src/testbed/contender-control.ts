/** What faults and the nemesis may do to contenders. */

import type { ClientTraffic } from '../model/client-traffic.ts';
import type { ReportedTraits } from '../model/custom-lock.ts';
import type { Cancellable, GateName } from '../model/event.ts';
import type { Millis } from '../model/time.ts';

export type GateState = 'open' | 'closed';

export interface ContenderControl {
  /** Names of live contenders, stopped ones included. */
  readonly alive: readonly string[];
  /** The askers of these contenders, such as `c1`, `c1/2` and `c2`. Each has its own gates. */
  readonly askers: readonly string[];
  /**
   * Resolves when the contender has confirmed; at once if it is stopped. A closed `exit` gate opens
   * by itself after `atMost`.
   */
  gate(asker: string, gate: GateName, state: GateState, atMost?: Millis): Promise<void>;
  /**
   * Asks an asker to cancel its pending acquire or release; with `operation`, only that one. During
   * a hold, `release` cancels the coming release before it has sent anything. The history gets a
   * `cancel` line when the lock hears of it.
   * @returns false if there was nothing to cancel, or the lock lacks the trait `cancels`
   */
  cancel(asker: string, operation?: Cancellable): Promise<boolean>;
  /** Opens all gates of all contenders, and lifts the limits on attempts. */
  recover(): void;
  /**
   * The states of all processes of its group, one letter each as in proc(5). Empty when it has
   * ended.
   */
  states(contender: string): readonly string[];
  /**
   * Its traffic to the tap and the work address. Only for a program, which may run outside the
   * group.
   */
  readonly trafficOf?: ((contender: string) => Promise<ClientTraffic>) | undefined;
  /** The id of the process that the user's command has started. Undefined if none runs. */
  programOf?(contender: string): Promise<number | undefined>;
  /** SIGSTOP to the whole group. */
  stop(contender: string): void;
  /** SIGCONT to the whole group. */
  resume(contender: string): void;
  /**
   * Writes the `kill` event, kills the whole group, and resolves when the history has its `death`.
   * @throws BypassError if its program lives on
   */
  kill(contender: string, reason: string): Promise<void>;
  /**
   * Starts its next incarnation, and resolves when that has connected. If another fault keeps it
   * from its servers, resolves after a while; the contender then keeps trying.
   */
  restart(contender: string): Promise<void>;
  /** Blocks its event loop for so long, from the moment the request arrives. */
  block(contender: string, duration: Millis): void;
  /** What its driver reports about a custom lock. Absent for the copies of a service. */
  traits?(contender: string): Promise<ReportedTraits>;
  /** Reads its wall clock. */
  wall(contender: string): Promise<Millis>;
  /**
   * Sets how far its wall clock is ahead of the host's. Only in a run that was planned with
   * `contenderClocks`.
   */
  setClock(contender: string, by: Millis): void;
  /** @throws UsageError if its program would not follow that clock */
  checkClock(contender: string): Promise<void>;
}
