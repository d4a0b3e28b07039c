/**
 * `npm run bench:performance`: times `test` on each subject, compares it with parallel `curl` calls
 * where those can look for the same bug, and writes the table of `docs/results/performance.md`. It
 * needs Docker, and the machine to itself. A command that was interrupted goes on where it stopped.
 */
import { join } from 'node:path';
import { Command } from 'commander';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { writeSection } from '../harness/markdown.ts';
import { announcedIn } from '../harness/observation.ts';
import { identifyBuild, invoke, isSameBuild, ROOT } from '../harness/product.ts';
import { conditionsSince, storedIn, storeResult } from '../harness/results.ts';
import { RESULTS, renderResults, type Timing } from './page.ts';
import { raceWithCurl } from './parallel-curl.ts';
import { SUBJECTS, type Subject } from './subjects.ts';

const OPTIONS = ['--seed', '1'];

const measure = async ({ name, form, prepare }: Subject, build: string): Promise<Timing> => {
  const { signal } = interruption;
  const { args, cwd, [Symbol.asyncDispose]: cleanUp = async () => {} } = await prepare();
  await using _ = { [Symbol.asyncDispose]: cleanUp };
  const folder = join(ROOT, '.redlock-chaos', 'bench', 'performance', name);
  const start = performance.now();
  const { stdout, stderr, exitCode } = await invoke({
    args: ['test', ...OPTIONS, ...args],
    folder,
    cwd: cwd ?? folder,
    signal,
  });
  const conditions = conditionsSince(start);
  return {
    subject: name,
    exitCode,
    bugs: announcedIn(stderr),
    ...(/^ No bugs found, but there /m.test(stdout) && { hasWarning: true }),
    ...(form && { curl: await raceWithCurl(form, signal) }),
    options: OPTIONS,
    build,
    parallel: 1,
    ...conditions,
  };
};

const main = async (
  names: readonly string[],
  { again, pageOnly }: { again?: true; pageOnly?: true },
): Promise<void> => {
  const chosen = pageOnly ? [] : choose(SUBJECTS, names, ({ name }) => [name]);
  await each(chosen, 1, async (subject) => {
    const build = identifyBuild();
    const isMeasured = storedIn<Timing>(RESULTS).some(
      (result) => result.subject === subject.name && isSameBuild(result.build, build),
    );
    if (isMeasured && !again) return;
    const timing = await measure(subject, build);
    storeResult(RESULTS, timing);
    console.log(`${subject.name}, ${Math.round(timing.took / 1_000)} s: exit ${timing.exitCode}`);
  });
  writeSection('performance', renderResults(SUBJECTS, storedIn(RESULTS)));
};

await exitOnError(
  new Command('npm run bench:performance --')
    .argument('[names...]', 'what to measure; default: the rows of the page')
    .option('--again', 'repeat what this build has measured')
    .option('--page-only', 'write the page from the stored results, and end')
    .action(main)
    .parseAsync(),
);
