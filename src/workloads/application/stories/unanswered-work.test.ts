import { expect, it } from 'vitest';
import type { Application } from '../../../model/application.ts';
import { askedBy } from '../../../model/asked-by.ts';
import { unansweredWorkScenarios } from './unanswered-work.ts';

const SCHEDULER: Application = {
  callsWork: true,
  lease: 5_000,
  takeover: { kind: 'unmeasured' },
  takeoverLimit: 65_000,
  renews: true,
  interval: 500,
  longestHold: Number.POSITIVE_INFINITY,
  isLeader: false,
  handsOver: true,
  period: undefined,
};
const QUEUE: Application = { ...SCHEDULER, jobs: {} };

it('asks a queue what a crash and a lost answer do to its calls', () => {
  const questions = unansweredWorkScenarios(QUEUE).map(({ storyOn }) => {
    const story = storyOn('single');
    return story && askedBy(story, 'single');
  });
  expect(questions).toEqual([{ question: 'holder-dies' }, { question: 'work-fails' }]);
});

it('leaves out work that recurs by itself, and jobs that make no call', () => {
  expect([SCHEDULER, { ...QUEUE, callsWork: false }].flatMap(unansweredWorkScenarios)).toEqual([]);
});
