import { describe, expect, it } from 'vitest';
import { SCENARIOS } from '../../../chaos/catalogue.ts';
import type { RunResult } from '../../model/verdict.ts';
import { result } from '../../report/result.fixture.ts';
import { planRun } from '../../workloads/plan-run.fixture.ts';
import type { Cell } from './selection.ts';
import { withinBudget } from './within-budget.ts';

const OVERRIDES = { lockOptions: {} };

const cells = ['baseline', 'failover', 'latency', 'partition'].map((name): Cell => {
  const scenario = SCENARIOS.find((one) => one.name === name);
  if (!scenario) throw new Error(name);
  return { plan: planRun(scenario, 'redlock', OVERRIDES, 'x'), overrides: OVERRIDES, seed: 'x' };
});

const names = (chosen: ReadonlySet<Cell>): string[] =>
  [...chosen].map(({ plan }) => plan.scenario.name);

const ran = (scenario: string, more: Partial<RunResult> = {}): RunResult =>
  result({ scenario, lock: 'redlock', verdict: 'holds', asExpected: true, exitCode: 0, ...more });

const wish = { trials: 1, jobs: 1, budget: 3_600_000, earlier: [] };

describe('within a budget', () => {
  it('prefers runs that were skipped last time, then failed ones, then unstable ones', () => {
    const earlier = [
      [ran('baseline'), ran('failover', { verdict: 'inconclusive' }), ran('partition')],
      [
        ran('baseline'),
        ran('failover'),
        ran('latency', { verdict: 'violated', asExpected: false, exitCode: 1 }),
      ],
    ];
    expect(names(withinBudget(cells, { ...wish, earlier }))).toEqual([
      'partition',
      'latency',
      'failover',
      'baseline',
    ]);
  });

  it('fits more runs with more jobs, and fewer with trials', () => {
    const all = names(withinBudget(cells, wish));
    expect(all).toHaveLength(4);
    const some = withinBudget(cells, { ...wish, budget: 12_000 });
    expect(some.size).toBeGreaterThan(0);
    expect(some.size).toBeLessThan(4);
    expect(withinBudget(cells, { ...wish, budget: 12_000, jobs: 4 }).size).toBeGreaterThan(
      some.size,
    );
    expect(() => withinBudget(cells, { ...wish, budget: 12_000, trials: 100 })).toThrow(
      /--budget 12 s: that is too short for any run/,
    );
  });
});
