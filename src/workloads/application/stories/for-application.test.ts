import { expect, it } from 'vitest';
import { customLockDefinition } from '../../lock/planning/custom-lock-definition.ts';
import { furtherScenariosOf, planOwnStory } from './for-application.ts';

const QUEUE = customLockDefinition({
  source: { kind: 'program', command: ['worker'] },
  on: 'managed',
  traits: {
    key: '',
    word: 'job-1',
    extends: false,
    sameValue: false,
    fenced: false,
    ownTtl: 5_000,
    renews: true,
    service: {
      hasOwnWork: false,
      callsWork: true,
      application: { interval: 500, takeover: 5_000, jobs: {}, submitsJobs: true },
    },
  },
});

it('plans each further scenario of a queue with its own story', () => {
  const firstSteps = furtherScenariosOf(QUEUE).map((scenario) => {
    const plan = planOwnStory(scenario, QUEUE, { lockOptions: {}, chosen: 'with-all' });
    return [scenario.name, plan?.story.steps[0]?.name];
  });
  expect(Object.fromEntries(firstSteps)).toEqual({
    'kill-after-work': 'unanswered',
    'lost-answer': 'unanswered',
    'failover-waiting-job': 'one-producer',
    'restart-with-data': 'crash',
  });
});

it('leaves unanswered calls to the test of the data if that finds repeated work', () => {
  expect(furtherScenariosOf(QUEUE, true).map(({ name }) => name)).toEqual([
    'failover-waiting-job',
    'restart-with-data',
  ]);
});
