/**
 * Appends the records of the proxy to the run's history. It shortens long texts, and stops at a
 * size limit. Lines are collected until `flush` or the next microtask, so that several share one
 * write.
 *
 * It also records when the proxy itself has stalled or is overloaded, so that the judge does not
 * blame the lock for that delay.
 */

import { closeSync, openSync } from 'node:fs';
import { writeLine } from '../../../history/writer.ts';
import { MOST_PROXY_MEGABYTES, PROXY } from '../../../model/conversation.ts';
import type { Gap } from '../../../model/stored/contender-lines.ts';
import type { ConversationLine, QueryLine } from '../../../model/stored/conversation.ts';
import type { QueryTraits } from '../../../model/stored/query-traits.ts';
import { every } from '../../../model/ticks.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';
import { FailoverSample } from './failover-sample.ts';
import { concernsAllKeys, type LockKeySpec } from './lock-keys.ts';
import { Overload } from './overload.ts';

const MAX_BYTES = MOST_PROXY_MEGABYTES * 1_024 * 1_024;
const LONGEST_TEXT = 160;
/**
 * The names of keys, and of entries within them, get more room: cutting could make two of them
 * equal.
 */
const LONGEST_NAME = 512;
const TICK: Millis = 20;
/**
 * A test of the data reads the history whenever it needs it, and judges no lease by the proxy's
 * stalls. Each tick wakes two threads, which costs as much as a query.
 */
const TICK_WITHOUT_LEASES: Millis = 100;
/** A pause that is this much longer than a tick means that the thread stood still. */
const STALL_MARGIN: Millis = 50;

/** Cuts a text to `most` characters, the last of which is then `…`. */
export const bounded = (text: string, most = LONGEST_TEXT): string =>
  text.length > most ? `${text.slice(0, most - 1)}…` : text;

const MAX_KEYS = 12;

export const boundedKeys = (keys: readonly string[] = []): string[] =>
  keys.slice(0, MAX_KEYS).map((key) => bounded(key, LONGEST_NAME));

const boundedNames = (names: readonly string[]): string[] => names.map((name) => bounded(name));

const boundedTraits = (traits: QueryTraits): QueryTraits => ({
  ...traits,
  verb: bounded(traits.verb),
  ...(traits.target && { target: bounded(traits.target) }),
  ...(traits.reads && { reads: boundedNames(traits.reads) }),
  ...(traits.writes && { writes: boundedNames(traits.writes) }),
  ...(traits.sets && { sets: boundedNames(traits.sets) }),
});

const isShort = (text = ''): boolean => text.length <= LONGEST_TEXT;
const areShort = (texts: readonly string[] = []): boolean => texts.every(isShort);

/** Most queries need no cutting, and this check is much cheaper than a copy. */
const isBounded = ({ text, shape, keys, tables, traits }: QueryLine): boolean =>
  keys !== undefined &&
  keys.length <= MAX_KEYS &&
  [text, shape, traits?.verb, traits?.target].every(isShort) &&
  [keys, tables, traits?.reads, traits?.writes, traits?.sets].every(areShort);

const withBoundedTexts = (line: ConversationLine | Gap): ConversationLine | Gap => {
  if (line.type === 'request' && !isBounded(line)) {
    return {
      ...line,
      text: bounded(line.text),
      shape: bounded(line.shape),
      keys: boundedKeys(line.keys),
      ...(line.tables && { tables: boundedNames(line.tables) }),
      ...(line.traits && { traits: boundedTraits(line.traits) }),
    };
  }
  if (line.type === 'reply' && !isShort(line.text)) return { ...line, text: bounded(line.text) };
  if (line.type !== 'change') return line;
  const { key, entry, command, value } = line;
  return {
    ...line,
    key: bounded(key, LONGEST_NAME),
    ...(entry !== undefined && { entry: bounded(entry, LONGEST_NAME) }),
    ...(command !== undefined && { command: bounded(command) }),
    ...(value !== undefined && { value: bounded(value) }),
  };
};

export interface ProxyLogOptions {
  readonly file: string;
  readonly clock: Clock;
  /** Called at most once in each tick, if lines were written. */
  readonly onWrite: () => void;
  readonly onFailure: (error: unknown) => void;
  readonly keys?: Pick<LockKeySpec, 'mode' | 'concernsAllKeys' | 'isOfStream'>;
  readonly mostBytes?: number | undefined;
}

export class ProxyLog {
  readonly #options: ProxyLogOptions;
  readonly #fd: number;
  readonly #longestPause: Nanos;
  readonly #timer: Disposable;
  #unwrittenLines: string[] = [];
  #lineCount = 0;
  /** The value of `#lineCount` at the last tick. */
  #reportedLineCount = 0;
  #bytes = 0;
  #state: 'recording' | 'full' | 'closed' = 'recording';
  #lastActive: Nanos;
  readonly #overload: Overload;
  readonly #sample: FailoverSample | undefined;

  constructor(options: ProxyLogOptions) {
    this.#options = options;
    this.#fd = openSync(options.file, 'a');
    this.#lastActive = options.clock.now();
    this.#overload = new Overload(this.#lastActive);
    if (options.keys?.mode === 'recovery') {
      this.#sample = new FailoverSample({
        clock: options.clock,
        isLockKnown: !concernsAllKeys(options.keys),
        write: (line) => this.#record(line),
      });
    }
    const tick =
      options.keys?.mode === 'data' || options.keys?.isOfStream ? TICK_WITHOUT_LEASES : TICK;
    this.#longestPause = millisToNanos(tick + STALL_MARGIN);
    this.#timer = every(tick, () => this.#tick());
  }

  /** Queues a line. At the size limit it writes `tap-full` instead, and nothing after that. */
  add(line: ConversationLine): void {
    if (this.#sample) this.#sample.add(line);
    else this.#record(line);
  }

  renewSizeLimit(): void {
    this.#bytes = 0;
  }

  #record(line: ConversationLine): void {
    if (this.#state !== 'recording') return;
    const now = this.#readClockAndNoteStall();
    this.#overload.see(line, now);
    if (this.#bytes < (this.#options.mostBytes ?? MAX_BYTES)) {
      this.#append(line, now);
      return;
    }
    this.#append({ type: 'tap-full' }, now);
    this.#state = 'full';
  }

  #append(line: ConversationLine | Gap, at: Nanos): void {
    this.#lineCount += 1;
    // `incarnation` counts the starts of a writer, and the proxy is never restarted.
    const head = `{"writer":"${PROXY}","incarnation":1,"seq":${this.#lineCount},"at":${at},`;
    const text = head + JSON.stringify(withBoundedTexts(line)).slice(1);
    this.#bytes += Buffer.byteLength(text) + 1;
    const isFirstWaiting = this.#unwrittenLines.push(text) === 1;
    // `queueMicrotask` would make an async resource for each message.
    if (isFirstWaiting) void Promise.resolve().then(() => this.flush());
  }

  /**
   * Writes a `gap` line if the thread has stalled. It leaves `cpu` at 0, because measuring it
   * would cost a system call for each message.
   */
  #readClockAndNoteStall(): Nanos {
    const from = this.#lastActive;
    const to = this.#options.clock.now();
    this.#lastActive = to;
    if (to - from > this.#longestPause) this.#append({ type: 'gap', from, to, cpu: 0 }, to);
    return to;
  }

  #noticeOverload(now: Nanos): void {
    const line = this.#overload.tick(now);
    if (line) this.#append(line, now);
  }

  #tick(): void {
    this.#sample?.tick();
    if (this.#state === 'recording') this.#noticeOverload(this.#readClockAndNoteStall());
    this.flush();
    if (this.#reportedLineCount < this.#lineCount) this.#options.onWrite();
    this.#reportedLineCount = this.#lineCount;
  }

  flush(): void {
    if (this.#unwrittenLines.length === 0) return;
    const lines = this.#unwrittenLines;
    this.#unwrittenLines = [];
    try {
      writeLine(this.#fd, this.#options.file, lines.join('\n'));
    } catch (error) {
      this.#state = 'full'; // record nothing more, as at the size limit
      this.#options.onFailure(error);
    }
  }

  /**
   * Flushes and closes the file.
   * @returns the number of lines written
   */
  close(): number {
    if (this.#state === 'closed') return this.#lineCount;
    this.flush();
    this.#state = 'closed';
    this.#timer[Symbol.dispose]();
    closeSync(this.#fd);
    return this.#lineCount;
  }
}
