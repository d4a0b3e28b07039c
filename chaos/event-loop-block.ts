/** The holder's event loop is blocked: its process runs, but timers and extensions wait. */
import { defineScenario, type Story, violates } from '../src/index.ts';
import { ALWAYS_GRANTED_WITH_OVERRUN } from './broken-locks.ts';
import { takingTurns } from './story-parts.ts';

const story: Story = {
  options: { nodeTimeout: '2000' },
  workload: {
    ...takingTurns(2, 1_000, [40, 80]),
    waiting: ['c2'],
    roles: { c1: { hold: [1_500, 1_500], attempts: 1, extend: { every: 200, onRefusal: 'stay' } } },
  },
  steps: [
    {
      name: 'contended',
      when: { on: 'event', type: 'enter', by: 'c1' },
      detain: { gate: 'exit', until: 'exit of c2', atMost: 10_000 },
      let: ['c2'],
    },
    {
      name: 'block',
      when: { on: 'previous' },
      inject: { kind: 'block-loop', contender: 'c1', for: 2_000 },
    },
    { name: 'over', when: { on: 'previous', plus: 300 }, let: [] },
  ],
  recovery: { grants: 2, within: 5_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: violates(
    'mutual-exclusion:overrun',
    'a holder with a blocked event loop can neither extend its lease nor notice that',
  ),
};

export default defineScenario({
  name: 'event-loop-block',
  sentence: "A holder's event loop is blocked for longer than its lease.",
  story:
    'A holds the lock and extends it every 0.2 s, but other work blocks its event loop for two seconds. ' +
    'The lease expires, B enters, and A continues. For the lock, this is the same as a paused process.',
  sources: [
    'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html#protecting-a-resource-with-a-lock',
  ],
  locks: ['single', 'sentinel', 'redlock'],
  stories: { single: story, sentinel: story, managed: story, independent: story },
  broken: [ALWAYS_GRANTED_WITH_OVERRUN],
});
