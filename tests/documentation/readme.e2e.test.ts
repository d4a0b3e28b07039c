/**
 * The README's commands, in one shell in a fresh clone, lead to the results that it shows.
 * `./bin/check` is left out, since it runs this test.
 */
// @module-tag long
// @module-tag outside
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { cloneTo, INSTALL_LIMIT, registryAnswers } from '../package/installed.fixture.ts';
import { missingQuotes, README_STEPS } from './readme.fixture.ts';

/** For the installation and three whole tests. */
const LIMIT = INSTALL_LIMIT + 900_000;

/**
 * Runs the commands one after another, with `home` in place of `~`. Returns the exit code and the
 * output of each.
 */
const typeIn = async (clone: string, home: string): Promise<{ code: number; output: string }[]> => {
  const lines = README_STEPS.flatMap(({ command }) => [
    ...(command.startsWith('./bin/') ? [`cd ${clone}`] : []),
    command.replaceAll('~/', `${home}/`),
    `printf '\\0%s\\0' $?`,
  ]);
  // As for a reader without Docker: images would have to be pulled.
  const env = {
    ...process.env,
    DOCKER_HOST: `unix://${home}/no-engine.sock`,
    GITHUB_STEP_SUMMARY: undefined,
    NO_COLOR: '1',
    LC_ALL: 'C.UTF-8',
  };
  const options = { cwd: clone, env, timeout: LIMIT - 10_000 };
  const { stdout } = await promisify(execFile)(
    'bash',
    ['-c', ['exec 2>&1 </dev/null', ...lines].join('\n')],
    options,
  );
  return [...stdout.matchAll(/([^\0]*)\0(\d+)\0/g)].map(([, output = '', code]) => ({
    code: Number(code),
    output,
  }));
};

it.runIf(registryAnswers)(
  'leads from a clone to the answers for a shop and a worker',
  { timeout: LIMIT },
  async (context) => {
    const home = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    const clone = join(home, 'clone');
    context.onTestFinished(() => rmSync(home, { recursive: true }));
    cloneTo(clone);

    const results = await typeIn(clone, home);

    for (const [at, step] of README_STEPS.entries()) {
      const { code, output = '' } = results[at] ?? {};
      expect({ code, missing: missingQuotes(step, output) }, `${step.command}\n${output}`).toEqual({
        code: step.exitCode,
        missing: [],
      });
    }
    expect(results[0]?.output).toMatch(/^ overlap +!/m);
  },
);
