import { expect, it } from 'vitest';
import { BOTH, FailoverHistory, SERVICE } from './failover-history.fixture.ts';

const serve = (history: FailoverHistory, seconds: number, node: string, reply: string): void =>
  history.during(seconds, (instance) =>
    history.request(instance, reply === 'OK' ? 201 : 500, () =>
      history.command(instance, node, { reply }),
    ),
  );

const check = (history: FailoverHistory, failure: string | undefined): void => {
  for (const instance of BOTH)
    history.write('conductor', { type: 'health', instance, path: '/up', failure });
};

const stuckAfter = (prepare: (history: FailoverHistory) => void): FailoverHistory => {
  const history = new FailoverHistory(SERVICE);
  prepare(history);
  serve(history, 8, 'old', 'OK');
  history.failOver('planned-failover');
  serve(history, 40, 'old', 'READONLY');
  history.step('overdue');
  return history;
};

it.each([
  [undefined, undefined, { result: 'passes' }],
  [undefined, 'answers 503', { result: 'fails', failure: 'answers 503' }],
  ['answers 404', 'answers 503', { result: 'fails-anyway', failure: 'answers 404' }],
])('judges a check that fails with %s before, and with %s later', async (before, later, health) => {
  const history = stuckAfter((early) => check(early, before));
  history.step('health');
  check(history, later);
  const { recovery } = await history.judge();
  expect(recovery?.instances[0]?.health).toMatchObject({ path: '/up', ...health });
});

it('tells a check that passes only at its second try from one that notices nothing', async () => {
  const history = stuckAfter((early) => check(early, undefined));
  history.step('health');
  history.write('conductor', { type: 'health', instance: 'c1', isRetry: true });
  expect((await history.judge()).recovery?.instances[0]?.health?.result).toBe('passes-retry');
});

it('does not take the pass before the fault for one of a stuck instance', async () => {
  const { recovery } = await stuckAfter((early) => check(early, undefined)).judge();
  expect(recovery?.instances[0]?.health?.result).toBe('unknown');
});

it('keeps the verdict and its figures if the check heals the instances', async () => {
  const unchecked = await stuckAfter(() => {}).judge();
  const history = stuckAfter(() => {});
  history.step('health');
  serve(history, 5, 'new', 'OK');
  history.step('end');
  serve(history, 5, 'new', 'OK');
  const { exitCode, recovery } = await history.judge();
  expect([exitCode, recovery]).toEqual([2, unchecked.recovery]);
});
