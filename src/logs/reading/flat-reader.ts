/**
 * Reads logs whose lines are flat objects in JSON, as most logging libraries write them, several
 * times as fast as by way of records. It hands any other line on.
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
import { NO_NAME, OUTCOME_FIELDS, type Roles } from './roles.ts';

export interface FlatReaderOptions {
  readonly roles: Roles;
  readonly order: TimeOrder;
  /** @returns undefined if the text is no time */
  readonly timeIn: (text: string) => Nanos | undefined;
  /** Milliseconds since 1970 from which all logs count. */
  readonly zero: number;
  /** Its numbers count from 1970. */
  readonly hasDates: boolean;
  /** Called for each lock event. */
  readonly onMatch: (line: number, hasTime: boolean) => void;
  /** Reads all other lines. */
  readonly rest: LineReader;
}

/** Whether these roles are fields that a flat object can have. */
export const isFlat = ({ change, key, who, time, whoPrefix }: Roles): boolean =>
  whoPrefix === undefined &&
  who.length === 1 &&
  [change, key ?? '', time ?? '', ...who].every((name) => !/[ .]|^--/.test(name));

/** Fields that change what a lock event means. They may first appear long after the sample. */
const QUALIFIERS = [...OUTCOME_FIELDS, ...CLAIM_FIELDS];
const QUALIFIER_IN_TEXT = new RegExp(`\\b(?:${QUALIFIERS.join('|')})=`, 'i');

/** In place of the type of an event. */
const QUALIFIED = 253;
const VAGUE = 254;
const OTHER = 255;
/** Messages with numbers in them are all different. */
const MESSAGES_KEPT = 10_000;
const MILLIS_SINCE_1970 = 13;
const NEVER = Number.POSITIVE_INFINITY;

export class FlatReader implements LineReader {
  readonly #options: FlatReaderOptions;
  readonly #json: FlatJson;
  #messages = new Names();
  /** By message: the type of its event. */
  #types = new Uint8Array(MESSAGES_KEPT);
  #line = 0;

  constructor(options: FlatReaderOptions) {
    this.#options = options;
    const { change, key = '', who, time = '' } = options.roles;
    this.#json = new FlatJson([change, key, who[0] ?? '', time], QUALIFIERS);
  }

  see(data: Buffer, begin: number, end: number, lineEnd: LineEnd): void {
    this.#line += 1;
    const { from, to } = this.#json;
    const isRead = this.#json.scan(data, begin, end);
    // No destructuring: an iterator for each line takes a tenth of the time.
    const change = from[0] ?? -1;
    if (!isRead || change === -1) {
      this.#options.rest.see(data, begin, end, lineEnd);
      return;
    }
    const key = from[1] ?? -1;
    const who = from[2] ?? -1;
    const time = from[3] ?? -1;
    const type = this.#typeOf(data, change, to[0] ?? 0);
    if (this.#needsRecord(type, key !== -1)) {
      this.#options.rest.see(data, begin, end, lineEnd);
      return;
    }
    this.#options.rest.skip?.();
    if (type >= VAGUE) return;
    const { order, onMatch } = this.#options;
    const at = time === -1 ? undefined : this.#timeIn(data, time, to[3] ?? 0);
    order.put(
      type,
      who === -1 ? order.who.idOf(NO_NAME) : order.who.idIn(data, who, to[2] ?? 0),
      key === -1 ? order.key.idOf('') : order.key.idIn(data, key, to[1] ?? 0),
      at ?? 0,
      this.#line,
      NEVER,
    );
    onMatch(this.#line, at !== undefined);
  }

  end(): void {
    this.#options.rest.end?.();
  }

  #needsRecord(type: number, hasKey: boolean): boolean {
    if (type < QUALIFIED) return this.#json.hasWatched;
    // Vague words beside the name of a lock may be the lock events of another program.
    return type === QUALIFIED || (type === VAGUE && hasKey);
  }

  #typeOfMessage(text: string): number {
    if (text.length > LONGEST_MESSAGE) return QUALIFIED;
    const change = text.toLowerCase() === 'inside' ? 'inside' : changeInMessage(text);
    if (!change) return plainStatementIn(text) && !isCount(text) ? VAGUE : OTHER;
    if (this.#options.roles.explicit.includes(change) && isVague(text)) return VAGUE;
    if (QUALIFIER_IN_TEXT.test(text)) return QUALIFIED;
    if (change !== 'exit') return EVENT_TYPES.indexOf(change === 'enter' ? change : 'inside');
    return EVENT_TYPES.indexOf(announcesRelease(text) ? 'releasing' : change);
  }

  #typeOf(data: Buffer, from: number, to: number): number {
    if (this.#messages.all.length >= MESSAGES_KEPT) this.#messages = new Names();
    const known = this.#messages.all.length;
    const message = this.#messages.idIn(data, from, to);
    if (message === known) {
      this.#types[message] = this.#typeOfMessage(this.#messages.all[message] ?? '');
    }
    return this.#types[message] ?? OTHER;
  }

  #timeIn(data: Buffer, from: number, to: number): Nanos | undefined {
    if (this.#options.hasDates && to - from === MILLIS_SINCE_1970) {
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
