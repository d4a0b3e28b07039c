/**
 * Each kind of server in Docker, and the faults that work differently there: power loss, stepped
 * clocks and cut links.
 */
// @module-tag long
// @module-tag nightly
// @sample crash-restart-torn on redlock
// @sample clock-jump on single
// @sample failover on postgres-lease
import { expect, it } from 'vitest';
import { redlockChaos } from '../../src/cli/command.fixture.ts';
import { hasServersFor } from '../../src/locks/built-in/has-servers.fixture.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';
import { pairOf } from './pairs.fixture.ts';
import { expectNoLeftovers, expectPairs } from './run-pairs.fixture.ts';

/** The check copies its images into every engine. These are too large for that. */
const LARGE_IMAGES = ['zookeeper', 'consul'];

expectNoLeftovers();

const PAIRS = [
  ['crash-restart-torn', 'redlock'],
  ['clock-jump', 'single'],
  ['primary-isolated', 'sentinel'],
  ['failover', 'cluster-fenced'],
  ['failover', 'etcd'],
  ['clock-jump', 'etcd'],
  ['failover', 'postgres-lease'],
  ['failover', 'zookeeper'],
  ['failover', 'consul'],
] as const;

for (const [scenario, lock] of PAIRS) {
  it(`${scenario} on ${lock}`, async ({ skip }) => {
    skip(!MODES.includes('docker') || !hasServersFor(lock));
    if (LARGE_IMAGES.includes(lock)) {
      expect(await redlockChaos('images', 'build', lock)).toMatchObject({ code: 0 });
    }
    await expectPairs([pairOf(scenario, lock)], 'docker');
  });
}
