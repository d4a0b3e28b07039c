/**
 * Runs the job of docs/guides/ci.md night after night, beside a busy loop on each processor. It
 * must be green with the lock of `init python` once its limits are accepted, and red when that
 * program releases with a plain DEL.
 * `node tests/soak/nights.ts [nights] [green|red|both] [servers]`
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownLocks } from '../../src/cli/own-locks.fixture.ts';
import { EXIT } from '../../src/model/errors.ts';
import { clockFrom, nanosToMillis, newOrigin } from '../../src/model/time.ts';
import type { RunResult } from '../../src/model/verdict.ts';

const [nights = '20', only, servers = 'sentinel'] = process.argv.slice(2);
const COMMAND = new URL('../../dist/bin/redlock-chaos.js', import.meta.url).pathname;
const JOB = ['test', '--on', servers];
const REPORTS = ['terminal', 'github', 'junit=reports/junit.xml', 'json=reports/runs.json'].flatMap(
  (report) => ['--report', report],
);
const PROGRAM = ['--', 'python3', 'worker.py'];
const PLAIN_DEL = `        redis.lock(key, timeout=lease).acquire()
        say(f"enter {key}")
        redis.delete(key)
`;

const folder = mkdtempSync(join(tmpdir(), 'nights-'));
const env = { ...process.env, PYTHONPATH: join(ownLocks(), 'python', 'lib') };

const exitCodeOf = async (...words: readonly string[]): Promise<number> => {
  const [code] = await once(
    spawn(process.execPath, [COMMAND, ...words], { cwd: folder, env, stdio: 'ignore' }),
    'exit',
  );
  return code;
};

/** @returns whether each night ended with `wanted`. The reports of each stay under its name. */
const repeatJob = async (colour: string, wanted: number): Promise<boolean> => {
  let count = 0;
  for (let night = 1; night <= Number(nights); night += 1) {
    const clock = clockFrom(newOrigin());
    const code = await exitCodeOf(...JOB, ...REPORTS, ...PROGRAM);
    const reports = join(folder, `${colour}-${night}`);
    renameSync(join(folder, 'reports'), reports);
    const { runs } = JSON.parse(readFileSync(join(reports, 'runs.json'), 'utf8')) as {
      readonly runs: readonly RunResult[];
    };
    const seconds = Math.round(nanosToMillis(clock.now()) / 1_000);
    const repeated = runs.filter(({ tries }) => tries).length;
    process.stdout.write(
      `night ${night}: exit code ${code} after ${seconds} s, ${runs.length} runs, ${repeated} repeated\n`,
    );
    if (code === wanted) count += 1;
  }
  process.stdout.write(`${colour} in ${count} of ${nights} nights\n`);
  return count === Number(nights);
};

// Each loop has its own session, like a contender, so that the scheduler gives it as much time. It
// ends with this process.
for (let loop = 0; loop < availableParallelism(); loop += 1) {
  spawn('sh', ['-c', `while kill -0 ${process.pid}; do :; done`], {
    detached: true,
    stdio: 'ignore',
  }).unref();
}

process.stdout.write(`Working in ${folder}, which stays if a night goes wrong.\n`);
await exitCodeOf('init', 'python');
await exitCodeOf(...JOB, ...PROGRAM);
if ((await exitCodeOf('accept', 'all', '--reason', 'known limits')) !== EXIT.asExpected) {
  throw new Error('the limits of the first test could not be accepted');
}
const isGreen = only === 'red' || (await repeatJob('green', EXIT.asExpected));
const worker = join(folder, 'worker.py');
writeFileSync(
  worker,
  readFileSync(worker, 'utf8').replace(/^ +with redis\.lock.*\n.*\n/m, PLAIN_DEL),
);
const isRed = only === 'green' || (await repeatJob('red', EXIT.violated));
if (isGreen && isRed) rmSync(folder, { recursive: true });
else process.exitCode = 1;
