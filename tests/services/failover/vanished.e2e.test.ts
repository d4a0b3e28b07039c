// @module-tag nightly
// @sample with keepalives
import { describe, expect, it } from 'vitest';
import { whyNoDropper } from '../../../src/servers/runtime/vanish/dropper.ts';
import { ORDER, testRecovery } from './test-recovery.fixture.ts';

describe.skipIf(whyNoDropper())('a primary that vanishes', () => {
  it.concurrent.each([
    ['with keepalives', 'keepalives', 'recovered'],
    ['without them', 'defaults', 'unprepared'],
  ])('meets a blocking read %s', async (_, form, outcome) => {
    const program = `blocked-reader.mjs ${form}`;
    const { code, outcomes, story } = await testRecovery('managed', ORDER, program, ['vanished']);
    expect(outcomes, story).toEqual({ vanished: outcome });
    expect(code).toBe(0);
  });
});
