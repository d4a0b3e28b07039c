import { expect, it } from 'vitest';
import { failoversOf, failoversOfData } from '../../../faults/server-failures/catalogue.ts';
import { recoveryScenario } from '../recovery-scenario.ts';
import { checkStoredScenario } from './check-scenario.ts';

const WORK = { contenders: 2, ttl: 3_000, hold: [1, 2], think: [1, 2], retry: [1, 2] } as const;

const PLAYED = (
  ['managed', 'sentinel', 'cluster', 'postgresql', 'single', 'other'] as const
).flatMap((on) =>
  [
    ...failoversOf({
      on,
      names: on === 'other' ? ['My_db.1', 'cache'] : [],
      hasDataServer: on === 'single',
    }),
    ...failoversOfData(on, on === 'postgresql' ? 'redis' : 'postgresql'),
  ].flatMap((listed) => ('steps' in listed ? { on, listed } : [])),
);

it.each(PLAYED)(
  'reads the failover $listed.failover on $on back for a replay',
  ({ on, listed }) => {
    const { name, stories } = recoveryScenario(listed, on, WORK, { limit: 10_000, period: 15_000 });
    const { expect: _, ...story } = stories[on] ?? {};
    const stored = { name, locks: [on], stories: { [on]: { ...story, expect: 'holds' } } };
    expect(checkStoredScenario(stored, 'run.json').stories[on]).toMatchObject(story);
  },
);
