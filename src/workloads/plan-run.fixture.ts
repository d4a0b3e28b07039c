import { LOCKS } from '../locks/built-in/catalogue.ts';
import type { LockDefinition } from '../model/lock.ts';
import type { Scenario } from '../model/scenario.ts';
import { findByName } from '../run/planning/find-by-name.ts';
import type { Overrides } from '../run/planning/overrides.ts';
import { planRun as planWorkloadRun, type RunPlan } from '../run/planning/plan-run.ts';
import { workloadOf } from './catalogue.ts';

/** Plans a run of a lock, or of the built-in lock with this name. */
export const planRun = (
  scenario: Scenario,
  lock: string | LockDefinition,
  overrides: Overrides,
  seed: string,
): RunPlan => {
  const definition = typeof lock === 'string' ? findByName('lock', lock, LOCKS) : lock;
  return planWorkloadRun(scenario, workloadOf(definition), overrides, seed);
};
