/**
 * Hosts a contender in a Node.js process of its own. That is needed when the lock runs inside the
 * contender, as a built-in lock or a JavaScript module does, because a pause or a kill must hit
 * that lock and no other.
 *
 * A module may start further processes, so signals go to its whole process family. Its guard is a
 * member of that family, but not of its process group.
 */

import type { ChildProcess } from 'node:child_process';
import { endFamily, signalAll, statesOf, stopFamily } from '../servers/runtime/process-family.ts';
import { processTable } from '../servers/runtime/process-table.ts';
import type { Assignment, FromContender, RunMessage, Signal } from './contender/protocol.ts';
import type { ContenderHost, HostListener } from './contender-host.ts';
import { markOf, type NodeProcesses, type NodeStart } from './node-processes.ts';

export class OwnProcess implements ContenderHost {
  readonly #child: ChildProcess;
  /** The contender runs a module of the user, which may start processes outside its group. */
  #hasFamily: boolean;
  /** Under a guard, this is the guard's id until the contender has reported its own. */
  #pid: number | undefined;
  #isKilled = false;
  #stoppedStrays: readonly number[] = [];

  constructor(start: NodeStart, processes: NodeProcesses, listener: HostListener) {
    const child = processes.take(start);
    this.#child = child;
    this.#pid = child.pid;
    this.#hasFamily = start.guard !== undefined;
    child.on('message', (message: FromContender) => {
      if (message.type === 'process') this.#pid = message.pid;
      // `idle` means that the contender has finished, and offers its process for another run. If we
      // have killed it meanwhile, the process is not reused, and its `exit` event follows.
      if (message.type !== 'idle' || this.#isKilled) return listener.onMessage(message);
      this.signal('SIGCONT'); // a fault may have stopped it after its last message
      processes.giveBack(child);
      // The contender has ended, but its process has not, so there is no exit code and no signal.
      listener.onExit();
      listener.onClose(null, null);
    });
    child.once('exit', () => {
      listener.onExit();
      // Our own kill has already reached the whole family.
      if (this.#hasFamily && !this.#isKilled) endFamily({ mark: markOf(child) });
    });
    // Its `exit` may come before its last message: `close` comes when the channel has been read to
    // its end as well.
    child.once('close', listener.onClose);
    child.once('error', listener.onError);
  }

  get pid(): number | undefined {
    return this.#pid;
  }

  get group(): number | undefined {
    return this.#pid;
  }

  get isStopped(): boolean {
    return this.pid !== undefined && processTable.stateOf(this.pid) === 'T'; // as in proc(5)
  }

  states(): readonly string[] {
    return statesOf(this.group, this.#stoppedStrays);
  }

  send(message: Assignment | RunMessage): void {
    if (message.type === 'assignment') this.#hasFamily = message.customLock !== undefined;
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  signal(signal: Signal): void {
    const { group } = this;
    if (group === undefined) return;
    if (signal === 'SIGKILL') this.#isKilled = true;
    // `stopFamily` stops each stray that it finds, so that none can fork meanwhile. Its result has
    // the group as a negative id. SIGCONT needs no search: it goes to the strays that were stopped.
    const searchesForStrays = this.#hasFamily && signal !== 'SIGCONT';
    const strays = searchesForStrays
      ? stopFamily({ mark: markOf(this.#child), group }).filter((pid) => pid > 0)
      : this.#stoppedStrays;
    signalAll([-group, ...strays], signal);
    this.#stoppedStrays = signal === 'SIGSTOP' ? strays : [];
  }
}
