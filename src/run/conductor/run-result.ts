/** Builds the result of a run or of an excerpt, which is stored as `result.json`. */

import type { Judged } from '../../judge/check-history.ts';
import type { Phase, RunResult } from '../../model/verdict.ts';
import { packageVersion } from '../../servers/runtime/package-root.ts';
import { type Deployment, infraOf } from '../../testbed/deployment.ts';
import type { RunPlan } from '../planning/plan-run.ts';
import type { Conductor } from './conductor.ts';
import type { RunFolder } from './folder.ts';
import { outcomeOf } from './outcome.ts';
import { serversBesideTopology } from './server-names.ts';

/** An excerpt has a plan and a folder of its own, and shares the other fields with its run. */
export interface ResultSource {
  readonly plan: RunPlan;
  readonly folder: RunFolder;
  readonly deployment: Deployment;
  readonly seed: string;
  /** The number of this repetition in `run --trials`. */
  readonly trial: number | undefined;
  readonly conductor: Pick<Conductor, 'details'>;
}

/** What is known only once a run has ended. An excerpt has none of it. */
export interface RunEnding {
  readonly errors?: readonly unknown[];
  readonly removalErrors?: readonly unknown[];
  /** The phases after those of the conductor: the judging, and the removal of the servers. */
  readonly lastPhases?: readonly Phase[];
}

export const resultOf = (
  { plan, folder, deployment, seed, trial, conductor }: ResultSource,
  judged: Judged,
  { errors = [], removalErrors = [], lastPhases = [] }: RunEnding = {},
): RunResult => {
  const { scenario, workload, topology } = plan;
  const { phases, versions, serverVersions, images } = conductor.details;
  return {
    scenario: scenario.name,
    lock: workload.name,
    topology,
    ...serversBesideTopology(deployment, workload.program?.source),
    infra: infraOf(deployment),
    seed,
    ...(trial !== undefined && { trial }),
    ...outcomeOf(judged, errors, removalErrors, folder.logs),
    phases: [...phases, ...lastPhases],
    versions: { 'redlock-chaos': packageVersion(), node: process.version, ...versions },
    ...(serverVersions.length > 0 && { serverVersions }),
    images,
    events: judged.events,
    folder: folder.path,
  };
};
