/**
 * The tests in docs/guides/in-a-test-suite.md find what they are for: a lock that fails, and a shop
 * that ships twice.
 */
// @module-tag long
// @module-tag nightly
// @sample vitest: a lock that fails is red
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ROOT } from './pages.fixture.ts';
import { makeTestProject, patientExamples } from './test-suite.fixture.ts';

const VITEST = join(ROOT, 'node_modules', 'vitest', 'vitest.mjs');

const [config = '', failover = '', baseline = '', orders = ''] = patientExamples();

/** The page says that the same functions work there. */
const forNode = `import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServers, testLock } from 'redlock-chaos';
import { startShop } from './shop.mjs';

test('our lock survives a failover', { timeout: 280_000 }, async ({ signal }) => {
  await testLock({ module: './lock.mjs', on: 'sentinel' }).survives('failover', { signal });
});

test('orders are not shipped twice', { timeout: 280_000 }, async (t) => {
  const servers = await startServers('sentinel', { signal: t.signal });
  t.after(() => servers.stop());
  const shop = await startShop({ redis: servers.options });
  await servers.cutReplication();
  await servers.kill('primary');
  await servers.promoted();
  assert.equal((await shop.shipments('order-1')).length, 1);
});`;

/** Each test fails once, and is green only if the page's `retry` repeats it. */
const failsOnce = `import { InconclusiveError, LockFailedError } from 'redlock-chaos';
import { test } from 'vitest';
${/^const retry = .*/m.exec(baseline)?.[0]}
for (const Failure of [InconclusiveError, LockFailedError]) {
  let tries = 0;
  test(Failure.name, { retry }, () => {
    if (++tries === 1) throw new Failure('baseline on lock.mjs', []);
  });
}`;

const project = makeTestProject(
  {
    'vitest.config.ts': config,
    'failover.test.ts': failover,
    'baseline.test.ts': baseline,
    'orders.test.ts': orders,
    'retry.test.ts': failsOnce,
    'node.test.mjs': forNode,
  },
  ['ioredis', 'vitest'],
);
afterAll(() => project[Symbol.dispose]());

it('vitest: a lock that fails is red, with the reason and the command that repeats the run', async () => {
  const printed = await project.run([VITEST, 'run', 'failover', 'baseline'], {
    uniqueShipments: false,
  });
  expect(printed).toMatch(
    /LockFailedError: Work can run twice at once.*\n+failover on lock\.mjs\nVerdict: NOT SAFE[\s\S]*became the primary without the key/,
  );
  expect(printed).toMatch(
    /Again: npx redlock-chaos run --replay \.redlock-chaos\/\S+-failover-lock\.mjs-\w+/,
  );
  expect(printed).toContain('Tests  1 failed | 1 passed');
});

it('vitest: a test that proved nothing is repeated, and a lock that failed is not', async () => {
  const printed = await project.run([VITEST, 'run', 'retry'], { uniqueShipments: false });
  expect(printed).toContain('FAIL  retry.test.ts > LockFailedError');
  expect(printed).toContain('Tests  1 failed | 1 passed');
});

it('vitest: a shop that ships twice after a failover is red, and one with unique shipments green', async () => {
  expect(await project.run([VITEST, 'run', 'orders'], { uniqueShipments: false })).toContain(
    'to have a length of 1 but got 2',
  );
  expect(await project.run([VITEST, 'run', 'orders'], { uniqueShipments: true })).toContain(
    'Tests  1 passed',
  );
});

it('node:test: the same', async () => {
  const printed = await project.run(['--test', '--test-reporter', 'tap', 'node.test.mjs'], {
    uniqueShipments: true,
  });
  expect(printed).toMatch(/not ok 1 - our lock survives a failover[\s\S]*LockFailedError/);
  expect(printed).toMatch(/^ok 2 - orders are not shipped twice/m);
});
