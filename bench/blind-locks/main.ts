/** Gives each lock of this folder, and its control, the command that its author wrote down. */
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Command } from 'commander';
import { wholeNumber } from '../../src/model/options/parsers.ts';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { CACHE } from '../harness/build-worker.ts';
import { env, identifyBuild, invoke, ROOT } from '../harness/product.ts';

const SUITE = 'blind-locks';

interface Subject {
  readonly name: string;
  readonly side: 'buggy' | 'control';
}

/** @returns the folder of the installed program */
const install = ({ name, side }: Subject): string => {
  const cwd = join(CACHE, SUITE, name, side);
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd, { recursive: true });
  const script = join(import.meta.dirname, name, 'install.sh');
  execFileSync('sh', [script, side], { cwd, env, stdio: ['ignore', 2, 2] });
  return cwd;
};

const test = async ({ name, side }: Subject, cwd: string): Promise<void> => {
  const start = performance.now();
  const folder = join(ROOT, '.redlock-chaos', 'bench', SUITE, name, side);
  const args = readFileSync(join(import.meta.dirname, name, 'command'), 'utf8')
    .trim()
    .split(' ');
  const { stdout, exitCode } = await invoke({ args, folder, cwd, signal: interruption.signal });
  const answer = join(folder, 'answer.txt');
  writeFileSync(answer, stdout);
  const seconds = Math.round((performance.now() - start) / 1_000);
  console.log(`${name}, ${side}: exit code ${exitCode} after ${seconds} s. Read ${answer}`);
};

const main = async (names: readonly string[], { parallel }: { parallel: number }) => {
  const all = globSync('*/command', { cwd: import.meta.dirname })
    .map(dirname)
    .sort()
    .flatMap((name) => (['buggy', 'control'] as const).map((side) => ({ name, side })));
  const subjects = choose(all, names, ({ name, side }) => {
    const number = name.slice(0, 3);
    return [`round-${name[0]}`, number, `${number}.${side}`];
  });
  console.log(`at ${identifyBuild()}`);
  const installed = subjects.map((subject) => ({ subject, cwd: install(subject) }));
  await each(installed, parallel, ({ subject, cwd }) => test(subject, cwd));
};

await exitOnError(
  new Command(`npm run bench:${SUITE} --`)
    .argument('[names...]', 'such as round-1, 104 or 104.buggy; default: all')
    .option('--parallel <n>', 'tests at once', wholeNumber('--parallel'), 2)
    .action(main)
    .parseAsync(),
);
