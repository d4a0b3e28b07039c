/**
 * The time scale of the terminal's timeline. It chooses how much time one column stands for, maps
 * moments to columns, and draws the axis.
 */
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../model/time.ts';
import { TerminalRow } from './row.ts';

/** The round durations that one column may stand for. */
const COLUMN_WIDTHS: readonly Millis[] = [
  10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 120_000, 300_000,
  600_000,
];
/** The number of columns between two ticks of the axis. */
const TICK_COLUMNS = 10;

export interface Scale {
  /** The time that one column covers. */
  readonly column: Millis;
  /** The number of columns from the first moment to the last. */
  readonly columns: number;
  /** The number of columns that the terminal has room for. */
  readonly room: number;
  /** The time from the workload's start to the first column. It is a whole number of ticks. */
  readonly since: Millis;
  /** The column of a moment, from 0. Moments outside the scale are at its edge. */
  at(moment: Nanos): number;
}

/**
 * Picks the smallest time per column with which `from` to `to` fits into `room` columns. `zero` is
 * the moment that the axis labels as 0 s.
 */
export const scaleOf = (from: Nanos, to: Nanos, room: number, zero: Nanos = from): Scale => {
  // The axis starts at the last tick before `from`, so that its labels are round. With 100 ms per
  // column, a tick comes every second, and a `from` of 3.4 s gives an offset of 3 s.
  const offsetWith = (column: Millis): Millis =>
    Math.floor(nanosToMillis(from - zero) / (TICK_COLUMNS * column)) * TICK_COLUMNS * column;
  const lengthWith = (column: Millis): Millis => nanosToMillis(to - zero) - offsetWith(column);
  // If no round duration is long enough, use one that fits, with a tick's width to spare.
  const column =
    COLUMN_WIDTHS.find((width) => lengthWith(width) / width < room) ??
    Math.ceil((nanosToMillis(to - zero) + 1) / (room - TICK_COLUMNS));
  const columns = Math.min(room, Math.floor(lengthWith(column) / column) + 1);
  const since = offsetWith(column);
  const start = zero + millisToNanos(since);
  return {
    column,
    columns,
    room,
    since,
    at: (moment) =>
      Math.min(columns - 1, Math.max(0, Math.floor((moment - start) / millisToNanos(column)))),
  };
};

/**
 * The two rows of the axis: the labels in seconds, and below them a line with a tick every ten
 * columns.
 */
export const axisRows = ({ column, columns, room, since }: Scale): [string, string] => {
  const times = new TerminalRow(room);
  const ticks = new TerminalRow(columns);
  ticks.fill(0, columns - 1, '-');
  for (let at = 0; at < columns; at += TICK_COLUMNS) {
    const label = `${Number(((since + at * column) / 1_000).toFixed(2))}s`;
    ticks.write(at, '+');
    times.write(Math.min(at, Math.max(0, room - label.length)), label);
  }
  return [times.toString(), ticks.toString()];
};
