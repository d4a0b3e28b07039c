/**
 * Writes the holds of self-driven programs into the history of a run. Such programs cannot write
 * history lines, so this class adds the sequence numbers and times for them.
 *
 * The holds come from one of two sources. The programs may append `enter` and `exit` lines to a
 * shared events file, which is polled here. Or another observer, such as a parser of the service's
 * log, passes them to `record`.
 *
 * Here the contender, such as `c1`, is the test's process that runs one instance of the program.
 */

import { closeSync, openSync, writeFileSync } from 'node:fs';
import { InfrastructureError } from '../model/errors.ts';
import type { Body, EventOf, HistoryEvent } from '../model/event.ts';
import { incarnationName, processOf } from '../model/incarnation.ts';
import type { Exit } from '../model/stored/contender-lines.ts';
import { every } from '../model/ticks.ts';
import { type Clock, type Millis, type Nanos, nanosToMillis } from '../model/time.ts';
import { OUTPUT_DELAY } from '../model/tolerances.ts';
import { type ProgramLine, readProgramLine } from './program-line.ts';
import { Tail } from './tail.ts';
import { writeLine } from './writer.ts';

/** Polling works on every machine. File watchers may run out where editors watch many files. */
const POLL_INTERVAL: Millis = nanosToMillis(OUTPUT_DELAY) / 5;

interface ProgramHold {
  /** The fields that all history lines of this hold share. `op` is the number of the hold. */
  readonly identity: { readonly writer: string; readonly incarnation: number; readonly op: number };
  /** The inner hold of a reentrant lock. The history has only the outer one. */
  readonly isInner: boolean;
}

interface LineDetails {
  /**
   * For an `exit`: the work took no effect, because a fault failed it or its fencing token was too
   * old.
   */
  readonly rejected?: Exit['rejected'];
  /** For an `exit`: the call to the work address took effect, but the instance got no answer. */
  readonly unanswered?: true;
  /** Default: now. */
  readonly at?: Nanos | undefined;
  /** For an `exit`: the hold has ended at an unknown time. */
  readonly left?: true;
  /** The earliest time at which the program may have written the line. */
  readonly since?: Nanos | undefined;
}

export interface WorkLogOptions {
  /** The file that programs append to. */
  readonly file: string;
  readonly history: string;
  readonly clock: Clock;
  /** A program that enters its own key again is still one holder. */
  readonly isReentrant?: boolean | undefined;
  /** No timer reads the file, as when the holds come from another observer. */
  readonly skipsPolling?: boolean;
  /** Called when lines have been added to the history. */
  readonly onLines: () => void;
}

export class WorkLog implements Disposable {
  readonly #options: WorkLogOptions;
  readonly #tail: Tail;
  readonly #historyFd: number;
  /** By process of a writer, such as `c1/work#1`: how many lines it has in the history. */
  readonly #lineCounts = new Map<string, number>();
  /**
   * Open holds by writer, process and key, the latest last. A program may enter the same key more
   * than once.
   */
  readonly #holds = new Map<string, ProgramHold[]>();
  /** The current process of each contender; a restart increases the number. */
  readonly #incarnations = new Map<string, number>();
  readonly #timer: Disposable | undefined;
  /** The lines read so far, so that `finish` can notice if one was overwritten. */
  readonly #copied: string[] = [];
  #holdCount = 0;
  #polledAt: Nanos | undefined;
  #isFinished = false;
  /** The first line that could not be understood, or an `exit` without its `enter`. */
  misread: string | undefined;

  constructor(options: WorkLogOptions) {
    this.#options = options;
    writeFileSync(options.file, '');
    this.#tail = new Tail(options.file);
    this.#historyFd = openSync(options.history, 'a');
    if (options.skipsPolling) return;
    this.#timer = every(POLL_INTERVAL, () => {
      if (this.poll()) options.onLines();
    });
  }

  /**
   * Copies the new lines of the events file into the history.
   * @returns whether there were any
   */
  poll(): boolean {
    const since = this.#polledAt;
    this.#polledAt = this.#options.clock.now();
    const lines = this.#isFinished ? [] : this.#tail.lines();
    for (const line of lines) this.#copy(line, since);
    this.#copied.push(...lines);
    return lines.length > 0;
  }

  #copy(line: string, since: Nanos | undefined): void {
    const programLine = readProgramLine(line);
    if (programLine && this.record(programLine, { since })) return;
    // The line is copied as it is, so that the judge reports it as damage.
    this.misread ??= line;
    writeLine(this.#historyFd, this.#options.history, line);
  }

  /**
   * Writes a line as if a program had reported it.
   * @returns false for an `exit` without its `enter`
   */
  record(
    programLine: ProgramLine,
    { at = this.#options.clock.now(), left, since, rejected, unanswered }: LineDetails = {},
  ): boolean {
    const event = this.#eventOf(programLine, at);
    // A line is normally read within `OUTPUT_DELAY`. One that may be much older also states the
    // earliest time at which it may have been written.
    const sinceIfLate = since !== undefined && at - since > 2 * OUTPUT_DELAY && { since };
    if (event.type === 'enter') {
      this.#enter({ ...event, ...sinceIfLate });
      return true;
    }
    const holds = this.#holds.get(holdKeyOf(event));
    const hold = holds?.pop();
    if (holds?.length === 0) this.#holds.delete(holdKeyOf(event));
    if (hold && !hold.isInner) {
      this.#write({
        ...event,
        ...hold.identity,
        ...sinceIfLate,
        ...(left && { left }),
        ...(rejected && { rejected }),
        ...(unanswered && { unanswered }),
      });
    }
    return hold !== undefined;
  }

  /**
   * Writes a line about an open hold. `inside` confirms that the holder has not left. `kept` says
   * that the test will not let the holder leave, because a fault is aimed at it.
   */
  note({ who, key }: Pick<ProgramLine, 'who' | 'key'>, type: 'inside' | 'kept', at: Nanos): void {
    // `exit` is only a placeholder, which `type` replaces below.
    const event = this.#eventOf({ who, key, type: 'exit' }, at);
    const hold = this.#holds.get(holdKeyOf(event))?.at(-1);
    if (hold) this.#write({ ...event, ...hold.identity, type });
  }

  #eventOf(programLine: ProgramLine, at: Nanos): EventOf<'enter' | 'exit'> {
    const contender = processOf(programLine.who);
    // The contender itself writes to the history as `c1`, so a program of that name becomes
    // `c1/work`.
    const writer = contender === programLine.who ? `${contender}/work` : programLine.who;
    // `writer` replaces `who`. `seq` and `op` are placeholders until the line is written.
    const { who: _, ...body } = programLine;
    return {
      writer,
      incarnation: this.#incarnations.get(contender) ?? 1,
      seq: 0,
      at,
      op: 0,
      ...body,
    };
  }

  #enter(event: EventOf<'enter'>): void {
    const holds = this.#holds.getOrInsert(holdKeyOf(event), []);
    this.#holdCount += 1;
    const { writer, incarnation } = event;
    const isInner = holds.length > 0 && this.#options.isReentrant === true;
    const identity = {
      // A second hold of the same key gets a writer of its own, so that the two count as an
      // overlap.
      writer: holds.length === 0 || isInner ? writer : `${writer}/${holds.length + 1}`,
      incarnation,
      op: this.#holdCount,
    };
    holds.push({ identity, isInner });
    if (!isInner) this.#write({ ...event, ...identity });
  }

  #write(event: EventOf<'enter' | 'exit' | 'inside' | 'kept'>): void {
    const processName = incarnationName(event.writer, event.incarnation);
    const seq = (this.#lineCounts.get(processName) ?? 0) + 1;
    this.#lineCounts.set(processName, seq);
    const line: HistoryEvent = { ...event, seq };
    writeLine(this.#historyFd, this.#options.history, JSON.stringify(line));
  }

  /** The `op` numbers of all open holds. */
  get inside(): ReadonlySet<number> {
    return new Set(
      [...this.#holds.values()].flatMap((holds) => holds.map(({ identity }) => identity.op)),
    );
  }

  /**
   * Forgets the open holds of a dead contender.
   * @returns a `death` line for each writer of those holds, which the caller must add to the
   * history
   */
  died({ contender, of, code, signal }: EventOf<'death'>): readonly Body[] {
    // `of` is the incarnation that has died.
    this.#incarnations.set(contender, of + 1);
    const deadWriters = new Set<string>();
    for (const holds of this.#holds.values()) {
      const ended = holds
        .map(({ identity }) => identity)
        .filter(({ writer, incarnation }) => processOf(writer) === contender && incarnation === of);
      if (ended.length === 0) continue;
      for (const { writer } of ended) deadWriters.add(writer);
      holds.length = 0;
    }
    return [...deadWriters].map((writer) => ({
      type: 'death',
      contender: writer,
      of,
      code,
      signal,
    }));
  }

  /**
   * Copies the last lines and stops.
   * @throws InfrastructureError if a program has overwritten earlier lines
   */
  finish(): void {
    this.poll();
    this.#isFinished = true;
    using reread = new Tail(this.#options.file);
    const written = reread.lines();
    if (this.#copied.some((line, index) => written[index] !== line)) {
      throw new InfrastructureError(
        'a program wrote over what others had written to REDLOCK_CHAOS_EVENTS',
        {
          hint: 'Let it open that file to append.',
        },
      );
    }
  }

  [Symbol.dispose](): void {
    this.#timer?.[Symbol.dispose]();
    this.#tail[Symbol.dispose]();
    closeSync(this.#historyFd);
  }
}

const holdKeyOf = ({ writer, incarnation, key }: EventOf<'enter' | 'exit'>): string =>
  `${incarnationName(writer, incarnation)} ${key}`;
