/**
 * `npm run bench:classic-bugs`: runs `test` for each cell of the table, and prints the cells that
 * differ from their row. Then it exits with 1.
 *
 * Each answer is added to `results.jsonl`, so a command that was interrupted goes on where it
 * stopped. A cell that differs stays so until `--again` runs it once more.
 *
 * Run the column `stack` without `--parallel`: two of its tests need more networks than Docker has.
 */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Command } from 'commander';
import { wholeNumber } from '../../src/model/options/parsers.ts';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { identifyBuild, invoke, isSameBuild, ROOT } from '../harness/product.ts';
import {
  conditionsSince,
  type Result,
  type RunConditions,
  storedIn,
  storeResult,
} from '../harness/results.ts';
import { type Answer, answerIn, CELLS, type Cell } from './table.ts';

const RESULTS = join(import.meta.dirname, 'results.jsonl');

interface CellResult extends Pick<Result, 'subject' | 'build'>, RunConditions {
  readonly answer: Answer;
}

const nameOf = ({ lock, way }: Cell): string => `${lock}.${way}`;

const folderOf = (cell: Cell): string =>
  join(ROOT, '.redlock-chaos', 'bench', 'classic-bugs', nameOf(cell));

const inWords = ({ exitCode, causes = [] }: Answer): string =>
  [`exit ${exitCode}`, ...causes].join(', ');

const agrees = ({ expected }: Cell, { exitCode, causes }: Answer): boolean =>
  exitCode === expected.exitCode && isDeepStrictEqual(causes, expected.causes);

const measure = async (cell: Cell, build: string): Promise<CellResult> => {
  const start = performance.now();
  const { stdout, exitCode } = await invoke({
    args: ['test', '--json', ...cell.args],
    folder: folderOf(cell),
    signal: interruption.signal,
  });
  const result = {
    subject: nameOf(cell),
    answer: answerIn(stdout, exitCode, cell),
    build,
    ...conditionsSince(start),
  };
  storeResult(RESULTS, result);
  const { subject, answer, took } = result;
  const mark = agrees(cell, answer) ? '✓' : '✗';
  console.error(`${mark} ${subject}, ${Math.round(took / 1_000)} s: ${inWords(answer)}`);
  return result;
};

const main = async (
  names: readonly string[],
  { parallel, again }: { parallel: number; again?: true },
): Promise<void> => {
  const cells = choose(CELLS, names, (cell) => [cell.lock, cell.way, nameOf(cell)]);
  const build = identifyBuild();
  const reusable = storedIn<CellResult>(RESULTS).filter(
    (result) => !again && isSameBuild(result.build, build),
  );
  const differences: string[] = [];
  let answered = 0;
  await each(cells, parallel, async (cell) => {
    const stored = reusable.findLast(({ subject }) => subject === nameOf(cell));
    const { answer } = stored ?? (await measure(cell, build));
    answered += 1;
    if (!agrees(cell, answer)) {
      differences.push(
        `${nameOf(cell)}: ${inWords(answer)}; expected ${inWords(cell.expected)}. See ${folderOf(cell)}`,
      );
    }
  });
  const summary = `${differences.length} of ${answered} cells differ at ${build}`;
  console.log([...differences, summary].join('\n'));
  if (differences.length > 0) process.exitCode = 1;
};

await exitOnError(
  new Command('npm run bench:classic-bugs --')
    .argument(
      '[names...]',
      'rows, columns or cells, such as plain-del, service or token.stack; default: all',
    )
    .option('--parallel <n>', 'commands at once', wholeNumber('--parallel'), 1)
    .option('--again', 'repeat the cells that this build has answered')
    .action(main)
    .parseAsync(),
);
