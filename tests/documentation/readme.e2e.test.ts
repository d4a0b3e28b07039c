/**
 * The README's commands, in one shell in a fresh clone, lead to the results that it shows. `./bin/check` is left out, since it runs this test.
 */
// @module-tag nightly
// @module-tag long
// @module-tag outside
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { cloneTo, INSTALL_LIMIT, registryAnswers, run } from '../package/installed.fixture.ts';
import { examplesIn } from './pages.fixture.ts';

const isOfApplication = (command: string): boolean => command.endsWith('node worker.mjs');

/** What a reader with this application has already. */
const INSTALL_APPLICATION = 'npm install bullmq@6.9.0 ioredis@5.11.1 && cp ~/worker.mjs .';

const COMMANDS = examplesIn('README.md', 'sh')
  .flatMap((example) => example.trim().split('\n'))
  .flatMap((command) => (isOfApplication(command) ? [INSTALL_APPLICATION, command] : command));

/** For the installation and two whole tests. */
const LIMIT = INSTALL_LIMIT + 900_000;

/** Runs the commands one after another, with `home` in place of `~`. Returns the exit code and the output of each. */
const typeIn = async (clone: string, home: string): Promise<{ code: number; output: string }[]> => {
  const lines = COMMANDS.flatMap((command) => [command.replaceAll('~/', `${home}/`), `printf '\\0%s\\0' $?`]);
  // As for a reader without Docker: images would have to be pulled.
  const env = {
    ...process.env,
    DOCKER_HOST: `unix://${home}/no-engine.sock`,
    GITHUB_STEP_SUMMARY: undefined,
    NO_COLOR: '1',
    LC_ALL: 'C.UTF-8',
  };
  const options = { cwd: clone, env, timeout: LIMIT - 10_000 };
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

const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');

it.runIf(registryAnswers)('leads from a clone to the answers for an application and a lock', { timeout: LIMIT }, async (context) => {
  const home = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const clone = join(home, 'clone');
  context.onTestFinished(() => {
    for (const folder of [...npxLinksTo(clone), home]) rmSync(folder, { recursive: true });
  });
  cloneTo(clone);
  writeFileSync(join(home, 'worker.mjs'), examplesIn('README.md', 'js')[0] ?? '');

  const results = await typeIn(clone, home);

  for (const [at, command] of COMMANDS.entries()) expect(results[at]?.code, `${command}\n${results[at]?.output}`).toBe(0);
  expect(results[COMMANDS.findIndex((command) => command.includes('--scenario failover'))]?.output).toContain('KNOWN UNSAFE');
  const answers = examplesIn('README.md', 'text');
  for (const [at, result] of [results[COMMANDS.findIndex(isOfApplication)], results.at(-1)].entries()) {
    const quoted = answers[at]?.match(/[^\s…][^\n…]*/g) ?? [];
    expect(quoted).not.toEqual([]);
    for (const line of quoted) expect(unwrapped(result?.output ?? ''), result?.output).toContain(unwrapped(line));
  }
});
