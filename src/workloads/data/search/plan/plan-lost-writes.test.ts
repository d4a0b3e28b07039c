import { expect, it } from 'vitest';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import { namesOf, place, profileOf, serviceOn } from '../../service/service.fixture.ts';
import { planLostWrites } from './plan-lost-writes.ts';

const WRITE = {
  ...place('command', { shape: 'SET NX' }),
  node: 'redis-1',
  writes: true,
  touches: ['key'],
} as const;

const planFor = (details: Partial<CallProfile>, mayStandbyLag: boolean) => {
  const profile = profileOf([], { requests: [WRITE], ...details });
  return planLostWrites(profile, serviceOn('managed', 'postgresql'), mayStandbyLag);
};

const plannedFor = (details: Partial<CallProfile>) => namesOf(planFor(details, false).cases);

it('says so if a lagging standby is asked for, and the request writes only to Redis', () => {
  expect(planFor({}, true).untried).toBe('no request writes to a database with a standby');
  expect(planFor({ requests: [{ ...WRITE, node: 'data' }] }, true).untried).toBeUndefined();
});

it('gives a new request a failover of its own, if one can be made', () => {
  expect(plannedFor({})).toEqual(['lost-write-plain']);
  expect(plannedFor({ identity: 'job', isAsync: true, queues: ['key'] })).toEqual([
    'lost-write-plain',
    'lost-write-plain-after-its-job-with-a-new-request',
  ]);
});

it('also retries after the job is done, if the request writes a key beside its queue', () => {
  expect(plannedFor({ identity: 'job', isAsync: true, queues: ['jobs'] })).toContain(
    'lost-write-plain-after-its-job',
  );
});
