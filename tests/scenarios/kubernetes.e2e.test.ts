/** The leader elections that `init` writes, on a real API server. */
// @module-tag long
// @module-tag prepared
import { afterAll, expect, it } from 'vitest';
import { leftBehind, RunningCommand, redlockChaos } from '../../src/cli/command.fixture.ts';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import { ownLock, type StarterLock } from '../../src/cli/own-locks.fixture.ts';
import { starterFile } from '../../src/infra/package-root.ts';
import { lookForProgram } from '../../src/infra/programs.ts';
import { millis } from '../../src/model/time.ts';
import type { RunResult } from '../../src/model/verdict.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';

const hasServer = lookForProgram('kube-apiserver') !== undefined;
const go = ownLock('leader-election');
const python = ownLock('leader-election-python');

afterAll(async () => {
  expect(await leftBehind()).toEqual([]);
});

const run = async ({ words, env }: StarterLock, ...options: readonly string[]): Promise<readonly RunResult[]> => {
  using command = new RunningCommand(['run', ...options, '--on', 'kubernetes', '--json', ...words], env);
  const { stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs, failure } = JSON.parse(stdout);
  if (failure !== undefined) throw new Error(failure);
  return runs;
};

const checkOf = (result: RunResult | undefined, check: string) => result?.checks.find(({ name }) => name === check);

it.runIf(hasServer && go.there).concurrent(
  'client-go: a woken leader works on beside its successor, and one that is cut off leaves in time',
  async () => {
    const runs = await run(go, `cut-off-holder,${starterFile('kubernetes', 'woken-leader.yaml')}`, '--infra', 'local');
    expectRuns(runs, [
      { scenario: 'cut-off-holder', verdict: 'holds' },
      { scenario: 'woken-leader', verdict: 'violated' },
    ]);
    const [overlap] = checkOf(runs[1], 'mutual-exclusion')?.findings ?? [];
    expect(overlap).toMatchObject({ class: 'overrun', contenders: ['c1', 'c2'] });
    // The renew deadline is 10 s, and a busy machine only makes it longer.
    expect(millis((overlap?.to ?? 0) - (overlap?.from ?? 0))).toBeGreaterThan(8_000);
  },
);

it.runIf(hasServer && python.there).concurrent(
  'Python: leaseTransitions as a fencing token keeps the data safe, in Docker where there is an engine',
  async () => {
    const mode = MODES.includes('docker') ? 'docker' : 'local';
    if (mode === 'docker') expect(await redlockChaos('images', 'build', 'kube-apiserver')).toMatchObject({ code: 0 });
    const runs = await run(python, 'fenced-holder', '--ttl', '6000', '--infra', mode);
    expectRuns(runs, [{ asExpected: true, topology: 'kubernetes' }]);
    expect(['ledger', 'fencing'].map((name) => checkOf(runs[0], name)?.verdict)).toEqual(['pass', 'pass']);
  },
);
