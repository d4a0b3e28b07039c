/**
 * Saves the evidence of a run that goes on. An application may take a minute to start, so one run
 * plays many experiments on the same processes. When one of them fails, the user needs a run folder
 * at once, which `report`, `check` and `run --replay` can open.
 *
 * An excerpt is such a folder. The `end` line of its history says which steps it is about, and how
 * many lines were left out.
 */

import { incarnationName, incarnationOf } from '../../model/incarnation.ts';
import type { End } from '../../model/stored/conductor-lines.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import { linesAbout } from './excerpt-filter.ts';
import type { HistoryIndex, IndexedLine } from './history-index.ts';

export type ExcerptSubject = Pick<End, 'about' | 'isUnconfirmed' | 'code'>;

/**
 * Works during the run, and afterwards for as long as the run's folder exists.
 * @param replayPlan what `run --replay` is to play
 */
export type SaveExcerpt = (replayPlan: RunPlan, subject: ExcerptSubject) => Promise<RunResult>;

const CONDUCTOR = 'conductor';

/**
 * The text of an excerpt's history, with an `end` line of its own.
 *
 * Each writer numbers its lines in `seq`, and the judge takes a missing number for a lost line. So
 * the numbers close up over the lines that are left out: if line 2 of 1, 2, 3, 5 is left out, the
 * rest become 1, 2, 4. The line that was really lost still leaves a gap.
 */
export const endedHistory = (
  index: HistoryIndex,
  subject: ExcerptSubject,
  chosen: readonly IndexedLine[] = subject.about
    ? linesAbout(index, subject.about)
    : index.blocks.flatMap((block) => index.read(block)),
): string => {
  const keptCounts = new Map<string, number>();
  const omittedUpTo = ({ event, ordinal }: IndexedLine): number =>
    ordinal - (keptCounts.get(incarnationOf(event)) ?? 0);
  const lines = chosen.map((line) => {
    const writer = incarnationOf(line.event);
    keptCounts.set(writer, (keptCounts.get(writer) ?? 0) + 1);
    return JSON.stringify({ ...line.event, seq: line.event.seq - omittedUpTo(line) });
  });
  const counts: Record<string, number> = {};
  const omitted: Record<string, number> = {};
  for (const [writer, line] of index.lastLines) {
    counts[writer] = line.event.seq - omittedUpTo(line);
    if (omittedUpTo(line) > 0) omitted[writer] = omittedUpTo(line);
  }
  const seq = (counts[incarnationName(CONDUCTOR, 1)] ?? 0) + 1;
  counts[incarnationName(CONDUCTOR, 1)] = seq;
  const end = {
    writer: CONDUCTOR,
    incarnation: 1,
    seq,
    at: index.latestTime,
    type: 'end',
    counts,
    ...subject,
    ...(Object.keys(omitted).length > 0 && { omitted }),
  };
  return `${[...lines, JSON.stringify(end)].join('\n')}\n`;
};
