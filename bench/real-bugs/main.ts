/**
 * `npm run bench:real-bugs`: tests the buggy version and the control of each bug, and
 * writes its part of `bench/real-bugs/README.md`.
 */
import { join } from 'node:path';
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
import { resultsAmong } from '../harness/results.ts';
import { serverArguments } from '../harness/servers.ts';
import { type Bug, readBugs } from './bugs.ts';
import { controlOf, outcomeOf, subjectOf } from './outcome.ts';
import { PAGE_ROWS, renderPage } from './page.ts';

interface Flags extends SharedFlags {
  readonly asApplication?: true;
}

const buildBuggy = (bug: Bug) => ({
  subject: subjectOf(bug, bug.buggy),
  worker: buildWorker(bug.worker, bug.buggy),
  variants: bug.variants,
});

const buildControl = (bug: Bug) => {
  const subject = controlOf(bug);
  if (subject === undefined) return undefined;
  return {
    subject,
    worker: buildWorker(bug.fixedWorker ?? bug.worker, bug.fixed ?? bug.buggy),
    variants: bug.controlVariants ?? bug.variants,
  };
};

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  if (flags.asApplication && flags.out === undefined) {
    throw new Error('--as-application needs --out: the page has the results of programs');
  }
  const launcher = flags.asApplication
    ? ['node', join(import.meta.dirname, 'as-application.mjs')]
    : [];
  const bugs = readBugs();
  const benchmark = new Benchmark('real-bugs', flags);
  const chosen = flags.pageOnly
    ? []
    : choose(bugs, names.length > 0 ? names : PAGE_ROWS, ({ name, group }) => [name, group]);
  const built = chosen.map((bug) => ({ bug, buggy: buildBuggy(bug), control: buildControl(bug) }));
  if (flags.buildOnly) return;
  await each(built, flags.parallel, async ({ bug, buggy, control }) => {
    const measure = ({ subject, worker: { path, digest }, variants }: typeof buggy) => {
      const args = [
        ...serverArguments(bug.on),
        ...bug.options,
        '--',
        ...launcher,
        path,
        ...variants,
      ];
      return benchmark.measure({ subject, args, digest, until: bug.causes });
    };
    await measure(buggy);
    if (control) await measure(control);
    console.log(`${bug.name}: ${outcomeOf(bug, resultsAmong(benchmark.results()))?.status}`);
  });
  writeSection('real-bugs', renderPage(bugs, benchmark.results()), flags.out);
};

await exitOnError(
  programFor('real-bugs', '4m')
    .description('A name is a bug, or the group known, unseen or unseen-2.')
    .option('--as-application', 'let each worker drive itself, and call the mock API')
    .action(main)
    .parseAsync(),
);
