/**
 * `npm run bench:real-bugs`: looks for each bug, checks a find against the fixed version, and
 * writes the table of `docs/real-bugs.md`.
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
import { writePage } from '../harness/markdown.ts';
import { resultsAmong } from '../harness/results.ts';
import { serverArguments } from '../harness/servers.ts';
import { type Bug, readBugs } from './bugs.ts';
import { controlOf, outcomeOf, subjectOf, trueCauseIn } from './outcome.ts';
import { renderResults } from './tables.ts';

interface Flags extends SharedFlags {
  readonly control: boolean;
  readonly missed?: true;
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
  const isWanted = (bug: Bug) =>
    !flags.pageOnly &&
    !(flags.missed && outcomeOf(bug, resultsAmong(benchmark.results())).status === 'found');
  const chosen = choose(bugs, names, ({ name, group }) => [name, group]).filter(isWanted);
  const built = chosen.map((bug) => ({
    bug,
    buggy: buildBuggy(bug),
    control: flags.control && buildControl(bug),
  }));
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
    const result = await measure(buggy);
    if (control && trueCauseIn(bug, result)) await measure(control);
    console.log(`${bug.name}: ${outcomeOf(bug, resultsAmong(benchmark.results())).status}`);
  });
  writePage('real-bugs', renderResults(bugs, resultsAmong(benchmark.results())), flags.out);
};

await exitOnError(
  programFor('real-bugs', '4m')
    .description(
      'A name is a bug, or the group known, unseen or unseen-2. Without a name, it measures every bug, which takes hours.',
    )
    .option('--missed', 'leave out the bugs that have been found, with whatever options')
    .option('--as-application', 'let each worker drive itself, and call the work address')
    .option(
      '--no-control',
      'run only the buggy versions; a later command without it adds the controls',
    )
    .action(main)
    .parseAsync(),
);
