/**
 * Times `test` on a correct service with ten requests and 100 tables, once with 100 rows in each
 * table and once with ten times as many. It needs a build, and the machine to itself.
 *
 *     node bench/requests.ts
 *
 * In most trials each instance gets one request. So the time of a trial is the median time from one
 * request to the next in the same instance, which the service notes in a file.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { invoke } from './harness/product.ts';
import { shopArguments } from './requests/shop-arguments.ts';

const ROWS = 100;
const scratch = mkdtempSync(join(tmpdir(), 'bench-requests-'));

const measure = async (rows: number): Promise<{ whole: number; trial: number }> => {
  const folder = join(scratch, String(rows));
  const gapsFile = join(folder, 'gaps');
  const began = performance.now();
  const { stdout, stderr, exitCode } = await invoke({
    folder,
    signal: new AbortController().signal,
    args: ['test', '--json', '--env', `GAPS_FILE=${gapsFile}`, ...shopArguments(rows)],
  });
  const whole = (performance.now() - began) / 1_000;
  if (exitCode !== 0) throw new Error(`the test ended with ${exitCode}:\n${stderr}${stdout}`);
  const { faults, pairs } = JSON.parse(stdout).test.data;
  const trials = Object.values<{ held: number }>(faults).reduce((sum, { held }) => sum + held, 0);
  const gaps = readFileSync(gapsFile, 'utf8').trim().split('\n').map(Number);
  const trial = gaps.toSorted((one, other) => one - other)[Math.floor(gaps.length / 2)] ?? 0;
  console.log(
    `${100 * rows} rows: ${whole.toFixed(0)} s for ${pairs.raced} pairs (${pairs.skipped} skipped) and ${trials} trials, ${trial.toFixed(0)} ms for a trial`,
  );
  return { whole, trial };
};

try {
  const small = await measure(ROWS);
  const large = await measure(10 * ROWS);
  const ratioOf = (figure: 'whole' | 'trial'): string => (large[figure] / small[figure]).toFixed(2);
  console.log(
    `ten times the rows: a trial ${ratioOf('trial')}, the whole test ${ratioOf('whole')}`,
  );
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
