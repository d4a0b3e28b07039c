/** The stories on a real API server, with the leader elections that `init` writes. */
// @module-tag long
// @module-tag prepared
// @module-tag nightly
// @sample a module gets no Lease
import { expect, it } from 'vitest';
import { RunningCommand, redlockChaos } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import { ownLock, type StarterLock } from '../../src/cli/own-locks.fixture.ts';
import { nanosToMillis } from '../../src/model/time.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';
import { starterFile } from '../../src/servers/runtime/package-root.ts';
import { lookForProgram } from '../../src/servers/runtime/programs.ts';
import { batchesOf, CUSTOM_LOCK_STORIES } from './custom-lock-stories.fixture.ts';
import { checkOf } from './details.fixture.ts';
import { LEASE_MODULE } from './lease-module.fixture.ts';
import { expectNoLeftovers, ONCE, runsOf } from './run-pairs.fixture.ts';

const hasServer = ['kube-apiserver', 'etcd'].every(lookForProgram);
const go = ownLock('leader-election');
const python = ownLock('leader-election-python');

expectNoLeftovers();

const run = async (
  { words, env }: StarterLock,
  ...options: readonly string[]
): Promise<readonly RunResult[]> => {
  using command = new RunningCommand(
    ['run', ...options, '--on', 'kubernetes', ...ONCE, ...words],
    env,
  );
  return await runsOf(command);
};

it.runIf(hasServer && go.isBuilt).concurrent(
  'client-go: a woken leader overlaps with its successor, and one that is cut off leaves in time',
  async () => {
    const runs = await run(
      go,
      `cut-off-holder,${starterFile('kubernetes', 'woken-leader.yaml')}`,
      '--infra',
      'local',
    );
    expectRuns(runs, [
      { scenario: 'cut-off-holder', verdict: 'holds' },
      { scenario: 'woken-leader', verdict: 'violated' },
    ]);
    const [overlap] = checkOf(runs[1], 'mutual-exclusion')?.findings ?? [];
    expect(overlap).toMatchObject({ class: 'overrun', contenders: ['c1', 'c2'] });
    // The renew deadline is 10 s, and a busy machine only makes it longer.
    expect(nanosToMillis((overlap?.to ?? 0) - (overlap?.from ?? 0))).toBeGreaterThan(8_000);
  },
);

it.runIf(hasServer && python.isBuilt).concurrent(
  'Python: leaseTransitions as a fencing token keeps the data safe, in Docker if there is an engine',
  async () => {
    const mode = MODES.includes('docker') ? 'docker' : 'local';
    if (mode === 'docker') {
      expect(await redlockChaos('images', 'build', 'kube-apiserver')).toMatchObject({ code: 0 });
    }
    const runs = await run(python, 'fenced-holder', '--ttl', '6000', '--infra', mode);
    expectRuns(runs, [{ asExpected: true, topology: 'kubernetes' }]);
    expect(['ledger', 'fencing'].map((name) => checkOf(runs[0], name)?.verdict)).toEqual([
      'pass',
      'pass',
    ]);
  },
);

const LOCAL = ['--ttl', '6000', '--infra', 'local'];

it.runIf(hasServer && python.isBuilt).concurrent(
  'Python: a paused leader overlaps with its successor',
  async () => {
    expectRuns(await run(python, 'pause-holder', ...LOCAL), [
      { verdict: 'violated', topology: 'kubernetes' },
    ]);
  },
);

it.runIf(hasServer && python.isBuilt).concurrent(
  'Python: the Lease survives a restart of the API server',
  async () => {
    // The hold is a share of the lease, and must outlast the restart.
    expectRuns(await run(python, 'crash-restart', '--ttl', '45000', '--infra', 'local'), [
      { verdict: 'holds' },
    ]);
  },
);

it.runIf(hasServer).concurrent('a module gets no Lease while the API server is down', async () => {
  const words = [
    'run',
    'node-crash-majority',
    '--on',
    'kubernetes',
    '--lock',
    './lock.mjs',
    ...LOCAL,
    ...ONCE,
  ];
  using command = new RunningCommand(words, {}, { 'lock.mjs': LEASE_MODULE });
  expectRuns(await runsOf(command), [{ verdict: 'unavailable', asExpected: true }]);
});

for (const { names, results } of batchesOf(CUSTOM_LOCK_STORIES.kubernetes)) {
  it.runIf(hasServer && python.isBuilt).concurrent(`Python: ${names}`, async () =>
    expectRuns(await run(python, names, ...LOCAL), results),
  );
}
