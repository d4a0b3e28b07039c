/** Runs the aimed failovers on a small service, and returns what they have found. */
import { join } from 'node:path';
import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';

export const LIMIT = { timeout: 300_000 };
export const DATABASE = ['--on', 'postgresql'];
export const BOTH = ['--on', 'managed', '--data', 'postgresql'];
export const MENDED = ['--env', 'REMEDY=unique'];

export const answerOf = async (file: string, role: string, ...options: readonly string[]) => {
  const program = join(import.meta.dirname, file);
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--only', 'failover'],
    ...['--job-deadline', '5s', '--setup', shellWords(['node', program, 'migrate'])],
    ...[...options, '--', 'node', program, role],
  );
  if (stdout === '') throw new Error(stderr);
  const { test }: JsonDocument = JSON.parse(stdout);
  const { occurrences = [], faults } = test?.data ?? {};
  const bugs = occurrences.filter(({ level }) => level === 'bug').map(({ breach }) => breach.name);
  return { code, bugs, faults };
};

export const desk = (route: string, ...options: readonly string[]) =>
  answerOf(
    'desk.mjs',
    route === '/calls' ? 'leader' : 'web',
    '--request',
    `POST ${route}`,
    ...options,
  );
