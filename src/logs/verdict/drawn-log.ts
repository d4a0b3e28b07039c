/**
 * Converts what was found in the user's logs into a history. The reports that draw a run's timeline
 * can then draw the logs too. The history has only the `enter` and `exit` events around the
 * overlaps, or the last ones if there is no overlap.
 */

import { type EventOf, HISTORY_VERSION, type HistoryEvent } from '../../model/event.ts';
import { isoDate } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { JudgedLogs } from '../overlaps/judge-logs.ts';
import type { LogLine } from '../time/chronology.ts';

export interface DrawnLog {
  /** The same result, but its findings refer to the lines of this history. */
  readonly result: RunResult;
  /** Lines of JSON. */
  readonly history: string;
}

/** Logs have no scenario, servers or seed, so most fields are empty. */
const beginOf = (
  { calendar, span, logs }: JudgedLogs,
  contenders: readonly string[],
  keys: readonly string[],
): EventOf<'begin'> => ({
  writer: 'conductor',
  incarnation: 1,
  seq: 1,
  at: 0,
  type: 'begin',
  version: HISTORY_VERSION,
  scenario: '',
  lock: '',
  topology: 'single',
  deciding: { grants: 'one', needs: 'one' },
  infra: '',
  seed: '',
  keys: [...keys],
  contenders: [...contenders],
  nodes: [],
  expectation: { kind: 'violations', required: [], allowed: [] },
  thresholds: [],
  coverage: { faultsMeetLiveLock: false },
  origin: '0',
  // The time of the first lock event, if the logs have full dates (with or without a zone).
  startedAt:
    span && logs.some(({ reading: { epoch } }) => epoch === 'utc' || epoch === 'local')
      ? isoDate(calendar.wallClock(span[0]))
      : '',
});

export const drawnLog = (judged: JudgedLogs, result: RunResult): DrawnLog => {
  const { timelineHolds } = judged.finder;
  const entersAndExits = timelineHolds.flatMap(({ who, key, enter, exit }) => [
    ...(enter ? [{ who, key, type: 'enter' as const, line: enter }] : []),
    ...(exit ? [{ who, key, type: 'exit' as const, line: exit }] : []),
  ]);
  const inOrder = entersAndExits.toSorted((one, other) => compare(judged, one.line, other.line));
  const lastSeqByWorker = new Map<string, number>();
  const events = inOrder.map(({ who, key, type, line }): HistoryEvent => {
    const seq = (lastSeqByWorker.get(who) ?? 0) + 1;
    lastSeqByWorker.set(who, seq);
    // Logs show neither restarts nor operations, so `incarnation` and `op` get placeholders.
    return { writer: who, incarnation: 1, seq, at: line.at, type, op: seq, key };
  });
  // Maps a line of a log to its line in the history, whose line 1 is the `begin` event.
  const historyLineByLogLine = new Map(
    inOrder.map(({ line }, index) => [`${judged.logs[line.log]?.name}:${line.line}`, index + 2]),
  );
  const begin = beginOf(
    judged,
    [...lastSeqByWorker.keys()],
    [...new Set(timelineHolds.map(({ key }) => key))],
  );
  return {
    result: {
      ...result,
      events: events.length + 1,
      checks: result.checks.map((check) => ({
        ...check,
        findings: check.findings.map((finding) => ({
          ...finding,
          lines: (finding.quotes ?? [])
            .flatMap(({ file, line }) => historyLineByLogLine.get(`${file}:${line}`) ?? [])
            .toSorted((one, other) => one - other),
        })),
      })),
    },
    history: [begin, ...events].map((event) => `${JSON.stringify(event)}\n`).join(''),
  };
};

/**
 * Orders lines as the verdict did: by line number in a single log without usable times, and
 * otherwise by time.
 */
const compare = ({ chronology }: JudgedLogs, one: LogLine, other: LogLine): number =>
  chronology.by === 'line'
    ? one.line - other.line
    : one.at - other.at || one.log - other.log || one.line - other.line;
