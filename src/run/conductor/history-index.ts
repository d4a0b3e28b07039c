/**
 * Remembers where things are in the history of a long run, so that an excerpt needs neither all
 * lines in memory nor a pass over the whole file. The file is divided into blocks of lines, and a
 * block is read again only if its summary says that it may have a wanted line.
 */

import type { HistoryEvent } from '../../model/event.ts';
import { incarnationOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';

const LINES_PER_BLOCK = 500;

/** Every trial adds many lines of these types, so they stay in the file. */
const BULKY_TYPES: ReadonlySet<HistoryEvent['type']> = new Set([
  'request',
  'reply',
  'change',
  'connection',
  'gap',
  'call',
  'race',
  'verify',
] as const);

export interface IndexedLine {
  readonly event: HistoryEvent;
  /** Counts all lines, from 0. */
  readonly position: number;
  /** Counts the lines of its writer, from 1. It equals `seq`, unless a line was lost. */
  readonly ordinal: number;
}

/** The numbers from `first` to `last`. */
export interface Range {
  first: number;
  last: number;
}

export interface Block {
  readonly bytes: { readonly from: number; to: number };
  readonly positions: Range;
  readonly queryIds: Range;
  /** The connections that open or close in it. */
  readonly connections: Range;
  readonly changedKeys: Set<string>;
  readonly stepsOfCalls: Set<string>;
  /** How many lines each writer has before it. */
  readonly earlierLines: ReadonlyMap<string, number>;
}

/**
 * The positions of the lines that may belong to a step. No line says where a step begins or ends, so
 * its part has everything between the last mark of the previous step and the first mark of the next.
 */
export interface Part extends Range {
  /** The queries that await their replies when it begins, such as a worker's wait for a job. */
  readonly waitingQueryIds: readonly number[];
}

const WHOLE_HISTORY: Part = { first: 0, last: Number.POSITIVE_INFINITY, waitingQueryIds: [] };

const emptyRange = (): Range => ({ first: Number.POSITIVE_INFINITY, last: -1 });

const widen = (range: Range, number: number): void => {
  range.first = Math.min(range.first, number);
  range.last = Math.max(range.last, number);
};

export const queryIdOf = (event: HistoryEvent): number | undefined => {
  if (event.type === 'request') return event.id;
  return event.type === 'reply' || event.type === 'change' ? event.request : undefined;
};

/**
 * The step that this line shows to be under way. Such a line is a *mark* of that step. The end of a
 * call does not count, because it may come during a later step.
 */
const stepUnderWayAt = (event: HistoryEvent): string | undefined => {
  if (event.type === 'call') return event.state === 'begins' ? event.step : undefined;
  return event.type === 'race' || event.type === 'verify' ? event.step : undefined;
};

const countLine = (counts: Map<string, number>, writer: string): number => {
  const count = (counts.get(writer) ?? 0) + 1;
  counts.set(writer, count);
  return count;
};

const summarise = (block: Block, { event, position }: IndexedLine): void => {
  const queryId = queryIdOf(event);
  widen(block.positions, position);
  if (queryId !== undefined) widen(block.queryIds, queryId);
  if (event.type === 'connection') widen(block.connections, event.connection);
  else if (event.type === 'change') block.changedKeys.add(event.key);
  else if (event.type === 'call') block.stepsOfCalls.add(event.step);
};

export class HistoryIndex {
  readonly blocks: Block[] = [];
  /** The last line of each writer, by names such as `c1#2`. */
  readonly lastLines = new Map<string, IndexedLine>();
  /** The lines that are neither bulky nor a profile. */
  readonly rareLines: IndexedLine[] = [];
  /** The profile of a recording grows, and the last one includes all the others. */
  lastProfile: IndexedLine | undefined;
  latestTime: Nanos = 0;
  readonly #readBytes: (from: number, to: number) => readonly HistoryEvent[];
  readonly #lineCounts = new Map<string, number>();
  readonly #parts = new Map<string, Part>();
  /** The connection of each query that can still get a reply. */
  readonly #unanswered = new Map<number, number>();
  #currentPart: Part | undefined;
  /** The part that a step gets if the next mark is its first. */
  #nextPart = WHOLE_HISTORY;
  #position = 0;
  #hasEnded = false;

  /** @param readBytes returns the events between two offsets that `add` has got */
  constructor(readBytes: (from: number, to: number) => readonly HistoryEvent[]) {
    this.#readBytes = readBytes;
  }

  /** Takes the next events, which end at this offset. The history's `end` line is left out. */
  add(events: readonly HistoryEvent[], offset: number): void {
    if (events.length === 0) return;
    const block = this.#blockWithRoom();
    block.bytes.to = offset;
    for (const event of events) {
      this.#hasEnded ||= event.type === 'end';
      if (this.#hasEnded) return;
      const writer = incarnationOf(event);
      const line = {
        event,
        position: this.#position,
        ordinal: countLine(this.#lineCounts, writer),
      };
      this.#position += 1;
      this.lastLines.set(writer, line);
      this.latestTime = Math.max(this.latestTime, event.at);
      if (event.type === 'call-profile') this.lastProfile = line;
      else if (!BULKY_TYPES.has(event.type)) this.rareLines.push(line);
      summarise(block, line);
      this.#followQueries(event);
      this.#followSteps(line);
    }
  }

  #blockWithRoom(): Block {
    const last = this.blocks.at(-1);
    if (last && this.#position - last.positions.first < LINES_PER_BLOCK) return last;
    const from = last?.bytes.to ?? 0;
    const block: Block = {
      bytes: { from, to: from },
      positions: emptyRange(),
      queryIds: emptyRange(),
      connections: emptyRange(),
      changedKeys: new Set(),
      stepsOfCalls: new Set(),
      earlierLines: new Map(this.#lineCounts),
    };
    this.blocks.push(block);
    return block;
  }

  #followQueries(event: HistoryEvent): void {
    if (event.type === 'request') {
      this.#unanswered.set(event.id, event.connection);
    } else if (event.type === 'reply' && event.request !== undefined) {
      this.#unanswered.delete(event.request);
    } else if (event.type === 'connection' && event.state === 'closed') {
      for (const [id, connection] of this.#unanswered) {
        if (connection === event.connection) this.#unanswered.delete(id);
      }
    }
  }

  #followSteps({ event, position }: IndexedLine): void {
    const step = stepUnderWayAt(event);
    if (step === undefined) return;
    const last = Number.POSITIVE_INFINITY;
    if (this.#currentPart) this.#currentPart.last = position - 1;
    this.#currentPart = { ...(this.#parts.get(step) ?? this.#nextPart), last };
    this.#parts.set(step, this.#currentPart);
    this.#nextPart = { first: position + 1, last, waitingQueryIds: [...this.#unanswered.keys()] };
  }

  get lineCount(): number {
    return this.#position;
  }

  /** A step without any mark may be anywhere, and gets the whole history. */
  partOf(step: string): Part {
    return this.#parts.get(step) ?? WHOLE_HISTORY;
  }

  read({ bytes, positions, earlierLines }: Block): IndexedLine[] {
    const counts = new Map(earlierLines);
    return this.#readBytes(bytes.from, bytes.to)
      .map((event, index) => ({
        event,
        position: positions.first + index,
        ordinal: countLine(counts, incarnationOf(event)),
      }))
      .filter(({ position }) => position <= positions.last);
  }
}
