/**
 * The mutable form of a hold, which holds.ts updates while it reads a history. If a process dies in
 * the critical section, the history lacks the exact end of its hold. So a hold counts as certain
 * only up to the last line that proves that its contender was alive. Overlaps are judged by that
 * certain part.
 */

import type { EventOf } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant, Hold } from './grant.ts';
import type { KeyReading } from './key-readings.ts';
import type { Moment } from './time-span.ts';

/**
 * The last sign of life of a contender: a line of its own, or a `kill` line about it, which is
 * written before the signal is sent.
 */
export class LastSign implements Moment {
  line = 0;
  at: Nanos = 0;
  /**
   * Only for a contender that runs a program: the last line that proves that the program was in the
   * critical section. The contender may outlive its program, so not every sign of life proves that.
   */
  insideLine = 0;
  insideAt: Nanos = 0;

  markAlive(line: number, at: Nanos): void {
    this.line = line;
    this.at = at;
  }

  markInside(line: number, at: Nanos): void {
    this.insideLine = line;
    this.insideAt = at;
  }
}

/** What the lines before an `enter` say about it. */
interface EnterContext {
  readonly grant: Grant | undefined;
  readonly keylessSince: Nanos | undefined;
  /** The program reports its own `enter` and `exit`, and nothing else. */
  readonly selfReported: boolean;
  /** The number of the calendar period, for work that is due once in each. */
  readonly period: number | undefined;
}

export class OpenHold implements Hold {
  readonly contender: string;
  readonly incarnation: number;
  readonly key: string;
  readonly op: number;
  readonly grant: Grant | undefined;
  readonly keylessSince: Nanos | undefined;
  readonly shared: boolean | undefined;
  readonly permits: number | undefined;
  readonly period: number | undefined;
  readonly enterAt: Nanos;
  readonly enterLine: number;
  end: Hold['end'] = 'open';
  lossReported = false;
  leaseEnd: Nanos | undefined;
  abandoned: Hold['abandoned'];
  readonly readings: KeyReading[];
  endAt: Nanos;
  endLine: number;
  /**
   * The end of the certain part. For an ordinary contender, this is its shared `LastSign` while the
   * hold is open, so it advances with every line. For a program, only `provenUntil` advances it.
   */
  #certainUntil: Moment;
  /**
   * The contender runs a program and checks on it now and then. Only those checks prove that the
   * program was still inside.
   */
  readonly #isProgram: boolean;

  constructor(
    { writer, incarnation, key, op, at, program, shared, permits }: EventOf<'enter'>,
    line: number,
    sign: LastSign,
    { grant, keylessSince, selfReported, period }: EnterContext,
  ) {
    this.contender = writer;
    this.incarnation = incarnation;
    this.key = key;
    this.op = op;
    this.grant = grant;
    this.readings = grant?.readings ?? [];
    this.keylessSince = keylessSince;
    this.shared = shared;
    this.permits = permits;
    this.period = period;
    this.enterAt = at;
    this.enterLine = line;
    this.endAt = at;
    this.endLine = line;
    this.#isProgram = selfReported || program === true;
    this.#certainUntil = this.#isProgram ? { line, at } : sign;
  }

  get certainLine(): number {
    return this.#certainUntil.line;
  }

  get certainAt(): Nanos {
    return this.#certainUntil.at;
  }

  /** Extends the certain part of a program's hold to a line that proves that it was inside. */
  provenUntil({ insideLine, insideAt }: Pick<LastSign, 'insideLine' | 'insideAt'>): void {
    if (this.#isProgram) {
      this.#certainUntil = {
        line: Math.max(insideLine, this.enterLine),
        at: Math.max(insideAt, this.enterAt),
      };
    }
  }

  close(end: 'exit' | 'death', { line, at }: Moment): void {
    // Copy the sign, so that later lines of the contender no longer move it.
    this.#certainUntil = { line: this.certainLine, at: this.certainAt };
    this.end = end;
    this.endAt = at;
    this.endLine = line;
  }
}
