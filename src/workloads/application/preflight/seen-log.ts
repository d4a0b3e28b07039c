/**
 * What the output of a service says about its holds in a preflight, and whether it can be a
 * witness.
 */
import type { ServiceOptions } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { isEnd, messageReader, recogniseLog } from '../witness/service-log.ts';

/** Enough for the reader to find the fields of threads and keys. */
const SAMPLE_LINES = 60;
/** Lines without a time that come this close together were in a buffer. */
const SHORTEST_HOLD: Millis = 20;
/** Lines that are older than this were in a buffer. */
const PROMPT: Millis = 400;

export interface TimedLine {
  readonly text: string;
  /** When it was read. */
  readonly wall: Millis;
  /** Its number in the output, from 0, if earlier lines have been dropped. */
  readonly number?: number;
}

export interface SeenLog {
  /** The name of the lock, for each hold whose start and end were logged. */
  readonly holds: readonly string[];
  /** The median length of these holds. */
  readonly usualHold: Millis;
  readonly sample: readonly string[];
  /** When the hold began that has not ended yet, in Unix milliseconds. */
  readonly insideSince: Millis | undefined;
  /** A holder has said again that it is inside. */
  readonly repeatsEntry: boolean;
  /** Its messages are those of a known kind of leader. */
  readonly isOfLeader: boolean;
  /** Each line has a time in milliseconds. */
  readonly hasTimes: boolean;
  /** The number of the first line about a hold. */
  readonly firstLine: number;
  /** Why it cannot be a witness, in words. */
  readonly flaw: string | undefined;
}

const readAll = async (
  lines: readonly TimedLine[],
  sample: readonly string[],
  options: ServiceOptions,
) => {
  const reading = await recogniseLog(sample, options);
  const read = reading && messageReader(reading);
  const messages = lines.flatMap(({ text, wall, number }, index) => {
    const message = read?.(text, wall);
    return message
      ? [{ ...message, text, number: number ?? index, loggedAt: wall - (message.age ?? 0) }]
      : [];
  });
  return {
    messages,
    isOfLeader: reading?.wording.sources.some(({ kind }) => kind === 'leader') === true,
  };
};

/**
 * Undefined if no line is about a hold.
 * @throws UsageError for a pattern that cannot be read
 */
export const seenLogOf = async (
  lines: readonly TimedLine[],
  options: ServiceOptions,
): Promise<SeenLog | undefined> => {
  const texts = lines.map(({ text }) => text);
  const sample = (await readAll(lines, texts, options)).messages
    .slice(0, SAMPLE_LINES)
    .map(({ text }) => text);
  if (sample.length === 0) return undefined;
  // A run has only the sample to recognise the log by.
  const { messages, isOfLeader } = await readAll(lines, sample, options);
  const first = messages.find(({ type }) => type === 'enter' || type === 'holds');
  if (!first) return undefined;
  const enteredAt = new Map<string, Millis>();
  const holds: { readonly key: string; readonly length: Millis }[] = [];
  let repeatsEntry = false;
  for (const { type, who, key, loggedAt } of messages) {
    const holder = isOfLeader ? '' : `${who} ${key}`;
    const since = enteredAt.get(holder);
    if (type === 'enter' || type === 'holds') {
      repeatsEntry ||= since !== undefined;
      enteredAt.set(holder, since ?? loggedAt);
    } else if (since !== undefined && enteredAt.delete(holder) && isEnd(type)) {
      holds.push({ key, length: loggedAt - since });
    }
  }
  const usualHold =
    holds.toSorted((one, other) => one.length - other.length)[Math.floor(holds.length / 2)]
      ?.length ?? 0;
  const hasTimes = messages.every(({ age }) => age !== undefined);
  const isBuffered = hasTimes
    ? 2 * messages.filter(({ age = 0 }) => age > PROMPT).length > messages.length
    : holds.length > 0 && usualHold < SHORTEST_HOLD;
  return {
    holds: holds.map(({ key }) => key),
    usualHold,
    sample,
    insideSince: enteredAt.values().next().value,
    repeatsEntry,
    isOfLeader,
    hasTimes,
    firstLine: first.number,
    flaw: isBuffered ? 'its lines come late, as from a buffer' : undefined,
  };
};
