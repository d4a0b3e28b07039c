/**
 * `npm run bench:applications`: tests each application, and writes the results into
 * `bench/applications.md`.
 */
import { execFileSync } from 'node:child_process';
import {
  Benchmark,
  choose,
  each,
  exitOnError,
  programFor,
  type SharedFlags,
} from '../harness/benchmark.ts';
import { writeSection } from '../harness/markdown.ts';
import { install, readApplications, subjectOf } from './applications.ts';
import { renderResults } from './page.ts';

interface Flags extends SharedFlags {
  readonly mistakes?: true;
}

const wordsOf = (line: string): string[] =>
  execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  const { mistakes = false } = flags;
  const applications = readApplications();
  const chosen = flags.pageOnly
    ? []
    : choose(applications, names, ({ name }) => [name]).filter(
        ({ mistake }) => mistake || !mistakes,
      );
  const installed = chosen.map((application) => ({ application, ...install(application) }));
  if (flags.buildOnly) return;
  const benchmark = new Benchmark('applications', flags);
  await each(installed, flags.parallel, async ({ application, folder, digest }) => {
    const args = [...(mistakes ? ['--env', 'MISTAKE=1'] : []), ...wordsOf(application.run)];
    const subject = subjectOf(application, mistakes);
    const { answers } = await benchmark.measure({ subject, args, digest, cwd: folder });
    const { mistake } = application;
    if (mistakes && mistake) {
      console.log(
        `${subject}: ${mistake.what}; ${mistake.question}: ${answers?.[mistake.question]}`,
      );
    }
  });
  writeSection('applications', renderResults(applications, benchmark.results()), flags.out);
};

await exitOnError(
  programFor('applications', '8m')
    .description('A name is a folder of bench/applications.')
    .option('--mistakes', "turn each application's planted mistake on")
    .action(main)
    .parseAsync(),
);
