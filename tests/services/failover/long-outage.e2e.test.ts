// @module-tag nightly
// @sample fails a client that gives up
import { expect, it } from 'vitest';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

const play = (on: string, form: string, ...options: string[]) =>
  testRecovery(on, [...ORDER, ...options], `impatient.mjs ${form}`, ['long-outage']);

it.concurrent('fails a client that gives up before the outage is over', async () => {
  const options = ['--outage', '30s'];
  const { code, outcomes, story, runs } = await play('managed', 'gives-up', ...options);
  expect(outcomes, story).toEqual({ 'long-outage': 'stuck' });
  expect(JSON.stringify(runs[0]?.checks)).toContain('a limit on its attempts');
  expect(code).toBe(2);
});

it.concurrent('passes a service that keeps exiting for as long as its server is away', async () => {
  const { code, outcomes, story } = await play('single', 'exits');
  expect(outcomes, story).toEqual({ 'long-outage': 'recovered' });
  expect(code).toBe(0);
});
