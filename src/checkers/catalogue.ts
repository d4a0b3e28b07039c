/** The checks of a run, in the order of the reports. Each check gets the results of the checks before it. */
import type { Begin } from '../model/event.ts';
import type { Checker } from './checker.ts';
import { ContinuityCheck } from './continuity.ts';
import { Coverage } from './coverage.ts';
import { FencingCheck } from './fencing.ts';
import { GrantCheck } from './grant.ts';
import { LedgerCheck } from './ledger.ts';
import { Liveness } from './liveness.ts';
import { LostSignal } from './lost-signal.ts';
import { MutualExclusion } from './mutual-exclusion.ts';
import { ReleaseCheck } from './release.ts';
import { Residue } from './residue.ts';
import { ThresholdsCheck } from './thresholds.ts';
import { WorkCoverage } from './work-coverage.ts';

export const createCheckers = (begin: Begin): readonly Checker[] => [
  new MutualExclusion(begin),
  new LedgerCheck(begin),
  new FencingCheck(),
  new GrantCheck(begin.ttl),
  new ContinuityCheck(begin),
  new ReleaseCheck(begin),
  new Residue(begin),
  new Liveness(begin),
  new LostSignal(),
  new ThresholdsCheck(begin),
  begin.work ? new WorkCoverage(begin) : new Coverage(begin),
];
