import { describe, expect, it } from 'vitest';
import {
  commit,
  inTransaction,
  recorded,
  redis,
  sql,
} from '../../../../history/exchanges.fixture.ts';
import { place, profileOf } from '../../service/service.fixture.ts';
import { acknowledgementIn, tracesOfJob } from './job-watch.ts';

const stored = (checksums: Record<string, string>, ...unreadServers: string[]) => ({
  checksums: new Map(Object.entries(checksums)),
  unreadServers,
});

describe('the traces of a job', () => {
  const before = stored({ rentals: 'a', jobs: 'a', heartbeats: 'a' });
  const profile = profileOf([place('write', { touches: ['jobs'] })], {
    queues: ['billing', 'running:*', 'jobs', 'heartbeats'],
  });

  it("are none if only the application's own data and the heartbeats have changed", () => {
    expect(
      tracesOfJob(before, stored({ rentals: 'b', jobs: 'a', heartbeats: 'b' }), profile),
    ).toEqual([]);
  });

  it("include a changed job table, and a list with a worker's number in its name", () => {
    const now = stored({ jobs: 'b', 'running:17': 'a' });
    expect(tracesOfJob(before, now, profile)).toEqual(['running:*', 'jobs']);
  });

  it('may be on a server that the test cannot read', () => {
    expect(tracesOfJob(before, stored({}, 'rabbit'), profile)).toEqual(['the server "rabbit"']);
  });
});

describe('the acknowledgement of a job', () => {
  const worker = 'worker';
  const bill = place('statement', { shape: 'INSERT bills 0a0a0a', touches: ['bills'], worker });

  it('is the last write to a queue, even if other writes follow it', () => {
    const removal = place('command', {
      node: 'redis-1',
      shape: 'LREM',
      touches: ['running'],
      worker,
    });
    const profile = profileOf([removal, bill], { queues: ['running'] });
    expect(acknowledgementIn(recorded(sql('INSERT bills')), profile, worker)).toBeUndefined();
    expect(acknowledgementIn(recorded(redis('LREM', 'running')), profile, worker)).toBeDefined();
  });

  it('counts only once it is committed', () => {
    const profile = profileOf([bill]);
    const write = inTransaction('INSERT bills');
    const held = commit({ reply: null });
    expect(acknowledgementIn(recorded(write, held), profile, worker)).toBeUndefined();
    expect(acknowledgementIn(recorded(write, commit()), profile, worker)).toBeDefined();
  });

  it('is not the claim, although an ORM sends both as the same UPDATE', () => {
    const update = place('statement', { shape: 'UPDATE jobs 0a0a0a', touches: ['jobs'], worker });
    const profile = profileOf([update, bill, update], { queues: ['jobs'] });
    const claim = sql('UPDATE jobs');
    expect(acknowledgementIn(recorded(claim), profile, worker)).toBeUndefined();
    expect(acknowledgementIn(recorded(claim, claim), profile, worker)?.line).toBe(2);
  });
});
