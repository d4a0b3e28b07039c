/**
 * Builders of run results and check results, for the tests of reports. A test overrides only the
 * fields that it is about.
 */
import type { CheckResult, RunResult } from '../model/verdict.ts';

export const check = (
  name: CheckResult['name'],
  verdict: CheckResult['verdict'],
  what: string,
  value: string,
  findings: CheckResult['findings'] = [],
): CheckResult => ({ name, verdict, measured: { what, value }, values: {}, findings });

/** A failover under Sentinel with the expected split brain. */
export const result = (overrides: Partial<RunResult> = {}): RunResult => ({
  scenario: 'failover',
  lock: 'sentinel',
  topology: 'sentinel',
  infra: 'docker',
  seed: '7f3a',
  verdict: 'violated',
  expected: 'violated:mutual-exclusion:split-brain',
  asExpected: true,
  exitCode: 0,
  checks: [
    check('mutual-exclusion', 'fail', 'split-brain 1, overrun 0', 'two holders for 1.6 s', [
      {
        check: 'mutual-exclusion',
        class: 'split-brain',
        text: 'c1 and c3 were both inside lock:orders for 1.6 s: both leases were running.',
        contenders: ['c1', 'c3'],
        lines: [14, 33, 36],
        counts: true,
      },
    ]),
    check('ledger', 'fail', '4 writes acknowledged', '3 stored, 1 lost'),
    check('grant', 'pass', 'least time left', '5.93 s'),
    check('liveness', 'pass', 'from promotion to its first grant', '0.1 s'),
    check('lost-signal', 'info', 'told of the loss', 'never'),
    check('coverage', 'pass', 'faults while the lock was in use', '2 of 2'),
  ],
  outcome: [
    'c1 got lock:orders on redis-6 at 0.70 s. Its lease ran to 6.70 s.',
    'Replication was cut at 0.50 s, so the key never reached redis-7.',
    'redis-6 went down at 1.10 s.',
    'redis-7 became the primary without the key, and gave the lock to c3 at 3.40 s.',
    'The test data is wrong now: 1 update was lost.',
  ],
  doubts: [],
  phases: [
    {
      name: 'topology',
      ok: true,
      summary: '1 primary, 2 replicas, 3 sentinels, 7 links',
      took: 2_100,
    },
    { name: 'workload', ok: true, summary: '3 contenders, 4 grants, ttl 6 s', took: 6_000 },
    { name: 'faults', ok: true, summary: '2 injected, 2 proved, 2 healed', took: 400 },
  ],
  versions: {},
  images: {},
  events: 58,
  folder: '/work/.redlock-chaos/1201-0412-failover-sentinel-7f3a',
  ...overrides,
});
