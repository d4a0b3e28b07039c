/**
 * `npm run bench:libraries`: tests each library, and writes the results into
 * `bench/libraries/README.md`.
 */
import {
  Benchmark,
  choose,
  each,
  exitOnError,
  programFor,
  type SharedFlags,
} from '../harness/benchmark.ts';
import { buildWorker } from '../harness/build-worker.ts';
import { writeSection } from '../harness/markdown.ts';
import { show } from '../harness/product.ts';
import { type Row, readRows, subjectOf } from './libraries.ts';
import { PAGE_ROWS, renderPage, unexaminedIn } from './page.ts';
import { readRemedyRows, subjectOfRemedy } from './remedies.ts';

interface Flags extends SharedFlags {
  readonly show?: string;
  readonly remedies?: true;
}

const build = ({ worker, library, on, variant }: Row) => {
  const { path, digest } = buildWorker(worker, library.version);
  return { digest, args: ['--on', on, '--', path, ...(variant ? [variant] : [])] };
};

const measureRemedies = async (names: readonly string[], flags: Flags): Promise<void> => {
  const rows = choose(readRemedyRows(), names, ({ library, remedy }) =>
    [library.name, remedy ?? []].flat(),
  );
  const built = rows.map((row) => ({ subject: subjectOfRemedy(row), ...build(row) }));
  if (flags.buildOnly) return;
  const benchmark = new Benchmark('libraries', flags);
  await each(built, flags.parallel, async (one) => void (await benchmark.measure(one)));
};

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  if (flags.remedies) return await measureRemedies(names, flags);
  const rows = readRows();
  const chosen = flags.pageOnly
    ? []
    : choose(rows, names.length > 0 ? names : PAGE_ROWS, ({ name, group, library }) => [
        name,
        group,
        library.name,
        'all',
      ]);
  const built = chosen.map((row) => ({ row, ...build(row) }));
  if (flags.buildOnly) return;
  if (flags.show !== undefined) {
    for (const { args } of built) {
      process.exitCode =
        (await show(['run', flags.show, '--infra', flags.infra, ...args])) || process.exitCode;
    }
    return;
  }
  const benchmark = new Benchmark('libraries', flags);
  await each(built, flags.parallel, async ({ row, digest, args }) => {
    for (const cause of unexaminedIn(
      row,
      await benchmark.measure({ subject: subjectOf(row), digest, args }),
    )) {
      console.log(
        `${row.name}: ${cause} stays off the page until libraries.yaml lists it as examined`,
      );
    }
  });
  writeSection('libraries', renderPage(rows, benchmark.results()), flags.out);
};

await exitOnError(
  programFor('libraries', '8m')
    .description(
      'A name is a library (redis-py), one of its rows (redis-py-sentinel-renewing), or the group readme, recommended, threads or all.',
    )
    .option('--show <scenario>', 'run one scenario or file, print its report, and store nothing')
    .option('--remedies', 'test the libraries of remedies.yaml with and without each remedy')
    .action(main)
    .parseAsync(),
);
