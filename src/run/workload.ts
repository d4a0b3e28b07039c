/**
 * A workload is the thing that a run tests: a lock, an application, or the data behind a service.
 * This interface is all that the conductor and the search know of it. The implementations are in
 * src/workloads.
 *
 * A run asks its workload four things, in this order:
 *
 * 1. `plan`: which story does this scenario have for you?
 * 2. `keysIn` and `traitsIn`: what should the tap watch, and what must the judge know?
 * 3. `open`: get ready on this test bed. That returns a `WorkloadRun`.
 * 4. The `WorkloadRun` then supplies the stage for the story, and does what remains after it.
 */

import type { CustomLockAssignment, LockTraits, Source } from '../model/custom-lock.ts';
import type { Begin } from '../model/event.ts';
import type { Expectation, Reference } from '../model/expectation.ts';
import type { LockDefinition } from '../model/lock.ts';
import type { RunProgress } from '../model/run-progress.ts';
import type { Scenario, Story } from '../model/scenario.ts';
import type { TopologyKind } from '../model/topology.ts';
import type { LockKeySpec } from '../servers/links/tap/lock-keys.ts';
import type { ProgramContext } from '../testbed/environment.ts';
import type { LiveHistory } from '../testbed/live-history.ts';
import type { Testbed } from '../testbed/testbed.ts';
import type { Overrides } from './planning/overrides.ts';
import type { Stage } from './stage.ts';

export interface Workload {
  /** What reports call it: the name of a built-in lock, or the user's command or module. */
  readonly name: string;
  /** The user's code that contenders run. A built-in lock has none. */
  readonly program?: WorkloadProgram | undefined;
  /**
   * The lock under test, for commands that hunt it or give advice on its lease. It is undefined if
   * the workload tests no lock. A run never reads it.
   */
  readonly lock?: LockDefinition;

  /**
   * Chooses the servers and the story of a scenario, and adapts that story to this workload.
   * @throws UsageError if the scenario cannot run with this workload
   */
  plan(scenario: Scenario, overrides: Overrides, seed: string): StoryPlan;
  /** The keys that the run watches on its servers. */
  keysIn(plan: ScenarioPlan, names: KeyNames): WorkloadKeys;
  /** What the judge must know of the workload. It goes into the first line of the history. */
  traitsIn(plan: ScenarioPlan): WorkloadTraits;
  /** Is called when the servers are up, and before the contenders get their assignment. */
  open(context: WorkloadContext): Promise<WorkloadRun>;
}

/** The user's program or module. `run.json` stores this, so that the run can be replayed. */
export interface WorkloadProgram {
  readonly source: Source;
  /** The servers that the user has named, as with `--on sentinel`. */
  readonly on: TopologyKind;
  /** What the preflight has found out about it. */
  readonly traits: Partial<LockTraits>;
}

/** What a workload makes of a scenario. */
export interface StoryPlan {
  readonly topology: TopologyKind;
  readonly story: Story;
  readonly expectation: Expectation;
  /** The expectation for the built-in lock of the same kind. Replays of old runs have none. */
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
  /** Tells the tap which requests to record. */
  readonly tapped: LockKeySpec;
  /** Whether to record the entries that waiting contenders have in a queue on the servers. */
  readonly watchesQueue: boolean;
}

/** The fields of a history's first line that the conductor fills in for every workload. */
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

/** What a workload gets for one run. */
export interface WorkloadContext extends ProgramContext {
  readonly plan: ScenarioPlan;
  readonly bed: Testbed;
  readonly history: LiveHistory & { readonly begin: Begin };
  /** The folder that has the output of the user's programs. */
  readonly logs: string;
  readonly progress: RunProgress['doing'];
  readonly signal: AbortSignal;
}

/** The workload's part in one run. The conductor calls the methods in the order given here. */
export interface WorkloadRun extends AsyncDisposable {
  /** Tells the contenders how to run the user's code. A built-in lock needs no such thing. */
  readonly assignment?: Omit<CustomLockAssignment, 'copy'> | undefined;
  /**
   * Waits until the story can begin.
   * @param onStarted may be called early, when the rest of the wait needs no processor time. The
   *   next run can then start.
   * @returns undefined if the workload has failed before its story, and the history says how
   */
  stage(onStarted: () => void): Promise<Stage | undefined>;
  /** Makes the last observations. Every fault is healed, and the contenders are still working. */
  afterStory?(): Promise<void>;
  /** Lets work in progress end. The conductor then disposes of this, and stops the contenders. */
  finishWork?(): Promise<void>;
}
