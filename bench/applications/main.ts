/** `npm run bench:applications`: gets the scorecard of each application, and writes `docs/applications.md`. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { wholeNumber } from '../../src/cli/options.ts';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { identifyBuild, invoke, ROOT } from '../harness/product.ts';
import { type Application, install, readApplications } from './applications.ts';
import { renderPage } from './page.ts';
import { answersIn, type Result, readResults, storeResult } from './results.ts';

interface Flags {
  readonly times: number;
  readonly parallel: number;
  readonly mistakes?: true;
  readonly out?: string;
}

const wordsOf = (line: string): string[] =>
  execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);

const measure = async ({ name, run }: Application, cwd: string, { mistakes, parallel }: Flags): Promise<Result> => {
  const [build, start, date] = [identifyBuild(), performance.now(), new Date().toISOString()];
  const folder = join(ROOT, '.redlock-chaos', 'bench', 'applications', `${name}-${date}`);
  const args = ['run', '--infra', 'local', '--json', ...(mistakes ? ['--env', 'MISTAKE=1'] : []), ...wordsOf(run)];
  const { stdout } = await invoke({ args, folder, cwd, signal: interruption.signal });
  const took = Math.round(performance.now() - start);
  const answers = answersIn(stdout);
  console.log(`${name}, ${Math.round(took / 1_000)} s: ${Object.values(answers).join(', ') || 'no scorecard'}. See ${folder}`);
  const machine = { cores: availableParallelism(), parallel, load: Math.round(loadavg()[0] ?? 0) };
  return { application: name, hasMistake: mistakes === true, build, date, ...machine, took, answers };
};

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  const applications = readApplications();
  const chosen = choose(applications, names, ({ name }) => [name]).filter(({ mistake }) => mistake || !flags.mistakes);
  const installed = flags.times === 0 ? [] : chosen.map((application) => ({ application, folder: install(application) }));
  const out = flags.out === undefined ? undefined : resolve(flags.out);
  if (out) mkdirSync(out, { recursive: true });
  const [results, page] = [join(out ?? import.meta.dirname, 'results.jsonl'), join(out ?? join(ROOT, 'docs'), 'applications.md')];
  const rounds = Array.from({ length: flags.times }, () => installed).flat();
  await each(rounds, flags.parallel, async ({ application, folder }) => storeResult(results, await measure(application, folder, flags)));
  writeFileSync(page, renderPage(applications, readResults(results)));
  console.log(`wrote ${page}`);
};

await exitOnError(
  new Command('npm run bench:applications --')
    .argument('[names...]', 'folders of bench/applications; default: all')
    .option('--times <n>', 'scorecards of each; 0 only writes the page', wholeNumber('--times'), 1)
    .option('--parallel <n>', 'commands at once', wholeNumber('--parallel'), 1)
    .option('--mistakes', "turn each application's planted mistake on")
    .option('--out <folder>', 'keep the results and the page in this folder, and leave the repository unchanged')
    .action(main)
    .parseAsync(),
);
