/**
 * Saves the evidence of a run that goes on. An application may take a minute to start, so one run
 * plays many experiments on the same processes. When one of them fails, the user needs a run folder
 * at once, which `report`, `check` and `run --replay` can open.
 *
 * A *snapshot* is such a folder. Its history (the event log) has every line that the run has
 * written so far, unchanged, and an `end` line that says which steps the snapshot is about.
 */

import { cpSync, readFileSync } from 'node:fs';
import type { End, HistoryEvent } from '../../model/event.ts';
import { incarnationName } from '../../model/life.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import type { RunFolder } from './folder.ts';

export type SnapshotSubject = Pick<End, 'about' | 'isUnconfirmed'>;

/**
 * Works during the run, and afterwards for as long as the run's folder exists.
 * @param replayPlan what `run --replay` is to play
 */
export type TakeSnapshot = (replayPlan: RunPlan, subject: SnapshotSubject) => Promise<RunResult>;

const CONDUCTOR = 'conductor';

/** Undefined for a damaged line, which the judge will report. */
const eventIn = (line: string): HistoryEvent | undefined => {
  try {
    return JSON.parse(line) as HistoryEvent;
  } catch {
    return undefined;
  }
};

/** Ends the text of a history after its last complete line. */
export const endedHistory = (history: string, subject: SnapshotSubject): string => {
  const counts: Record<string, number> = {};
  const lines: string[] = [];
  let at = 0;
  // The part after the last line break is empty, or a line that is still being written.
  for (const line of history.split('\n').slice(0, -1)) {
    const event = eventIn(line);
    if (event?.type === 'end') break;
    lines.push(line);
    if (!event) continue;
    counts[incarnationName(event.writer, event.incarnation)] = event.seq;
    at = Math.max(at, event.at);
  }
  const seq = (counts[incarnationName(CONDUCTOR, 1)] ?? 0) + 1;
  counts[incarnationName(CONDUCTOR, 1)] = seq;
  const end = { writer: CONDUCTOR, incarnation: 1, seq, at, type: 'end', counts, ...subject };
  return `${[...lines, JSON.stringify(end)].join('\n')}\n`;
};

export const copyRun = (run: RunFolder, copy: RunFolder, subject: SnapshotSubject): void => {
  copy.write('history.jsonl', endedHistory(readFileSync(run.history, 'utf8'), subject));
  cpSync(run.logs, copy.logs, { recursive: true });
};
