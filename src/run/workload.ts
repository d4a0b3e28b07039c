/**
 * The interface through which a run knows its workload. The implementations are in src/workloads.
 *
 * A run uses its workload in this order:
 *
 * 1. `plan` picks the scenario's story.
 * 2. `keysIn` says which keys to record, and `traitsIn` what is needed to judge the history.
 * 3. `open` prepares the workload once the servers are up, and returns a `WorkloadRun`.
 * 4. That `WorkloadRun` supplies the hooks for injecting faults, and finishes the work afterwards.
 */

import type { LockTraits, Source } from '../model/custom-lock.ts';
import type { Expectation, Reference } from '../model/expectation.ts';
import type { LockDefinition } from '../model/lock.ts';
import type { RunProgress } from '../model/run-progress.ts';
import type { Scenario, Story } from '../model/scenario.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { Millis } from '../model/time.ts';
import type { TopologyKind } from '../model/topology.ts';
import type { Trial } from '../model/trial.ts';
import type { LockKeySpec } from '../servers/links/proxy/lock-keys.ts';
import type { ProgramContext, SharedAssignment } from '../testbed/environment.ts';
import type { LiveHistory } from '../testbed/live-history.ts';
import type { Testbed } from '../testbed/testbed.ts';
import type { Overrides } from './planning/overrides.ts';
import type { Stage } from './stage.ts';

export interface Workload {
  /** What reports call it: the name of a built-in lock, or the user's command or module. */
  readonly name: string;
  /** The user's code. A built-in lock has none. */
  readonly program?: WorkloadProgram | undefined;
  /**
   * The lock under test, for commands that search it for bugs or give advice on its lease. It is
   * undefined if the workload tests no lock. A run never reads it.
   */
  readonly lock?: LockDefinition;
  /** Its runs inject no fault into a link or a server, so its queries need not pass Toxiproxy. */
  readonly hasDirectLinks?: boolean | undefined;
  /** Its runs only measure the lock's speed, so its queries do not pass the proxy. */
  readonly bypassesProxy?: boolean;

  /**
   * Chooses the servers and the story of a scenario, and adapts that story to this workload.
   * @throws UsageError if the scenario cannot run with this workload
   */
  plan(scenario: Scenario, overrides: Overrides, seed: string): StoryPlan;
  /** The keys that the run watches on its servers. */
  keysIn(plan: ScenarioPlan, names: KeyNames): WorkloadKeys;
  /**
   * The facts that are needed to judge a run, such as the lock's lease. They go into the first line
   * of the history.
   */
  traitsIn(plan: ScenarioPlan): WorkloadTraits;
  /** Is called when the servers are up, and before the contenders get their assignment. */
  open(context: WorkloadContext): Promise<WorkloadRun>;
  /** How long one of its trials may take. Without this, the limit follows from the lease. */
  timeLimitOf?(trial: Trial): Millis;
}

/** The user's program or module. `run.json` stores this, so that the run can be replayed. */
export interface WorkloadProgram {
  readonly source: Source;
  /** The servers that the user has named, as with `--on sentinel`. */
  readonly on: TopologyKind;
  readonly traits: Partial<LockTraits>;
}

/** What a workload makes of a scenario. */
export interface StoryPlan {
  readonly topology: TopologyKind;
  readonly story: Story;
  readonly expectation: Expectation;
  /** The expectation for the built-in lock of the same kind, if there is one. */
  readonly reference?: Reference;
  readonly lockOptions: Readonly<Record<string, string>>;
}

export interface ScenarioPlan extends StoryPlan {
  readonly scenario: Scenario;
}

export interface KeyNames {
  /** What the story's contenders compete for, such as `orders`. */
  readonly resource: string;
  /** Keeps the keys of this run apart from other data on the user's own servers. */
  readonly keyPrefix: string;
  /** The value of LOCK_KEY: the prefix, followed by the resource. */
  readonly lockName: string;
}

export interface WorkloadKeys {
  /** The keys that contenders compete for. The list is empty if they are not known in advance. */
  readonly contended: readonly string[];
  /** Every key to delete from the user's own servers afterwards, including fencing counters. */
  readonly toRemove: readonly string[];
  /** Tells the proxy which queries to record. */
  readonly proxied: LockKeySpec;
  /** Whether to record the entries that waiting contenders have in a queue on the servers. */
  readonly watchesQueue: boolean;
}

/** The fields of a history's first line that the run itself fills in for every workload. */
type RunFields =
  | 'type'
  | 'version'
  | 'scenario'
  | 'lock'
  | 'topology'
  | 'deciding'
  | 'infra'
  | 'seed'
  | 'keys'
  | 'contenders'
  | 'allGaps'
  | 'longWork'
  | 'nodes'
  | 'expectation'
  | 'reference'
  | 'thresholds'
  | 'coverage'
  | 'origin'
  | 'startedAt';

export type WorkloadTraits = Omit<Begin, RunFields>;

export interface WorkloadContext extends ProgramContext {
  readonly plan: ScenarioPlan;
  readonly bed: Testbed;
  readonly history: LiveHistory & { readonly begin: Begin };
  /** The folder that has the output of the user's programs. */
  readonly logs: string;
  readonly progress: RunProgress['doing'];
  readonly say: RunProgress['say'];
  readonly signal: AbortSignal;
}

/** The workload's part in one run. The run calls the methods in the order given here. */
export interface WorkloadRun extends AsyncDisposable {
  /** Tells the contenders how to run the user's code. A built-in lock needs no such thing. */
  readonly assignment?: SharedAssignment | undefined;
  /**
   * Waits until the story can begin, and returns the hooks through which its steps control the
   * workload.
   * @param onStarted may be called early, when the rest of the wait needs no processor time. The
   *   next run can then start.
   * @returns undefined if the workload has failed before its story, and the history says how
   */
  stage(onStarted: () => void): Promise<Stage | undefined>;
  /** Makes the last observations. Every fault is healed, and the contenders are still working. */
  afterStory?(): Promise<void>;
  /** Lets work in progress end. The run then disposes of this, and stops the contenders. */
  finishWork?(): Promise<void>;
}
