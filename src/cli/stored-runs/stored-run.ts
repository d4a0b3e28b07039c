/** Reads the result of a finished run from its folder in `.redlock-chaos/`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { checkHistory } from '../../judge/check-history.ts';
import { UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { shellWords } from '../../model/shell-words.ts';
import { readJson } from '../../model/user-file.ts';
import type { RunResult } from '../../model/verdict.ts';
import { migratedResult } from '../../report/formats/migrate-results.ts';
import { judgedRun } from './judged-run.ts';

/**
 * Reads `result.json`. If the run ended before it wrote that, its history is judged instead.
 * `folder`: an absolute path.
 * @throws UsageError naming the file and the error in it
 */
export const storedRun = async (folder: string): Promise<RunResult> => {
  const file = join(folder, 'result.json');
  const history = join(folder, 'history.jsonl');
  if (!existsSync(file)) {
    if (existsSync(history)) return judgedRun(await checkHistory(history), folder);
    throw new UsageError(`${folder}: not the folder of a run`, {
      hint: 'Runs are in .redlock-chaos/, each in a folder of its own.',
    });
  }
  const { resultSchema } = await import('../../report/formats/document-schema.ts');
  const content = migratedResult(readJson(file));
  const { error } = resultSchema.safeParse(content);
  if (error) {
    throw new UsageError(`${file}: ${firstIssue(error, 'the file')}`, {
      hint: `Judge its history again with \`npx redlock-chaos check ${shellWords([folder])}\`.`,
    });
  }
  // Replace the stored path: the folder may have been moved, or come from another machine.
  const { schema: _, ...result } = content as RunResult & { readonly schema: number };
  return { ...result, folder };
};
