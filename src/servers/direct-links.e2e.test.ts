import { expect, it } from 'vitest';
import { MODES, openTestRuntime } from './cluster.fixture.ts';
import { withDirectLinks } from './direct-links.ts';
import { readComposeFile } from './runtime/compose/file.ts';
import { planCluster } from './runtime/compose/plan-cluster.ts';
import { composePath } from './runtime/package-root.ts';
import { startCluster } from './start-cluster.ts';

it.each(MODES)('leads a contender to its server without starting Toxiproxy: %s', async (mode) => {
  const plan = withDirectLinks(
    planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] }),
  );
  await using runtime = await openTestRuntime(mode);
  await using cluster = await startCluster({ runtime, plan, signal: AbortSignal.timeout(60_000) });
  await cluster.checkServers(30_000);
  expect(await cluster.takesWrite('redis-1', 'c1')).toBe(true);
  expect([...(await runtime.logs()).keys()].sort()).toEqual(['ledger', 'redis-1']);
});
