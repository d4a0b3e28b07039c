import { expect, it } from 'vitest';
import { profileOf } from '../service.fixture.ts';
import { withJobs } from './learn-calls.ts';
import type { Learning } from './learning.ts';

const POLL = { worker: 'worker', node: 'data', shape: 'UPDATE events 0a0a0a' };

it.for([
  [[], 'worker sent no query for any request'],
  [[POLL], 'worker does each job in the query with which it finds that job'],
] as const)('says why a worker with the polls %j cannot be held back', ([jobPolls, reason]) => {
  const warnings: string[] = [];
  const bed = {
    workers: ['c3', 'c4'],
    instances: [],
    roles: ['web', 'worker'],
    options: { load: 'true' },
    warn: (text: string) => warnings.push(text),
  };
  withJobs({ bed, calls: { busySince: 0 } } as unknown as Learning, [
    { ...profileOf([]), jobPolls },
  ]);
  expect(warnings).toEqual([expect.stringContaining(reason)]);
});
