/**
 * Finds out whether the lines of one log also appear in another, as when the user passes both a
 * worker's own log and a combined log of all workers. The name of a file must then not be taken for
 * the name of a worker. It works on samples of the logs.
 */
import { ADDED, type LogRecord } from '../formats/log-record.ts';

interface Records {
  readonly records: readonly LogRecord[];
}

/** Two machines may log the same text in the same second by chance, but not this often. */
const FEWEST_COMMON_LINES = 3;
const SMALLEST_COMMON_SHARE = 0.9;

/**
 * If one log copies the lines of another, returns the logs with each record only once, and without
 * the field that names its file. Returns undefined if no log does.
 */
export const withoutCopies = <Log extends Records>(
  logs: readonly Log[],
): readonly Log[] | undefined => {
  // A copy of an entry differs only in the field that names its file, so that is left out.
  const texts = logs.map(({ records }) =>
    records.map(({ [ADDED.file]: _, ...record }) => JSON.stringify(record)),
  );
  const isCopied = texts.some((lines, index) =>
    texts.some(
      (otherLines, otherIndex) => otherIndex !== index && isContainedIn(lines, new Set(otherLines)),
    ),
  );
  if (!isCopied) return undefined;
  const seen = new Set<string>();
  return logs.map((log, index) => ({
    ...log,
    records: log.records.flatMap(({ [ADDED.file]: _, ...record }, recordIndex) => {
      const text = texts[index]?.[recordIndex] ?? '';
      if (seen.has(text)) return [];
      seen.add(text);
      return [record];
    }),
  }));
};

/**
 * Whether nearly all lines of one sample are in the other. The other sample may cover a shorter
 * time, so lines after the last common one do not count.
 */
const isContainedIn = (lines: readonly string[], otherLines: ReadonlySet<string>): boolean => {
  const commonCount = lines.filter((text) => otherLines.has(text)).length;
  const comparableCount = lines.findLastIndex((text) => otherLines.has(text)) + 1;
  return (
    commonCount > 0 &&
    (commonCount === lines.length ||
      (commonCount >= FEWEST_COMMON_LINES &&
        commonCount >= SMALLEST_COMMON_SHARE * comparableCount))
  );
};
