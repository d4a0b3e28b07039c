/**
 * The IPC messages between the conductor and its child processes, each of which is a contender or a
 * supervisor. Events are not sent: each process appends them to the history file itself.
 */

import type { CustomLockAssignment, ReportedTraits } from '../../model/custom-lock.ts';
import type { LockSpeed } from '../../model/lock.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import type { Cancellable, GateName } from '../../model/stored/contender-lines.ts';
import type { Millis, Origin } from '../../model/time.ts';
import type { Address, LockServers } from '../../model/topology.ts';
import type { Refusal } from '../../servers/refusing-forwarder.ts';
import type { ContainerOrder } from '../drivers/program-container.ts';
import type { ProgramEnd } from '../drivers/program-process.ts';

export interface Assignment {
  readonly type: 'assignment';
  readonly name: string;
  readonly incarnation: number;
  /** The path of the history file. */
  readonly history: string;
  /** The zero of the clock that all processes of the run share. */
  readonly origin: Origin;
  readonly seed: string;
  /** The name of the lock under test. */
  readonly lock: string;
  readonly lockOptions: Readonly<Record<string, string>>;
  /** The name of what the lock protects, such as `orders`. */
  readonly resource: string;
  /** The key that locks this resource. */
  readonly key: string;
  readonly workload: ContenderSettings;
  /** The askers whose acquire gates are closed at the start. */
  readonly waiting: readonly string[];
  readonly servers: LockServers;
  readonly ledger: Address;
  /** How to run the user's lock. Undefined for a built-in lock. */
  readonly customLock?: CustomLockAssignment;
  /** Whether the process may stay for another run. */
  readonly mayStay?: boolean;
}

/** Makes a contender's process or a supervisor write its output into this file from now on. */
export interface LogOrder {
  readonly type: 'log';
  readonly file: string;
}

/** Messages to a contender, whether it has its own process or runs in a supervisor. */
export type RunMessage =
  /** The workload starts. */
  | { readonly type: 'go' }
  /**
   * Closes or opens a gate; answered by `gate-set` with the same id. A closed `exit` gate opens by
   * itself after `atMost`.
   */
  | {
      readonly type: 'gate';
      readonly id: number;
      readonly asker: string;
      readonly gate: GateName;
      readonly closed: boolean;
      readonly atMost?: Millis;
    }
  /** Cancels an asker's operation; answered by `cancelled` with the same id. */
  | {
      readonly type: 'cancel';
      readonly id: number;
      readonly asker: string;
      readonly operation?: Cancellable;
    }
  /** Begins the recovery: opens all gates, and removes the limit on attempts. */
  | { readonly type: 'recover' }
  /** Says which forwarders must refuse connections. */
  | { readonly type: 'refusals'; readonly refusals: readonly Refusal[] }
  /** Names the proxy's addresses that drop all packets; answered by `followed` with the same id. */
  | { readonly type: 'vanished'; readonly id: number; readonly addresses: readonly Address[] }
  /** Blocks the event loop for so long. */
  | { readonly type: 'block'; readonly for: Millis }
  /** Reads the wall clock; answered by `wall` with the same id. */
  | { readonly type: 'wall'; readonly id: number }
  /**
   * Asks what the user's lock reports about its abilities. Answered by `traits` with the same
   * id.
   */
  | { readonly type: 'traits'; readonly id: number }
  /**
   * Checks whether the program is still in the critical section. Answered by `looked` with the same
   * id, when the history has the result.
   */
  | { readonly type: 'look'; readonly id: number }
  /** Asks for the process id of its program; answered by `program` with the same id. */
  | { readonly type: 'program'; readonly id: number }
  /** Takes and releases the lock for so long, before `go`; answered by `timed` with the same id. */
  | { readonly type: 'time'; readonly id: number; readonly for: Millis }
  /** Finishes its critical section, if it is in one, and then ends. */
  | { readonly type: 'stop' };

export type ToContender =
  | Assignment
  | LogOrder
  | RunMessage
  /** Reads which servers a module needs; answered by `described`. */
  | { readonly type: 'describe'; readonly file: string };

export type FromContender =
  /** Connected, and waiting for `go`. */
  | { readonly type: 'ready' }
  /** The id of a module's process, which the conductor does not know if a guard has started it. */
  | { readonly type: 'process'; readonly pid: number }
  /** An event has been written. */
  | { readonly type: 'wrote' }
  | { readonly type: 'gate-set'; readonly id: number }
  | { readonly type: 'wall'; readonly id: number; readonly wall: Millis }
  | { readonly type: 'traits'; readonly id: number; readonly traits: ReportedTraits }
  /** `found`: there was something to cancel. */
  | { readonly type: 'cancelled'; readonly id: number; readonly found: boolean }
  | { readonly type: 'program'; readonly id: number; readonly pid: number | undefined }
  /** `failure`: why one of its forwarders cannot drop packets. */
  | { readonly type: 'followed'; readonly id: number; readonly failure: string | undefined }
  | { readonly type: 'looked'; readonly id: number }
  /** `speed` is undefined if the lock was never granted, or has failed with `failure`. */
  | {
      readonly type: 'timed';
      readonly id: number;
      readonly speed?: LockSpeed | undefined;
      readonly failure?: string;
    }
  /** `on`: the kinds of servers that the module asks for, such as `etcd`. */
  | { readonly type: 'described'; readonly on?: readonly string[] }
  /** The last event is written. `count`: the number of all events. */
  | { readonly type: 'done'; readonly count: number }
  /** Nothing is left of the run, and another one may follow. */
  | { readonly type: 'idle' }
  /**
   * The user's program has ended by itself. `message`: how, with its last output. `wasAcquiring`:
   * it had asked for the lock, and had not got it.
   */
  | {
      readonly type: 'ended';
      readonly message: string;
      readonly wasAcquiring: boolean;
      readonly lastLines: readonly string[];
      readonly count: number;
    }
  /** The contender has failed; `message` is the reason, in one line. */
  | {
      readonly type: 'failed';
      readonly message: string;
      readonly count: number;
      /** The error is a mistake in the user's module or program. */
      readonly isOfProgram?: boolean;
    };

export type Signal = 'SIGSTOP' | 'SIGCONT' | 'SIGKILL';

/** What a supervisor needs to know of a contender before its assignment. */
export interface Opening {
  /** The file for the output of its program. */
  readonly log: string;
  /** A number that all its processes inherit, by which they can be found. */
  readonly mark: string;
  /** Names the run in the table of processes. */
  readonly label: string;
  /** The file that holds the offset of its wall clock. Undefined if no fault changes that clock. */
  readonly controls: string | undefined;
}

/** A signal is answered by `stopped`, `continued` or `gone`. */
export type ToSupervised =
  | Assignment
  | RunMessage
  | { readonly type: 'signal'; readonly signal: Signal }
  /** The container that it has ordered to start has ended. */
  | { readonly type: 'container-ended'; readonly end: ProgramEnd };

export type FromSupervised =
  | FromContender
  /** Its program has started, in this process group. */
  | { readonly type: 'group'; readonly group: number }
  /** Its instance is a container, on which only the conductor can act. */
  | { readonly type: 'container'; readonly order: ContainerOrder }
  /** `strays`: its processes outside that group. */
  | { readonly type: 'stopped'; readonly strays: readonly number[] }
  | { readonly type: 'continued' }
  /** Its last message. Its program has ended. */
  | { readonly type: 'gone'; readonly code: number | null; readonly signal: NodeJS.Signals | null };

/**
 * `contender` is the number that the conductor has given to one incarnation. `open` adds that
 * contender, and `to` carries a message to it.
 */
export type ToSupervisor =
  | ({ readonly type: 'open'; readonly contender: number } & Opening)
  | { readonly type: 'to'; readonly contender: number; readonly said: ToSupervised };

export interface FromSupervisor {
  readonly contender: number;
  readonly said: FromSupervised;
}
