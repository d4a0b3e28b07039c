/** Merges the events of several logs by their times. */

import type { LogLine } from '../time/chronology.ts';
import { EVENT_TYPES, type LogEventType } from './event-columns.ts';
import type { EventBatch } from './time-order.ts';

export type SeeEvent = (
  type: LogEventType,
  who: string,
  key: string,
  line: LogLine,
  until: number,
) => void;

interface Head {
  readonly log: number;
  readonly batches: AsyncIterator<EventBatch>;
  batch: EventBatch;
  next: number;
  /** The time of the next event. */
  at: number;
}

export const mergeEvents = async (
  logs: readonly AsyncIterable<EventBatch>[],
  see: SeeEvent,
): Promise<void> => {
  let heads: Head[] = [];
  for (const [log, batches] of logs.entries()) {
    const iterator = batches[Symbol.asyncIterator]();
    const head = await refilled({ log, batches: iterator });
    if (head) heads.push(head);
  }
  while (heads.length > 0) {
    const [first, second] = firstTwo(heads);
    const { events, who, key } = first.batch;
    const { count, types, at, line: lines, until, who: whoIds, key: keyIds } = events;
    // Up to the next event of another log, nothing has to be compared.
    const limit = second?.at ?? Number.POSITIVE_INFINITY;
    let { next } = first;
    do {
      const line = { log: first.log, line: lines[next] ?? 0, at: at[next] ?? 0 };
      const type = EVENT_TYPES[types[next] ?? 0] ?? 'enter';
      see(
        type,
        who[whoIds[next] ?? 0] ?? '',
        key[keyIds[next] ?? 0] ?? '',
        line,
        until[next] ?? Number.POSITIVE_INFINITY,
      );
      next += 1;
    } while (next < count && (at[next] ?? 0) <= limit);
    first.next = next;
    first.at = at[next] ?? 0;
    if (next < count) continue;
    const more = await refilled(first);
    heads = heads.flatMap((head) => (head === first ? (more ?? []) : head));
  }
};

const refilled = async ({
  log,
  batches,
}: Pick<Head, 'log' | 'batches'>): Promise<Head | undefined> => {
  for (;;) {
    const { value, done } = await batches.next();
    if (done) return undefined;
    if (value.events.count > 0) {
      return { log, batches, batch: value, next: 0, at: value.events.at[0] ?? 0 };
    }
  }
};

/** The one with the earliest event, and the next one. */
const firstTwo = (heads: readonly Head[]): readonly [Head, Head | undefined] => {
  let first = heads[0] as Head;
  let second = undefined as Head | undefined;
  for (let place = 1; place < heads.length; place += 1) {
    const head = heads[place] as Head;
    if (head.at < first.at) [first, second] = [head, first];
    else if (!second || head.at < second.at) second = head;
  }
  return [first, second];
};
