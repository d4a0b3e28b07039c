/** Builds the result of a run from its history alone. */
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Judged } from '../../judge/check-history.ts';
import type { RunResult } from '../../model/verdict.ts';
import { judgedOutcome } from '../../run/conductor/outcome.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';

/**
 * Contains no current time, so that the same history always gives the same result. `path`: the
 * history or its folder.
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
