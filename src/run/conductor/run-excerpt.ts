/**
 * Saves the evidence of a run that goes on. An application may take a minute to start, so one run
 * plays many experiments on the same processes. When one of them fails, the user needs a run folder
 * at once, which `report`, `check` and `run --replay` can open.
 *
 * An excerpt is such a folder. The `end` line of its history says which steps it is about, and how
 * many lines were left out.
 */

import type { End, HistoryEvent } from '../../model/event.ts';
import { incarnationName } from '../../model/incarnation.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import { excerptFilter } from './excerpt-filter.ts';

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
export const endedHistory = (events: readonly HistoryEvent[], subject: ExcerptSubject): string => {
  const isKept = subject.about ? excerptFilter(events, subject.about) : () => true;
  const counts: Record<string, number> = {};
  const omitted: Record<string, number> = {};
  const lines: string[] = [];
  let at = 0;
  for (const event of events) {
    if (event.type === 'end') break;
    const writer = incarnationName(event.writer, event.incarnation);
    const omittedSoFar = omitted[writer] ?? 0;
    if (isKept(event)) lines.push(JSON.stringify({ ...event, seq: event.seq - omittedSoFar }));
    else omitted[writer] = omittedSoFar + 1;
    counts[writer] = event.seq - (omitted[writer] ?? 0);
    at = Math.max(at, event.at);
  }
  const seq = (counts[incarnationName(CONDUCTOR, 1)] ?? 0) + 1;
  counts[incarnationName(CONDUCTOR, 1)] = seq;
  const end = {
    writer: CONDUCTOR,
    incarnation: 1,
    seq,
    at,
    type: 'end',
    counts,
    ...subject,
    ...(Object.keys(omitted).length > 0 && { omitted }),
  };
  return `${[...lines, JSON.stringify(end)].join('\n')}\n`;
};
