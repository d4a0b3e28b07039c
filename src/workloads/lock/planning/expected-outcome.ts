/**
 * Chooses the outcome that a run is expected to have. Some faults defeat every lock of a kind, such
 * as a pause that outlasts a lease, so a scenario may expect violations. The judge compares its
 * findings with that expectation.
 */

import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import {
  allowsViolation,
  type Expectation,
  mayViolate,
  type Reference,
} from '../../../model/expectation.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import { faultsOf, type LockKind, type Scenario, type Story } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { losesLockInFailover } from '../../../run/planning/story-steps.ts';

/**
 * The expectation for a custom lock was set when the story was adapted to that lock. A built-in
 * lock gets the first of these that exists:
 *
 * 1. the scenario's entry in `broken`, for a lock that has a bug on purpose;
 * 2. the scenario's expectation for the lock's name;
 * 3. the story's expectation for the lock's kind, or else its default.
 */
export const expectationOf = (
  { broken = [], expect }: Scenario,
  story: Story,
  lock: LockDefinition,
): Expectation => {
  if (lock.customLock) return story.expect;
  return (
    broken.find(({ lock: name }) => name === lock.name)?.expect ??
    expect?.[lock.name] ??
    expectationOfKindAndContract(story, lock)
  );
};

/**
 * The expectation for the lock's kind, adjusted for a lock that lets work run once per period. A
 * fault that lets a second holder in repeats that work only if some contender's timer fires in the
 * rest of the period. That is certain only in a failover, so elsewhere the repetition is merely
 * allowed.
 */
const expectationOfKindAndContract = (story: Story, lock: LockDefinition): Expectation => {
  const expectation = expectationOfKind(story, lock);
  if (!lock.contract?.oncePer || expectation.kind !== 'violations') return expectation;
  const overlaps = [...expectation.required, ...expectation.allowed];
  if (overlaps.length === 0) return expectation;
  const repeatedWork = { check: 'once-per' } as const;
  return expectation.required.length > 0 && losesLockInFailover(story)
    ? { ...expectation, required: [repeatedWork], allowed: overlaps }
    : { ...expectation, required: [], allowed: [...overlaps, repeatedWork] };
};

/**
 * A story may have its own expectation for locks with fencing tokens, with a lease, or with a
 * session. The first that applies wins.
 */
const expectationOfKind = (
  { expectOf, expect: defaultExpectation }: Story,
  { fenced, lease }: LockDefinition,
): Expectation => {
  const kinds: readonly LockKind[] = [
    ...(fenced ? (['fenced'] as const) : []),
    lease ? 'lease' : 'session',
  ];
  const kind = kinds.find((candidate) => expectOf?.[candidate]);
  return (kind && expectOf?.[kind]) ?? defaultExpectation;
};

const ENDS_WITH_CONNECTION = mayViolate(
  'mutual-exclusion',
  'a lock that belongs to a connection ends with it',
);

/**
 * The most similar correct built-in lock on these servers, and what is expected of such a lock.
 * @param story as it was before it was adapted to a custom lock
 */
export const referenceOf = (
  story: Story,
  topology: TopologyKind,
  lock: LockDefinition,
): Reference => {
  const locksOnTopology = SOUND_LOCKS.filter(({ topologies }) => topologies.includes(topology));
  const { name } =
    locksOnTopology.find(({ lease }) => lease === lock.lease) ?? locksOnTopology[0] ?? lock;
  const expectation = expectationOfKindAndContract(story, lock);
  // A lock may belong to its connection even on servers whose built-in lock has a lease.
  const losesLockWithConnection =
    lock.customLock?.traits.endsWithConnection &&
    faultsOf(story).some(({ kind }) => effectsOf(kind).closesConnections);
  // A story may expect a violation that a holder with a lease can avoid by leaving in time. A
  // holder whose lock ends with its connection has no such chance, so `ENDS_WITH_CONNECTION`
  // replaces that expectation too.
  const isAvoidable = expectation.kind === 'violations' && expectation.avoidable;
  const isKnownLimit = allowsViolation(expectation) && !isAvoidable;
  return {
    lock: name,
    expectation: losesLockWithConnection && !isKnownLimit ? ENDS_WITH_CONNECTION : expectation,
  };
};
