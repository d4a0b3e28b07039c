/** What the output of a service says about its holds in a preflight, and whether it can be a witness. */
import type { ServiceOptions } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import { messageReader, recogniseLog } from './service-log.ts';

/** Enough for the reader to find the fields of threads and keys. */
const SAMPLE_LINES = 60;
/** The preflight reads the output five times a second. Lines that are older than this were in a buffer. */
const PROMPT: Millis = 400;

export interface TimedLine {
  readonly text: string;
  /** When it was read. */
  readonly wall: Millis;
}

export interface SeenLog {
  /** The name of the lock, for each hold whose start and end were logged. */
  readonly holds: readonly string[];
  /** The median length of these holds. */
  readonly usualHold: Millis;
  readonly sample: readonly string[];
  /** The index of the first line about a hold. */
  readonly firstLine: number;
  /** Why it cannot be a witness, in words. */
  readonly flaw: string | undefined;
}

const readAll = async (lines: readonly TimedLine[], sample: readonly string[], options: ServiceOptions) => {
  const reading = await recogniseLog(sample, options);
  const read = reading && messageReader(reading);
  return lines.flatMap(({ text, wall }, index) => {
    const message = read?.(text, wall);
    return message ? [{ ...message, text, index, loggedAt: wall - (message.age ?? 0) }] : [];
  });
};

/** Undefined if no line is about a hold. @throws UsageError for a pattern that cannot be read */
export const seenLogOf = async (lines: readonly TimedLine[], options: ServiceOptions): Promise<SeenLog | undefined> => {
  const texts = lines.map(({ text }) => text);
  const sample = (await readAll(lines, texts, options)).slice(0, SAMPLE_LINES).map(({ text }) => text);
  // A run has only the sample to recognise the log by.
  const messages = sample.length > 0 ? await readAll(lines, sample, options) : [];
  const [first] = messages;
  if (!first) return undefined;
  const enteredAt = new Map<string, Millis>();
  const holds: { readonly key: string; readonly length: Millis }[] = [];
  for (const { type, who, key, loggedAt } of messages) {
    const since = enteredAt.get(`${who} ${key}`);
    if (type === 'enter') enteredAt.set(`${who} ${key}`, loggedAt);
    else if (since !== undefined && enteredAt.delete(`${who} ${key}`)) holds.push({ key, length: loggedAt - since });
  }
  const usualHold = holds.toSorted((one, other) => one.length - other.length)[Math.floor(holds.length / 2)]?.length ?? 0;
  const isBuffered = 2 * messages.filter(({ age = 0 }) => age > PROMPT).length > messages.length;
  const hasTimes = messages.every(({ age }) => age !== undefined);
  const flaw = hasTimes ? (isBuffered ? 'its lines come late, as from a buffer' : undefined) : 'its lines have no time in milliseconds';
  return { holds: holds.map(({ key }) => key), usualHold, sample, firstLine: first.index, flaw };
};
