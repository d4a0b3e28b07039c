// @module-tag nightly
// @sample leaves a table alone
/** What the first run learns about a service that keeps something in memory. */
import { rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { preflightOfData } from '../../../src/cli/run/data-preflight.ts';
import { CommandContext } from '../../../src/cli/run/run-context.ts';
import type { RunFlags } from '../../../src/cli/run-flags.ts';
import { pathOf } from '../service.fixture.ts';

const ORDERS = pathOf('memory/orders.mjs');

const profileIfItKeeps = async (KEEPS: string) => {
  const flags = { infra: 'local', on: 'postgresql-single', env: { KEEPS, PORT: '{listen}' } };
  await using context = new CommandContext(flags as unknown as RunFlags);
  await using learned = await preflightOfData(
    {
      kind: 'program',
      command: ['node', ORDERS],
      setup: `node ${ORDERS} migrate`,
      service: { load: 'curl -s -X POST http://127.0.0.1:{listen}/', verify: ['true'] },
    },
    context,
    context.signal,
  );
  if (!learned) throw new Error('the service has no invariant');
  rmSync(learned.result.folder, { recursive: true });
  return learned.profile;
};

it('waits for a write that a timer makes, however soon the first one came', async () => {
  const { requests, gap } = await profileIfItKeeps('events');
  expect(requests.map(({ shape }) => shape)).toContainEqual(expect.stringMatching(/INSERT events/));
  expect(gap).toBeGreaterThan(2_700);
});

it('leaves a table alone whose rows the instances remember, and restores the others', async () => {
  expect(await profileIfItKeeps('source')).toMatchObject({
    restores: true,
    remembered: ['sources'],
  });
});
