/**
 * A hold is the part of a turn that its contender spends in the critical section. If a process dies
 * there, the history lacks the exact end of its hold. So a hold counts as certain only up to the
 * last line that proves that its contender was alive. Overlaps are judged by that certain part.
 */

import type { Claim } from '../model/contract.ts';
import type { EventOf } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant } from './grant.ts';
import type { KeyReading } from './key-readings.ts';
import { type Moment, NEVER } from './time-span.ts';
import type { HeldTurn } from './turn.ts';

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
  readonly turn: HeldTurn;
  readonly grant: Grant | undefined;
  readonly keylessSince: Nanos | undefined;
  /** The program reports its own `enter` and `exit`, and nothing else. */
  readonly selfReported: boolean;
  /** The number of the calendar period, for work that is due once in each. */
  readonly period: number | undefined;
}

/** `Claim` adds what decides whether two holds may coexist, such as being a reader. */
export class Hold implements Claim {
  readonly contender: string;
  readonly incarnation: number;
  readonly key: string;
  readonly op: number;
  /** An application may do several pieces of work, and so have several holds, in one turn. */
  turn: HeldTurn;
  /** Undefined if the history has only its `enter` and `exit`. */
  readonly grant: Grant | undefined;
  /**
   * For a program that entered without a running lease: when it began to acquire the lock. Its
   * lease had expired, or it never had one.
   */
  readonly keylessSince: Nanos | undefined;
  readonly shared: boolean | undefined;
  readonly permits: number | undefined;
  readonly period: number | undefined;
  readonly enterAt: Nanos;
  readonly enterLine: number;
  /**
   * `open`: it has not ended, or the history ends first. `death`: the contender died, or its `exit`
   * is missing.
   */
  end: 'open' | 'exit' | 'death' = 'open';
  /** The contender left because the lock reported that it was lost. */
  lossReported = false;
  /**
   * The latest possible end of its lease, as the servers showed it at the `exit`; undefined if they
   * were not asked, or did not tell.
   */
  leaseEnd: Nanos | undefined;
  /**
   * Set if the `exit` was written at an unknown time after the program had left. `killed`: a fault
   * was killing the program, and its connection closed first.
   */
  abandoned: 'left' | 'killed' | undefined;
  /** The readings that may show its key. For a hold with a grant, those of the grant. */
  readonly readings: KeyReading[];
  /** Too few servers to grant the lock were running, from its attempt until it entered. */
  hadTooFewServers = false;
  /** The hold of the same key that began next. */
  next: Hold | undefined;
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
    { turn, grant, keylessSince, selfReported, period }: EnterContext,
  ) {
    this.contender = writer;
    this.incarnation = incarnation;
    this.key = key;
    this.op = op;
    this.turn = turn;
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

  /**
   * The last line that proves that the contender was inside: a line of its own, or a `kill` line
   * about it.
   */
  get certainLine(): number {
    return this.#certainUntil.line;
  }

  get certainAt(): Nanos {
    return this.#certainUntil.at;
  }

  /** Whether it had begun and not yet ended at this line. */
  isOpenAt(line: number): boolean {
    return this.enterLine <= line && (this.end === 'open' || line < this.endLine);
  }

  /** Until when a rival could meet its holder, who may have died long before that was recorded. */
  get insideUntil(): Moment {
    if (this.end === 'open') return { at: NEVER, line: NEVER };
    return this.end === 'exit' ? { at: this.endAt, line: this.endLine } : this.#certainUntil;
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
