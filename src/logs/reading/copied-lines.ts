/**
 * Finds out whether lines of one log also stand in another, such as one of all workers. Then a file
 * does not stand for a worker.
 */
import { ADDED, type LogRecord } from '../formats/log-record.ts';

interface Records {
  readonly records: readonly LogRecord[];
}

/** Two machines may say the same at the same second, but not again and again. */
const CHANCE = 3;
const MOST = 0.9;

/**
 * Each record once, and without its file, if some are copies.
 * @returns undefined if none are
 */
export const withoutCopies = <Log extends Records>(
  logs: readonly Log[],
): readonly Log[] | undefined => {
  const texts = logs.map(({ records }) =>
    records.map(({ [ADDED.file]: _, ...record }) => JSON.stringify(record)),
  );
  const isCopied = texts.some((one, index) =>
    texts.some((other, place) => place !== index && standsIn(one, new Set(other))),
  );
  if (!isCopied) return undefined;
  const known = new Set<string>();
  return logs.map((log, index) => ({
    ...log,
    records: log.records.flatMap(({ [ADDED.file]: _, ...record }, place) => {
      const text = texts[index]?.[place] ?? '';
      if (known.has(text)) return [];
      known.add(text);
      return [record];
    }),
  }));
};

/**
 * The other log may have been sampled for a shorter time, so what comes after the last common line
 * does not count.
 */
const standsIn = (one: readonly string[], other: ReadonlySet<string>): boolean => {
  const common = one.filter((text) => other.has(text)).length;
  const until = one.findLastIndex((text) => other.has(text)) + 1;
  return common > 0 && (common === one.length || (common >= CHANCE && common >= MOST * until));
};
