/**
 * Follows the nightly jobs of docs/guides/ci.md: a first test whose problems are accepted, a night
 * that passes, and a night after a change for the worse. Each test is narrowed to the situation that
 * matters, and its packages are installed already. All else is run as it is written there.
 */
// @module-tag nightly
// @sample stops renewing
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DEFAULT_BASELINE } from '../../src/model/problem.ts';
import { JOBS, type Job, startJob, upload } from './jobs.fixture.ts';
import { examplesIn } from './pages.fixture.ts';

const CONNECTION = `const { Redis } = require(${JSON.stringify(createRequire(import.meta.url).resolve('ioredis'))});
const redis = new Redis(process.env.REDIS_URL).on('error', () => {});`;

const lockWith = ({ renews }: { readonly renews: boolean }): string => `${CONNECTION}
const { LOCK_KEY: key, LOCK_TTL_MS: lease } = process.env;
const lines = require('node:readline').createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const tellTest = async (words) => { console.log(words); if ((await lines.next()).done) process.exit(); };
const ifOwner = (token, call) =>
  redis.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call(" + call + ")", 1, key, token, lease);
(async () => {
  for (;;) {
    await tellTest('try ' + key);
    const token = crypto.randomUUID();
    if (!(await redis.set(key, token, 'PX', lease, 'NX'))) { console.log('refused ' + key); continue; }
    const renewal = setInterval(() => ${renews} && ifOwner(token, "'pexpire', KEYS[1], ARGV[2]"), lease / 4);
    await tellTest('enter ' + key);
    clearInterval(renewal);
    await ifOwner(token, "'del', KEYS[1]");
  }
})();`;

/** Each route counts its requests. A careless one reads its counter, and writes it back. */
const serviceWith = ({
  careless,
}: {
  readonly careless: readonly string[];
}): string => `${CONNECTION}
require('node:http').createServer(async ({ url }, response) => {
  const counter = url.slice(1);
  if (${JSON.stringify(careless)}.includes(counter)) await redis.set(counter, Number(await redis.get(counter)) + 1);
  else await redis.incr(counter);
  response.end();
}).listen(process.env.PORT, '127.0.0.1');`;

/** The guide's commands for the user's own machine. The test among them is meant to fail. */
const FIRST_TEST: Job = {
  steps: (examplesIn('docs/guides/ci.md', '')[0] ?? '')
    .trim()
    .split('\n')
    .map((script) => ({ script, always: true })),
  keeps: [],
};

/** @returns a function that plays one night of a job, with the problems of `first` accepted */
const projectWith = async (configuration: string, first: string, narrowed: string) => {
  const machineWith = (program: string, more: Readonly<Record<string, string>> = {}) => ({
    files: { 'redlock-chaos.yaml': configuration, 'program.cjs': program, ...more },
    instead: { '--for 20m': `--for 20m --infra local ${narrowed}` },
    env: { GITHUB_STEP_SUMMARY: 'summary.md' },
  });
  using firstTest = startJob(FIRST_TEST, machineWith(first));
  const { code, stdout, stderr } = await firstTest.finished;
  expect(code, stdout + stderr).toBe(1);
  const baseline = readFileSync(join(firstTest.folder, DEFAULT_BASELINE), 'utf8');

  return async (job: Job, program: string) => {
    using night = startJob(job, machineWith(program, { [DEFAULT_BASELINE]: baseline }));
    const finished = await night.finished;
    const artifact = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    onTestFinished(() => rmSync(artifact, { recursive: true }));
    upload(job, night, artifact);
    const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
    return {
      ...finished,
      summary: textOf(join(night.folder, 'summary.md')),
      page: textOf(join(artifact, 'reports/report.html')),
      junit: textOf(join(night.folder, 'junit.xml')),
    };
  };
};

const PASSED = {
  code: 0,
  summary: expect.stringContaining('Nothing new has gone wrong'),
  page: expect.stringContaining('data-exit-code="0"'),
};

const failedWith = (words: string) => ({
  code: 1,
  summary: expect.stringContaining(words),
  page: expect.stringContaining(words),
});

it("a lock's job passes with its accepted limits, and fails once it stops renewing", async () => {
  const renewing = lockWith({ renews: true });
  const configuration = 'command: node program.cjs\non: single\n';
  const night = await projectWith(configuration, renewing, '--only long-work,holder-paused');
  expect(await night(JOBS.lock, renewing)).toMatchObject(PASSED);
  expect(await night(JOBS.lock, lockWith({ renews: false }))).toMatchObject(
    failedWith('does not renew its lease'),
  );
});

it("a service's job passes with its accepted race, and fails on a new one", async () => {
  const known = serviceWith({ careless: ['views'] });
  const configuration =
    'command: node program.cjs\non: single\nrequest: [POST /views, POST /sales]\n';
  const night = await projectWith(configuration, known, '--races-only');
  expect(await night(JOBS.service, known)).toMatchObject(PASSED);
  const worse = serviceWith({ careless: ['views', 'sales'] });
  expect(await night(JOBS.service, worse)).toMatchObject(failedWith('POST /sales'));
  expect(await night(JOBS.gitlab, worse)).toMatchObject({
    code: 1,
    junit: expect.stringContaining('<failure'),
  });
});
