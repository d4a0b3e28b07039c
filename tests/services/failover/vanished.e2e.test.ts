// @module-tag nightly
// @sample with keepalives
import { describe, expect, it } from 'vitest';
import { whyNoDropper } from '../../../src/servers/runtime/vanish/dropper.ts';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

describe.skipIf(whyNoDropper())('a primary that vanishes', () => {
  it.concurrent.each([
    ['with keepalives', 'keepalives', 'recovered', 0, []],
    ['without them', 'defaults', 'unprepared', 2, ['old-connection:redis:ioredis']],
  ])('meets a blocking read %s', async (_, form, outcome, exitCode, expected) => {
    const program = `blocked-reader.mjs ${form}`;
    const { code, outcomes, failures, story } = await testRecovery('managed', ORDER, program, [
      'vanished',
    ]);
    expect(outcomes, story).toEqual({ vanished: outcome });
    expect({ code, failures }).toEqual({ code: exitCode, failures: expected });
  });
});
