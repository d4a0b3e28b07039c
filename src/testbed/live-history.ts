/**
 * The history of a run that is still going on. Several processes append to it. The conductor uses
 * this class to write its own lines, and to follow those of all writers.
 *
 * A program of the user may report its holds in a second file, the *work log*. Those reports are
 * copied into the history.
 */

import { Tail } from '../history/tail.ts';
import { WorkLog } from '../history/work-log.ts';
import { HistoryWriter } from '../history/writer.ts';
import type { HistoryEvent } from '../model/event.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { Clock, Millis } from '../model/time.ts';
import { commandMask } from './privacy/command-mask.ts';
import { unlessLate } from './unless-late.ts';
import { Watch } from './watch.ts';

export interface LiveHistoryOptions {
  readonly file: string;
  readonly clock: Clock;
  /** The path of the work log. Only programs that do their own work have one. */
  readonly workLog?: string;
  /** A program that enters its own lock again still counts as one holder. */
  readonly isReentrant?: boolean | undefined;
}

export class LiveHistory implements Disposable {
  readonly file: string;
  readonly clock: Clock;
  readonly writer: HistoryWriter;
  readonly watch: Watch;
  /** Gets the events of each read, and the offset in the file at which they end. */
  onRead: ((events: readonly HistoryEvent[], offset: number) => void) | undefined;
  readonly #tail: Tail;
  readonly #work: WorkLog | undefined;

  constructor({ file, clock, workLog, isReentrant }: LiveHistoryOptions, begin?: Begin) {
    this.file = file;
    this.clock = clock;
    this.writer = this.writerOf('conductor');
    this.#tail = new Tail(file);
    this.watch = new Watch(() => this.#read(), begin);
    this.watch.onEvent((event) => commandMask.observe(event));
    if (workLog === undefined) return;
    const { subject } = this.watch.run;
    // The witness `events` is the work log. With any other witness, holds arrive through
    // `workLog.record`, and the file is not polled.
    const hasOtherWitness = (subject.witness ?? 'events') !== 'events';
    // A test of the data is not judged by any hold, so its exact time does not matter.
    const judgesHolds = subject.kind !== 'data';
    const work = new WorkLog({
      file: workLog,
      history: file,
      clock,
      isReentrant,
      skipsPolling: hasOtherWitness || !judgesHolds,
      onLines: () => this.watch.look(),
    });
    this.#work = work;
    this.watch.onEvent((event) => {
      // A process that dies cannot report the end of its holds. `died` ends them, and returns the
      // lines that say so.
      if (event.type === 'death') {
        for (const death of work.died(event)) this.writer.append(death, clock.now());
      }
    });
  }

  #read(): HistoryEvent[] {
    const events = this.#tail.read();
    this.onRead?.(events, this.#tail.offset);
    return events;
  }

  /**
   * A writer for this process. It copies new lines of the work log first, so that the history keeps
   * their order.
   */
  writerOf(writer: string): HistoryWriter {
    return new HistoryWriter({
      file: this.file,
      writer,
      incarnation: 1,
      clock: this.clock,
      before: () => void this.#work?.poll(),
    });
  }

  /** Records holds that the test has seen in another way, such as in the program's queries. */
  get workLog(): Pick<WorkLog, 'record' | 'note' | 'inside'> {
    if (!this.#work) throw new Error('this history has no work log');
    return this.#work;
  }

  /** A line of the work log that could not be read. */
  get unreadableLine(): string | undefined {
    return this.#work?.misread;
  }

  /**
   * Resolves when all holds that are open now have ended, or after `limit`. Only the end of a hold
   * proves that it has lasted until now.
   */
  async workDone(limit: Millis, signal: AbortSignal): Promise<void> {
    // `inside` returns a copy of the numbers of the open holds.
    const openAtStart = this.#work?.inside ?? new Set();
    const isDone = (): boolean =>
      ![...(this.#work?.inside ?? [])].some((hold) => openAtStart.has(hold));
    // `isDone` is checked after each event. A timeout is no error here.
    if (!isDone()) await unlessLate(this.watch.next(isDone, limit, signal), undefined, signal);
  }

  /** Reads the last lines of all writers. */
  finish(): void {
    this.#work?.finish();
    this.watch.look();
  }

  [Symbol.dispose](): void {
    for (const open of [this.writer, this.#tail, this.#work]) open?.[Symbol.dispose]();
  }
}
