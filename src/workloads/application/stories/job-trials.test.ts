import { expect, it } from 'vitest';
import type { Application } from '../../../model/application.ts';
import { askedBy } from '../../../model/asked-by.ts';
import { askedByJobTrial, JOB_TRIALS } from '../../../model/job-trials.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { checkStoredScenario } from '../../../run/planning/scenario-file/check-scenario.ts';
import { restartWithDataScenarios } from './restart-with-data.ts';
import { waitingJobScenarios } from './waiting-job.ts';

const QUEUE: Application = {
  callsWork: true,
  lease: 5_000,
  takeover: { kind: 'after', delay: 5_000 },
  takeoverLimit: 65_000,
  renews: true,
  interval: 500,
  longestHold: Number.POSITIVE_INFINITY,
  isLeader: false,
  handsOver: false,
  period: undefined,
  jobs: {},
  submitsJobs: true,
};

it.each(['managed', 'sentinel', 'cluster'] as const)(
  'has job trials on %s that ask their questions, and that a replay can read',
  (on) => {
    const trials = [...waitingJobScenarios(QUEUE), ...restartWithDataScenarios(QUEUE)];
    expect(trials.map(({ name }) => name)).toEqual(JOB_TRIALS);
    for (const { name, storyOn } of trials) {
      const story = storyOn(on);
      expect(story && askedBy(story, on)).toEqual(askedByJobTrial(name));
      const scenario = { name, sentence: name, story: name, sources: [], locks: ['app'] };
      const stored = JSON.parse(JSON.stringify({ ...scenario, stories: { [on]: story } }));
      expect(checkStoredScenario(stored, 'run.json').stories[on]).toMatchObject(stored.stories[on]);
    }
  },
);

it('keeps no job waiting without a replica of Redis, or if jobs may be lost', () => {
  const storiesOn = (on: TopologyKind) =>
    waitingJobScenarios(QUEUE).map(({ storyOn }) => storyOn(on));
  expect(storiesOn('single')).toEqual([undefined]);
  expect(storiesOn('postgresql')).toEqual([undefined]);
  expect(waitingJobScenarios({ ...QUEUE, jobs: { promise: 'at-most-once' } })).toEqual([]);
});
