/**
 * `npm run bench:lesson`: tests the wallet of each cell, and writes the tables into
 * `docs/concepts/which-lock.md`. If a cell differs from its true answer, it says how, and exits with
 * 1.
 */
import { shellWords } from '../../src/model/shell-words.ts';
import {
  Benchmark,
  choose,
  each,
  exitOnError,
  type Measurement,
  programFor,
  type SharedFlags,
} from '../harness/benchmark.ts';
import { buildWorker, digestOf } from '../harness/build-worker.ts';
import { writeSection } from '../harness/markdown.ts';
import { CELLS, type Cell, SITUATION_IDS } from './cells.ts';
import { differencesOf } from './differences.ts';
import { renderResults } from './page.ts';
import { STARTER } from './wallets.ts';

/** The races always run. `recovery` is left out, since it is slow and no defence changes it. */
const ONLY = SITUATION_IDS.filter((id) => id !== 'race').join();

const prepare = ({ name, wallet, defence, on }: Cell): Measurement => {
  // The starter creates the table for the libraries' wallets too.
  const starter = buildWorker(STARTER.recipe, STARTER.version);
  const service = buildWorker(wallet.recipe, wallet.version);
  const args = [
    ...['--on', on, '--data', 'postgresql', '--only', ONLY, '--env', `DEFENCE=${defence}`],
    ...['--setup', shellWords([starter.path, 'migrate']), '--show-values'],
    ...['--request', 'POST /wallets/1/withdraw?cents=30', '--', service.path],
  ];
  return { subject: name, args, digest: digestOf([starter.digest, service.digest]) };
};

const main = async (names: readonly string[], flags: SharedFlags): Promise<void> => {
  const cells = flags.pageOnly
    ? []
    : choose(CELLS, names, ({ name, table }) => [name, ...name.split('.'), table]);
  const prepared = cells.map((cell) => ({ ...cell, measurement: prepare(cell) }));
  if (flags.buildOnly) return;
  const benchmark = new Benchmark('lesson', flags);
  const reports: string[] = [];
  let measured = 0;
  await each(prepared, flags.parallel, async ({ name, truth, measurement }) => {
    const differences = differencesOf(await benchmark.measure(measurement), truth);
    measured += 1;
    if (differences.length > 0)
      reports.push([`${name}: ${truth.reason}`, ...differences].join('\n  '));
  });
  writeSection('lesson', renderResults(benchmark.results()), flags.out);
  if (measured === 0) return;
  const summary = `${reports.length} of ${measured} cells differ from their true answers`;
  console.log([...reports, summary].join('\n'));
  if (reports.length > 0) process.exitCode ??= 1;
};

await exitOnError(
  programFor('lesson', '10m')
    .description(
      'A name is a cell (fence.cluster, lock.redsync), either half of one, or a table (defences, servers, libraries).',
    )
    .action(main)
    .parseAsync(),
);
