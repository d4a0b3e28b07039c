/** Where a contender runs: in a process of its own, or in the supervisor of its run. */
import type { Assignment, FromContender, RunMessage, Signal } from './contender/protocol.ts';

export interface ContenderHost {
  /** The process group of its program. The leader is a process of ours. */
  readonly group: number | undefined;
  /** The id of the Node.js process. */
  readonly pid: number | undefined;
  /** It reads no message until it is continued. */
  readonly isStopped: boolean;
  /** Of the contender and of all its processes, one letter each as in proc(5). */
  states(): readonly string[];
  send(message: Assignment | RunMessage): void;
  /** Reaches the contender, and all that it has started. */
  signal(signal: Signal): void;
}

export interface HostListener {
  onMessage(message: FromContender): void;
  /** It has ended, but its last messages may still come. */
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
  /** The file by which its wall clock is stepped, if a fault does that. */
  readonly controls: string | undefined;
}
