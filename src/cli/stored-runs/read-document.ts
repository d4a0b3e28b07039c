/** Validates the reports of `--report json`. */
import { UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import type { JsonDocument } from '../../report/formats/json.ts';

/** @throws UsageError naming the file and what is wrong in it. */
export const asDocument = async (content: unknown, file: string): Promise<JsonDocument> => {
  const { documentSchema } = await import('../../report/formats/document-schema.ts');
  const { error } = documentSchema.safeParse(content);
  if (!error) return content as JsonDocument;
  throw new UsageError(`${file}: not a report of runs: ${firstIssue(error, 'the file')}`, {
    hint: 'Name a file that --report json=runs.json has written.',
  });
};
