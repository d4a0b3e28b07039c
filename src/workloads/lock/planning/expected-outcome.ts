/** The expectations of a run: for its lock, and for the built-in lock of the same kind. */
import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import type { Expectation, Reference } from '../../../model/expectation.ts';
import type { LockDefinition } from '../../../model/lock.ts';
import type { LockKind, Scenario, Story } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { losesLockInFailover } from '../../../run/planning/story-steps.ts';

/** The first that exists: for a broken lock, for this lock by name, for its kind, for the story. */
export const expectationOf = (
  { broken = [], expect }: Scenario,
  story: Story,
  lock: LockDefinition,
): Expectation => {
  if (lock.customLock) return story.expect;
  return (
    broken.find(({ lock: name }) => name === lock.name)?.expect ??
    expect?.[lock.name] ??
    withRepeatedWork(story, lock)
  );
};

/**
 * A fault that lets a second holder in repeats the work only if a timer fires in the rest of that
 * period. In a failover, one does.
 */
const withRepeatedWork = (story: Story, lock: LockDefinition): Expectation => {
  const expectation = expectationOfKind(story, lock);
  if (!lock.contract?.oncePer || expectation.kind !== 'violations') return expectation;
  const overlaps = [...expectation.required, ...expectation.allowed];
  if (overlaps.length === 0) return expectation;
  const repeat = { check: 'once-per' } as const;
  return expectation.required.length > 0 && losesLockInFailover(story)
    ? { ...expectation, required: [repeat], allowed: overlaps }
    : { ...expectation, required: [], allowed: [...overlaps, repeat] };
};

/** The expectation for locks of this kind. */
const expectationOfKind = (
  { expectOf, expect: defaultExpectation }: Story,
  { fenced, lease }: LockDefinition,
): Expectation => {
  const kinds: readonly LockKind[] = [
    ...(fenced ? (['fenced'] as const) : []),
    lease ? 'lease' : 'session',
  ];
  const kind = kinds.find((one) => expectOf?.[one]);
  return (kind && expectOf?.[kind]) ?? defaultExpectation;
};

/** `story`: before it was adapted to a custom lock. */
export const referenceOf = (
  story: Story,
  topology: TopologyKind,
  lock: LockDefinition,
): Reference => {
  const locksOnTopology = SOUND_LOCKS.filter(({ topologies }) => topologies.includes(topology));
  const { name } =
    locksOnTopology.find(({ lease }) => lease === lock.lease) ?? locksOnTopology[0] ?? lock;
  return { lock: name, expectation: withRepeatedWork(story, lock) };
};
