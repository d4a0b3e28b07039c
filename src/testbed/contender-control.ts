/** What faults may do to contenders. contenders.ts implements this. */

import type { ClientTraffic } from '../model/client-traffic.ts';
import type { ReportedTraits } from '../model/custom-lock.ts';
import type { Cancellable, GateName } from '../model/stored/contender-lines.ts';
import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';

import type { FirstProcess } from './first-process.ts';

export type GateState = 'open' | 'closed';

/**
 * The state of a contender that runs in the supervisor. Such a contender is no process itself, and
 * may start its program several times.
 */
export interface Supervision {
  /** The supervisor has confirmed a stop. It starts no program until the contender is resumed. */
  readonly isSuspended: boolean;
  /**
   * It is normal for this contender to have no process: its program has not been started yet, or
   * is a command that ends after each job and is started again.
   */
  readonly mayAwaitStart: boolean;
}

export interface ContenderControl {
  /** Names of live contenders, stopped ones included. */
  readonly alive: readonly string[];
  /** The askers of these contenders, such as `c1`, `c1/2` and `c2`. Each has its own gates. */
  readonly askers: readonly string[];
  /**
   * Opens or closes a gate. Resolves when the contender has confirmed that, or at once if it is
   * stopped. A closed `exit` gate opens by itself after `atMost`.
   */
  gate(asker: string, gate: GateName, state: GateState, atMost?: Millis): Promise<void>;
  /**
   * Asks an asker to cancel its pending acquire or release; with `operation`, only that one. While
   * the asker holds the lock, `release` cancels the coming release before that has sent anything.
   * The history gets a `cancel` line when the lock hears of it.
   * @returns false if there was nothing to cancel, or the lock does not support cancelling
   */
  cancel(asker: string, operation?: Cancellable): Promise<boolean>;
  /** Opens all gates of all contenders, and lifts the limits on attempts. */
  recover(): void;
  /**
   * The states of all its processes, one letter each as in proc(5). `T` means stopped. The list is
   * empty if the contender has ended, or if its program is not running at the moment.
   */
  states(contender: string): readonly string[];
  /** Undefined if the contender has ended, or has a process of its own and so no supervisor. */
  supervisionOf?(contender: string): Supervision | undefined;
  /**
   * Counts its traffic to the servers, and to the work address. It is defined only for programs.
   * Traffic after a stop or a kill shows that the signal has missed the program.
   */
  readonly trafficOf?: ((contender: string) => Promise<ClientTraffic>) | undefined;
  /** The process that the user's command or image has started. Undefined if none runs. */
  firstProcessOf?(contender: string): Promise<FirstProcess | undefined>;
  /** Sends SIGSTOP to all processes of the contender. */
  stop(contender: string): void;
  /** Sends SIGCONT to all processes of the contender. */
  resume(contender: string): void;
  /**
   * Writes a `kill` event into the run's history, kills all its processes, and resolves when the
   * history has its `death` event.
   * @throws BypassError if its program lives on
   */
  kill(contender: string, reason: string): Promise<void>;
  /**
   * Starts the contender again, and resolves when it has connected. If
   * another fault keeps it from its servers, this resolves after a while, and the contender keeps
   * trying.
   */
  restart(contender: string): Promise<void>;
  /** Blocks its event loop for `duration`, from the moment at which the message arrives. */
  block(contender: string, duration: Millis): void;
  /**
   * Asks the user's lock what it supports, such as renewal. This is absent for the instances of a
   * service.
   */
  traits?(contender: string): Promise<ReportedTraits>;
  /**
   * Lets the forwarders and relays that lead to these addresses of the proxy vanish, or return.
   * @throws Error if one of them cannot drop its packets
   */
  setVanished(addresses: readonly Address[], hasVanished: boolean): Promise<void>;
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
