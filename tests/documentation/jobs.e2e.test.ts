/**
 * A night on several machines, by the jobs that docs/guides/ci.md has to copy: each makes its part
 * with what is accepted, and the last job puts them together, tells it, and accepts the rest. And
 * the project's own nightly job, of which two machines are lost. Each part is a `run` of two short
 * scenarios, in place of a whole `test` or catalogue. All else is run as it is written there.
 */
// @module-tag nightly
// @sample four parts are one night
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { expectRuns } from '../../src/cli/expect-run.fixture.ts';
import type { JsonDocument } from '../../src/report/formats/json.ts';
import { JOBS, startJob, upload } from './jobs.fixture.ts';

/**
 * No fault, and short: c1 works for longer than its lease, which one of the locks does not renew.
 * That can be accepted.
 */
const story = {
  workload: {
    contenders: 2,
    ttl: 1000,
    hold: [10, 20],
    think: [5, 20],
    retry: [5, 20],
    waiting: ['c2'],
    roles: { c1: { attempts: 1, hold: [2000, 2000], extend: { every: 200, onRefusal: 'stay' } } },
  },
  steps: [
    { name: 'b', when: { on: 'event', type: 'enter', by: 'c1' }, let: ['c2'] },
    { name: 'done', when: { on: 'event', type: 'exit', by: 'c1' }, let: [] },
  ],
  recovery: { grants: 2, within: 30000 },
  coverage: { faultsMeetLiveLock: false },
  expect: { kind: 'violations', required: [], allowed: [] },
};
const scenarios = ['orders', 'payments'].map((name) => ({
  name,
  sentence: 'The work takes longer than the lease.',
  story: 'Nothing is done to anybody.',
  locks: ['single', 'single-unrenewed'],
  stories: { single: story },
}));

const KNOWN = `# of the shop
- { scenario: orders, lock: single-unrenewed, accepts: violated, reason: orders are idempotent }
- { scenario: orders, lock: single, accepts: unavailable, reason: it was slow once }
`;
const FILES = { 'shop.yaml': JSON.stringify(scenarios), 'known.yaml': KNOWN };

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

it('four parts are one night', async () => {
  const parts = join(folder, 'parts');
  const page = join(folder, 'page.md');
  const instead = {
    'test --allow-unguarded':
      'run ./shop.yaml --infra local --baseline known.yaml --folders failed',
  };
  const commands = ['1', '2', '3', '4'].map((part) =>
    startJob(JOBS.shared.part, {
      files: FILES,
      instead,
      context: { 'matrix.part': part },
    }),
  );
  try {
    const each = await Promise.all(commands.map(({ finished }) => finished));
    for (const [at, command] of commands.entries()) {
      upload(JOBS.shared.part, command, join(parts, `${at + 1}`));
    }

    const here = { 'merge parts': `merge ${parts} --baseline known.yaml --report json=runs.json` };
    using reportJob = startJob(JOBS.shared.report, {
      env: { GITHUB_STEP_SUMMARY: page },
      files: FILES,
      instead: here,
    });
    const { code, stdout } = await reportJob.finished;
    const { runs, failure, answer } = JSON.parse(
      readFileSync(join(reportJob.folder, 'runs.json'), 'utf8'),
    ) as JsonDocument;
    expectRuns(runs, [
      { scenario: 'orders', lock: 'single', verdict: 'holds', exitCode: 0 },
      {
        scenario: 'orders',
        lock: 'single-unrenewed',
        verdict: 'violated',
        asExpected: false,
        exitCode: 1,
      },
      { scenario: 'payments', lock: 'single', verdict: 'holds', exitCode: 0 },
      {
        scenario: 'payments',
        lock: 'single-unrenewed',
        verdict: 'violated',
        asExpected: false,
        exitCode: 1,
      },
    ]);
    expect(failure).toBeUndefined();
    expect(answer.problems.map(({ id, state }) => [id, state])).toEqual([
      ['unexpected:payments', 'fails'],
      ['unexpected:orders', 'accepted'],
      ['obsolete', 'note'],
    ]);
    // A run that has passed, or whose failure is accepted, leaves no folder.
    expect(commands.flatMap((command) => command.runs)).toHaveLength(1);
    expect(each.map((part) => part.code).sort()).toEqual([0, 0, 0, 1]);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^::error title=payments on single-unrenewed%3A NOT SAFE .*::.*\n$/);
    expect(readFileSync(join(reportJob.folder, 'junit.xml'), 'utf8')).toContain(
      'tests="5" failures="1" errors="0" skipped="1"',
    );
    expect(readFileSync(page, 'utf8')).toMatch(
      /1 of 4 runs failed[\s\S]*❌ 1\. payments on single-unrenewed[\s\S]*known\.yaml accepts what no longer occurs/,
    );

    const accepting = {
      'merge parts': `merge ${parts} --baseline known.yaml --update-baseline --reason 'nobody pays yet'`,
    };
    using accepts = startJob(JOBS.shared.report, { files: FILES, instead: accepting });
    expect(await accepts.finished).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('1 new, 1 not needed any more, 1 kept'),
    });
    expect(readFileSync(join(accepts.folder, 'known.yaml'), 'utf8')).toMatch(
      /# of the shop\n[^#]*orders are idempotent[^#]*problem: unexpected:payments[^#]*single-unrenewed[^#]*nobody pays yet/,
    );
  } finally {
    for (const command of commands) command[Symbol.dispose]();
  }
});

it('a night of which machines are lost is not green, and says what is missing', async () => {
  const context = { 'matrix.infra': 'local', 'matrix.part': '3', 'github.run_id': 'night' };
  const instead = {
    './bin/quickstart': 'node quickstart.mjs',
    '--scenario all': './shop.yaml --accept "orders: known" --accept "payments: known"',
  };
  const files = {
    ...FILES,
    'quickstart.mjs': 'console.log("installs for", ...process.argv.slice(2));',
  };
  using part = startJob(JOBS.nightly.part, { env: { USER: 'root' }, context, files, instead });
  expect(await part.finished).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^installs for --infra local$/m),
  });
  upload(JOBS.nightly.part, part, join(folder, 'local-3'));
  using report = startJob(JOBS.nightly.report, { instead: { 'merge parts': `merge ${folder}` } });
  const { code, stderr } = await report.finished;
  expect(stderr).toMatch(
    /Part 1 of 3 is missing, and with it .*\n.*Part 2 of 3 is missing, and with it /,
  );
  expect(code).toBe(4);
});
