/** Counts how often the migration of notes.mjs has run in a test. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const NOTES = join(import.meta.dirname, 'notes.mjs');

/** A test with a first run and one failover, which keeps the folders of both. */
export const ONE_MORE_RUN = [
  ...['test', '--request', 'POST /notes', '--folders', 'all'],
  ...['--only', 'failover,recovery/killed'],
];

export const migrationsIn = (runs: readonly string[]) => {
  const ids = runs.map(
    (run) => /migration (\w+)/.exec(readFileSync(join(run, 'logs/c1.out'), 'utf8'))?.[1],
  );
  return { runs: ids.filter(Boolean).length, different: new Set(ids).size };
};
