/**
 * Finds lost, duplicated and moved lines in a history. Several processes append to the file, and
 * each such writer numbers its own lines 1, 2, 3, … A restarted process begins again at 1, under a
 * new name such as `c1#2`. The `end` line states how many lines each wrote, which reveals missing
 * last lines too.
 */

import type { EventOf, HistoryEvent } from '../model/event.ts';
import { incarnationName } from '../model/incarnation.ts';
import type { Damage } from './damage.ts';
import type { Hole, Holes } from './holes.ts';

/**
 * How many missing numbers are remembered for each writer. Further ones are only counted, so if one
 * of those turns up later, it is reported as a duplicate.
 */
const MAX_REMEMBERED_MISSING = 1_000;

interface WriterState {
  readonly writer: string;
  /** The writer with the number of its process, such as `c1#2`. */
  readonly name: string;
  /** Its highest sequence number so far. */
  last: number;
  /** The line of the file with that number. */
  lastLine: number;
  /** How many of its lines were read, including duplicates. */
  lines: number;
  /** Skipped numbers, each with the line that revealed it. */
  readonly missing: Map<number, number>;
  /** How many skipped numbers did not fit into `missing`. */
  missingDropped: number;
  /**
   * The range of lines that a missing line makes unreliable. It grows until the writer's next
   * acquire, since the current operation may have begun in the missing line.
   */
  hole: Hole | undefined;
}

export class SequenceNumbers {
  readonly #holes: Holes;
  readonly #writers = new Map<string, WriterState>();
  /** The writer of the last line, which usually writes the next one too. */
  #latest: WriterState | undefined;

  constructor(holes: Holes) {
    this.#holes = holes;
  }

  /** @returns the damage if this line is duplicated or out of order */
  check(event: HistoryEvent, line: number): Damage | undefined {
    const { writer, incarnation, seq } = event;
    const name = incarnationName(writer, incarnation);
    const state =
      this.#latest?.name === name
        ? this.#latest
        : (this.#writers.get(name) ?? this.#addWriter(writer, name));
    this.#latest = state;
    state.lines += 1;
    if (seq <= state.last) {
      if (state.missing.delete(seq)) {
        return {
          kind: 'moved',
          line,
          text: `line ${seq} of ${name} stands after later lines of it`,
        };
      }
      return { kind: 'doubled', line, text: `line ${seq} of ${name} stands here again` };
    }
    if (seq > state.last + 1) this.#recordSkipped(state, seq, line);
    state.last = seq;
    state.lastLine = line;
    if (state.hole) this.#growHole(state, state.hole, event);
    return undefined;
  }

  #recordSkipped(state: WriterState, seq: number, line: number): void {
    state.hole = this.#holes.add({ writer: state.writer, from: state.lastLine, to: line });
    const first = state.last + 1;
    const remembered = Math.min(seq - first, MAX_REMEMBERED_MISSING - state.missing.size);
    for (let number = first; number < first + remembered; number += 1) {
      state.missing.set(number, line);
    }
    state.missingDropped += seq - first - remembered;
  }

  #growHole(state: WriterState, hole: Hole, event: HistoryEvent): void {
    hole.to = Math.max(hole.to, state.lastLine);
    if (event.type === 'invoke' && event.f === 'acquire') state.hole = undefined;
  }

  #addWriter(writer: string, name: string): WriterState {
    const state: WriterState = {
      writer,
      name,
      last: 0,
      lastLine: 0,
      lines: 0,
      missing: new Map(),
      missingDropped: 0,
      hole: undefined,
    };
    this.#writers.set(name, state);
    return state;
  }

  /**
   * Call it after the last line.
   * @returns the lines that stayed missing, and counts that differ from those in `end`
   */
  conclude(end: { readonly event: EventOf<'end'>; readonly line: number } | undefined): Damage[] {
    const damage: Damage[] = [];
    for (const [name, { missing, missingDropped }] of this.#writers) {
      for (const [seq, line] of missing) {
        damage.push({
          kind: 'lost',
          line,
          text: `line ${seq} of ${name} is missing before this line`,
        });
      }
      if (missingDropped > 0) {
        damage.push({
          kind: 'lost',
          // Their place in the file was not remembered.
          line: 0,
          text: `${missingDropped} more lines of ${name} are missing`,
        });
      }
    }
    if (!end) return damage;
    const { counts } = end.event;
    for (const name of new Set([...Object.keys(counts), ...this.#writers.keys()])) {
      const counted = counts[name] ?? 0;
      const state = this.#writers.get(name);
      const found = state?.lines ?? 0;
      if (counted === found) continue;
      damage.push({
        kind: 'count',
        line: end.line,
        text: `${name} wrote ${counted} lines, and ${found} are here`,
      });
      const lacksLastLines = counted > (state?.last ?? 0);
      if (lacksLastLines) {
        this.#holes.add({
          writer: name.slice(0, name.lastIndexOf('#')),
          from: state?.lastLine ?? 0,
          to: end.line,
        });
      }
    }
    return damage;
  }
}
