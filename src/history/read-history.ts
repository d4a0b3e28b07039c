/**
 * Reads a history, passes each valid line to the caller, and records all damage, such as
 * unreadable, missing or repeated lines. It never throws for damaged bytes, and never drops a line
 * silently.
 */

import { createReadStream } from 'node:fs';
import { newerFormat } from '../model/errors.ts';
import { type EventOf, HISTORY_VERSION, type HistoryEvent } from '../model/event.ts';
import { isRecord } from '../model/is-record.ts';
import { asUtf8 } from '../model/text-encoding.ts';
import { type Damage, DamageLog } from './damage.ts';
import { textOf } from './encoding.ts';
import { Holes } from './holes.ts';
import { eachLine, type LineEnd } from './lines.ts';
import { createMigration, migratedBegin } from './migrate-history.ts';
import { SequenceNumbers } from './sequence-numbers.ts';
import { isHistoryEvent } from './validate.ts';

const CHUNK_BYTES = 256 * 1_024;

/** A file's path, or its bytes. */
export type HistorySource = string | AsyncIterable<Uint8Array>;

export class HistoryReader {
  readonly #source: HistorySource;
  readonly #damage = new DamageLog();
  readonly holes = new Holes();
  readonly #sequenceNumbers = new SequenceNumbers(this.holes);
  #line = 0;
  #begun = false;
  /** Undefined unless the history has version 1. */
  #migrate: ((event: HistoryEvent) => HistoryEvent) | undefined;
  #end: { event: EventOf<'end'>; line: number } | undefined;

  constructor(source: HistorySource) {
    this.#source = source;
  }

  /**
   * Calls `see` for every line in file order, with its number from 1. It skips lines that are
   * unreadable, repeated or out of sequence.
   * @throws UsageError if a newer release has written the history
   */
  async read(see: (event: HistoryEvent, line: number) => void): Promise<void> {
    const chunks =
      typeof this.#source === 'string'
        ? createReadStream(this.#source, { highWaterMark: CHUNK_BYTES })
        : this.#source;
    await eachLine(asUtf8(chunks), (bytes, from, to, end) => {
      this.#line += 1;
      const event = this.#parse(bytes.subarray(from, to), end);
      if (!event) return;
      const isFirst = !this.#begun;
      this.#begun = true;
      if (this.#checkPosition(event, isFirst)) see(event, this.#line);
    });
    if (!this.#begun && this.#damage.all.length === 0) {
      this.#addDamage('empty', 'the history is empty');
    } else if (this.#begun && !this.#end) {
      this.#addDamage(
        'no-end',
        'the history has no `end`: the run was interrupted, or the file was cut off',
      );
    }
    for (const damage of this.#sequenceNumbers.conclude(this.#end)) this.#damage.add(damage);
  }

  /**
   * Records duplicated and moved lines, a missing `begin`, and lines after `end`.
   * @returns false if the line must be ignored
   */
  #checkPosition(event: HistoryEvent, isFirst: boolean): boolean {
    const misplaced = this.#sequenceNumbers.check(event, this.#line);
    if (misplaced) this.#damage.add(misplaced);
    const { type } = event;
    if (isFirst || this.#end || type === 'begin' || type === 'end') {
      this.#checkBeginAndEnd(event, isFirst);
    }
    return misplaced === undefined;
  }

  #checkBeginAndEnd(event: HistoryEvent, isFirst: boolean): void {
    if (isFirst && event.type !== 'begin') {
      this.#addDamage('no-begin', 'the first line is not `begin`');
    }
    if (event.type === 'begin' && !isFirst) {
      this.#addDamage('moved', '`begin` is not the first line');
    }
    if (this.#end) this.#addDamage('after-end', 'a line after `end`');
    if (event.type === 'end') this.#end = { event, line: this.#line };
  }

  /** Complete once `read` has resolved. */
  get damage(): readonly Damage[] {
    return this.#damage.all;
  }

  /** The number of lines read so far. */
  get count(): number {
    return this.#line;
  }

  /** Undefined for an empty line, and for an unreadable one, which is recorded as damage. */
  #parse(bytes: Buffer, end: LineEnd): HistoryEvent | undefined {
    if (end === 'too-long') return this.#unreadable('too long for a line of a history');
    const text = textOf(bytes);
    if (text.trim() === '') return undefined;
    let value: unknown;
    try {
      value = JSON.parse(text);
    } catch {
      if (end === 'cut') return this.#unreadable('the last line is cut off', 'torn');
      return this.#unreadable(
        /\}\s*\{"\w+"/.test(text) ? 'two lines have run together' : 'not JSON',
      );
    }
    if (isRecord(value) && value['type'] === 'begin') value = this.#inPresentVersion(value);
    if (!isHistoryEvent(value)) return this.#unreadable('not a line of a history');
    return this.#migrate?.(value) ?? value;
  }

  /** Undefined if it names no version that has ever existed. */
  #inPresentVersion(begin: Readonly<Record<string, unknown>>): unknown {
    const { version } = begin;
    if (typeof version === 'number' && version > HISTORY_VERSION) {
      const name = typeof this.#source === 'string' ? this.#source : 'the history';
      throw newerFormat(name, version, HISTORY_VERSION);
    }
    if (version === HISTORY_VERSION) return begin;
    if (version !== 1) return undefined;
    this.#migrate ??= createMigration();
    return migratedBegin(begin);
  }

  /**
   * Records the damage, but no hole, since the line's writer is unknown. The hole is added when
   * that writer is seen to skip a sequence number.
   */
  #unreadable(text: string, kind: Damage['kind'] = 'unreadable'): undefined {
    this.#addDamage(kind, text);
  }

  #addDamage(kind: Damage['kind'], text: string): void {
    this.#damage.add({ kind, line: this.#line, text });
  }
}

/** All readable lines of a short history. */
export const readEvents = async (source: HistorySource): Promise<HistoryEvent[]> => {
  const events: HistoryEvent[] = [];
  await new HistoryReader(source).read((event) => events.push(event));
  return events;
};
