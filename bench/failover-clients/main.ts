/**
 * `npm run bench:failover-clients`: plays each failover against each client, and checks our
 * settings for harm, in a stall, on a healthy server and in a full pool. It writes the tables of
 * this folder's README, `docs/results/failover-clients.md`, and the remedies that the product prints.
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
import { identifyBuild, isSameBuild, ROOT } from '../harness/product.ts';
import { conditionsSince, storedIn, storeResult } from '../harness/results.ts';
import { checkData } from './check-data.ts';
import { type DataResult, dataResultOf } from './data-results.ts';
import { checkFullPool } from './full-pool/check-full-pool.ts';
import { type FullPoolResult, fullPoolRowsOf } from './full-pool/results.ts';
import { withSettings } from './guide.ts';
import { checkHealthy } from './healthy/check-healthy.ts';
import { buildProject, projectDigestOf, projectResultOf } from './healthy/project.ts';
import { type HealthyResult, healthyTrialsOf } from './healthy/results.ts';
import { measure, type Result } from './measure.ts';
import { cellText, withTables } from './page.ts';
import { renderMeasured } from './remedies.ts';
import {
  hasDataCheck,
  onlyOf,
  type Pair,
  programOf,
  type Row,
  readPairs,
  recoveryRowsOf,
  resultOf,
  rowsOf,
  stallOf,
} from './rows.ts';
import type { ServiceOptions } from './service.ts';

const SUITE = 'failover-clients';
const GUIDE = join(ROOT, 'docs', 'results', 'failover-clients.md');
const TABLES = join(import.meta.dirname, 'README.md');
const MEASURED = join(ROOT, 'src', 'model', 'clients', 'measured.json');

const PARTS = ['healthy', 'data', 'full-pool', 'recovery'] as const;
type Part = (typeof PARTS)[number];

interface Flags extends SharedFlags {
  readonly only?: Part;
  readonly missing?: true;
}

/** Whether a stored result of the row's present code makes a new measurement needless. */
const isEnough = (stored: { build: string } | undefined, build: string, flags: Flags): boolean =>
  stored !== undefined && !flags.again && (flags.missing || isSameBuild(stored.build, build));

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

const measureAll = async (rows: readonly Row[], file: string, flags: Flags) => {
  const build = identifyBuild();
  const jobs = flags.jobs === undefined ? [] : ['--jobs', String(flags.jobs)];
  await each(rows, flags.parallel, async (row) => {
    const options = ['--only', onlyOf(row), '--for', flags.for, '--infra', flags.infra, ...jobs];
    const stored = resultOf(row, storedIn<Result>(file));
    const hasSameOptions = flags.missing || isDeepStrictEqual(stored?.options, options);
    if (hasSameOptions && isEnough(stored, build, flags)) return;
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

/** One of the checks that run a service without the product's `test`. */
interface HarmCheck<Stored> {
  /** Ends the name of the folder with a row's output. */
  readonly name: Part;
  readonly storedOf: (row: Row, results: Stored[]) => { build: string } | undefined;
  /** @returns the fields that its results have beside the usual ones */
  readonly run: (row: Row, options: ServiceOptions) => Promise<object>;
}

const DATA_CHECK: HarmCheck<DataResult> = {
  name: 'data',
  storedOf: dataResultOf,
  run: async (row, options) => ({
    digest: row.digest,
    stallMillis: stallOf(row.client),
    tallies: await checkData(row, options),
  }),
};

const HEALTHY_CHECK: HarmCheck<HealthyResult> = {
  name: 'healthy',
  storedOf: projectResultOf,
  run: async (row, options) => ({
    digest: projectDigestOf(row),
    outcomes: await checkHealthy(row, options),
  }),
};

const FULL_POOL_CHECK: HarmCheck<FullPoolResult> = {
  name: 'full-pool',
  storedOf: projectResultOf,
  run: async (row, options) => ({
    digest: projectDigestOf(row),
    recovery: await checkFullPool(row, options),
  }),
};

const checkAll = async <Stored>(
  check: HarmCheck<Stored>,
  rows: readonly Row[],
  file: string,
  flags: Flags,
) => {
  const build = identifyBuild();
  const { signal } = interruption;
  const infra = flags.infra === 'docker' ? 'docker' : 'local';
  await each(rows, flags.parallel, async (row) => {
    signal.throwIfAborted();
    if (isEnough(check.storedOf(row, storedIn<Stored>(file)), build, flags)) return;
    const start = performance.now();
    const folder = join(runsFolder(flags), `${row.name}.${check.name}`);
    try {
      const seen = await check.run(row, { infra, folder, signal });
      const result = { subject: row.name, build, ...conditionsSince(start), ...seen };
      storeResult(file, result);
      console.log(`${row.name}, ${Math.round(result.took / 1_000)} s: ${JSON.stringify(seen)}`);
    } catch (error) {
      signal.throwIfAborted();
      console.log(`${row.name}: ERROR ${messageOf(error)}`);
      process.exitCode = 1;
    }
  });
};

/** Sorts the clients that the command line names into the benchmark's measurements. */
const rowsByPart = (pairs: readonly Pair[], names: readonly string[]): ((part: Part) => Row[]) => {
  const trials = healthyTrialsOf(pairs).flatMap(({ row, defaults }) => [defaults, row]);
  const all = {
    healthy: [...new Map(trials.map((row) => [row.name, row])).values()],
    data: pairs.flatMap(rowsOf).filter(hasDataCheck),
    'full-pool': pairs.flatMap(fullPoolRowsOf),
    recovery: recoveryRowsOf(pairs),
  };
  const chosen = new Set(choose(Object.values(all).flat(), names, namesOf));
  return (part) => all[part].filter((row) => chosen.has(row));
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
  const folder = resolve(flags.out ?? join(ROOT, 'bench'), SUITE);
  const files = {
    healthy: join(folder, 'healthy', 'results.jsonl'),
    data: join(folder, 'data-results.jsonl'),
    fullPool: join(folder, 'full-pool', 'results.jsonl'),
    recovery: join(folder, 'results.jsonl'),
  };
  if (!flags.pageOnly) {
    const byPart = rowsByPart(pairs, names);
    const rowsIn = (part: Part) => ((flags.only ?? part) === part ? byPart(part) : []);
    // A build blocks this process, and would so delay the relays of a check that is running.
    [...rowsIn('healthy'), ...rowsIn('full-pool')].forEach(buildProject);
    [...rowsIn('data'), ...rowsIn('recovery')].forEach(programOf);
    if (flags.buildOnly) return;
    await checkAll(HEALTHY_CHECK, rowsIn('healthy'), files.healthy, flags);
    await checkAll(DATA_CHECK, rowsIn('data'), files.data, flags);
    await checkAll(FULL_POOL_CHECK, rowsIn('full-pool'), files.fullPool, flags);
    await measureAll(rowsIn('recovery'), files.recovery, flags);
  }
  const evidence = {
    pairs,
    results: storedIn<Result>(files.recovery),
    dataResults: storedIn<DataResult>(files.data),
    healthyResults: storedIn<HealthyResult>(files.healthy),
    fullPoolResults: storedIn<FullPoolResult>(files.fullPool),
  };
  write(MEASURED, renderMeasured(evidence), flags);
  write(TABLES, withTables(readFileSync(TABLES, 'utf8'), evidence), flags);
  write(GUIDE, withSettings(readFileSync(GUIDE, 'utf8'), evidence), flags);
};

await exitOnError(
  programFor(SUITE, '10m')
    .description(
      'A name is a row (ioredis.cluster.defaults), or a part of that: ioredis, cluster, defaults, ioredis.cluster or cluster.defaults.',
    )
    .addOption(
      new Option(
        '--only <part>',
        'run only the checks on a healthy server, the data check, the demotion in a full pool, or the failovers',
      ).choices(PARTS),
    )
    .option('--missing', 'measure only the rows that have no result of their present code')
    .action(main)
    .parseAsync(),
);
