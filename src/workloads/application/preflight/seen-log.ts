/**
 * Reads what an application printed during its preflight, and sums up what that says about its
 * holds. A hold lasts from a line such as "acquired lock order-7" to one such as "released lock
 * order-7". The summary tells the preflight whether later runs can rely on the log. They cannot if
 * its lines come late, from a buffer.
 */

import { upperMedian } from '../../../model/median.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { isEnd, type LockMessage, messageReader, recogniseLog } from '../witness/service-log.ts';

/**
 * Each run recognises the log's format from a sample of this many lines, which is enough to find
 * the fields for threads and keys.
 */
const SAMPLE_LINES = 60;
/** If lines have no time, holds that are shorter than this show that they came from a buffer. */
const SHORTEST_HOLD: Millis = 20;
/** If lines have a time, a line came from a buffer if it is older than this when it is read. */
const LONGEST_LINE_DELAY: Millis = 400;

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
  /** The first lines about holds. */
  readonly sample: readonly string[];
  /** When the hold began that has not ended yet, in Unix milliseconds. */
  readonly insideSince: Millis | undefined;
  /** A holder has logged that it has the lock twice, without an end in between. */
  readonly repeatsEntry: boolean;
  /** The log's wording is that of a known library for leader election. */
  readonly isOfLeader: boolean;
  /** Each line has a time in milliseconds. */
  readonly hasTimes: boolean;
  /** The number of the first line about a hold. */
  readonly firstLine: number;
  /** Why runs cannot rely on this log, in words. Undefined if they can. */
  readonly flaw: string | undefined;
}

/**
 * Recognises the format from `sample`, and reads the lines that are about a lock. A message's `age`
 * is how long before its reading it was logged, and is undefined if the line has no exact time.
 */
const readLockMessages = async (
  lines: readonly TimedLine[],
  sample: readonly string[],
  options: ServiceOptions,
) => {
  const logFormat = await recogniseLog(sample, options);
  const read = logFormat && messageReader(logFormat);
  const messages = lines.flatMap(({ text, wall, number }, index) => {
    const message = read?.(text, wall);
    return message
      ? [{ ...message, text, number: number ?? index, loggedAt: wall - (message.age ?? 0) }]
      : [];
  });
  return {
    messages,
    // `sources` are the known libraries whose messages match this log.
    isOfLeader: logFormat?.wording.sources.some(({ kind }) => kind === 'leader') === true,
  };
};

/**
 * Whether the message says that its writer has got the lock (`enter`), or still has it (`holds`).
 */
const saysInside = (type: LockMessage['type']): boolean => type === 'enter' || type === 'holds';

const pairMessages = (
  messages: readonly (LockMessage & { readonly loggedAt: Millis })[],
  isOfLeader: boolean,
) => {
  const enteredAt = new Map<string, Millis>();
  const holds: { readonly key: string; readonly length: Millis }[] = [];
  let repeatsEntry = false;
  for (const { type, who, key, loggedAt } of messages) {
    // The whole process leads, whichever of its threads says so.
    const holder = isOfLeader ? '' : `${who} ${key}`;
    const since = enteredAt.get(holder);
    if (saysInside(type)) {
      repeatsEntry ||= since !== undefined;
      enteredAt.set(holder, since ?? loggedAt);
    } else if (since !== undefined) {
      enteredAt.delete(holder);
      // Only a message about the end gives a complete hold. One that merely says that the instance
      // does not lead leaves open when its term ended.
      if (isEnd(type)) holds.push({ key, length: loggedAt - since });
    }
  }
  return { holds, insideSince: enteredAt.values().next().value, repeatsEntry };
};

/**
 * Undefined if no line is about a hold.
 * @throws UsageError for a pattern that cannot be read
 */
export const seenLogOf = async (
  lines: readonly TimedLine[],
  options: ServiceOptions,
): Promise<SeenLog | undefined> => {
  // The first pass recognises the format from all lines, only to pick the lines that are about a
  // lock.
  const texts = lines.map(({ text }) => text);
  const sample = (await readLockMessages(lines, texts, options)).messages
    .slice(0, SAMPLE_LINES)
    .map(({ text }) => text);
  if (sample.length === 0) return undefined;
  // A later run has only the sample to recognise the format by, so the second pass does the same.
  const { messages, isOfLeader } = await readLockMessages(lines, sample, options);
  const first = messages.find(({ type }) => saysInside(type));
  if (!first) return undefined;
  const { holds, insideSince, repeatsEntry } = pairMessages(messages, isOfLeader);
  const usualHold = upperMedian(holds.map(({ length }) => length)) ?? 0;
  const hasTimes = messages.every(({ age }) => age !== undefined);
  const isBuffered = hasTimes
    ? 2 * messages.filter(({ age = 0 }) => age > LONGEST_LINE_DELAY).length > messages.length
    : holds.length > 0 && usualHold < SHORTEST_HOLD;
  return {
    holds: holds.map(({ key }) => key),
    usualHold,
    sample,
    insideSince,
    repeatsEntry,
    isOfLeader,
    hasTimes,
    firstLine: first.number,
    flaw: isBuffered ? 'its lines come late, as from a buffer' : undefined,
  };
};
