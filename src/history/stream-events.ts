/**
 * Streams a history with backpressure: the next chunk of the file is read once the consumer has
 * taken the events of the last one.
 */
import type { HistoryEvent } from '../model/event.ts';
import { HistoryReader } from './read-history.ts';

/** Yields the events of one chunk at a time, with their line numbers. */
export async function* streamEvents(
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<readonly (readonly [event: HistoryEvent, line: number])[]> {
  let batch: (readonly [HistoryEvent, number])[] = [];
  let isDone = false;
  let isRead = (): void => {};
  let isTaken = (): void => {};
  async function* paced(): AsyncGenerator<Uint8Array> {
    for await (const chunk of bytes) {
      yield chunk;
      await new Promise<void>((resolve) => {
        isTaken = resolve;
        isRead();
      });
    }
  }
  const reading = new HistoryReader(paced())
    .read((event, line) => batch.push([event, line]))
    .finally(() => {
      isDone = true;
      isRead();
    });
  while (!isDone) {
    await new Promise<void>((resolve) => {
      isRead = resolve;
      isTaken();
    });
    yield batch;
    batch = [];
  }
  await reading;
}
