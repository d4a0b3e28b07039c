/**
 * A hold that is being read from the history: certain up to the last line that proves its contender
 * alive.
 */
import type { EventOf } from '../model/event.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant, Hold } from './grant.ts';
import type { Snapshot } from './snapshots.ts';
import type { Moment } from './time-span.ts';

/** The last line that proves a contender alive: one of its own, or a `kill` line about it. */
export class LastSign implements Moment {
  line = 0;
  at: Nanos = 0;
  /**
   * Only for a contender that runs a program: the last line that proves the program inside. `gap`,
   * `gate` and `exit` lines do not, since the program may have left by then.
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
interface EntryContext {
  readonly grant: Grant | undefined;
  readonly keylessSince: Nanos | undefined;
  /** The program reports its own `enter` and `exit`, and nothing else. */
  readonly selfReported: boolean;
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
  readonly snapshots: Snapshot[];
  endAt: Nanos;
  endLine: number;
  /** While the hold is open, the sign of its contender, which moves on with every line. */
  #sign: Moment;
  /**
   * The contender runs a program and checks on it now and then. Only those checks prove that the
   * program was still inside.
   */
  readonly #isProgram: boolean;

  constructor(
    { writer, incarnation, key, op, at, program, shared, permits }: EventOf<'enter'>,
    line: number,
    sign: LastSign,
    { grant, keylessSince, selfReported, period }: EntryContext,
  ) {
    this.contender = writer;
    this.incarnation = incarnation;
    this.key = key;
    this.op = op;
    this.grant = grant;
    this.snapshots = grant?.snapshots ?? [];
    this.keylessSince = keylessSince;
    this.shared = shared;
    this.permits = permits;
    this.period = period;
    this.enterAt = at;
    this.enterLine = line;
    this.endAt = at;
    this.endLine = line;
    this.#isProgram = selfReported || program === true;
    this.#sign = this.#isProgram ? { line, at } : sign;
  }

  get certainLine(): number {
    return this.#sign.line;
  }

  get certainAt(): Nanos {
    return this.#sign.at;
  }

  /** The program was inside when this was written. */
  provenUntil({ insideLine, insideAt }: Pick<LastSign, 'insideLine' | 'insideAt'>): void {
    if (this.#isProgram) {
      this.#sign = {
        line: Math.max(insideLine, this.enterLine),
        at: Math.max(insideAt, this.enterAt),
      };
    }
  }

  close(end: 'exit' | 'death', { line, at }: Moment): void {
    this.#sign = { line: this.certainLine, at: this.certainAt };
    this.end = end;
    this.endAt = at;
    this.endLine = line;
  }
}
