/**
 * `npm run bench:failover-clients`: plays each failover against each client. It writes the tables
 * of `docs/guide-failover.md`, and the remedies that the product prints.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { choose, each, exitOnError, programFor, type SharedFlags } from '../harness/benchmark.ts';
import { buildWorker } from '../harness/build-worker.ts';
import { identifyBuild, isSameBuild, ROOT } from '../harness/product.ts';
import { storedIn, storeResult } from '../harness/results.ts';
import { measure, type Result } from './measure.ts';
import { cellText, renderTables, withTables } from './page.ts';
import { renderMeasured, resultOf } from './remedies.ts';
import { type Row, readPairs } from './rows.ts';

const SUITE = 'failover-clients';
const GUIDE = join(ROOT, 'docs', 'guide-failover.md');
const MEASURED = join(ROOT, 'src', 'model', 'clients', 'measured.json');

const namesOf = ({ name, client, setup, form }: Row): string[] => [
  name,
  client.id,
  setup,
  form,
  `${client.id}.${setup}`,
  `${setup}.${form}`,
];

const measureAll = async (rows: readonly Row[], file: string, flags: SharedFlags) => {
  const build = identifyBuild();
  const jobs = flags.jobs === undefined ? [] : ['--jobs', String(flags.jobs)];
  const options = ['--only', 'recovery', '--for', flags.for, '--infra', flags.infra, ...jobs];
  const folder = resolve(flags.out ?? join(ROOT, '.redlock-chaos', 'bench'), SUITE);
  await each(rows, flags.parallel, async (row) => {
    const stored = flags.again ? undefined : resultOf(row, storedIn(file));
    const hasSameOptions = isDeepStrictEqual(stored?.options, options);
    if (stored && hasSameOptions && isSameBuild(stored.build, build)) return;
    const result = await measure(row, { options, build }, folder);
    if ('error' in result) {
      console.log(`${row.name}: ERROR ${result.error}`);
      process.exitCode = 1;
      return;
    }
    storeResult(file, result);
    const cells = Object.entries(result.cells).map(([id, cell]) => `${id} ${cellText(cell)}`);
    console.log(`${row.name}, ${Math.round(result.took / 1_000)} s: ${cells.join('; ')}`);
  });
};

const write = (original: string, text: string, { out }: SharedFlags): void => {
  const path = out === undefined ? original : join(out, basename(original));
  // A newer file in src/ would make the next measurement ask for a new build.
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  console.log(`wrote ${path}`);
};

const main = async (names: readonly string[], flags: SharedFlags): Promise<void> => {
  const pairs = readPairs();
  const file = resolve(flags.out ?? join(ROOT, 'bench'), SUITE, 'results.jsonl');
  if (!flags.pageOnly) {
    const chosen = choose(
      pairs.flatMap(({ rows }) => Object.values(rows)),
      names,
      namesOf,
    );
    for (const { client } of chosen) buildWorker(client.worker, client.version);
    if (flags.buildOnly) return;
    await measureAll(chosen, file, flags);
  }
  const results = storedIn<Result>(file);
  write(MEASURED, renderMeasured(pairs, results), flags);
  write(GUIDE, withTables(readFileSync(GUIDE, 'utf8'), renderTables(pairs, results)), flags);
};

await exitOnError(
  programFor(SUITE, '10m')
    .description(
      'A name is a row (ioredis.cluster.defaults), or a part of that: ioredis, cluster, defaults, ioredis.cluster or cluster.defaults.',
    )
    .action(main)
    .parseAsync(),
);
