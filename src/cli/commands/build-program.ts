/** Runs the command of `--build`. */
import { spawnSync } from 'node:child_process';
import { ProgramError } from '../../model/errors.ts';
import { say } from '../output/output.ts';
import type { RunFlags } from '../run-flags.ts';

const STDERR = 2;

/**
 * It runs outside the guard, since a build needs the user's registries and credentials, and its
 * result must outlast the test. Its output goes to standard error, which keeps `--json` readable.
 * @throws ProgramError if it fails
 */
export const buildProgram = ({ build }: Pick<RunFlags, 'build'>): void => {
  if (build === undefined) return;
  say('Building the program.');
  const { status, signal, error } = spawnSync('/bin/sh', ['-c', build], {
    stdio: ['ignore', STDERR, STDERR],
  });
  if (status === 0) return;
  const end = status === null ? (signal ?? error?.message) : `exit code ${status}`;
  throw new ProgramError(`the command of --build has failed with ${end}`, {
    hint: 'Its output is above.',
  });
};
