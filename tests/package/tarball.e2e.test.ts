/**
 * The tarball of the current build, installed by npm. The other tests here build it from a clone,
 * which takes minutes.
 */
// @module-tag long
// @module-tag outside
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  cloneTo,
  expectFailover,
  INSTALL_LIMIT,
  npmInstall,
  ROOT,
  run,
} from './installed.fixture.ts';

/** The stored types are inferred with zod, so they would become `any` if that were missing. */
const USE_OF_TYPES = `
import type { RunResult } from 'redlock-chaos';
export { startServers } from 'redlock-chaos';
export const crashes = (run: RunResult): number | undefined => run.recovery?.instances[0]?.crashes;
// @ts-expect-error
export const misspelt = (run: RunResult) => run.recovery?.instances[0]?.crahses;
`;

it('runs a failover, and exports the API with its types', {
  timeout: INSTALL_LIMIT,
}, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  context.onTestFinished(() => rmSync(folder, { recursive: true }));
  const clone = join(folder, 'clone');
  const app = join(folder, 'app');
  cloneTo(clone);
  cpSync(join(ROOT, 'dist'), join(clone, 'dist'), { recursive: true });
  // npm 10 runs `prepare` in spite of `--ignore-scripts`.
  const manifest = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
  writeFileSync(join(clone, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }));
  npmInstall(app, [join(clone, run(clone, 'npm', 'pack', '--silent').trim())], context);
  await expectFailover(app, 'node_modules/.bin/redlock-chaos');
  const script = "console.log(typeof (await import('redlock-chaos')).holds)";
  expect(run(app, process.execPath, '--input-type=module', '--eval', script)).toBe('function\n');
  // Its types need neither Node's types nor a `lib` setting.
  writeFileSync(join(app, 'use.mts'), USE_OF_TYPES);
  const compilerOptions = { module: 'nodenext', target: 'es2022', types: [], noEmit: true };
  writeFileSync(
    join(app, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: ['use.mts'] }),
  );
  run(app, join(ROOT, 'node_modules/typescript/bin/tsc'));
});
