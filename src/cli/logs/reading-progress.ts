/**
 * Shows on standard error how far `redlock-chaos check` has read large log files, as in
 * `Reading app.log: 120 MB of 900 MB`. Nothing is shown if the reading is quick.
 */
import type { LogFile } from '../../logs/files/log-files.ts';
import { megabytes } from '../../model/phrases.ts';
import { clockFrom, type Millis, type Nanos, nanosToMillis, newOrigin } from '../../model/time.ts';
import { escapeText } from '../../report/text/escape.ts';

/** A terminal redraws one line, so it can be updated often. Elsewhere each update adds a line. */
const UPDATE_INTERVAL: Millis = process.stderr.isTTY ? 1_000 : 15_000;
const CLEAR_LINE = '\r\u001b[K';

export class ReadingProgress implements Disposable {
  readonly #clock = clockFrom(newOrigin());
  #lastShownAt: Nanos = 0;
  #isDrawn = false;

  /** Wraps the file, so that reading it updates the progress. */
  watch(file: LogFile): LogFile {
    const onRead = (bytes: number): void => this.#show(file, bytes);
    async function* open(): AsyncGenerator<Uint8Array> {
      let bytes = 0;
      for await (const chunk of file.open()) {
        yield chunk;
        bytes += chunk.length;
        onRead(bytes);
      }
    }
    return {
      name: file.name,
      bytes: file.bytes,
      ...(file.path !== undefined && { path: file.path }),
      open,
      onRead,
    };
  }

  #show({ name, bytes: size }: LogFile, bytes: number): void {
    if (nanosToMillis(this.#clock.now() - this.#lastShownAt) < UPDATE_INTERVAL) return;
    this.#lastShownAt = this.#clock.now();
    // `size` is the size on disk: 0 for a pipe, and less than the text for a compressed file.
    const isTotalKnown = bytes <= size && !name.endsWith('.gz');
    const text = escapeText(
      `Reading ${name}: ${megabytes(bytes)}${isTotalKnown ? ` of ${megabytes(size)}` : ''}`,
    );
    this.#isDrawn = process.stderr.isTTY === true;
    process.stderr.write(this.#isDrawn ? `${CLEAR_LINE}${text}` : `${text}\n`);
  }

  [Symbol.dispose](): void {
    if (this.#isDrawn) process.stderr.write(CLEAR_LINE);
  }
}
