/**
 * Keeps `.redlock-chaos/unfinished.json` from the start of a test or run until its result is stored.
 * While that file exists, `last.json` is of an earlier command. It may still be repeated, as with
 * `--last-failed`, but it is not reported as the last result.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { EXIT } from '../../model/errors.ts';
import { orUndefined } from '../../model/or-undefined.ts';
import { makeOutputFolder, RUNS } from '../../model/runs-folder.ts';
import { readJson } from '../../model/user-file.ts';
import type { Runs } from '../../report/report.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';

const PATH = join(RUNS, 'unfinished.json');

/** Several commands may share a folder, and in containers they all have the same process id. */
const OWN_ID = randomUUID();

const NO_RESULT = `the last command was killed, or is still running. To see a run that it has finished, name its folder in ${RUNS}/`;

const schema = z.object({
  id: z.string(),
  failure: z.string().default(NO_RESULT),
  failureCode: z.exactOptional(z.number()),
});

type Unfinished = z.output<typeof schema>;

const read = (): Unfinished | undefined => {
  if (!existsSync(PATH)) return undefined;
  // A full disk leaves the file empty.
  return orUndefined(() => schema.parse(readJson(PATH))) ?? { id: '', failure: NO_RESULT };
};

let hasCreatedFolder = false;

const write = (content: Partial<Unfinished>): void => {
  try {
    hasCreatedFolder ||= !existsSync(RUNS);
    makeOutputFolder(RUNS);
    writeFileSync(PATH, JSON.stringify({ ...commandMask.data(content), id: OWN_ID }));
  } catch {
    // The first run cannot write its folder either, and its error says why.
  }
};

export const markUnfinished = (): void => write({});

/** Notes what ends this command, unless it has stored a result. A mistyped one leaves no folder. */
export const explainUnfinished = (ending: Pick<Runs, 'failure' | 'failureCode'>): void => {
  if (read()?.id !== OWN_ID) return;
  const hasOnlyMark =
    hasCreatedFolder && readdirSync(RUNS).filter((name) => name !== '.gitignore').length === 1;
  if (hasOnlyMark && ending.failureCode === EXIT.usage) rmSync(RUNS, { recursive: true });
  else write(ending);
};

/** The mark of a command that has started later stays. */
export const markFinished = (): void => {
  if ([OWN_ID, ''].includes(read()?.id ?? '')) rmSync(PATH, { force: true });
};

/** Why the last command has no result. Undefined if it has one, or if there was none. */
export const whyUnfinished = (): Omit<Unfinished, 'id'> | undefined => {
  const { id: _, failure, ...rest } = read() ?? {};
  return failure === undefined ? undefined : { failure, ...rest };
};
