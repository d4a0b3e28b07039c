/**
 * Turns the callback-based `HistoryReader` into an async generator with backpressure: the next
 * chunk of the file is read only when the consumer has taken the events of the last one. So a slow
 * consumer can go through a large history without holding it in memory.
 */

import type { HistoryEvent } from '../model/event.ts';
import { HistoryReader } from './read-history.ts';

/** Yields the events of one chunk at a time, with their line numbers. */
export async function* streamEvents(
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly (readonly [event: HistoryEvent, line: number])[]> {
  let batch: (readonly [HistoryEvent, number])[] = [];
  let isDone = false;
  // The reader and the consumer take turns. Each stores a function here with which the other wakes
  // it.
  let wakeConsumer = (): void => {};
  let wakeReader = (): void => {};
  async function* paced(): AsyncGenerator<Uint8Array> {
    for await (const chunk of bytes) {
      yield chunk;
      await new Promise<void>((resolve) => {
        wakeReader = resolve;
        wakeConsumer();
      });
    }
  }
  const reading = new HistoryReader(paced())
    .read((event, line) => batch.push([event, line]))
    .finally(() => {
      isDone = true;
      wakeConsumer();
    });
  while (!isDone) {
    await new Promise<void>((resolve) => {
      wakeConsumer = resolve;
      wakeReader();
    });
    yield batch;
    batch = [];
  }
  await reading;
}
