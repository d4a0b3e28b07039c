/**
 * Runs one of the sample services as a user would. Each has one mistake, which the variable MISTAKE
 * turns on.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import type { RunResult } from '../../src/model/verdict.ts';

export const SHIP = ['--load', 'curl -s -X POST http://127.0.0.1:{listen}/orders/7/ship'];
export const MISTAKE = ['--env', 'MISTAKE=1'];

export const pathOf = (file: string): string => resolve('tests/services', file);

/** Whether the check has installed or built this. */
export const isPrepared = (file: string): boolean => existsSync(pathOf(file));

/** Python with the packages of this sample. */
export const pythonOf = (sample: string): string[] => [
  '--env',
  `PYTHONPATH=${pathOf(`${sample}/lib`)}`,
  '--',
  'python3',
];

export const runService = async (
  ...words: readonly string[]
): Promise<{ readonly runs: RunResult[]; readonly said: string }> => {
  using command = new RunningCommand([
    'run',
    '--infra',
    'local',
    '--retries',
    '0',
    '--json',
    ...words,
  ]);
  const { stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  return { runs: JSON.parse(stdout).runs, said: stderr };
};
