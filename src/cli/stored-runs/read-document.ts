/** Reads the reports of `--report json`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { RUNS } from '../../model/runs-folder.ts';
import { readJson } from '../../model/user-file.ts';
import { migratedResults } from '../../report/formats/migrate-results.ts';
import type { Runs } from '../../report/report.ts';

/**
 * Only the results are read, since the answer follows from them.
 * @throws UsageError naming the file and what is wrong in it
 */
export const asDocument = async (content: unknown, file: string): Promise<Runs> => {
  const { resultsSchema } = await import('../../report/formats/document-schema.ts');
  const results = migratedResults(content);
  const { error } = resultsSchema.safeParse(results);
  if (!error) return results as Runs;
  throw new UsageError(`${file}: not a report of runs: ${firstIssue(error, 'the file')}`, {
    hint: 'Name a file that --report json=runs.json has written.',
  });
};

export const LAST_ANSWER_FILE = 'last-test.json';

export const answerFileOf = (id: string): string => `answer-${id}.json`;

/** @param name that of a file in `.redlock-chaos/` */
export const readAnswer = async (name: string): Promise<Runs | undefined> => {
  const file = join(RUNS, name);
  return existsSync(file) ? await asDocument(readJson(file), file) : undefined;
};
