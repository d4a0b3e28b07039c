/**
 * Decides whether a user's baseline file covers a scenario. An upgrade of this tool may bring a new
 * scenario, for which the file cannot have an entry yet. Such a scenario must not fail the user's
 * CI job, so the file records which scenarios existed when it was written.
 */
import type { RunResult } from '../../model/verdict.ts';

/**
 * The scenarios of the first releases, which every baseline file covers. Never add to this list.
 */
const ORIGINAL_SCENARIOS: ReadonlySet<string> = new Set([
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
const ADDED_BEFORE_RECORDS: ReadonlySet<string> = new Set([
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

export interface BuiltIns {
  readonly scenarios: readonly string[];
  readonly locks: readonly string[];
}

/**
 * - `covered`: the scenario existed when the file was written. Only the file's entries are
 *   accepted.
 * - `newer`: it came with an upgrade, and fails nothing.
 * - `undated`: the file has no record, and may be older than the scenario. As a compromise, a bug
 *   fails the job, but the limits of a lock do not, such as a holder that outlives its lease.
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
    ORIGINAL_SCENARIOS.has(scenario)
  ) {
    return 'covered';
  }
  if (recorded) return recorded.includes(scenario) ? 'covered' : 'newer';
  return ADDED_BEFORE_RECORDS.has(scenario) ? 'undated' : 'newer';
};
