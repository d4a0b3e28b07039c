/**
 * `npm run bench:classic-bugs`: runs `test` for each cell of the table, and prints the cells that
 * differ from their row. Then it exits with 1.
 */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Command } from 'commander';
import { wholeNumber } from '../../src/cli/options.ts';
import { choose, each, exitOnError, interruption } from '../harness/benchmark.ts';
import { invoke, ROOT } from '../harness/product.ts';
import { type Answer, answerIn, CELLS } from './table.ts';

const inWords = ({ exitCode, causes = [] }: Answer): string =>
  [`exit ${exitCode}`, ...causes].join(', ');

const main = async (
  names: readonly string[],
  { parallel }: { parallel: number },
): Promise<void> => {
  const cells = choose(CELLS, names, ({ lock, way }) => [lock, way, `${lock}.${way}`]);
  const differences: string[] = [];
  let made = 0;
  await each(cells, parallel, async (cell) => {
    const name = `${cell.lock}.${cell.way}`;
    const start = performance.now();
    const folder = join(ROOT, '.redlock-chaos', 'bench', 'classic-bugs', name);
    const { stdout, exitCode } = await invoke({
      args: ['test', '--json', ...cell.args],
      folder,
      signal: interruption.signal,
    });
    const answer = answerIn(stdout, exitCode, cell);
    made += 1;
    const agrees = isDeepStrictEqual(answer, cell.expected);
    console.error(
      `${agrees ? '✓' : '✗'} ${name}, ${Math.round((performance.now() - start) / 1_000)} s: ${inWords(answer)}`,
    );
    if (!agrees) {
      differences.push(
        `${name}: ${inWords(answer)}; expected ${inWords(cell.expected)}. See ${folder}`,
      );
    }
  });
  console.log([...differences, `${differences.length} of ${made} cells differ`].join('\n'));
  if (differences.length > 0) process.exitCode = 1;
};

await exitOnError(
  new Command('npm run bench:classic-bugs --')
    .argument(
      '[names...]',
      'rows, columns or cells, such as plain-del, service or token.stack; default: all',
    )
    .option('--parallel <n>', 'commands at once', wholeNumber('--parallel'), 1)
    .action(main)
    .parseAsync(),
);
