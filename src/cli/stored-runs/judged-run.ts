/**
 * Builds a run's result from the judgement of its history, for cases without a `result.json`. Facts
 * that the history lacks, such as timings of phases and image names, stay empty.
 */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Judged } from '../../judge/check-history.ts';
import type { RunResult } from '../../model/verdict.ts';
import { judgedOutcome } from '../../run/conductor/outcome.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';

/**
 * The result contains no current time, so the same history always gives the same result. `path` is
 * the history or its folder, or undefined for standard input.
 */
export const judgedRun = ({ begin, ...judged }: Judged, path: string | undefined): RunResult => ({
  scenario: begin?.scenario ?? '',
  lock: begin?.lock ?? '',
  topology: begin?.topology ?? '',
  infra: begin?.infra ?? '',
  seed: begin?.seed ?? '',
  ...judgedOutcome({ ...judged, ...(begin && { begin }) }),
  phases: [],
  versions: { 'redlock-chaos': packageVersion() },
  images: {},
  events: judged.events,
  folder: folderOf(path),
});

const folderOf = (path: string | undefined): string =>
  path === undefined ? '' : resolve(statSync(path).isDirectory() ? path : dirname(path));
