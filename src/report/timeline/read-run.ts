/** Reads a whole history, with the proxy's lines, for the parts of the HTML report that need them. */

import { HistoryReader } from '../../history/read-history.ts';
import { RunState } from '../../history/run-state.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { Nanos } from '../../model/time.ts';

/** A longer history takes too long to read again, so the page leaves out what only it could show. */
export const MAX_EVENTS = 500_000;

export const readRun = async (
  bytes: AsyncIterable<Uint8Array>,
  onEvent?: (event: HistoryEvent, line: number) => void,
): Promise<RunState> => {
  let run = new RunState();
  let end: Nanos = 0;
  await new HistoryReader(bytes).read((event, line) => {
    if (event.type === 'begin') run = new RunState(event);
    run.observe(event, line);
    end = Math.max(end, event.at);
    onEvent?.(event, line);
  });
  run.entries.finish(end);
  return run;
};
