/** `npm run bench:libraries`: runs the scorecard and a hunt on each library, and writes `docs/libraries.md`. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Benchmark, choose, each, exitOnError, programFor, type SharedFlags } from '../harness/benchmark.ts';
import { buildWorker } from '../harness/build-worker.ts';
import { show } from '../harness/product.ts';
import type { Result } from '../harness/results.ts';
import { findingsOf, keptFile, subjectOf } from './findings.ts';
import { type Row, readRows } from './libraries.ts';
import { withResults } from './page.ts';

interface Flags extends SharedFlags {
  readonly scenarios?: string;
  readonly hunt: boolean;
  readonly scorecard: boolean;
  readonly show?: string;
}

/** The command in a find's head names a worker on this machine, so it is replaced. */
const keepFinds = (benchmark: Benchmark, row: Row, hunt: Result): void => {
  for (const find of hunt.finds) {
    const written = join(benchmark.runFolder(hunt), find.scenario);
    if (!existsSync(written)) continue;
    const command = `# npm run bench:libraries -- ${row.name} --show bench/libraries/${keptFile(row, find)}`;
    mkdirSync(join(benchmark.folder, 'finds'), { recursive: true });
    writeFileSync(join(benchmark.folder, keptFile(row, find)), readFileSync(written, 'utf8').replace(/^# npx redlock-chaos .*/m, command));
  }
};

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  const rows = readRows();
  const chosen = flags.pageOnly ? [] : choose(rows, names, ({ name, group, library }) => [name, group, library.name]);
  const built = chosen.map((row) => ({
    row,
    worker: buildWorker(row.worker, row.library.version),
    variants: row.variant ? [row.variant] : [],
  }));
  if (flags.buildOnly) return;
  if (flags.show !== undefined) {
    for (const { row, worker, variants } of built)
      process.exitCode =
        (await show(['run', flags.show, '--infra', flags.infra, '--on', row.on, '--', worker.path, ...variants])) || process.exitCode;
    return;
  }
  const benchmark = new Benchmark('libraries', flags);
  await each(built, flags.parallel, async ({ row, worker, variants }) => {
    const shared = { subject: subjectOf(row), on: row.on, worker, variants };
    if (flags.scorecard) await benchmark.measure({ ...shared, command: 'run', scenarios: flags.scenarios });
    if (flags.hunt) keepFinds(benchmark, row, await benchmark.measure({ ...shared, command: 'hunt' }));
  });
  const stored = benchmark.results();
  const findings = rows.map((row) => findingsOf(row, stored));
  if (findings.every(({ results }) => results.length === 0)) throw new Error('no results are stored, so no page was written');
  for (const { row, unexamined } of findings)
    for (const { cause } of unexamined) console.log(`${row.name}: ${cause} stays off the page until libraries.yaml lists it as examined`);
  writeFileSync(benchmark.page, withResults(readFileSync(new URL('../../docs/libraries.md', import.meta.url), 'utf8'), findings));
  console.log(`wrote ${benchmark.page}`);
};

await exitOnError(
  programFor('libraries', '5m')
    .description(
      'A name is a library (redis-py), one of its rows (redis-py-sentinel-renewing), or the group readme, recommended or threads.',
    )
    .option('--scenarios <names>', 'the scenarios of the scorecard, with commas; default: all that fit')
    .option('--sweep-only', 'end each hunt after its single faults')
    .option('--no-hunt', 'run only the scorecard')
    .option('--no-scorecard', 'only hunt')
    .option('--show <scenario>', 'run one scenario or file, print its report, and store nothing')
    .action(main)
    .parseAsync(),
);
