/**
 * Draws the faults in the terminal's timeline. A lasting fault is an arrow,
 * `<--- cut redis-1 --->`, and a moment is a sign with a label, `x kill c1`. Marks that would
 * collide go on further rows.
 */
import { cutTo, widthOf } from '../text/columns.ts';
import type { NemesisMark } from '../timeline/nemesis-marks.ts';
import { TerminalRow } from './row.ts';
import type { Scale } from './scale.ts';

interface PlacedText {
  readonly start: number;
  readonly text: string;
}

export const drawNemesis = (
  marks: readonly NemesisMark[],
  scale: Scale,
  escapeLabel: (text: string) => string,
): string[] => {
  const rows: TerminalRow[] = [];
  for (const { start, text } of marks.flatMap((mark) =>
    placeMark(mark, cutTo(escapeLabel(mark.label), scale.room - 2), scale),
  )) {
    const end = start + widthOf(text) - 1;
    // Marks on one row keep a blank column between them.
    let row = rows.find((candidate) => candidate.free(start - 1, end + 1));
    if (!row) {
      row = new TerminalRow(scale.room);
      rows.push(row);
    }
    row.write(start, text);
  }
  return rows.map((row) => row.toString());
};

/** The signs of moments: a kill, a restart (`back`), and a replica that became the primary. */
const SIGNS = { kill: 'x', back: '^', promoted: '^' } as const;

const placeMark = ({ kind, from, to }: NemesisMark, label: string, scale: Scale): PlacedText[] => {
  const at = scale.at(from);
  if (kind !== 'span') return placeLabelBeside(at, SIGNS[kind], label, scale);
  const length = scale.at(to) - at + 1;
  // The two arrowheads and the two spaces around the label take four columns.
  const dashes = length - widthOf(label) - 4;
  if (dashes < 0) return placeLabelBeside(at, arrow(length), label, scale);
  const left = Math.floor(dashes / 2);
  return [{ start: at, text: `<${'-'.repeat(left)} ${label} ${'-'.repeat(dashes - left)}>` }];
};

/** An arrow of exactly this many columns, so that it never suggests a longer fault. */
const arrow = (length: number): string => (length === 1 ? '|' : `<${'-'.repeat(length - 2)}>`);

/**
 * Puts the label after its sign. If there is no room, it goes before the sign, and otherwise on
 * another row.
 */
const placeLabelBeside = (
  at: number,
  sign: string,
  label: string,
  { room }: Scale,
): PlacedText[] => {
  const width = widthOf(label);
  if (at + sign.length + 1 + width <= room) return [{ start: at, text: `${sign} ${label}` }];
  if (at >= width + 1) return [{ start: at - width - 1, text: `${label} ${sign}` }];
  return [
    { start: at, text: sign },
    { start: Math.max(0, Math.min(at, room - width)), text: label },
  ];
};
