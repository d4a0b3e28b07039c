import { expect, it } from 'vitest';
import { UnrestorableData } from '../../../../servers/store.ts';
import { StoreError } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { checkData, withJobs } from './learn-calls.ts';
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

it('names the way to a failover test when it refuses a large database', async () => {
  const tooLarge = new StoreError('it has too many rows', { cause: new UnrestorableData() });
  const bed = {
    options: { verifySerial: true },
    invariants: { verify: async () => undefined },
    comparedData: { watch: () => Promise.reject(tooLarge) },
  };
  await expect(checkData(bed as unknown as DataBed, 'learn')).rejects.toMatchObject({
    exitCode: 64,
    hint: expect.stringMatching(/--only recovery.*less data/),
  });
});
