/**
 * Chooses the lines of a history that an excerpt needs. A run may have played a thousand trials, of
 * which an excerpt is about a few.
 */

import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';

interface LineRange {
  readonly first: number;
  readonly last: number;
}

/** Every trial adds lines of these types. Lines of any other type are always kept. */
const BULKY_TYPES: ReadonlySet<HistoryEvent['type']> = new Set([
  'request',
  'reply',
  'change',
  'connection',
  'gap',
  'call',
  'race',
  'verify',
  'fault',
] as const);

/**
 * The step that this line shows to be under way. Such a line is a *mark* of that step. The end of a
 * call does not count, because it may come during a later step.
 */
const stepUnderWayAt = (event: HistoryEvent): string | undefined => {
  if (event.type === 'call') return event.state === 'begins' ? event.step : undefined;
  return event.type === 'race' || event.type === 'verify' ? event.step : undefined;
};

/**
 * The part of the history for each step. No line says where a step begins or ends, so the part has
 * everything between the last mark of the previous step and the first mark of the next. A step
 * without any mark may be anywhere, and gets the whole history.
 */
const partsOf = (events: readonly HistoryEvent[], steps: readonly string[]): LineRange[] => {
  const marks: { readonly step: string; readonly position: number }[] = [];
  events.forEach((event, position) => {
    const step = stepUnderWayAt(event);
    if (step !== undefined) marks.push({ step, position });
  });
  return steps.map((step) => {
    const firstMark = marks.findIndex((mark) => mark.step === step);
    if (firstMark === -1) return { first: 0, last: events.length - 1 };
    const lastMark = marks.findLastIndex((mark) => mark.step === step);
    return {
      first: (marks[firstMark - 1]?.position ?? -1) + 1,
      last: (marks[lastMark + 1]?.position ?? events.length) - 1,
    };
  });
};

/** The queries that await their replies when a part begins, such as a worker's wait for a job. */
const waitingQueries = (
  events: readonly HistoryEvent[],
  parts: readonly LineRange[],
): HistoryEvent[] => {
  const starts = new Set(parts.map(({ first }) => first));
  const unanswered = new Map<number | undefined, EventOf<'request'>>();
  const closed = new Set<number>();
  const waiting: HistoryEvent[][] = [];
  events.forEach((event, position) => {
    if (starts.has(position)) {
      waiting.push([...unanswered.values()].filter(({ connection }) => !closed.has(connection)));
    }
    if (event.type === 'request') unanswered.set(event.id, event);
    else if (event.type === 'reply') unanswered.delete(event.request);
    else if (event.type === 'connection' && event.state === 'closed') closed.add(event.connection);
  });
  return waiting.flat();
};

const entryIdOf = ({ node, db, key, entry }: EventOf<'change'>): string =>
  JSON.stringify([node, db, key, entry]);

/**
 * For each entry that changes in the part, its last earlier change other than a renewal. Without
 * that line, a write over the entry would look like its creation.
 */
const previousChanges = (
  events: readonly HistoryEvent[],
  { first, last }: LineRange,
): HistoryEvent[] => {
  const changes = events.slice(first, last + 1).filter((event) => event.type === 'change');
  const keys = new Set(changes.map(({ key }) => key));
  const entriesToFind = new Set(changes.map(entryIdOf));
  const previous: HistoryEvent[] = [];
  for (let position = first - 1; position >= 0 && entriesToFind.size > 0; position -= 1) {
    const event = events[position];
    const isCandidate = event?.type === 'change' && event.what !== 'renewed' && keys.has(event.key);
    if (isCandidate && entriesToFind.delete(entryIdOf(event))) previous.push(event);
  }
  return previous;
};

/**
 * The lines of the faults that overlap a part. A fault that was not proved or not healed is always
 * included, because it casts doubt on the other steps too.
 */
const relevantFaults = (
  events: readonly HistoryEvent[],
  parts: readonly LineRange[],
): HistoryEvent[] => {
  const faultLines = events.filter((event) => event.type === 'fault');
  const timeAt = (position: number) => events[position]?.at ?? 0;
  return [...grouped(faultLines, ({ step }) => step).values()]
    .filter((lines) => {
      const end = lines.at(-1);
      if (end?.phase !== 'healed' || lines.some(({ phase }) => phase === 'unproved')) return true;
      return parts.some(
        ({ first, last }) => lines[0].at <= timeAt(last) && end.at >= timeAt(first),
      );
    })
    .flat();
};

const queryIdOf = (event: HistoryEvent): number | undefined => {
  if (event.type === 'request') return event.id;
  return event.type === 'reply' || event.type === 'change' ? event.request : undefined;
};

/** Returns a function that tells whether one of `events` belongs to the evidence of these steps. */
export const excerptFilter = (
  events: readonly HistoryEvent[],
  steps: readonly string[],
): ((event: HistoryEvent) => boolean) => {
  const parts = partsOf(events, steps);
  const lines = [
    ...parts.flatMap(({ first, last }) => events.slice(first, last + 1)),
    ...parts.flatMap((part) => previousChanges(events, part)),
    ...waitingQueries(events, parts),
    ...relevantFaults(events, parts),
  ];
  const chosen = new Set(lines);
  const queryIds = new Set<number | undefined>(lines.flatMap((line) => queryIdOf(line) ?? []));
  const connections = new Set(
    lines.flatMap((line) => ('connection' in line ? line.connection : [])),
  );
  // The profile of a recording grows, and the last one includes all the others.
  const profile = events.findLast(({ type }) => type === 'call-profile');
  return (event) => {
    if (event.type === 'call-profile') return event === profile;
    if (event.type === 'connection') return connections.has(event.connection);
    if (event.type === 'call' && steps.includes(event.step)) return true;
    return !BULKY_TYPES.has(event.type) || chosen.has(event) || queryIds.has(queryIdOf(event));
  };
};
