/**
 * Writes the holds of self-driven programs into the history, with sequence numbers and times. They
 * come from the witness of a service, or from the events file, to which all programs append their
 * `enter` and `exit` lines.
 */

import { closeSync, openSync, writeFileSync } from 'node:fs';
import { InfrastructureError } from '../model/errors.ts';
import type { Body, EventOf, Exit, HistoryEvent } from '../model/event.ts';
import { incarnationName, processOf } from '../model/life.ts';
import { every } from '../model/ticks.ts';
import { type Clock, type Millis, millis, type Nanos } from '../model/time.ts';
import { OUTPUT_DELAY } from '../model/tolerances.ts';
import { type ProgramLine, readProgramLine } from './program-line.ts';
import { Tail } from './tail.ts';
import { writeLine } from './writer.ts';

/** Polling works on every machine. File watchers may run out where editors watch many files. */
const POLL_INTERVAL: Millis = millis(OUTPUT_DELAY) / 5;

interface ProgramHold {
  readonly line: { readonly writer: string; readonly incarnation: number; readonly op: number };
  /** The inner hold of a reentrant lock. The history has only the outer one. */
  readonly isInner: boolean;
}

interface LineDetails {
  readonly rejected?: Exit['rejected'];
  /** Default: now. */
  readonly at?: Nanos | undefined;
  /** For an `exit`: the hold has ended at an unknown time. */
  readonly left?: true;
  /** The earliest time at which it may have happened. */
  readonly since?: Nanos | undefined;
}

export interface WorkLogOptions {
  /** The file that programs append to. */
  readonly file: string;
  readonly history: string;
  readonly clock: Clock;
  /** A program that enters its own key again is still one holder. */
  readonly isReentrant?: boolean | undefined;
  /** The file is not expected to grow, so it is not polled. */
  readonly hasOtherWitness?: boolean;
  /** Called when lines have been added to the history. */
  readonly onLines: () => void;
}

export class WorkLog implements Disposable {
  readonly #options: WorkLogOptions;
  readonly #tail: Tail;
  readonly #history: number;
  /** The number of lines of each writer's process. */
  readonly #counts = new Map<string, number>();
  /**
   * Open holds by writer, process and key, the latest last. A program may enter the same key more
   * than once.
   */
  readonly #holds = new Map<string, ProgramHold[]>();
  /** The current process of each contender; a restart increases the number. */
  readonly #incarnations = new Map<string, number>();
  readonly #timer: Disposable | undefined;
  readonly #copied: string[] = [];
  #ops = 0;
  #polledAt: Nanos | undefined;
  #isFinished = false;
  /** The first line that could not be understood, or an `exit` without its `enter`. */
  misread: string | undefined;

  constructor(options: WorkLogOptions) {
    this.#options = options;
    writeFileSync(options.file, '');
    this.#tail = new Tail(options.file);
    this.#history = openSync(options.history, 'a');
    if (options.hasOtherWitness) return;
    this.#timer = every(POLL_INTERVAL, () => {
      if (this.poll()) options.onLines();
    });
  }

  /**
   * Copies new lines.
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
    const program = readProgramLine(line);
    if (program && this.record(program, { since })) return;
    // The verdict reports such a line as damage.
    this.misread ??= line;
    writeLine(this.#history, this.#options.history, line);
  }

  /**
   * Writes a line as if a program had reported it.
   * @returns false for an `exit` without its `enter`
   */
  record(
    program: ProgramLine,
    { at = this.#options.clock.now(), left, since, rejected }: LineDetails = {},
  ): boolean {
    const event = this.#eventOf(program, at);
    const late = since !== undefined && at - since > 2 * OUTPUT_DELAY && { since };
    if (event.type === 'enter') {
      this.#enter({ ...event, ...late });
      return true;
    }
    const holds = this.#holds.get(nameOf(event));
    const hold = holds?.pop();
    if (holds?.length === 0) this.#holds.delete(nameOf(event));
    if (hold && !hold.isInner) {
      this.#write({
        ...event,
        ...hold.line,
        ...late,
        ...(left && { left }),
        ...(rejected && { rejected }),
      });
    }
    return hold !== undefined;
  }

  /** Writes a line about an open hold. */
  note({ who, key }: Pick<ProgramLine, 'who' | 'key'>, type: 'inside' | 'kept', at: Nanos): void {
    const event = this.#eventOf({ who, key, type: 'exit' }, at);
    const hold = this.#holds.get(nameOf(event))?.at(-1);
    if (hold) this.#write({ ...event, ...hold.line, type });
  }

  #eventOf(program: ProgramLine, at: Nanos): EventOf<'enter' | 'exit'> {
    const contender = processOf(program.who);
    // The contender itself also writes to the history, under its own name.
    const writer = contender === program.who ? `${contender}/work` : program.who;
    // The program's own time is ignored: the history uses the time of reading.
    const { who: _, ...body } = program;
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
    const holds = this.#holds.get(nameOf(event)) ?? [];
    this.#holds.set(nameOf(event), holds);
    this.#ops += 1;
    const { writer, incarnation } = event;
    const isInner = holds.length > 0 && this.#options.isReentrant === true;
    const line = {
      writer: holds.length === 0 || isInner ? writer : `${writer}/${holds.length + 1}`,
      incarnation,
      op: this.#ops,
    };
    holds.push({ line, isInner });
    if (!isInner) this.#write({ ...event, ...line });
  }

  #write(event: EventOf<'enter' | 'exit' | 'inside' | 'kept'>): void {
    const life = incarnationName(event.writer, event.incarnation);
    const seq = (this.#counts.get(life) ?? 0) + 1;
    this.#counts.set(life, seq);
    const line: HistoryEvent = { ...event, seq };
    writeLine(this.#history, this.#options.history, JSON.stringify(line));
  }

  /** The `op` numbers of all open holds. */
  get inside(): ReadonlySet<number> {
    return new Set([...this.#holds.values()].flatMap((holds) => holds.map(({ line }) => line.op)));
  }

  /**
   * Ends all holds of a dead contender.
   * @returns their `death` lines for the history
   */
  died({ contender, of, code, signal }: EventOf<'death'>): readonly Body[] {
    this.#incarnations.set(contender, of + 1);
    const deaths = new Set<string>();
    for (const holds of this.#holds.values()) {
      const ended = holds
        .map(({ line }) => line)
        .filter(({ writer, incarnation }) => processOf(writer) === contender && incarnation === of);
      if (ended.length === 0) continue;
      for (const { writer } of ended) deaths.add(writer);
      holds.length = 0;
    }
    return [...deaths].map((writer) => ({ type: 'death', contender: writer, of, code, signal }));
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
    closeSync(this.#history);
  }
}

const nameOf = ({ writer, incarnation, key }: EventOf<'enter' | 'exit'>): string =>
  `${incarnationName(writer, incarnation)} ${key}`;
