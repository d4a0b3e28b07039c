/**
 * All nodes grant the lock, but their answers arrive after the lease has ended. A lock that does
 * not check the time is granted anyway.
 */
import { defineScenario, holds, type Step, type Story, violates } from '../src/index.ts';
import { A_ASKS, takingTurns } from './story-parts.ts';

const unchecked: Story['expect'] = {
  ...violates(
    'mutual-exclusion:expired-grant',
    'the lock does not check the time left when the replies arrive',
  ),
  avoidable: true,
};
const checked = holds('the lock checks the time left after the quorum');

interface Variation {
  /** The nodes on which c1's key must be set first, and whose answers are delayed. */
  readonly nodes?: string;
  /** A further fault on c1, once its key is set. */
  readonly meanwhile?: Pick<Extract<Step, { inject: unknown }>, 'name' | 'inject'>;
  /** The steps after the answers were delivered. */
  readonly after?: readonly Step[];
}

/** A acquires, but gets no answers. Its lease ends, and B enters. Then A gets the answers. */
const story = (
  expect: Story['expect'],
  { nodes = 'all', meanwhile, after = [] }: Variation = {},
): Story => {
  const there = { on: 'key', nodes, state: 'present' } as const;
  return {
    // The timeout is long, so that the lock itself must check how long the answers took.
    options: { nodeTimeout: '20000', timeout: '20000' },
    workload: {
      ...takingTurns(2, 1_500),
      waiting: ['c1', 'c2'],
      roles: { c1: { attempts: 1 }, c2: { hold: [0, 0], think: [300, 400] } },
    },
    steps: [
      {
        name: 'hold',
        when: { on: 'previous' },
        inject: { kind: 'hold-replies', nodes, from: 'c1' },
      },
      A_ASKS,
      meanwhile ? { ...meanwhile, when: there } : { name: 'asked', when: there, let: [] },
      { name: 'b', when: { on: 'key', nodes: 'all', state: 'absent' }, let: ['c2'] },
      {
        name: 'answers',
        when: { on: 'event', type: 'enter', by: 'c2' },
        // Longer than the lease, since the answers arrive after it has ended.
        detain: { gate: 'exit', until: 'another-exit', atMost: 10_000 },
        heal: ['hold'],
      },
      ...after,
    ],
    recovery: { grants: 2, within: 20_000 },
    coverage: { faultsMeetLiveLock: false },
    expect,
  };
};

const stopped: Variation = {
  meanwhile: { name: 'stop', inject: { kind: 'stop-contender', contender: 'c1' } },
  after: [{ name: 'go', when: { on: 'previous' }, heal: ['stop'] }],
};
const steppedBack: Variation = {
  meanwhile: {
    name: 'step',
    inject: { kind: 'step-contender-clock', contender: 'c1', by: -10_000 },
  },
};

export default [
  defineScenario({
    name: 'slow-quorum',
    sentence: 'The replies are delayed until the lease has expired.',
    story:
      'Every node grants A the lock at once, but the replies are delayed. The key expires and B enters. ' +
      'Then A gets its replies, and all of them are grants. Redlock requires that reaching the quorum takes less time than the lease. ' +
      'Not every library checks that.',
    sources: [
      'https://github.com/mike-marcacci/node-redlock/pull/369',
      'https://github.com/samcook/RedLock.net/issues/78',
    ],
    locks: ['single', 'redlock'],
    stories: { single: story(unchecked), independent: story(checked) },
    broken: [{ lock: 'redlock-unchecked', expect: unchecked }],
  }),
  defineScenario({
    name: 'pause-holder-before',
    sentence: 'An instance is stopped before it can check the time left on its lease.',
    story:
      'A asks for the lock, and is stopped before the replies arrive. Its lease expires, and B enters. Then A reads the replies. ' +
      'Redlock reads the clock again after the quorum, and rejects the grant. A lock without that check returns an expired lease.',
    sources: [
      'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#protecting-a-resource-with-a-lock',
      'https://antirez.com/news/101',
    ],
    locks: ['single', 'sentinel', 'redlock'],
    stories: {
      single: story(unchecked, stopped),
      sentinel: story(unchecked, { ...stopped, nodes: 'primary' }),
      independent: story(checked, stopped),
    },
    broken: [{ lock: 'redlock-unchecked', expect: unchecked }],
  }),
  defineScenario({
    name: 'client-clock-jump',
    sentence: "An instance's wall clock steps backward while it is acquiring.",
    story:
      'A asks for the lock, and the replies are delayed. Meanwhile its wall clock steps ten seconds back. ' +
      "A's lease expires, B enters, and A gets its replies. " +
      'By the wall clock, the attempt took a negative time, so the expired lease looks complete.',
    sources: [
      'https://redis.io/docs/latest/develop/use/patterns/distributed-locks/#is-the-algorithm-asynchronous',
    ],
    locks: ['redlock'],
    stories: {
      independent: story(holds('elapsed time is measured with the monotonic clock'), steppedBack),
    },
    broken: [
      {
        lock: 'redlock-wall-clock',
        expect: violates(
          'mutual-exclusion:expired-grant',
          'by the wall clock, the attempt took a negative time',
        ),
      },
    ],
  }),
];
