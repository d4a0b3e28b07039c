/**
 * Writes and reads `test.json`, which has the command line of a test and a summary of its findings.
 * It lies in the run folder of each finding, so that `--recheck` works after any later command.
 */

import { join } from 'node:path';
import { z } from 'zod';
import { messageOf, UsageError } from '../../model/errors.ts';
import { firstIssue } from '../../model/first-issue.ts';
import { idsOf, withId } from '../../model/occurrence.ts';
import { optionsStoredIn, valuesOf } from '../../model/options/table.ts';
import { orEmpty } from '../../model/or-undefined.ts';
import { isRechecked } from '../../model/recheck.ts';
import { RUNS } from '../../model/runs-folder.ts';
import type { Occurrence } from '../../model/stored/occurrence.ts';
import { type EarlierOccurrence, recheck as recheckSchema } from '../../model/stored/recheck.ts';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { readJson } from '../../model/user-file.ts';
import { writeIn } from '../../run/conductor/folder.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { foldersWith } from './finding-folder.ts';

const TEST_FILE = 'test.json';

/** `--env` may be secret, so it is left to `run.json`, which has rules for that. */
const STORED_OPTIONS = [
  ...optionsStoredIn('recipe', 'source', 'service', 'requests'),
  ...(['only', 'jobs', 'publishAddress'] as const),
];

const schema = recheckSchema.omit({ id: true, others: true }).extend({
  isPartial: z.boolean().default(false),
  command: z.array(z.string()),
  flags: z.record(z.string(), z.unknown()),
});

type EarlierTest = Omit<z.output<typeof schema>, keyof Configuration> &
  Configuration & { readonly folder: string };

const summaryOf = ({ level, pair, fault, columns, ...found }: Occurrence): EarlierOccurrence => ({
  ...idsOf(found),
  level,
  pair,
  ...(fault && { fault }),
  columns,
});

/** The finding whose folder this is. A damaged file must not hide the other findings. */
const findingIn = (folder: string) => {
  const ids = z.object({ id: z.string(), alias: z.exactOptional(z.string()) });
  return orEmpty(() => [{ ...ids.parse(readJson(join(folder, TEST_FILE))), folder }]);
};

const readTestIn = (folder: string, id: string): EarlierTest => {
  const file = join(folder, TEST_FILE);
  const { data, error } = schema.safeParse(readJson(file));
  if (data && withId(data.occurrences, id).length > 0) return { ...data, folder } as EarlierTest;
  throw new UsageError(`${file}: ${error ? firstIssue(error, 'the file') : `it lacks ${id}`}`, {
    hint: 'Remove that file, and run the whole test.',
  });
};

/** Adds the pairs in which only the older test has seen the finding. */
const withOlder = (newer: EarlierTest, older: EarlierTest, id: string): EarlierTest => {
  const showsIn = (test: EarlierTest, pair: string): boolean =>
    isRechecked({ occurrences: withId(test.occurrences, id) }, pair);
  const { route, ...flags } = newer.flags;
  const routes = route && older.flags.route && [...new Set([...route, ...older.flags.route])];
  return {
    ...newer,
    flags: { ...flags, ...(routes && { route: routes }) },
    isPartial: older.isPartial,
    occurrences: [
      ...newer.occurrences.filter(({ pair }) => showsIn(newer, pair)),
      ...older.occurrences.filter(({ pair }) => !showsIn(newer, pair)),
    ],
    working: { ...older.working, ...newer.working },
    changed: { ...older.changed, ...newer.changed },
    changedTwice: { ...older.changedTwice, ...newer.changedTwice },
    hosts: { ...newer.hosts, ...older.hosts },
  };
};

/**
 * The latest test that has proved this finding. If that has searched only some pairs, the tests
 * before it are added, back to a whole one.
 * @throws UsageError if there is none
 */
export const readEarlierTest = (id: string): EarlierTest => {
  const [latest, ...older] = withId(foldersWith(TEST_FILE).flatMap(findingIn), id);
  if (!latest) {
    throw new UsageError(`--recheck ${id}: no test in ${RUNS} has recorded this finding`, {
      hint: `Go to the folder in which you ran the test, or copy ${RUNS} from your CI job. Otherwise run the whole test.`,
    });
  }
  return older.reduce(
    (test, { folder }) => (test.isPartial ? withOlder(test, readTestIn(folder, id), id) : test),
    readTestIn(latest.folder, id),
  );
};

/**
 * A finding that a recheck knew of keeps its former file, so that each attempt at a fix is compared
 * with the same test. If a file cannot be written, `say` gets a warning.
 *
 * Only the command line is stored. The configuration file is read anew, since a fix may change it.
 */
export const writeEarlierTest = (
  { data, recheck }: TestFacts,
  { command, flags }: Configuration,
  say: (line: string) => void,
): void => {
  const known = [...(recheck?.occurrences ?? []), ...(recheck?.others ?? [])].map(({ id }) => id);
  // If a failure cannot be repeated, its absence says nothing about a fix.
  const proved = (data?.occurrences ?? []).filter(({ level }) => level !== 'seen-once');
  const isUnfinished = data?.pairs?.unfinished || data?.recording?.pairs.left;
  const test = {
    command,
    flags: valuesOf(flags, STORED_OPTIONS),
    isPartial: Boolean(recheck || flags.shard || flags.route || isUnfinished),
    occurrences: proved.map(summaryOf),
    working: data?.recording?.working,
    hosts: data?.recording?.hosts,
    changed: data?.serial?.changed,
    changedTwice: data?.serial?.changedTwice,
  };
  try {
    for (const found of proved.filter(({ id }) => !known.includes(id))) {
      const text = JSON.stringify({ ...idsOf(found), ...test });
      writeIn(join(RUNS, found.folder), TEST_FILE, `${text}\n`);
    }
  } catch (error) {
    say(messageOf(error));
  }
};
