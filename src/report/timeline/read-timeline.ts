/**
 * Builds the timeline of a run from its history, without holding a huge file in memory. A short
 * history is drawn whole. Of a long one, only a window is drawn: the lines around the overlap. The
 * proxy's lines are normally left out.
 */
import { eachLine } from '../../history/lines.ts';
import { readEvents } from '../../history/read-history.ts';
import { isProxyLine } from '../../history/tail.ts';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { RunResult } from '../../model/verdict.ts';
import { buildTimeline, type Timeline } from './timeline.ts';

/** The terminal report draws at most this many lines. */
const MAX_LINES = 50_000;
/** A limit on memory, for histories with very long lines. */
const MAX_BYTES = 32 << 20;
/** Lines before and after the overlap: some seconds of a run. */
const CONTEXT_LINES = 500;

type Bytes = AsyncIterable<Uint8Array>;

/** Collects lines. Once they exceed a limit, it drops them all, and `lines` stays undefined. */
class KeptLines {
  readonly #maxLines: number;
  #bytes = 0;
  lines: Buffer[] | undefined = [];

  constructor(maxLines: number) {
    this.#maxLines = maxLines;
  }

  add(text: Buffer): void {
    this.#bytes += text.length;
    if (this.#bytes > MAX_BYTES || this.lines?.length === this.#maxLines) this.lines = undefined;
    this.lines?.push(Buffer.from(text));
  }
}

/**
 * Undefined if the history is too long, and has no overlap with a short enough window.
 * @param maxLines limits the drawn lines, not counting those of the proxy
 */
export const timelineOf = async (
  { checks }: RunResult,
  bytes: Bytes,
  maxLines = MAX_LINES,
): Promise<Timeline | undefined> => {
  // The numbers of the lines that show the run's main overlap.
  const overlap = decisiveOverlap(checks)?.lines;
  const [first, last] = overlap ? [Math.min(...overlap), Math.max(...overlap)] : [0, 0];
  // The file is read only once, and its length is not known in advance. So lines are collected both
  // for the whole history and for a window.
  const whole = new KeptLines(maxLines);
  // The whole history with the proxy's lines. They are needed if a holder renews by overwriting the
  // key's value, which only the proxy's `overwritten` lines show.
  const withProxy = new KeptLines(maxLines);
  let needsProxy = false;
  // To draw a window: its own lines, and the earlier lines that still matter.
  const window = new KeptLines(maxLines);
  const beforeWindow = new KeptLines(maxLines);
  // The most recent lines before the overlap, which will open the window.
  const leadIn: Buffer[] = [];
  let lineNumber = 0;
  let linesAfter = 0;
  let hasWorkloadBegun = false;
  // Before the window, only the lines up to the start of the workload matter, and the faults, which
  // may still last.
  const keepIfStillRelevant = (text: Buffer): void => {
    if (!hasWorkloadBegun || text.includes('"type":"fault"')) beforeWindow.add(text);
    const isFirstKeptLine = beforeWindow.lines?.length === 1;
    // The workload begins with its first operation (`invoke`). A history that does not open with a
    // `begin` line has no beginning to keep.
    hasWorkloadBegun ||= isFirstKeptLine
      ? !text.includes('"type":"begin"')
      : text.includes('"type":"invoke"');
  };
  await eachLine(bytes, (data, from, to) => {
    lineNumber += 1;
    const text = data.subarray(from, to);
    withProxy.add(text);
    needsProxy ||= withProxy.lines !== undefined && text.includes('"what":"overwritten"');
    // The first bytes of a line name its writer.
    if (isProxyLine(text.toString('latin1', 0, 20))) return;
    whole.add(text);
    if (lineNumber > last) linesAfter += 1;
    if (!overlap || linesAfter > CONTEXT_LINES) return;
    if (lineNumber >= first) {
      for (const drawn of [...leadIn.splice(0), text]) window.add(drawn);
      return;
    }
    leadIn.push(Buffer.from(text));
    if (leadIn.length > CONTEXT_LINES) keepIfStillRelevant(leadIn.shift() as Buffer);
  });
  if (whole.lines)
    return buildTimeline(await eventsIn((needsProxy && withProxy.lines) || whole.lines));
  if (!overlap || !window.lines || !beforeWindow.lines) return undefined;
  return buildTimeline(await eventsIn(window.lines), await eventsIn(beforeWindow.lines));
};

const NEWLINE = Buffer.from('\n');

const eventsIn = (lines: readonly Buffer[]): Promise<HistoryEvent[]> =>
  readEvents(
    (async function* () {
      for (const line of lines) yield* [line, NEWLINE];
    })(),
  );
