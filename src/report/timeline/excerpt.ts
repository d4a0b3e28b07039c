/**
 * Reads the part of a history that a report draws: all of a short history, and of a long one the
 * lines around the overlap.
 */
import { eachLine } from '../../history/lines.ts';
import { readEvents } from '../../history/read-history.ts';
import { isTapLine } from '../../history/tail.ts';
import { decisiveOverlap } from '../../judge/verdict/decisive-overlap.ts';
import type { HistoryEvent } from '../../model/event.ts';
import type { RunResult } from '../../model/verdict.ts';
import { buildTimeline, type Timeline } from './timeline.ts';

/** The terminal report draws at most this many lines. */
const MOST_LINES = 50_000;
/** A limit on memory, for histories with very long lines. */
const MOST_BYTES = 32 << 20;
/** Lines before and after the overlap: some seconds of a run. */
const AROUND = 500;

type Bytes = AsyncIterable<Uint8Array>;

/** Keeps lines until they exceed a limit, and then none. */
class KeptLines {
  readonly #most: number;
  #length = 0;
  lines: Buffer[] | undefined = [];

  constructor(most: number) {
    this.#most = most;
  }

  add(text: Buffer): void {
    this.#length += text.length;
    if (this.#length > MOST_BYTES || this.lines?.length === this.#most) this.lines = undefined;
    this.lines?.push(Buffer.from(text));
  }
}

/**
 * Keeps only lines that may be drawn in memory. `bytes`: the whole history. `most`: a limit on the
 * drawn lines. The tap's lines do not count.
 */
export const timelineOf = async (
  { checks }: RunResult,
  bytes: Bytes,
  most = MOST_LINES,
): Promise<Timeline | undefined> => {
  const overlap = decisiveOverlap(checks)?.lines;
  const [first, last] = overlap ? [Math.min(...overlap), Math.max(...overlap)] : [0, 0];
  const whole = new KeptLines(most);
  const before = new KeptLines(most);
  const excerpt = new KeptLines(most);
  // Only the tap's lines show renewals that change the key's value.
  const withTap = new KeptLines(most);
  let needsTap = false;
  const leadIn: Buffer[] = [];
  let line = 0;
  let after = 0;
  let begun = false;
  // Before the excerpt, only the beginning and the faults matter: a fault may still last.
  const skip = (text: Buffer): void => {
    if (!begun || text.includes('"type":"fault"')) before.add(text);
    begun ||=
      before.lines?.length === 1
        ? !text.includes('"type":"begin"')
        : text.includes('"type":"invoke"');
  };
  await eachLine(bytes, (data, from, to) => {
    line += 1;
    const text = data.subarray(from, to);
    withTap.add(text);
    needsTap ||= withTap.lines !== undefined && text.includes('"what":"overwritten"');
    if (isTapLine(text.toString('latin1', 0, 20))) return;
    whole.add(text);
    if (line > last) after += 1;
    if (!overlap || after > AROUND) return;
    if (line >= first) {
      for (const drawn of [...leadIn.splice(0), text]) excerpt.add(drawn);
    } else if (leadIn.push(Buffer.from(text)) > AROUND) {
      skip(leadIn.shift() as Buffer);
    }
  });
  if (whole.lines) return buildTimeline(await eventsIn((needsTap && withTap.lines) || whole.lines));
  if (!overlap || !excerpt.lines || !before.lines) return undefined;
  return buildTimeline(await eventsIn(excerpt.lines), await eventsIn(before.lines));
};

const NEWLINE = Buffer.from('\n');

const eventsIn = (lines: readonly Buffer[]): Promise<HistoryEvent[]> =>
  readEvents(
    (async function* () {
      for (const line of lines) yield* [line, NEWLINE];
    })(),
  );
