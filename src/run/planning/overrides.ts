/**
 * Options on the command line, such as `--contenders 5` or `--ttl 3000`, override the settings of a
 * story. This file has their type, applies some of them, and refuses values with which the story
 * cannot run.
 */

import { UsageError } from '../../model/errors.ts';
import type { Expectation, Reference } from '../../model/expectation.ts';
import type { LockDefinition } from '../../model/lock.ts';
import type { Story } from '../../model/scenario.ts';
import type { Contract } from '../../model/stored/contract.ts';
import { parseThreshold } from '../../model/threshold.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import { unknownReferences } from './scenario-file/references.ts';

type LockOptions = Readonly<Record<string, string>>;

export interface Overrides {
  /**
   * Whether the user has named this built-in scenario, or has asked for all of them. It is absent
   * if the scenario is not built in.
   */
  readonly chosen?: 'by-name' | 'with-all';
  /** The user has asked for an eviction, or their project's Redis has a policy for it. */
  readonly wantsEviction?: true;
  readonly contenders?: number;
  readonly ttl?: Millis;
  /** How long each holder works. */
  readonly holdTime?: Millis;
  /** The factor for the test's own times, on a slow machine. */
  readonly stretch?: number;
  readonly contract?: Contract;
  readonly lockOptions: LockOptions;
  readonly expect?: Expectation;
  /** Set for a replay. It has what the run has expected of the built-in lock, if that is stored. */
  readonly replay?: { readonly reference?: Reference | undefined };
  /** Added to the thresholds of the story. */
  readonly thresholds?: readonly string[];
  readonly externalServers?: number;
  /**
   * A further topology on which the lock may run this time, such as one Redis for a lock that is
   * meant for Sentinel.
   */
  readonly extraTopology?: TopologyKind | undefined;
}

/**
 * Merges the story's lock options with those from the command line, which win. An option that the
 * lock lacks is dropped if it comes from the story, and is an error if it was requested.
 * @throws UsageError for an unknown option or a wrong value
 */
export const lockOptionsOf = (
  story: Story,
  lock: LockDefinition,
  requested: LockOptions,
): LockOptions => {
  const unknown = Object.keys(requested).find((name) => lock.options[name] === undefined);
  if (unknown !== undefined) {
    throw new UsageError(`the lock ${lock.name} has no option "${unknown}"`, {
      hint: `Its options: ${Object.keys(lock.options).join(', ') || 'none'}. \`npx redlock-chaos list ${lock.name}\` explains them.`,
    });
  }
  // Reading an option throws if its value is wrong.
  for (const option of Object.values(lock.options)) option.read(requested);
  const supported = Object.entries(story.options ?? {}).filter(
    ([name]) => lock.options[name] !== undefined,
  );
  return { ...Object.fromEntries(supported), ...requested };
};

/** @throws UsageError if the story cannot run with this number of contenders */
export const withContenders = (story: Story, contenders = story.workload.contenders): Story => {
  const usualCountHint = `The scenario has ${story.workload.contenders}.`;
  if (!Number.isInteger(contenders) || contenders < 1) {
    throw new UsageError(`--contenders ${contenders}: too few instances`, {
      hint: `Give 1 or more. ${usualCountHint}`,
    });
  }
  const changed = { ...story, workload: { ...story.workload, contenders } };
  // With fewer contenders, a step may name one that no longer exists.
  const [unknown] = unknownReferences(changed);
  if (unknown) {
    throw new UsageError(`--contenders ${contenders}: ${unknown.message}`, {
      hint: usualCountHint,
    });
  }
  return changed;
};

/**
 * @param usualTtl the lease that the scenario itself has, for the hint
 * @throws UsageError if the lock cannot grant this lease
 */
export const checkLease = (
  ttl: Millis,
  usualTtl: Millis,
  lock: LockDefinition,
  lockOptions: LockOptions,
): void => {
  // A lock such as Redlock subtracts an allowance for clock drift, which the lease must exceed.
  const driftAllowance = lock.leastTtl?.(lockOptions) ?? 0;
  if (!Number.isInteger(ttl) || ttl <= driftAllowance) {
    const why =
      ttl > 0
        ? `not longer than the drift that ${lock.name} allows for, so it could never be granted`
        : 'not a lease in milliseconds';
    throw new UsageError(`--ttl ${ttl}: ${why}`, {
      hint: `Give whole milliseconds above ${Math.max(1, Math.ceil(driftAllowance))}; the scenario has ${usualTtl}.`,
    });
  }
  if (lock.wholeSeconds && ttl % 1_000 !== 0) {
    throw new UsageError(`--ttl ${ttl}: leases of ${lock.name} are whole seconds`, {
      hint: 'Give thousands of milliseconds.',
    });
  }
};

/**
 * Each threshold is parsed here only to reject a malformed one before the run.
 * @throws UsageError
 */
export const withThresholds = (story: Story, added: readonly string[] | undefined): Story => {
  const thresholds = [...(story.thresholds ?? []), ...(added ?? [])];
  for (const threshold of thresholds) parseThreshold(threshold);
  return added ? { ...story, thresholds } : story;
};
