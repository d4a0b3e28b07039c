import { expect, it } from 'vitest';
import { migratedResult, migratedResults } from './migrate-results.ts';

it('says what has stopped in an instance that only lists its parts', () => {
  const instances = [{ name: 'worker-1', crashes: 0, stoppedParts: ['BRPOP jobs'] }];
  expect(migratedResult({ recovery: { instances } })).toMatchObject({
    recovery: { instances: [{ stoppedWork: 'BRPOP jobs has stopped' }] },
  });
});

it('drops the settings for which the project was too old', () => {
  const remedy = { kind: 'settings', version: '5.4.2', lines: ['?a=1'] };
  const advice = { client: { name: 'ioredis' }, remedy, olderVersions: { ioredis: '5.3.2' } };
  const unfit = { kind: 'unfit', reason: 'version', since: { ioredis: '5.4.2' } };
  expect(migratedResult({ recovery: { clientAdvice: [advice] } })).toMatchObject({
    recovery: { clientAdvice: [{ remedy: unfit }] },
  });
});

it('gives a run the situation of its built-in scenario', () => {
  expect(migratedResult({ scenario: 'latency', topology: 'single' })).toMatchObject({
    asked: { question: 'slow-request', mild: true },
  });
});

it('expects the failovers of its time from a part that does not list those of all parts', () => {
  const part = { shard: {}, test: { recovery: { planned: [], untried: [] } } };
  const ofAllParts = (kinds: unknown) => ({ test: { recovery: { ofAllParts: kinds } } });
  expect(migratedResults(part)).toMatchObject(ofAllParts(expect.arrayContaining(['frozen'])));
  expect(migratedResults(part)).toMatchObject(ofAllParts(expect.not.arrayContaining(['silent'])));
});

it.each([
  ['the test saw no lock in the service', true],
  ['it has a race', false],
])('knows from "%s" whether a service shows no lock', (withoutLock, showsNoLock) => {
  const migrated = JSON.stringify(migratedResults({ test: { data: { withoutLock } } }));
  expect(migrated.includes('"showsNoLock":true')).toBe(showsNoLock);
});
