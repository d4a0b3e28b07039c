/** The command as a user runs it, on real servers, in both modes. */
// @module-tag long
// @module-tag docker
// @module-tag nightly
// @sample local mode > --keep leaves the servers
// @sample docker mode > SIGTERM leaves nothing
// @sample writes the reports that were asked for
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { RunResult } from '../../model/verdict.ts';
import { MODES } from '../../servers/cluster.fixture.ts';
import { leftBehind, RunningCommand, redlockChaos } from '../command.fixture.ts';
import { expectRun, expectRuns } from '../expect-run.fixture.ts';

const runsOf = (stdout: string): RunResult[] => (JSON.parse(stdout) as { runs: RunResult[] }).runs;

afterEach(async () => {
  expect(await leftBehind()).toEqual([]);
});

/** Runs the scenario, and expects `check` to judge its folder alike. */
const failover = async (
  lock: string,
  mode: RunResult['infra'],
  verdict: RunResult['verdict'],
): Promise<RunResult> => {
  // All comes out as expected, so nothing is kept.
  const flags = ['--infra', mode, '--retries', '0', '--json', '--keep', 'on-failure'];
  // On a busy machine it takes a while to kill a container, and a hold must not end before that.
  if (lock === 'redlock') flags.push('--ttl', '6000');
  using command = new RunningCommand(['run', '-s', 'failover', '-l', lock, ...flags]);
  const { code, stdout, stderr } = await command.finished;
  // An inconclusive run keeps its servers, which would fail the tests after this one.
  const kept = [...stderr.matchAll(/redlock-chaos down (\S+)/g)].map(([, project = '']) => project);
  for (const project of kept) await redlockChaos('down', project);
  const run = runsOf(stdout)[0] as RunResult;
  expectRun(run, { lock, verdict, asExpected: true, exitCode: 0, infra: mode, doubts: [] });
  expect({ code, kept }).toEqual({ code: 0, kept: [] });
  expect(JSON.parse(readFileSync(join(run.folder, 'result.json'), 'utf8'))).toEqual({
    schema: 2,
    ...run,
  });
  expect(existsSync(join(run.folder, 'logs', 'toxiproxy-nodes.log'))).toBe(true);
  const again = await redlockChaos('check', run.folder, '--json');
  expect(runsOf(again.stdout)).toEqual([
    { ...run, phases: [], images: {}, versions: expect.anything(), serverVersions: undefined },
  ]);
  expect(again.code).toBe(0);
  return run;
};

describe.each(MODES)('run in %s mode', (mode) => {
  it('failover: Sentinel is violated as split-brain', {
    tags: mode === MODES.at(-1) ? ['quick'] : [],
  }, async () => {
    const { checks, outcome } = await failover('sentinel', mode, 'violated');
    expect(checks.find(({ name }) => name === 'mutual-exclusion')?.findings[0]).toMatchObject({
      class: 'split-brain',
      counts: true,
    });
    expect(checks.find(({ name }) => name === 'ledger')?.verdict).toBe('fail');
    expect(outcome.join(' ')).toMatch(
      /so the key never reached redis-[78]\. .*redis-[78] became the primary without the key/,
    );
  });

  it('failover: Redlock holds', async () => {
    const { checks } = await failover('redlock', mode, 'holds');
    expect(checks.find(({ name }) => name === 'coverage')?.values).toMatchObject({
      faults: 1,
      met: 1,
    });
  });

  it.each([
    ['SIGINT', 130, 'servers starting'],
    ['SIGTERM', 143, '(step kill)'],
  ] as const)('%s leaves nothing, and exits with %i: while %s', async (signal, exit, moment) => {
    using command = new RunningCommand([
      'run',
      '--scenario',
      'failover',
      '--lock',
      'sentinel',
      '--infra',
      mode,
    ]);
    await command.says(moment);
    command.child.kill(signal);
    const { code, stdout } = await command.finished;
    expect(code).toBe(exit);
    expect(stdout).toContain('Verdict'); // a partial report
    expect(stdout).not.toMatch(/Verdict +SAFE/);
  });

  it('--keep leaves the servers, and down removes them', async () => {
    using command = new RunningCommand([
      'run',
      '--scenario',
      'baseline',
      '--lock',
      'single',
      '--infra',
      mode,
      '--keep',
    ]);
    const { code, stderr } = await command.finished;
    expectRuns(command.results, [{ verdict: 'holds' }]);
    expect(code).toBe(0);
    const project = /redlock-chaos down (\S+)/.exec(stderr)?.[1] ?? '';
    expect((await leftBehind()).join('\n')).toContain(project);
    const down = await redlockChaos('down', project);
    expect(down).toMatchObject({ code: 0, stdout: `Removed ${project}.\n` });
  });

  it('up tells how to reach every node, and down removes it', async () => {
    const up = await redlockChaos('up', '--infra', mode);
    expect(up.code).toBe(0);
    const row = /redis-3 +independent +(\S+):(\d+) +(\S+):(\d+)/.exec(up.stdout);
    for (const [host = '', port = ''] of [row?.slice(1, 3) ?? [], row?.slice(3, 5) ?? []]) {
      expect(execFileSync('redis-cli', ['-h', host, '-p', port, 'ping']).toString()).toBe('PONG\n');
    }
    expect((await redlockChaos('down')).code).toBe(0);
  });
});

it('exits with 1 where the violation was not expected, and with 3 where what was expected did not appear', async () => {
  const unexpected = await redlockChaos(
    'run',
    'failover',
    '-l',
    'sentinel',
    '--infra',
    'local',
    '--expect',
    'holds',
    '--json',
  );
  expectRuns(runsOf(unexpected.stdout), [{ verdict: 'violated', asExpected: false }]);
  expect(unexpected.code).toBe(1);
  const flags = ['--expect', 'violated:mutual-exclusion', '--keep', 'on-failure'];
  const missing = await redlockChaos(
    'run',
    'baseline',
    '-l',
    'single',
    '--infra',
    'local',
    '--json',
    ...flags,
  );
  expectRuns(runsOf(missing.stdout), [{ verdict: 'holds', asExpected: false }]);
  expect(missing.code).toBe(3);
  const kept = /redlock-chaos down (\S+)/.exec(missing.stderr)?.[1] ?? '';
  expect((await redlockChaos('down', kept)).code).toBe(0);
});

it('writes the reports that were asked for, and a summary where GitHub wants one', async () => {
  const summary = join(mkdtempSync(join(tmpdir(), 'rlc-test-')), 'summary.md');
  using command = new RunningCommand(
    [
      'run',
      'baseline',
      '-l',
      'single',
      '--infra',
      'local',
      '--expect',
      'unavailable',
      '--report',
      'junit=out/junit.xml',
      '--report',
      'github',
    ],
    { GITHUB_STEP_SUMMARY: summary },
  );
  const { code, stdout } = await command.finished;
  expect(stdout).toMatch(/^::error title=A run proved nothing \(unanswered%3Abaseline\)::.*\n$/);
  expect(readFileSync(join(command.folder, 'out/junit.xml'), 'utf8')).toContain(
    'tests="1" failures="0" errors="1"',
  );
  expect(readFileSync(summary, 'utf8')).toMatch(
    /^## ⚠️ redlock-chaos: baseline on single: SAFE, but a failure was expected/,
  );
  rmSync(dirname(summary), { recursive: true });
  expect(code).toBe(3);
});
