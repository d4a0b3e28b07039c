/**
 * Lists the checks that judge a run of a lock, in the order in which reports show them. Each
 * checker follows the run's history (its event log) and gives one result, such as "no two holders
 * at once". check-history.ts creates them here for each run.
 *
 * The order matters, because each check can read the results of the checks before it.
 */

import type { RunState } from '../../history/run-state.ts';
import { Liveness } from './availability/liveness.ts';
import { LostSignal } from './availability/lost-signal.ts';
import { Residue } from './availability/residue.ts';
import { ThresholdsCheck } from './availability/thresholds.ts';
import type { Checker } from './checker.ts';
import { Coverage } from './coverage/coverage.ts';
import { MutualExclusion } from './overlap/mutual-exclusion.ts';
import { ContinuityCheck } from './safety/continuity.ts';
import { FencingCheck } from './safety/fencing.ts';
import { GrantCheck } from './safety/grant.ts';
import { Headcount } from './safety/headcount.ts';
import { LedgerCheck } from './safety/ledger.ts';
import { OncePer } from './safety/once-per.ts';
import { ReleaseCheck } from './safety/release.ts';
import { callTokensCheck } from './safety/safeguards.ts';

/** `jobCheckers`: further checks for an application that processes a queue of jobs. */
export const createCheckers = (
  run: RunState,
  jobCheckers: readonly Checker[] = [],
): readonly Checker[] => [
  new MutualExclusion(run),
  // `periods` is set if the work is due once in each period, as a cron job is.
  ...(run.holds.periods ? [new OncePer(run, run.holds.periods)] : []),
  ...jobCheckers,
  // The ledger is test data that each holder updates, so that a lost update shows. Holders of a
  // semaphore (`permits`) may write at the same time, so they are counted instead.
  run.contract.permits ? new Headcount(run, run.contract.permits) : new LedgerCheck(run),
  // An application that is observed only by its work reports no grants, so its fencing tokens are
  // read from its calls to the test.
  run.begin.witness === 'work' ? callTokensCheck(run) : new FencingCheck(),
  new GrantCheck(run),
  new ContinuityCheck(run),
  new ReleaseCheck(run),
  // Keys that are left behind.
  new Residue(run),
  new Liveness(run),
  // How soon a holder is told that it has lost its lock.
  new LostSignal(run),
  new ThresholdsCheck(run),
  // Whether the run tested what it was meant to.
  new Coverage(run),
];
