/**
 * Records 100 writing requests, and then ten times as many, on each kind of store. It needs a build,
 * and the machine to itself.
 *
 *     node bench/recording.ts
 *
 * Every request adds a row or a key. The time is that of the client, and the memory is the peak of
 * the test's main process when the client ends. The test is interrupted before its races.
 */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { invoke } from './harness/product.ts';

const REQUESTS = 100;
const STORES =
  process.argv.length > 2
    ? process.argv.slice(2)
    : ['postgresql-single', 'mysql', 'mongodb', 'single'];
const GUEST_BOOK = `node '${fileURLToPath(new URL('requests/guest-book.mjs', import.meta.url))}'`;
const scratch = mkdtempSync(join(tmpdir(), 'bench-recording-'));

const measure = async (
  on: string,
  requests: number,
): Promise<{ seconds: number; megabytes: number }> => {
  const folder = join(scratch, `${on}-${requests}`);
  const figures = join(folder, 'figures.json');
  const hasFigures = (): boolean => Boolean(statSync(figures, { throwIfNoEntry: false })?.size);
  const { stdout, stderr, exitCode } = await invoke({
    folder,
    signal: new AbortController().signal,
    hasSeenEnough: hasFigures,
    args: [
      ...[
        'test',
        '--races-only',
        '--infra',
        'local',
        '--on',
        on,
        '--settle',
        '100ms',
        '--for',
        '30m',
      ],
      ...['--setup', `${GUEST_BOOK} migrate`, '--process', `web=${GUEST_BOOK} serve`],
      ...['--client', `exec ${GUEST_BOOK} sign ${requests} > figures.json`],
    ],
  });
  if (!hasFigures()) throw new Error(`the test ended with ${exitCode}:\n${stderr}${stdout}`);
  return JSON.parse(readFileSync(figures, 'utf8'));
};

try {
  for (const on of STORES) {
    const few = await measure(on, REQUESTS);
    const many = await measure(on, 10 * REQUESTS);
    const compared = (figure: 'seconds' | 'megabytes'): string =>
      `${few[figure].toFixed(1)} and ${many[figure].toFixed(1)} ${figure} (${(many[figure] / few[figure]).toFixed(1)} times)`;
    console.log(`${on}: ${compared('seconds')}, ${compared('megabytes')}`);
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
