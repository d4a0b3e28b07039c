/**
 * Writes and reads `test.json`, which has the command line of a test and a summary of its findings.
 * It lies in the run folder of each finding, so that `--recheck` works after any later command.
 */

import { join } from 'node:path';
import { z } from 'zod';
import { messageOf, UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { idsOf, type Occurrence, withId } from '../../model/occurrence.ts';
import { optionsStoredIn, valuesOf } from '../../model/options/table.ts';
import { type EarlierOccurrence, isRechecked } from '../../model/recheck.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { readJson } from '../../model/user-file.ts';
import { recheckSchema } from '../../report/formats/recheck-schema.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { foldersWith } from './finding-folder.ts';

const TEST_FILE = 'test.json';

/** `--env` may be secret, so it is left to `run.json`, which has rules for that. */
const STORED_OPTIONS = [
  ...optionsStoredIn('recipe', 'source', 'service', 'requests'),
  ...(['only', 'jobs', 'publishAddress'] as const),
];

const schema = recheckSchema.omit({ id: true, others: true }).extend({
  command: z.array(z.string()),
  flags: z.record(z.string(), z.unknown()),
});

type EarlierTest = Omit<z.output<typeof schema>, keyof Configuration> & Configuration;

const summaryOf = ({ level, pair, fault, columns, ...found }: Occurrence): EarlierOccurrence => ({
  ...idsOf(found),
  level,
  pair,
  ...(fault && { fault }),
  columns,
});

/** The finding whose folder this is. A damaged file must not hide the other findings. */
const findingIn = (folder: string) => {
  try {
    const ids = z.object({ id: z.string(), alias: z.exactOptional(z.string()) });
    return [{ ...ids.parse(readJson(join(folder, TEST_FILE))), folder }];
  } catch {
    return [];
  }
};

/**
 * The latest test that has proved this finding.
 * @throws UsageError if there is none
 */
export const readEarlierTest = (id: string): EarlierTest & { readonly folder: string } => {
  const [{ folder } = {}] = withId(foldersWith(TEST_FILE).flatMap(findingIn), id);
  if (folder === undefined) {
    throw new UsageError(`--recheck ${id}: no test in ${RUNS} has recorded this finding`, {
      hint: `Go to the folder in which you ran the test, or copy ${RUNS} from your CI job. Otherwise run the whole test.`,
    });
  }
  const file = join(folder, TEST_FILE);
  const { data, error } = schema.safeParse(readJson(file));
  if (data && withId(data.occurrences, id).length > 0) return { ...(data as EarlierTest), folder };
  throw new UsageError(`${file}: ${error ? firstIssue(error, 'the file') : `it lacks ${id}`}`, {
    hint: 'Run the whole test.',
  });
};

/** A recheck has seen only some pairs, so the earlier test still speaks for the others. */
const knowledgeAfter = ({ data, recheck }: TestFacts, proved: readonly Occurrence[]) => {
  const ofOtherPairs = recheck
    ? readEarlierTest(recheck.id).occurrences.filter(({ pair }) => !isRechecked(recheck, pair))
    : [];
  return {
    occurrences: [...proved.map(summaryOf), ...ofOtherPairs],
    working: { ...recheck?.working, ...data?.recording?.working },
    changed: { ...recheck?.changed, ...data?.serial?.changed },
    hosts: { ...data?.recording?.hosts, ...recheck?.hosts },
  };
};

/**
 * A finding that a recheck knew of keeps its former file, so that the next check again covers all
 * of its pairs. If a file cannot be written, `say` gets a warning.
 * @param typed the command line. The configuration file is read anew, since a fix may change it.
 */
export const writeEarlierTest = (
  facts: TestFacts,
  typed: Configuration,
  say: (line: string) => void,
): void => {
  const { occurrences = [], others = [] } = facts.recheck ?? {};
  const known = [...occurrences, ...others].map(({ id }) => id);
  // If a failure cannot be repeated, its absence says nothing about a fix.
  const proved = (facts.data?.occurrences ?? []).filter(({ level }) => level !== 'seen-once');
  const flags = valuesOf(typed.flags, STORED_OPTIONS);
  try {
    const test = { command: typed.command, flags, ...knowledgeAfter(facts, proved) };
    for (const found of proved.filter(({ id }) => !known.includes(id))) {
      const text = JSON.stringify(commandMask.data({ ...idsOf(found), ...test }));
      writeIn(join(RUNS, found.folder), TEST_FILE, `${text}\n`);
    }
  } catch (error) {
    say(messageOf(error));
  }
};
