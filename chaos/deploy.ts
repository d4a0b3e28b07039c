/** A deploy stops a holder at work. The lock must last for as long as that work does. */
import {
  defineScenario,
  holds,
  type Scenario,
  type Step,
  type Story,
  wherever,
} from '../src/index.ts';
import { LONG_WORK, onSeveralRedisServers } from './story-parts.ts';

const storiesWith = (steps: readonly Step[]): Scenario['stories'] => {
  const story: Story = {
    workload: LONG_WORK,
    steps: [
      {
        name: 'sigterm',
        when: { on: 'event', type: 'enter', by: 'c1' },
        inject: { kind: 'terminate-contender', contender: 'c1', exitWithin: 500 },
      },
      { name: 'new-copy', when: { on: 'previous' }, let: ['c2'] },
      ...steps,
    ],
    recovery: { grants: 2, within: 20_000 },
    coverage: { faultsMeetLiveLock: true },
    expect: holds('a holder keeps its lock until its work has ended'),
  };
  return {
    ...wherever(['sole-server'], story),
    ...onSeveralRedisServers(story),
  };
};

const sources = [
  'https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#pod-termination',
];

export default [
  defineScenario({
    name: 'deploy',
    sentence: 'A holder gets SIGTERM, and its work ends within the grace period.',
    story:
      'A gets SIGTERM at work, while a new instance starts. If its lock renews, the work outlasts the lease. ' +
      'A may die at once, or finish under its lock. It must not release the lock, or stop renewing it, and work on.',
    sources,
    locks: [],
    stories: storiesWith([
      {
        name: 'gone',
        when: { on: 'event', type: 'exit', by: 'c1' },
        limit: 20_000,
        heal: ['sigterm'],
      },
    ]),
  }),
  defineScenario({
    name: 'deploy-timeout',
    sentence: 'A holder gets SIGTERM, and SIGKILL before its work has ended.',
    story:
      'A gets SIGTERM at work, while a new instance starts. Its work outlasts the grace period, so it is killed. Another instance must take over.',
    sources,
    locks: [],
    stories: storiesWith([{ name: 'gone', when: { on: 'previous' }, heal: ['sigterm'] }]),
  }),
];
