/** The API works in jest, as docs/guides/in-a-test-suite.md says. jest comes from the registry. */
// @module-tag nightly
// @module-tag long
// @module-tag outside
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { INSTALL_LIMIT, npmInstall } from '../package/installed.fixture.ts';
import { makeTestProject } from './test-suite.fixture.ts';

const example = `import { startServers, testLock } from 'redlock-chaos';
import { startShop } from './shop.mjs';

const limit = 280_000;

test('our lock survives a failover', async () => {
  await testLock({ module: './lock.mjs', on: 'sentinel' }).survives('failover', { signal: AbortSignal.timeout(limit) });
}, limit);

test('orders are not shipped twice', async () => {
  const servers = await startServers('sentinel', { signal: AbortSignal.timeout(limit) });
  const shop = await startShop({ redis: servers.options });
  await servers.cutReplication();
  await servers.kill('primary');
  await servers.promoted();
  expect(await shop.shipments('order-1')).toHaveLength(1);
  await servers.stop();
}, limit);`;

it('find a lock that fails, and that orders are shipped once', {
  timeout: INSTALL_LIMIT,
}, async (context) => {
  using project = makeTestProject({ 'orders.test.js': example });
  const tools = join(project.folder, 'tools');
  npmInstall(tools, ['jest@30.5.2'], context);
  const words = [
    join(tools, 'node_modules', 'jest', 'bin', 'jest.js'),
    '--rootDir',
    project.folder,
  ];
  const printed = await project.run(words, {
    uniqueShipments: true,
    NODE_OPTIONS: '--experimental-vm-modules',
  });
  expect(printed).toMatch(/LockFailedError: .*\n\s*failover on lock\.mjs\n\s*Verdict: NOT SAFE/);
  expect(printed).toContain('✓ orders are not shipped twice');
  expect(printed).toContain('Tests:       1 failed, 1 passed, 2 total');
});
