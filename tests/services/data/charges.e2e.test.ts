// @module-tag long
// @module-tag nightly
// @sample finds the second charge
/** Calls to a payment API count as effects, from the command line, on the routes of billing.mjs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { bugTitlesIn, warningsIn } from '../../../src/cli/problems.fixture.ts';
import type { JsonDocument } from '../../../src/report/formats/json.ts';
import { pathOf } from '../service.fixture.ts';
import { proofOf, stopAtProof } from './hotel.fixture.ts';

const BILLING = pathOf('data/billing.mjs');
const EXACTLY_ONCE = ['--delivery', 'exactly-once'];
const LIMIT = { timeout: 240_000 };

const start = (path: string, keying: string, more: readonly string[] = []): RunningCommand =>
  new RunningCommand([
    ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--ttl', '1000'],
    ...['--on', 'postgresql-single', '--setup', `node '${BILLING}' migrate`],
    ...['--env', 'PROVIDER_URL={work}', '--request', `POST ${path}`, ...more],
    ...['--', 'node', BILLING, keying],
  ]);

const answerOf = async (command: RunningCommand) => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const report: JsonDocument = JSON.parse(stdout);
  return {
    code,
    bugs: bugTitlesIn(report),
    faults: (report.test?.data?.occurrences ?? []).map(({ fault }) => fault).sort(),
    warnings: warningsIn(report),
  };
};

it('finds the second charge after a crash and after a lost answer', LIMIT, async () => {
  using command = start('/settle', 'none', EXACTLY_ONCE);
  expect(await answerOf(command)).toMatchObject({
    code: 1,
    // Both faults show the same mistake, and the one that is proved first gives it its title.
    bugs: [expect.stringMatching(/^POST \/settle: .*(repeats the call|takes effect twice)$/)],
    faults: ['kill', 'lost-reply'],
  });
  const { folder } = await proofOf(command);
  const history = readFileSync(join(folder, 'history.jsonl'), 'utf8');
  expect(history).toContain('POST /sessions/{id}/charges');
  expect(history).not.toContain('private-');
});

it('only warns without a promise, and names a key that changes', LIMIT, async () => {
  using command = start('/settle', 'fresh');
  expect(await answerOf(command)).toMatchObject({
    code: 0,
    warnings: expect.arrayContaining([
      expect.stringMatching(/instance dies.*another idempotency key.*--delivery exactly-once/),
    ]),
  });
});

it('passes the same service with a key from its invoice', LIMIT, async () => {
  using command = start('/settle', 'invoice', EXACTLY_ONCE);
  expect(await answerOf(command)).toEqual({ code: 0, bugs: [], faults: [], warnings: [] });
});

it('takes no retry of a request that is meant to charge again for a repeat', LIMIT, async () => {
  using command = start('/top-up', 'none', EXACTLY_ONCE);
  expect(await answerOf(command)).toMatchObject({ code: 0, bugs: [] });
});

it('finds a race that only the charges show', LIMIT, async () => {
  using command = start('/settle-unlocked', 'none');
  const { bug, difference } = await stopAtProof(command);
  expect(bug).toBe('data:race');
  expect(difference?.rows).toContainEqual({
    what: 'POST /sessions/{id}/charges',
    inTurn: '1 call',
    atOnce: '2 calls',
  });
});
