/**
 * The interface to the process in which a contender runs: either its own (own-process.ts), or the
 * supervisor (supervisor.ts).
 */

import type { InstanceContainer } from '../servers/runtime/application.ts';
import type { Assignment, FromContender, RunMessage, Signal } from './contender/protocol.ts';
import type { Supervision } from './contender-control.ts';

export interface ContenderHost {
  /** The process group of its program. The leader is a process of ours. */
  readonly group: number | undefined;
  /** The container of its program, in place of a process group. */
  readonly container?: InstanceContainer | undefined;
  /** The id of the Node.js process. */
  readonly pid: number | undefined;
  /** The contender is stopped, and reads no message until it is continued. */
  readonly isStopped: boolean;
  /**
   * The states of the contender's processes, one letter each as in proc(5). A supervisor is not
   * among them, so the list is empty while no program runs.
   */
  states(): readonly string[];
  /** Undefined if the contender has a process of its own. */
  readonly supervision?: Supervision;
  send(message: Assignment | RunMessage): void;
  /** Reaches the contender, and all that it has started. */
  signal(signal: Signal): void;
}

export interface HostListener {
  onMessage(message: FromContender): void;
  /** The contender has ended, but its last messages may still come. */
  onExit(): void;
  /** Its last message has been read. */
  onClose(code: number | null, signal: NodeJS.Signals | null): void;
  /** Its process could not be started. */
  onError(cause: Error): void;
}

export interface HostOptions {
  /** The run's name. */
  readonly project: string;
  /** Log file for its output. */
  readonly log: string;
  /** The file that holds the offset of its wall clock. Undefined if no fault changes that clock. */
  readonly controls: string | undefined;
  /** Gives the container of its instance, which exists by the time of its assignment. */
  readonly container?: (() => InstanceContainer | undefined) | undefined;
}
