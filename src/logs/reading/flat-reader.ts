/**
 * The fast path for logs whose lines are flat JSON objects, as most logging libraries write them:
 * `{"time":1772619302000,"hostname":"w1","lock":"orders","msg":"lock acquired"}`.
 *
 * It reads the four fields of a lock event (what happened, the lock, the worker and the time)
 * straight from the bytes. That is several times as fast as the general reader, which builds a
 * record of all fields. Any line that needs a closer look is passed to the general reader.
 */
import type { LineEnd } from '../../history/lines.ts';
import { CLAIM_FIELDS } from '../../model/contract.ts';
import type { Nanos } from '../../model/time.ts';
import { EVENT_TYPES } from '../events/event-columns.ts';
import { Names } from '../events/names.ts';
import type { TimeOrder } from '../events/time-order.ts';
import { FlatJson } from '../formats/flat-json.ts';
import type { LineReader } from '../formats/line-reader.ts';
import {
  announcesRelease,
  changeInMessage,
  isCount,
  isVague,
  LONGEST_MESSAGE,
} from '../wording/field-values.ts';
import { plainStatementIn } from '../wording/plain-wording.ts';
import { type FieldMap, NO_NAME } from './field-map.ts';
import { OUTCOME_FIELDS } from './field-names.ts';

export interface FlatReaderOptions {
  readonly fieldMap: FieldMap;
  readonly order: TimeOrder;
  /** @returns undefined if the text is no time */
  readonly timeIn: (text: string) => Nanos | undefined;
  /** Milliseconds since 1970 from which all logs count. */
  readonly zero: number;
  /** Whether numeric times in this log count from 1970. */
  readonly hasDates: boolean;
  /** Called for each lock event. */
  readonly onMatch: (line: number, hasTime: boolean) => void;
  readonly generalReader: LineReader;
}

/**
 * Whether the field map names only top-level fields of the log, and a single field names the
 * worker, with no prefix to cut off. A name with a dot is nested. A name with a space or a leading
 * `--` exists only in the general reader's records.
 */
export const isFlat = ({ change, key, who, time, whoPrefix }: FieldMap): boolean =>
  whoPrefix === undefined &&
  who.length === 1 &&
  [change, key ?? '', time ?? '', ...who].every((name) => !/[ .]|^--/.test(name));

/**
 * Fields that change what a lock event means, such as `ok` or `permits`. They may first appear long
 * after the lines from which the format was recognised.
 */
const QUALIFIERS = [...OUTCOME_FIELDS, ...CLAIM_FIELDS];
const QUALIFIER_IN_TEXT = new RegExp(`\\b(?:${QUALIFIERS.join('|')})=`, 'i');

/**
 * The types of message that yield no event here. Their numbers lie above all indexes of
 * `EVENT_TYPES`.
 * - `QUALIFIED`: it has one of `QUALIFIERS` in its text, or is too long.
 * - `VAGUE`: it may not be about a lock, as with `got request`.
 * - `OTHER`: it is no lock event.
 */
const QUALIFIED = 253;
const VAGUE = 254;
const OTHER = 255;
/**
 * The cache of messages is emptied at this size, since messages with numbers in them are all
 * different.
 */
const MESSAGES_KEPT = 10_000;
const DIGITS_OF_EPOCH_MILLIS = 13;
const UNKNOWN_LEASE_END = Number.POSITIVE_INFINITY;

// The index of each field in the offsets that a scan yields.
const CHANGE_FIELD = 0;
const KEY_FIELD = 1;
const WHO_FIELD = 2;
const TIME_FIELD = 3;

export class FlatReader implements LineReader {
  readonly #options: FlatReaderOptions;
  readonly #json: FlatJson;
  /** Numbers the distinct messages 0, 1, 2, … as they first appear. */
  #messages = new Names();
  /** A cache of `#typeOfMessage`, by the number that `#messages` gave the message. */
  #typeByMessage = new Uint8Array(MESSAGES_KEPT);
  #line = 0;

  constructor(options: FlatReaderOptions) {
    this.#options = options;
    const { change, key = '', who, time = '' } = options.fieldMap;
    this.#json = new FlatJson([change, key, who[0] ?? '', time], QUALIFIERS);
  }

  see(data: Buffer, begin: number, end: number, lineEnd: LineEnd): void {
    this.#line += 1;
    const { from, to } = this.#json;
    const isFlatJson = this.#json.scan(data, begin, end);
    // The offsets are not destructured, since an iterator for each line would take a tenth of the
    // time.
    const change = from[CHANGE_FIELD] ?? -1;
    if (!isFlatJson || change === -1) {
      this.#options.generalReader.see(data, begin, end, lineEnd);
      return;
    }
    const type = this.#cachedTypeOf(data, change, to[CHANGE_FIELD] ?? 0);
    const hasKey = from[KEY_FIELD] !== -1;
    if (this.#needsRecord(type, hasKey)) {
      this.#options.generalReader.see(data, begin, end, lineEnd);
      return;
    }
    // The general reader must still count the line, to keep its line numbers right.
    this.#options.generalReader.skip?.();
    const isLockEvent = type < QUALIFIED;
    if (isLockEvent) this.#addEvent(type, data);
  }

  /** Adds the event of the line that was scanned last. */
  #addEvent(type: number, data: Buffer): void {
    const { from, to } = this.#json;
    const key = from[KEY_FIELD] ?? -1;
    const who = from[WHO_FIELD] ?? -1;
    const time = from[TIME_FIELD] ?? -1;
    const { order, onMatch } = this.#options;
    const at = time === -1 ? undefined : this.#timeIn(data, time, to[TIME_FIELD] ?? 0);
    order.put(
      type,
      who === -1 ? order.who.idOf(NO_NAME) : order.who.idIn(data, who, to[WHO_FIELD] ?? 0),
      key === -1 ? order.key.idOf('') : order.key.idIn(data, key, to[KEY_FIELD] ?? 0),
      at ?? 0,
      this.#line,
      UNKNOWN_LEASE_END,
    );
    onMatch(this.#line, at !== undefined);
  }

  end(): void {
    this.#options.generalReader.end?.();
  }

  /**
   * Whether the line must go to the general reader. A lock event must if it has one of `QUALIFIERS`
   * as a field (`hasWatched`).
   */
  #needsRecord(type: number, hasKey: boolean): boolean {
    const isLockEvent = type < QUALIFIED;
    if (isLockEvent) return this.#json.hasWatched;
    // Vague words beside the name of a lock may be the lock events of another program.
    return type === QUALIFIED || (type === VAGUE && hasKey);
  }

  /** An index into `EVENT_TYPES`, or else `QUALIFIED`, `VAGUE` or `OTHER`. */
  #typeOfMessage(text: string): number {
    if (text.length > LONGEST_MESSAGE) return QUALIFIED;
    const change = text.toLowerCase() === 'inside' ? 'inside' : changeInMessage(text);
    // A sentence may have a verb such as `took` without stating a change. `took 5 rows` only counts
    // things.
    if (!change) return plainStatementIn(text) && !isCount(text) ? VAGUE : OTHER;
    // If this log says `lock acquired` elsewhere, `got request` is not how it states that change.
    if (this.#options.fieldMap.explicit.includes(change) && isVague(text)) return VAGUE;
    if (QUALIFIER_IN_TEXT.test(text)) return QUALIFIED;
    if (change !== 'exit') return EVENT_TYPES.indexOf(change === 'enter' ? change : 'inside');
    // `releasing lock` is an exit that a later `lock released` may confirm.
    return EVENT_TYPES.indexOf(announcesRelease(text) ? 'releasing' : change);
  }

  #cachedTypeOf(data: Buffer, from: number, to: number): number {
    if (this.#messages.all.length >= MESSAGES_KEPT) this.#messages = new Names();
    const nextNumber = this.#messages.all.length;
    const messageNumber = this.#messages.idIn(data, from, to);
    if (messageNumber === nextNumber) {
      this.#typeByMessage[messageNumber] = this.#typeOfMessage(
        this.#messages.all[messageNumber] ?? '',
      );
    }
    return this.#typeByMessage[messageNumber] ?? OTHER;
  }

  /**
   * Parses milliseconds since 1970 from the bytes. Any other time takes the slower way through a
   * string.
   */
  #timeIn(data: Buffer, from: number, to: number): Nanos | undefined {
    if (this.#options.hasDates && to - from === DIGITS_OF_EPOCH_MILLIS) {
      let millis = 0;
      let at = from;
      for (; at < to; at += 1) {
        const digit = (data[at] ?? 0) - 0x30;
        if (digit < 0 || digit > 9) break;
        millis = 10 * millis + digit;
      }
      if (at === to) return (millis - this.#options.zero) * 1e6;
    }
    return this.#options.timeIn(data.toString('latin1', from, to));
  }
}
