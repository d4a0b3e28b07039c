/** Indexes a history that has no file. */

import type { HistoryEvent } from '../../model/event.ts';
import { HistoryIndex } from './history-index.ts';

/** Each event stands for one byte of the file. */
export const indexOf = (events: readonly HistoryEvent[], onRead?: (count: number) => void) => {
  const index = new HistoryIndex((from, to) => {
    onRead?.(to - from);
    return events.slice(from, to);
  });
  for (const [position, event] of events.entries()) index.add([event], position + 1);
  return index;
};
