import { describe, expect, it } from 'vitest';
import { BusyService } from './busy-service.fixture.ts';

/** Enough for the routine to be forgotten. */
const ORDERS = 600;
const JOB = 'job:1';

const busy = (): BusyService => new BusyService().works(10).wait(2_000);

const muchLater = (service: BusyService): BusyService => service.wait(20_000).works(ORDERS);

describe('a long run of a service', () => {
  it('keeps only a part of its routine, and breaks no duty', () => {
    const service = new BusyService();
    for (let job = 0; job < ORDERS; job += 1) service.takes('c1', JOB).wait(100).renews('c1', JOB).leaves('c1', JOB).deletes('c1', JOB);
    expect(service.evidence.holds.length).toBeLessThan(ORDERS * 0.7);
    expect(service.breaches).toEqual([]);
  });

  it('remembers that a copy deleted the key of another', () => {
    const service = busy().takes('c1', JOB).deletes('c2', JOB).leaves('c1', JOB);
    expect(muchLater(service).breaches).toEqual(['release:foreign-delete']);
  });

  it('remembers that a copy deleted its own key, and worked on', () => {
    const service = busy().takes('c1', JOB).deletes('c1', JOB).wait(800).leaves('c1', JOB);
    expect(muchLater(service).breaches).toEqual(['continuity:early-release']);
  });

  it('remembers a release that had no effect', () => {
    const afterExit = (release: (service: BusyService) => BusyService): string[] =>
      muchLater(release(busy().takes('c1', JOB).leaves('c1', JOB)).wait(990).change({ what: 'expired', key: JOB })).breaches;
    expect(afterExit((service) => service.send('c1', 'DEL', '0'))).toEqual([]);
    expect(afterExit((service) => service)).toEqual(['residue:never-released']);
  });

  it('remembers that an early hold renewed its key', () => {
    const service = muchLater(busy().takes('c1', JOB).wait(300).renews('c1', JOB).leaves('c1', JOB).deletes('c1', JOB));
    service.takes('c1', JOB).wait(1_000).change({ what: 'expired', key: JOB }).wait(300).leaves('c1', JOB);
    expect(service.breaches).toEqual(['continuity:stopped-renewing']);
  });
});
