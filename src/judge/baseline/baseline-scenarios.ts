/**
 * Decides whether a baseline file covers a scenario. A scenario that came with an upgrade must not
 * fail a nightly job.
 */
import type { RunResult } from '../../model/verdict.ts';

/**
 * The scenarios of the first releases, which every baseline file covers. Never add to this list.
 */
const FIRST: ReadonlySet<string> = new Set([
  'baseline',
  'client-clock-jump',
  'clock-jump',
  'clock-jump-backward',
  'clock-jump-majority',
  'clock-jump-minority',
  'crash-restart',
  'crash-restart-aof',
  'crash-restart-delayed',
  'crash-restart-empty',
  'crash-restart-slow-disk',
  'crash-restart-torn',
  'crash-restart-truncated',
  'crash-while-acquiring',
  'cut-off-briefly',
  'cut-off-holder',
  'even-quorum',
  'event-loop-block',
  'failover',
  'failover-min-replicas',
  'failover-min-replicas-lag',
  'failover-min-replicas-late',
  'failover-wait',
  'failover-wait-all',
  'fenced-holder',
  'frozen-primary',
  'ghost-acquire',
  'ignore-validity',
  'impatient-waiter',
  'late-extend',
  'late-release',
  'late-turn',
  'latency',
  'lost-update',
  'node-crash-majority',
  'node-crash-minority',
  'partition',
  'partition-asymmetric',
  'pause-holder',
  'pause-holder-before',
  'pause-node',
  'pause-node-majority',
  'planned-failover',
  'pooled-connections',
  'primary-isolated',
  'random',
  'reachable-quorum',
  'retry-storm',
  'retry-storm-fixed',
  'rolling-restart',
  'slow-quorum',
  'split-brain',
  'split-brain-min-replicas',
]);

/**
 * The scenarios that were added before baseline files had a record of them. Never add to this list.
 */
const BEFORE_RECORDS: ReadonlySet<string> = new Set([
  'aof-restart',
  'aof-slow-disk',
  'delayed-release',
  'each-in-turn',
  'holder-power-loss',
  'idle-restart',
  'last-one-standing',
  'long-work',
  'lost-connection',
  'minority-extend',
  'waiter-dies',
  'waiter-dies-early',
]);

/** The names of the built-in scenarios and locks. */
export interface BuiltIns {
  readonly scenarios: readonly string[];
  readonly locks: readonly string[];
}

/**
 * - `covered`: the scenario existed when the file was written. Only the file's entries are
 *   accepted.
 * - `newer`: it came with an upgrade, and fails nothing.
 * - `undated`: the file has no record, and may be older than the scenario. Overruns and limits of
 *   the lock's kind are accepted, but no bug.
 */
export type ScenarioAge = 'covered' | 'newer' | 'undated';

/**
 * `recorded`: the scenarios that the file lists as known. The user's own scenarios and the built-in
 * locks are always covered.
 */
export const scenarioAge = (
  { scenario, lock }: Pick<RunResult, 'scenario' | 'lock'>,
  recorded: readonly string[] | undefined,
  builtIns: BuiltIns,
): ScenarioAge => {
  if (
    !builtIns.scenarios.includes(scenario) ||
    builtIns.locks.includes(lock) ||
    FIRST.has(scenario)
  ) {
    return 'covered';
  }
  if (recorded) return recorded.includes(scenario) ? 'covered' : 'newer';
  return BEFORE_RECORDS.has(scenario) ? 'undated' : 'newer';
};
