/**
 * Merges the lock events of several logs into one sequence by their times. Each log delivers its
 * events in order and in batches, so only one batch of each log is held here at a time.
 */

import type { LogLine } from '../time/chronology.ts';
import { EVENT_TYPES, type LogEventType } from './event-columns.ts';
import type { EventBatch } from './time-order.ts';

/**
 * Called for each event, with its worker, its lock, and the end of its lease (infinite if unknown).
 */
export type SeeEvent = (
  type: LogEventType,
  who: string,
  key: string,
  line: LogLine,
  until: number,
) => void;

/** How far the merge has got in one log. */
interface Cursor {
  /** The index of the log. */
  readonly log: number;
  readonly batches: AsyncIterator<EventBatch>;
  batch: EventBatch;
  /** The index of the next event in the batch. */
  next: number;
  /** The time of the next event. */
  at: number;
}

export const mergeEvents = async (
  logs: readonly AsyncIterable<EventBatch>[],
  see: SeeEvent,
): Promise<void> => {
  let cursors: Cursor[] = [];
  for (const [log, batches] of logs.entries()) {
    const iterator = batches[Symbol.asyncIterator]();
    const cursor = await withNextBatch({ log, batches: iterator });
    if (cursor) cursors.push(cursor);
  }
  while (cursors.length > 0) {
    const [earliest, secondEarliest] = earliestTwo(cursors);
    // The earliest log can pass on all its events up to the next event of any other log.
    emitUntil(secondEarliest?.at ?? Number.POSITIVE_INFINITY, earliest, see);
    if (earliest.next < earliest.batch.events.count) continue;
    // The batch is used up. The cursor moves to the next one, or is dropped at the end of its log.
    const refilled = await withNextBatch(earliest);
    cursors = cursors.flatMap((cursor) => (cursor === earliest ? (refilled ?? []) : cursor));
  }
};

/**
 * Passes on the cursor's next event, and the following ones of its batch up to the time `limit`. A
 * batch has one array for each field of its events, and stores types and names as numbers.
 */
const emitUntil = (limit: number, cursor: Cursor, see: SeeEvent): void => {
  const { events, who: workerNames, key: lockNames } = cursor.batch;
  const { count, types, at, line: lines, until, who: whoIds, key: keyIds } = events;
  let { next } = cursor;
  do {
    const line = { log: cursor.log, line: lines[next] ?? 0, at: at[next] ?? 0 };
    const type = EVENT_TYPES[types[next] ?? 0] ?? 'enter';
    see(
      type,
      workerNames[whoIds[next] ?? 0] ?? '',
      lockNames[keyIds[next] ?? 0] ?? '',
      line,
      until[next] ?? Number.POSITIVE_INFINITY,
    );
    next += 1;
  } while (next < count && (at[next] ?? 0) <= limit);
  cursor.next = next;
  cursor.at = at[next] ?? 0;
};

/**
 * A cursor at the start of the log's next batch that has events. Undefined at the end of the log.
 */
const withNextBatch = async ({
  log,
  batches,
}: Pick<Cursor, 'log' | 'batches'>): Promise<Cursor | undefined> => {
  for (;;) {
    const { value, done } = await batches.next();
    if (done) return undefined;
    if (value.events.count > 0) {
      return { log, batches, batch: value, next: 0, at: value.events.at[0] ?? 0 };
    }
  }
};

const earliestTwo = (cursors: readonly Cursor[]): readonly [Cursor, Cursor | undefined] => {
  let earliest = cursors[0] as Cursor;
  let secondEarliest = undefined as Cursor | undefined;
  for (let index = 1; index < cursors.length; index += 1) {
    const cursor = cursors[index] as Cursor;
    if (cursor.at < earliest.at) {
      secondEarliest = earliest;
      earliest = cursor;
    } else if (!secondEarliest || cursor.at < secondEarliest.at) {
      secondEarliest = cursor;
    }
  }
  return [earliest, secondEarliest];
};
