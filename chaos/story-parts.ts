/**
 * The workloads, steps and stories that several scenarios share. A scenario's description calls the
 * contenders c1 and c2 A and B.
 */
import {
  type Expectation,
  holds,
  type Role,
  type Scenario,
  type Step,
  type Story,
  violates,
  type Workload,
} from '../src/index.ts';

/** All contenders compete for the lock from the start. */
export const takingTurns = (
  contenders: number,
  ttl: number,
  hold: Workload['hold'] = [60, 120],
): Workload => ({ contenders, ttl, hold, think: [20, 60], retry: [20, 60] });

/** c1 asks for the lock once. The others wait until a step lets them ask. */
export const oneHolder = (
  ttl: number,
  holder: Role = {},
  waiting: readonly string[] = ['c2'],
): Workload => ({
  ...takingTurns(1 + waiting.length, ttl),
  waiting,
  roles: { c1: { attempts: 1, ...holder } },
});

/** The work outlasts the lease, which its holder renews. */
export const LONG_WORK = oneHolder(3_000, {
  hold: [5_000, 5_000],
  extend: { every: 1_000, onRefusal: 'stay' },
});

/** The lease outlasts the promotion of a replica, even on a busy machine. */
export const THROUGH_FAILOVER = takingTurns(3, 60_000, [80, 160]);

export const A_ASKS: Step = { name: 'a', when: { on: 'previous' }, let: ['c1'] };
export const B_ASKS: Step = { name: 'b', when: { on: 'previous' }, let: ['c2'] };

/**
 * Keeps a holder inside for all steps, unless its lock tells it to leave. On a slow machine, a hold
 * of a fixed length could be over before the step that shows its bug.
 */
export const TO_THE_END = { gate: 'exit', until: 'end', atMost: 120_000 } as const;

/** c2 makes a few attempts while c1 holds the lock. */
export const B_HAS_TRIED: Step = {
  name: 'tried',
  when: { on: 'event', type: 'invoke', by: 'c2', count: 6 },
  let: [],
};

/** c1 reaches only the smallest possible majority: redis-1, redis-2 and redis-3. */
export const BARE_MAJORITY: Step = {
  name: 'apart',
  when: { on: 'previous' },
  inject: { kind: 'refuse', nodes: ['redis-4', 'redis-5'], from: 'c1' },
};

export const MUST_LEAVE_BY_ITSELF: Expectation = {
  ...violates(
    'mutual-exclusion:overrun',
    'a holder that cannot renew its lease must leave by itself',
  ),
  avoidable: true,
};

/** The topologies of Redis that have more than one server. */
export const onSeveralRedisServers = (story: Story): Scenario['stories'] => ({
  sentinel: story,
  managed: story,
  cluster: story,
  independent: story,
});

/** Four contenders take turns quickly. */
export const withoutFault = (why: string): Story => ({
  workload: { contenders: 4, ttl: 3_000, hold: [10, 40], think: [5, 20], retry: [5, 20] },
  steps: [],
  recovery: { grants: 25, within: 30_000 },
  coverage: { faultsMeetLiveLock: false },
  expect: holds(why),
});

/** Both contenders wait for a step, and c1 stays inside only while a step detains it. */
export const oneGrant = (ttl: number): Workload => ({
  ...takingTurns(2, ttl, [80, 160]),
  waiting: ['c1', 'c2'],
  roles: { c1: { hold: [0, 0], attempts: 1 } },
});

/** c1 gets the lock once, and the step named `fault` then hits a server that has granted it. */
export const faultAfterGrant = (
  fault: string,
  ttl: number,
  steps: readonly Step[],
  expect: Expectation,
): Story => ({
  workload: oneGrant(ttl),
  steps,
  recovery: { grants: 2, within: 8_000 },
  coverage: { faultsMeetLiveLock: [fault] },
  expect,
});

/**
 * c1 has one attempt, with a long timeout: a slow machine must not look like a node that does not
 * answer.
 */
export const PATIENT = { nodeTimeout: '2000' } as const;

/**
 * The lock is lost, and another contender enters at once. The lease is long, so that a slow machine
 * has enough time.
 */
export const lostIn = ({ workload, steps, ...rest }: Story): Story => ({
  ...rest,
  workload: { ...workload, ttl: 30_000 },
  steps: steps.map((step) =>
    step.detain ? { ...step, detain: { ...step.detain, atMost: 29_000 } } : step,
  ),
});
