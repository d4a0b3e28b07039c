/**
 * `npm run bench:failover-clients`: plays each failover against each client, and checks what a stall
 * does to its data. It writes the tables of `docs/results/failover-clients.md`, and the remedies that
 * the product prints.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Option } from 'commander';
import { messageOf } from '../../src/model/errors.ts';
import {
  choose,
  each,
  exitOnError,
  interruption,
  programFor,
  type SharedFlags,
} from '../harness/benchmark.ts';
import { buildWorker } from '../harness/build-worker.ts';
import { identifyBuild, isSameBuild, ROOT } from '../harness/product.ts';
import { conditionsSince, storedIn, storeResult } from '../harness/results.ts';
import { checkData, subjectOf } from './check-data.ts';
import { type DataResult, dataResultOf } from './data-results.ts';
import { measure, type Result } from './measure.ts';
import { cellText, withTables } from './page.ts';
import { renderMeasured } from './remedies.ts';
import { hasDataCheck, onlyOf, type Row, readPairs, resultOf, rowsOf, stallOf } from './rows.ts';

const SUITE = 'failover-clients';
const GUIDE = join(ROOT, 'docs', 'results', 'failover-clients.md');
const MEASURED = join(ROOT, 'src', 'model', 'clients', 'measured.json');

interface Flags extends SharedFlags {
  readonly only?: 'recovery' | 'data';
}

const namesOf = ({ name, client, setup, form }: Row): string[] => [
  name,
  client.id,
  setup,
  form,
  `${client.id}.${setup}`,
  `${setup}.${form}`,
];

const runsFolder = ({ out }: SharedFlags): string =>
  resolve(out ?? join(ROOT, '.redlock-chaos', 'bench'), SUITE);

const measureAll = async (rows: readonly Row[], file: string, flags: SharedFlags) => {
  const build = identifyBuild();
  const jobs = flags.jobs === undefined ? [] : ['--jobs', String(flags.jobs)];
  await each(rows, flags.parallel, async (row) => {
    const options = ['--only', onlyOf(row), '--for', flags.for, '--infra', flags.infra, ...jobs];
    const stored = flags.again ? undefined : resultOf(row, storedIn<Result>(file));
    const hasSameOptions = isDeepStrictEqual(stored?.options, options);
    if (stored && hasSameOptions && isSameBuild(stored.build, build)) return;
    const result = await measure(row, { options, build }, runsFolder(flags));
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

const checkAllData = async (rows: readonly Row[], file: string, flags: SharedFlags) => {
  const build = identifyBuild();
  const { signal } = interruption;
  const infra = flags.infra === 'docker' ? 'docker' : 'local';
  await each(rows.filter(hasDataCheck), flags.parallel, async (row) => {
    signal.throwIfAborted();
    const stored = flags.again ? undefined : dataResultOf(row, storedIn(file));
    if (stored && isSameBuild(stored.build, build)) return;
    const start = performance.now();
    const folder = join(runsFolder(flags), `${row.name}.data`);
    try {
      const tallies = await checkData(subjectOf(row), { infra, folder, signal });
      const result: DataResult = {
        subject: row.name,
        digest: row.digest,
        stallMillis: stallOf(row.client),
        build,
        ...conditionsSince(start),
        tallies,
      };
      storeResult(file, result);
      console.log(`${row.name}, ${Math.round(result.took / 1_000)} s: ${JSON.stringify(tallies)}`);
    } catch (error) {
      signal.throwIfAborted();
      console.log(`${row.name}: ERROR ${messageOf(error)}`);
      process.exitCode = 1;
    }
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

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  const pairs = readPairs();
  const file = resolve(flags.out ?? join(ROOT, 'bench'), SUITE, 'results.jsonl');
  const dataFile = join(dirname(file), 'data-results.jsonl');
  if (!flags.pageOnly) {
    const chosen = choose(pairs.flatMap(rowsOf), names, namesOf);
    for (const { client } of chosen) buildWorker(client.worker, client.version);
    if (flags.buildOnly) return;
    if (flags.only !== 'recovery') await checkAllData(chosen, dataFile, flags);
    if (flags.only !== 'data') await measureAll(chosen, file, flags);
  }
  const evidence = {
    pairs,
    results: storedIn<Result>(file),
    dataResults: storedIn<DataResult>(dataFile),
  };
  write(MEASURED, renderMeasured(evidence), flags);
  write(GUIDE, withTables(readFileSync(GUIDE, 'utf8'), evidence), flags);
};

await exitOnError(
  programFor(SUITE, '10m')
    .description(
      'A name is a row (ioredis.cluster.defaults), or a part of that: ioredis, cluster, defaults, ioredis.cluster or cluster.defaults.',
    )
    .addOption(
      new Option(
        '--only <part>',
        'measure only the failovers, or only the data after a stall',
      ).choices(['recovery', 'data']),
    )
    .action(main)
    .parseAsync(),
);
