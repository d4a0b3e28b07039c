/**
 * Lists the checks that judge a run of a lock, in the order in which reports show them.
 *
 * The order matters, because each check can read the results of the checks before it.
 */

import type { RunState } from '../../history/run-state.ts';
import { Liveness } from './availability/liveness.ts';
import { lostSignalCheck } from './availability/lost-signal.ts';
import { residueCheck } from './availability/residue.ts';
import { thresholdsCheck } from './availability/thresholds.ts';
import type { Checker } from './checker.ts';
import { coverageCheck } from './coverage/coverage.ts';
import { MutualExclusion } from './overlap/mutual-exclusion.ts';
import { continuityCheck } from './safety/continuity.ts';
import { fencingCheck } from './safety/fencing.ts';
import { grantCheck } from './safety/grant.ts';
import { headcountCheck } from './safety/headcount.ts';
import { ledgerCheck } from './safety/ledger.ts';
import { OncePer } from './safety/once-per.ts';
import { releaseCheck } from './safety/release.ts';
import { callTokensCheck } from './safety/safeguards.ts';

/** `jobCheckers`: further checks for an application that processes a queue of jobs. */
export const createCheckers = (
  run: RunState,
  jobCheckers: readonly Checker[] = [],
): readonly Checker[] => [
  new MutualExclusion(run),
  ...(run.holds.periods ? [new OncePer(run, run.holds.periods)] : []),
  ...jobCheckers,
  // Holders of a semaphore may write to the ledger at the same time, so they are counted instead.
  run.contract.permits ? headcountCheck(run, run.contract.permits) : ledgerCheck(run),
  // An application that is observed only by its work reports no grants, so its fencing tokens are
  // read from its calls to the test.
  run.subject.holdsAreCalls ? callTokensCheck(run) : fencingCheck(run),
  grantCheck(run),
  continuityCheck(run),
  releaseCheck(run),
  residueCheck(run),
  new Liveness(run),
  lostSignalCheck(run),
  thresholdsCheck(run),
  coverageCheck(run),
];
