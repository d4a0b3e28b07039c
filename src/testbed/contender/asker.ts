/**
 * One asker of a contender, with its own gates and its own lines in the history. Most contenders
 * have a single asker. A second shows whether the lock also keeps two threads of one process apart.
 */

import { HistoryWriter } from '../../history/writer.ts';
import type { Lock, LockSpeed } from '../../model/lock.ts';
import type { Cancellable } from '../../model/stored/contender-lines.ts';
import type { Clock, Millis } from '../../model/time.ts';
import { Gates } from './gates.ts';
import type { Assignment } from './protocol.ts';
import { Recorder } from './recorder.ts';
import type { Suspension } from './suspension.ts';
import { timeLock } from './time-lock.ts';

interface AskersRun {
  /** Tells the conductor that the history has a new line. */
  readonly reportLines: () => void;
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
  readonly #clock: Clock;

  constructor(
    name: string,
    { history, incarnation, waiting, key }: Assignment,
    clock: Clock,
    { reportLines, suspension }: AskersRun,
  ) {
    this.name = name;
    this.#key = key;
    this.#clock = clock;
    this.#writer = new HistoryWriter({ file: history, writer: name, incarnation, clock });
    this.recorder = new Recorder(this.#writer, clock, reportLines);
    this.gates = new Gates((line) => this.recorder.record(line), suspension.over);
    // `waiting` lists the askers that make no attempt until the scenario lets them.
    if (waiting.includes(name)) this.gates.close('acquire');
  }

  /**
   * Cancels its pending acquire or release. Without `operation`, either one is cancelled.
   * @returns whether there was something to cancel
   */
  cancel(operation: Cancellable | undefined): boolean {
    return (
      this.lock?.cancel?.(operation, (f) =>
        this.recorder.record({ type: 'cancel', f, key: this.#key }),
      ) ?? false
    );
  }

  async time(length: Millis, signal: AbortSignal): Promise<LockSpeed | undefined> {
    return this.lock && timeLock(this.lock, length, { key: this.#key, clock: this.#clock, signal });
  }

  [Symbol.dispose](): void {
    this.recorder[Symbol.dispose]();
    this.#writer[Symbol.dispose]();
  }
}
