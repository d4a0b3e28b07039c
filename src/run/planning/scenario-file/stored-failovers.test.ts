import { expect, it } from 'vitest';
import { failoverOn } from '../../../faults/server-failures/catalogue.ts';
import { FAILOVER_IDS } from '../../../model/failovers.ts';
import { checkStoredScenario } from './check-scenario.ts';

const PLAYED = (['managed', 'sentinel', 'cluster'] as const)
  .flatMap((on) => FAILOVER_IDS.map((id) => ({ id, on, failover: failoverOn(id, on) })))
  .filter(({ failover }) => 'steps' in failover);

it.each(PLAYED)('reads the failover $id on $on back for a replay', ({ id, on, failover }) => {
  const stored = { name: id, locks: [on], stories: { [on]: { ...failover, expect: 'holds' } } };
  expect(checkStoredScenario(stored, 'run.json').stories[on]).toMatchObject(failover);
});
