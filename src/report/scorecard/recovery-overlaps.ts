/**
 * Shows an overlap of two holders in the row of its failover. It does not change the answer of
 * `recovery`, which asks only whether each instance works again. A proved bug fails the test by
 * itself, as the failure of its run.
 */

import { failoverInWords } from '../../model/failovers.ts';
import type { Answer } from './answer.ts';
import { saying } from './answer-parts.ts';
import { CLASS_LABELS, type ScoredRun } from './scored-run.ts';

export const withOverlap = (row: Answer): Answer => {
  const [run] = row.runs;
  const overlap = run?.result.recovery?.overlap;
  if (!run || !overlap) return row;
  const isBug = overlap.class === 'bug';
  const hasFailed = row.outcome !== 'survives' && row.outcome !== 'not-tested';
  const label = CLASS_LABELS[overlap.class];
  if (hasFailed && !isBug) {
    return { ...row, ...saying(`${row.effect}. Besides, ${overlap.text} (${label})`) };
  }
  return {
    ...row,
    outcome: overlap.class,
    colour: isBug && !run.isIgnored ? 'red' : 'yellow',
    label: isBug && run.isIgnored ? `${label}, ignored` : label,
    ...saying(`${overlap.text}; ${row.effect}`),
    ...(isBug && { bugRuns: [run] }),
  };
};

/** The advice on each overlap that is no bug, since a bug has its advice with its proof. */
export const overlapNotesOf = (runs: readonly ScoredRun[]): string[] => {
  const notes = runs.flatMap(({ result: { recovery } }) => {
    const { advice, class: overlapClass } = recovery?.overlap ?? {};
    if (!recovery || advice === undefined || overlapClass === 'bug') return [];
    return { advice, text: `Work overlaps if ${failoverInWords(recovery)}. ${advice}` };
  });
  return notes
    .filter(({ advice }, index) => notes.findIndex((note) => note.advice === advice) === index)
    .map(({ text }) => text);
};
