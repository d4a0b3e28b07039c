import { expect, it } from 'vitest';
import { failoversOf } from '../../../faults/server-failures/catalogue.ts';
import { appServersOf } from '../../../testbed/app-servers.ts';
import type { UsersServers } from '../../../testbed/users-servers.ts';
import { recoveryScenario } from '../recovery-scenario.ts';
import { checkStoredScenario } from './check-scenario.ts';

const WORK = { contenders: 2, ttl: 3_000, hold: [1, 2], think: [1, 2], retry: [1, 2] } as const;

const COMMANDS: UsersServers = {
  kind: 'commands',
  servers: ['My_db.1', 'cache'].map((name) => ({ name, command: name })),
};

const PLAYED = (
  ['managed', 'sentinel', 'cluster', 'postgresql', 'single', 'other'] as const
).flatMap((on) =>
  failoversOf(
    appServersOf(
      on,
      on === 'postgresql' ? 'redis' : 'postgresql',
      on === 'other' ? COMMANDS : undefined,
    ),
  ).flatMap((listed) => ('steps' in listed ? { on, listed } : [])),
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
