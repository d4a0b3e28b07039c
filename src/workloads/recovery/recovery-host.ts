/** What the recovery needs from the test that it is a part of. The command `test` provides it. */

import type { FailoverName } from '../../model/failovers.ts';
import type { ParsedOptions } from '../../model/options/table.ts';
import type { SituationChoice } from '../../model/situation-names.ts';
import type {
  RecoveryFacts,
  StreamedRoutes,
  TroubleInChain,
  UnconfirmedFailover,
  UntriedFailover,
} from '../../model/stored/recovery-facts.ts';
import type { Millis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { CountedRun } from '../../report/terminal/batch-progress.ts';
import type { ExecuteOptions } from '../../run/conductor/execute.ts';
import type { Overrides } from '../../run/planning/overrides.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import type { Deployment } from '../../testbed/deployment.ts';
import type { TestbedPool } from '../../testbed/testbed-pool.ts';
import type { UsersServers } from '../../testbed/users-servers.ts';

export interface RecoveryOptions
  extends SituationChoice,
    Pick<ParsedOptions, 'racesOnly' | 'outage' | 'recoverWithin' | 'shard' | 'jobs' | 'infra'> {
  /** The period of `--once-per`. */
  readonly period?: Millis | undefined;
}

/** Takes the facts and the results of the recovery, for the answer of the test. */
export interface RecoveryRecord {
  /** Aborts if another part of the test has ended it early. */
  readonly signal: AbortSignal;
  readonly hasRace: boolean;
  readonly failoverCounts: { readonly done: number; readonly total: number };
  planRecovery(facts: RecoveryFacts): void;
  /** Adds it to the plan. */
  addFailover(failover: FailoverName): void;
  addRecovery(failover: FailoverName, result: RunResult, isStopping: boolean): void;
  leaveOutFailover(untried: UntriedFailover): void;
  leaveUnconfirmed(unconfirmed: UnconfirmedFailover): void;
  noteStreamedRoutes(routes: StreamedRoutes): void;
  noteTroubleInChain(trouble: TroubleInChain): void;
}

type StartPurpose = 'telling' | 'long-wait' | 'rest';

export interface RecoveryHost {
  readonly options: RecoveryOptions;
  readonly timeLimit: Millis;
  readonly retries: number;
  /** Aborts at Ctrl-C, but not at the time limit. */
  readonly interrupt: AbortSignal;
  readonly record: RecoveryRecord;
  readonly pool: TestbedPool;
  readonly display: {
    planRecovery(): (plan: RunPlan, usual: Millis) => CountedRun;
    leaveOut(part: 'recovery'): void;
  };
  /** Lets the costly starts of the whole test take turns. */
  readonly startTurns: {
    readonly areCostly: boolean | undefined;
    measured(cost: { readonly time: Millis; readonly busyTime: Millis }): void;
    isAwaitedFor(purpose: StartPurpose): boolean;
    take(purpose: StartPurpose, isOptional?: () => boolean): Promise<Disposable>;
  };
  /** Resolves when the machine has room for another run. */
  readonly admit: () => Promise<Disposable>;
  /** The time since the test began. */
  readonly now: () => Millis;
  readonly say: (line: string) => void;
  /** Prints a line under `--verbose`. */
  readonly sayDetail: (line: string) => void;
  readonly seed: () => string;
  /** The user's own servers, each with what keeps it from having a replica. */
  readonly usersServers: (deployment?: Deployment) => UsersServers | undefined;
  readonly overrides: (deployment?: Deployment) => Overrides;
  /** Decides where the servers run, unless an earlier run of the test has a deployment. */
  readonly execution: (
    deployment: Deployment | undefined,
    isFirstRun: boolean,
  ) => Promise<Omit<ExecuteOptions, 'signal'>>;
}
