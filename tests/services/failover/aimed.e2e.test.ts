// @module-tag nightly
// @sample finds a blind retry
/** The failovers that are aimed at one write, or at a retry that fails at first. */
import { expect, it } from 'vitest';
import { answerOf, BOTH, DATABASE, desk, LIMIT, MENDED } from './aimed.fixture.ts';

it('finds a blind retry', LIMIT, async () => {
  expect(await desk('/retried', ...DATABASE)).toMatchObject({ code: 1, bugs: ['data:lost-reply'] });
});

it('passes a retry that a unique index stops', LIMIT, async () => {
  expect(await desk('/retried', ...DATABASE, ...MENDED)).toMatchObject({
    code: 0,
    faults: { 'interrupted-write': { trials: 2, held: 2 } },
  });
});

it('interrupts a command that is not awaited, and takes it for no lock', LIMIT, async () => {
  expect(await desk('/hinted', ...BOTH)).toMatchObject({
    code: 0,
    faults: { 'interrupted-write': { trials: 4, held: 4 }, failover: { trials: 0 } },
  });
});

it('passes a relay that logs its second attempt', LIMIT, async () => {
  const options = ['--request', 'POST /calls', '--job-deadline', '10s', ...BOTH];
  expect(await answerOf('desk.mjs', 'relay', ...options)).toMatchObject({
    code: 0,
    faults: { 'interrupted-write': { warned: 2 } },
  });
});

it('finds a confirmed request that lacks one of its two rows', LIMIT, async () => {
  expect(await desk('/receipts', ...DATABASE)).toMatchObject({
    code: 1,
    bugs: ['data:dropped-work'],
  });
});

it('finds a lock that gets its expiry in a second command', LIMIT, async () => {
  expect(await desk('/locked', ...BOTH)).toMatchObject({ code: 2, bugs: ['data:blocked-lock'] });
});

it('takes away a lock that keeps only a retry out', LIMIT, async () => {
  expect(await desk('/claims', ...BOTH, '--header', 'Idempotency-Key: {job}')).toMatchObject({
    code: 1,
    bugs: ['data:stale-holder'],
  });
});

it('finds a counter that goes back, although a missing one is seeded', LIMIT, async () => {
  expect(await answerOf('lockers.mjs', 'web', ...BOTH, '--request', 'POST /lockers')).toMatchObject(
    {
      code: 1,
      bugs: ['data:lost-write'],
    },
  );
});

it('passes a counter that is seeded after each reconnection', LIMIT, async () => {
  const seeded = ['--request', 'POST /lockers', '--env', 'REMEDY=seed'];
  expect(await answerOf('lockers.mjs', 'web', ...BOTH, ...seeded)).toMatchObject({
    code: 0,
    faults: { 'lost-write': { witnesses: ['repaired'] } },
  });
});

it('finds a second refund although the first retries fail after their claim', LIMIT, async () => {
  const refund = ['--request', 'POST /refunds', '--header', 'Idempotency-Key: {job}'];
  expect(await answerOf('lockers.mjs', 'web', ...BOTH, ...refund)).toMatchObject({
    code: 1,
    bugs: ['data:lost-write'],
  });
});
