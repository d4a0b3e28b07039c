/**
 * Lays out the proof of a bug as a table, which the terminal and the text formats share:
 *
 *     3.05 s  c2 → redis-1  SET orders c2-91be NX PX 3000  OK
 *   > 3.51 s  c1 → redis-1  DEL orders                     1, and the key was c2's
 */
import type { DecidingPart, Proof } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { padLeft, padTo, widest, widthOf } from '../text/columns.ts';
import { escapeControls } from '../text/escape.ts';

export interface ProofRow {
  /** Such as `3.51 s`. */
  readonly time: string;
  /** `c1 → redis-1` for a query, `c1` for an event. */
  readonly parties: string;
  readonly text: string;
  /** The reply or the effect. Empty if the line has none. */
  readonly outcome: string;
  /** The line is the deciding write, or the read that led to it. */
  readonly isDeciding: boolean;
}

export const DECIDING_MARK = '>';

/** Explains the mark. Empty if no line of the proof has it. */
export const legendOf = ({ proof }: Proof): string[] => {
  const has = (part: DecidingPart): boolean => proof.some(({ decides }) => decides === part);
  if (!has('write')) {
    return has('read') ? [`${DECIDING_MARK} marks the read that missed the latest data.`] : [];
  }
  const read = has('read') ? ', and the read that missed the latest data' : '';
  return [`${DECIDING_MARK} marks the write that does the harm${read}.`];
};

/** Counted from the start of the workload, as in the explanation and the timeline. */
export const proofTime = (at: Nanos, { zero = 0 }: Proof): string =>
  `${(Math.max(0, at - zero) / 1e9).toFixed(2)} s`;

/**
 * A longer query does not widen its column, so that it does not push all other outcomes to the
 * right.
 */
const WIDEST_TEXT = 40;

/** The rows, padded to columns. `escapeCell` is applied before the widths are measured. */
export const proofRows = (shown: Proof, escapeCell: (text: string) => string): ProofRow[] => {
  const rows = shown.proof.map(({ at, actor, node, text, outcome = '', decides }) => ({
    time: proofTime(at, shown),
    parties: escapeCell(node === undefined ? actor : `${actor} → ${node}`),
    text: escapeCell(text),
    outcome: escapeCell(outcome),
    isDeciding: decides !== undefined,
  }));
  const timeWidth = widest(rows.map(({ time }) => time));
  const partiesWidth = widest(rows.map(({ parties }) => parties));
  const textWidth = widest(
    rows.flatMap(({ text, outcome }) =>
      outcome !== '' && widthOf(text) <= WIDEST_TEXT ? text : [],
    ),
  );
  return rows.map(({ time, parties, text, ...rest }) => ({
    time: padLeft(time, timeWidth),
    parties: padTo(parties, partiesWidth),
    text: padTo(text, textWidth),
    ...rest,
  }));
};

/** One line for each row, for formats without a width. */
export const proofInWords = (shown: Proof): string[] => {
  const legend = legendOf(shown);
  const lines = proofRows(shown, escapeControls).map(({ isDeciding, ...row }) => {
    const margin = legend.length === 0 ? '' : `${isDeciding ? DECIDING_MARK : ' '} `;
    return margin + [row.time, row.parties, row.text, row.outcome].join('  ').trimEnd();
  });
  return [...lines, ...legend];
};
