/** What a test of the data records and says if it cannot do something, or discounts a failure. */
// @module-tag nightly
// @sample says why the data cannot be restored
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { ServiceOptions } from '../../model/service.ts';
import type { RunFlags } from '../run-flags.ts';
import { preflightOfData } from './data-preflight.ts';
import { CommandContext } from './run-context.ts';

const REDIS = 'redis-cli -u "$REDIS_URL"';
const SALE = `${REDIS} incr sold`;
const IDLE = 'exec sleep 600';
const LOOP = `${REDIS} -r -1 -i 0.02 incr sold`;
/** It is false for as long as the loop runs, and true while the test holds the loop back. */
const STANDS_STILL = `before=$(${REDIS} get sold); sleep 1; [ "$before" = "$(${REDIS} get sold)" ]`;

/** `denied`: a command that Redis refuses. */
const firstRun = async (program: string, service: ServiceOptions, denied?: string) => {
  await using context = new CommandContext({ infra: 'local', on: 'single' } as RunFlags);
  const say = vi.spyOn(context, 'say').mockImplementation(() => {});
  const setup = `${SALE}; ${denied ? `${REDIS} acl setuser default -${denied}` : ''}`;
  await using learned = await preflightOfData(
    { kind: 'program', command: ['sh', '-c', program], setup, service },
    context,
    context.signal,
  );
  if (!learned) throw new Error('the service has no invariant');
  const history = readFileSync(join(learned.result.folder, 'history.jsonl'), 'utf8');
  rmSync(learned.result.folder, { recursive: true });
  const lines = history
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  return {
    calls: learned.profile,
    result: learned.result,
    lines,
    said: say.mock.calls.flat().join('\n'),
  };
};

it('says why the data cannot be restored', async () => {
  const service = { load: SALE, verify: ['true'], settle: 0 };
  const { calls, said } = await firstRun(IDLE, service, 'restore');
  expect(calls).toMatchObject({ restores: false, repeats: true });
  expect(said).toMatch(/needs fresh servers.*restoring the data on "redis-1" failed \(NOPERM/);
});

it('says why it could not check that a call changes the data', async () => {
  const service = { load: `${REDIS} get sold`, verify: ['true'], settle: 0 };
  const { said } = await firstRun(IDLE, service, 'dump');
  expect(said).toMatch(/could not check that the application changes any data: reading .*NOPERM/);
  expect(said).toMatch(/needs fresh servers.*NOPERM/);
});

it('says why it cannot repeat the rounds of a loop', async () => {
  const { calls, said } = await firstRun(LOOP, { verify: ['true'] }, 'restore');
  expect(calls.loop).toBeUndefined();
  expect(said).toMatch(/only after each scenario: restoring the data on "redis-1" failed \(NOPERM/);
});

it('records an invariant that is false while a loop runs, and discounts it', async () => {
  const { calls, lines, result } = await firstRun(LOOP, { verify: [STANDS_STILL], settle: 0 });
  expect(calls.loop).toMatchObject({ shape: 'INCR' });
  const holds = { result: 'holds' };
  expect(lines.filter(({ after }) => after === 'turns')).toMatchObject([
    { result: 'broken', betweenRounds: [holds, holds, holds] },
  ]);
  expect(result).toMatchObject({ verdict: 'holds', exitCode: 0 });
  expect(result.outcome).toContainEqual(expect.stringContaining('between two rounds of its loop'));
});
