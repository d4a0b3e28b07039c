import { describe, expect, it } from 'vitest';
import { parseExpect } from '../../model/parse-expect.ts';
import { acceptingLosses } from './accepted-losses.ts';

const HOLDS = parseExpect('holds');

describe('a scenario with long work', () => {
  it('accepts the overrun that it causes', () => {
    const workload = {
      contenders: 2,
      ttl: 1_000,
      hold: [2_000, 2_000],
      think: [0, 0],
      retry: [0, 0],
    } as const;
    const story = {
      workload,
      steps: [],
      recovery: { grants: 1, within: 1 },
      coverage: { faultsMeetLiveLock: false },
      expect: HOLDS,
    };
    const overrun = { check: 'mutual-exclusion', class: 'overrun' };
    const accepted = (hold: number) =>
      acceptingLosses(
        {
          expectation: HOLDS,
          reference: { expectation: HOLDS },
          story: { ...story, workload: { ...workload, hold: [hold, hold] } },
        },
        'short jobs',
      );
    expect(accepted(2_000)).toMatchObject({ accepted: { violations: [overrun] } });
    expect(accepted(500)).toMatchObject({ accepted: { violations: [] } });
  });
});
