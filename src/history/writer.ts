/**
 * Appends events to the history that all processes of a run share. Each line is one write in append
 * mode, so the lines of different processes do not mix. Each writer numbers its lines, so that a
 * reader can tell if one is missing.
 */

import { closeSync, openSync, writeSync } from 'node:fs';
import { InfrastructureError, messageOf } from '../model/errors.ts';
import type { Body, HistoryEvent } from '../model/event.ts';
import type { Clock, Nanos } from '../model/time.ts';

export interface HistoryWriterOptions {
  readonly file: string;
  readonly writer: string;
  readonly incarnation: number;
  readonly clock: Clock;
  /** Called before each line, to write something in front of it. */
  readonly before?: () => void;
}

/**
 * @throws InfrastructureError if the line cannot be written completely, for example on a full disk
 */
export const writeLine = (fd: number, file: string, text: string): void => {
  const line = Buffer.from(`${text}\n`);
  try {
    if (writeSync(fd, line) !== line.length) throw new Error('short write');
  } catch (cause) {
    throw new InfrastructureError(`cannot write the history ${file}: ${messageOf(cause)}`, {
      hint: 'Is the disk full?',
      cause,
    });
  }
};

export class HistoryWriter implements Disposable {
  readonly #options: HistoryWriterOptions;
  readonly #fd: number;
  #seq = 0;
  #isClosed = false;

  constructor(options: HistoryWriterOptions) {
    this.#options = options;
    this.#fd = openSync(options.file, 'a');
  }

  /** @throws InfrastructureError, as `writeLine` does */
  append(body: Body, at: Nanos): void {
    // After closing, the number of the descriptor may belong to another run's history.
    if (this.#isClosed) return;
    const { writer, incarnation, file, before } = this.#options;
    before?.();
    this.#seq += 1;
    const event: HistoryEvent = { writer, incarnation, seq: this.#seq, at, ...body };
    writeLine(this.#fd, file, JSON.stringify(event));
  }

  get count(): number {
    return this.#seq;
  }

  [Symbol.dispose](): void {
    if (!this.#isClosed) closeSync(this.#fd);
    this.#isClosed = true;
  }
}
