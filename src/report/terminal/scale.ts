/** Maps moments to columns, and draws the axis. */
import { type Millis, millis, type Nanos, nanos } from '../../model/time.ts';
import { TerminalRow } from './row.ts';

const COLUMN_WIDTHS: readonly Millis[] = [
  10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 60_000, 120_000, 300_000,
  600_000,
];
const TICK = 10;

export interface Scale {
  /** The time that one column covers. */
  readonly column: Millis;
  /** Columns from the first moment to the last. */
  readonly columns: number;
  /** Columns that there is room for. */
  readonly room: number;
  /** From the workload's start to the first column: a multiple of ten columns. */
  readonly since: Millis;
  /** The column of a moment, from 0. Moments outside the scale are at its edge. */
  at(moment: Nanos): number;
}

/**
 * Picks the smallest time per column with which everything fits. `zero`: where the axis begins to
 * count.
 */
export const scaleOf = (from: Nanos, to: Nanos, room: number, zero: Nanos = from): Scale => {
  const sinceWith = (column: Millis): Millis =>
    Math.floor(millis(from - zero) / (TICK * column)) * TICK * column;
  const lengthWith = (column: Millis): Millis => millis(to - zero) - sinceWith(column);
  const column =
    COLUMN_WIDTHS.find((width) => lengthWith(width) / width < room) ??
    Math.ceil((millis(to - zero) + 1) / (room - TICK));
  const columns = Math.min(room, Math.floor(lengthWith(column) / column) + 1);
  const since = sinceWith(column);
  const start = zero + nanos(since);
  return {
    column,
    columns,
    room,
    since,
    at: (moment) =>
      Math.min(columns - 1, Math.max(0, Math.floor((moment - start) / nanos(column)))),
  };
};

/** Seconds above, a tick every ten columns below. */
export const axisRows = ({ column, columns, room, since }: Scale): [string, string] => {
  const times = new TerminalRow(room);
  const ticks = new TerminalRow(columns);
  ticks.fill(0, columns - 1, '-');
  for (let at = 0; at < columns; at += TICK) {
    const label = `${Number(((since + at * column) / 1_000).toFixed(2))}s`;
    ticks.write(at, '+');
    times.write(Math.min(at, Math.max(0, room - label.length)), label);
  }
  return [times.toString(), ticks.toString()];
};
