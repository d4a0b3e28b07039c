/**
 * An *asker* is one thread or job of a contender, a process that competes for the lock. Most
 * contenders have one, which has the contender's name, such as `c1`. A second is called `c1/2`, and
 * shows whether the lock also keeps two threads of one process apart.
 *
 * Each asker writes its own lines into the run's history, and has its own *gates*: the points at
 * which the test can make it wait.
 */

import { HistoryWriter } from '../../history/writer.ts';
import type { Cancellable } from '../../model/event.ts';
import type { Lock } from '../../model/lock.ts';
import type { Clock } from '../../model/time.ts';
import { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';
import { Recorder } from './recorder.ts';
import type { Suspension } from './suspension.ts';

interface AskersRun {
  /** Tells the main process that the history has a new line. */
  readonly reportLines: () => void;
  /** Its `over` resolves when no fault pauses the contender. A wait at a gate ends only then. */
  readonly suspension: Suspension;
}

export class Asker implements Disposable {
  readonly name: string;
  readonly recorder: Recorder;
  readonly gates: Gates;
  /** Undefined until the contender has connected. */
  lock: Lock | undefined;
  readonly #writer: HistoryWriter;
  readonly #key: string;

  constructor(
    name: string,
    { history, incarnation, waiting, key }: Assignment,
    clock: Clock,
    { reportLines, suspension }: AskersRun,
  ) {
    this.name = name;
    this.#key = key;
    this.#writer = new HistoryWriter({ file: history, writer: name, incarnation, clock });
    this.recorder = new Recorder(this.#writer, clock, reportLines);
    this.gates = new Gates((line) => this.recorder.record(line), suspension.over);
    // `waiting` lists the askers that make no attempt until the scenario lets them.
    if (waiting.includes(name)) this.gates.close('acquire');
  }

  /**
   * Cancels its pending acquire or release. Without `operation`, either one is cancelled. The lock
   * calls back with the operation that it cancels, which is recorded as `f`.
   * @returns whether there was something to cancel
   */
  cancel(operation: Cancellable | undefined): boolean {
    return (
      this.lock?.cancel?.(operation, (f) =>
        this.recorder.record({ type: 'cancel', f, key: this.#key }),
      ) ?? false
    );
  }

  [Symbol.dispose](): void {
    this.recorder[Symbol.dispose]();
    this.#writer[Symbol.dispose]();
  }
}
