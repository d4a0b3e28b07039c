/**
 * The README's commands, in one shell in a fresh clone, lead to the results that it shows. Only `./bin/check` is left out: it runs this test.
 */
// @module-tag long
// @module-tag outside
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { cloneTo, INSTALL_LIMIT, registryAnswers, run } from '../package/installed.fixture.ts';
import { examplesIn } from './pages.fixture.ts';

const COMMANDS = examplesIn('README.md', 'sh').flatMap((example) => example.trim().split('\n'));

/** Runs the commands one after another, with `home` in place of `~`. Returns the exit code and the output of each. */
const typeIn = async (clone: string, home: string): Promise<{ code: number; output: string }[]> => {
  const lines = COMMANDS.flatMap((command) => [command.replaceAll('~/', `${home}/`), `printf '\\0%s\\0' $?`]);
  // As for a reader without Docker: images would have to be pulled.
  const env = { ...process.env, DOCKER_HOST: `unix://${home}/no-engine.sock`, GITHUB_STEP_SUMMARY: undefined, NO_COLOR: '1' };
  const options = { cwd: clone, env, timeout: INSTALL_LIMIT - 10_000 };
  const { stdout } = await promisify(execFile)('bash', ['-c', ['exec 2>&1 </dev/null', ...lines].join('\n')], options);
  return [...stdout.matchAll(/([^\0]*)\0(\d+)\0/g)].map(([, output = '', code]) => ({ code: Number(code), output }));
};

/** In a project's own root, npx links the project into npm's cache. Returns the folders with such a link. */
const npxLinksTo = (project: string): string[] => {
  const cache = join(run(tmpdir(), 'npm', 'config', 'get', 'cache').trim(), '_npx');
  return (existsSync(cache) ? readdirSync(cache) : [])
    .map((name) => join(cache, name))
    .filter((folder) => {
      const link = join(folder, 'node_modules', 'redlock-chaos');
      return existsSync(link) && realpathSync(link) === realpathSync(project);
    });
};

/** The lines of a quoted report that are the same in every run. */
const STABLE_LINE =
  /Verdict .*|No bug found in your lock|Precautions it does not take|! It .*|the holder is cut off .*|Renew the lease .*/g;

const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');

const expectQuoted = (quote: string, output = ''): void => {
  const lines = quote.match(STABLE_LINE) ?? [];
  expect(lines).not.toEqual([]);
  for (const line of lines) expect(unwrapped(output)).toContain(unwrapped(line));
};

it.runIf(registryAnswers)('leads from a clone to the scorecard of a lock', { timeout: INSTALL_LIMIT }, async (context) => {
  const home = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const clone = join(home, 'clone');
  context.onTestFinished(() => {
    for (const folder of [...npxLinksTo(clone), home]) rmSync(folder, { recursive: true });
  });
  cloneTo(clone);

  const results = await typeIn(clone, home);

  // The last command finds that the starter's lock is not safe.
  for (const [at, command] of COMMANDS.entries())
    expect(results[at]?.code, `${command}\n${results[at]?.output}`).toBe(at === COMMANDS.length - 1 ? 1 : 0);
  const [failover = '', scorecard = ''] = examplesIn('README.md', 'text');
  expectQuoted(failover, results[COMMANDS.findIndex((command) => command.includes('--scenario failover'))]?.output);
  expectQuoted(scorecard, results.at(-1)?.output);
  expect(readFileSync(join(home, 'my-project', 'worker.py'), 'utf8')).toContain(examplesIn('README.md', 'python').join(''));
});
