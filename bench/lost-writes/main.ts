/**
 * `npm run bench:lost-writes`: tests what a failover does to an idempotency key, a counter and a
 * job, and writes the table into `bench/lost-writes/README.md`. It exits with 1 if a cell is not as
 * expected.
 */
import { readFileSync } from 'node:fs';
import { CHECKOUT, checkoutOptions } from '../../tests/services/failover/checkout.fixture.ts';
import {
  Benchmark,
  choose,
  each,
  exitOnError,
  programFor,
  type SharedFlags,
} from '../harness/benchmark.ts';
import { digestOf } from '../harness/build-worker.ts';
import { writeSection } from '../harness/markdown.ts';
import { DISTINCT_CELLS, outcomeOf, renderResults } from './page.ts';

const main = async (names: readonly string[], flags: SharedFlags): Promise<void> => {
  if (flags.buildOnly) return;
  const cells = flags.pageOnly
    ? []
    : choose(DISTINCT_CELLS, names, ({ subject }) => [subject, ...subject.split('.')]);
  const benchmark = new Benchmark('lost-writes', flags);
  const digest = digestOf([readFileSync(CHECKOUT, 'utf8')]);
  await each(cells, flags.parallel, async ({ subject, use, on, value, truth }) => {
    const args = ['--only', 'failover', ...checkoutOptions(use.route, on, value)];
    const outcome = outcomeOf(await benchmark.measure({ subject, args, digest }));
    if (outcome === truth) return;
    console.log(`${subject}: ${outcome}, expected ${truth}`);
    process.exitCode = 1;
  });
  writeSection('lost-writes', renderResults(benchmark.results()), flags.out);
};

await exitOnError(
  programFor('lost-writes', '10m')
    .description('A name is a cell (key.wait-1.sentinel), or any part of one.')
    .action(main)
    .parseAsync(),
);
