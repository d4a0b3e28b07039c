import { expect, it } from 'vitest';
import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { Traffic } from '../../../history/traffic.ts';
import { millisToNanos } from '../../../model/time.ts';
import { watchCalmWork } from './calm-work.ts';
import type { Roster } from './roster.ts';

/** Watches a service with three requests, each of which takes this many milliseconds. */
const secondsUntilFault = async (requestTime: number): Promise<number | undefined> => {
  let elapsed = 0;
  let aimedAfter: number | undefined;
  const begin = { contenders: ['c1', 'c2'], nodes: [], topology: 'managed' };
  const subject = { kind: 'data', roles: [] };
  const loadsSoFar = () =>
    Array.from({ length: Math.floor(elapsed / requestTime) }, (_, index) => ({
      request: `POST /${Math.floor(index / 2) % 3}`,
      outcome: 'accepted',
      at: millisToNanos((index + 1) * requestTime),
    }));
  const record = {
    ...{ begin, subject, holds: [], leaders: new Set() },
    get calm() {
      const seen = { traffic: new Traffic(), states: new Map(), loads: loadsSoFar() };
      return { begin, subject, from: 0, partPeriod: 5_000, ...seen };
    },
  };
  const roster = {
    alive: [],
    progress() {},
    until: async () => true,
    async wait(time: number) {
      elapsed += time;
    },
    record({ step }: { step: string }) {
      if (step === 'aim') aimedAfter = Math.round(elapsed / 1_000);
    },
  };
  const options = { period: undefined, earlier: [], now: () => millisToNanos(elapsed) };
  await watchCalmWork(roster as unknown as Roster, record as unknown as FailoverRecord, options);
  return aimedAfter;
};

it.each([
  ['a quick service after sixteen of each request', 200, 10],
  ['a slow service after two rounds of its requests', 2_000, 24],
  ['a very slow service, although those take over a minute', 8_000, 96],
  ['no service that answers nothing', Number.POSITIVE_INFINITY, undefined],
])('fails over %s', async (_, requestTime, seconds) => {
  expect(await secondsUntilFault(requestTime)).toBe(seconds);
});
