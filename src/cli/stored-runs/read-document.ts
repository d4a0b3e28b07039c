/**
 * Reads JSON files, and validates the reports of `--report json`. The errors say what is wrong with
 * the file, for example that it is empty or cut off.
 */
import { messageOf, UsageError, unreadable } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import type { JsonDocument } from '../../report/formats/json.ts';
import { readSaved } from './read-saved.ts';

/** If a file is cut off, the parser reports an error at its end. */
const isCutOff = (text: string, error: unknown): boolean => {
  const place = /position (\d+)/.exec(messageOf(error))?.[1];
  return place === undefined ? /end of JSON/.test(messageOf(error)) : Number(place) >= text.length;
};

/** @throws UsageError naming the file and what is wrong in it. */
export const readJson = (file: string): unknown => {
  const text = readSaved(file).trimEnd();
  try {
    return JSON.parse(text);
  } catch (cause) {
    if (text === '') throw new UsageError(`${file}: it is empty`, { cause });
    throw isCutOff(text, cause)
      ? new UsageError(`${file}: it is cut off in the middle`, { cause })
      : unreadable(file, cause);
  }
};

/** @throws UsageError naming the file and what is wrong in it. */
export const asDocument = async (content: unknown, file: string): Promise<JsonDocument> => {
  const { documentSchema } = await import('../../report/formats/document-schema.ts');
  const { error } = documentSchema.safeParse(content);
  if (!error) return content as JsonDocument;
  throw new UsageError(`${file}: not a report of runs: ${firstIssue(error, 'the file')}`, {
    hint: 'Name a file that --report json=runs.json has written.',
  });
};
