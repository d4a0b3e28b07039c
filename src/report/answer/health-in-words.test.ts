import { expect, it } from 'vitest';
import type { FailoverId } from '../../model/failovers.ts';
import type { HealthWhileStuck } from '../../model/stored/recovery-result.ts';
import { healthAdviceOf, healthInWords } from './health-in-words.ts';

const PASSES = { path: '/up', result: 'passes' } as const;
const FAILS = { result: 'fails', failure: 'exits with 1', afterMillis: 90_000 } as const;

const stuckIn = (failover: FailoverId, ...results: (HealthWhileStuck | undefined)[]) => ({
  recovery: { failover },
  instances: results.map((health) => ({
    ...{ name: 'c1', crashes: 0, failedRequests: 9 },
    ...(health && { health }),
  })),
});

it('puts the instance first that nothing would restart, and names the kinds that differ', () => {
  expect(healthInWords([stuckIn('frozen', FAILS), stuckIn('demoted', FAILS, PASSES)])).toEqual([
    'demoted: the health check /up still passes, so nothing would restart the instance.',
    "frozen: the container's health check notices: asked after 90 s, it exits with 1.",
  ]);
});

it("does not take a worker's check for that of the web process", () => {
  const instances = [
    { name: 'web-1', crashes: 0, health: FAILS },
    { name: 'worker-1', crashes: 0, health: { result: 'passes' } },
  ] as const;
  const sentences = healthInWords([{ recovery: { failover: 'demoted' }, instances }]);
  expect(sentences.join()).toMatch(/^worker: .* still passes.*,web: .* notices/);
});

it('says how to name a check only if it knows none', () => {
  const unasked = [stuckIn('demoted', { result: 'unknown' })];
  expect([healthInWords(unasked), healthAdviceOf(unasked)]).toEqual([[], []]);
  expect(healthAdviceOf([stuckIn('demoted', undefined)])).toHaveLength(1);
});
