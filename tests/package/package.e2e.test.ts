/**
 * The package as npm makes it from a git address, run in an empty folder. Also npx in the
 * project's root.
 */
// @module-tag nightly
// @module-tag long
// @module-tag outside
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  cloneTo,
  expectFailover,
  INSTALL_LIMIT,
  NODE_BINARIES,
  npmInstall,
  ROOT,
  run,
} from './installed.fixture.ts';

it('works when it is installed from git, and refuses an old Node.js', {
  timeout: INSTALL_LIMIT,
}, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  context.onTestFinished(() => rmSync(folder, { recursive: true }));
  const repository = join(folder, 'repository');
  const app = join(folder, 'app');
  cloneTo(repository);
  npmInstall(app, [`git+file://${repository}`], context);
  expect(run(app, 'npx', 'redlock-chaos', '--version').trim()).toMatch(/^\d+\.\d+\.\d+$/);
  const command = join(app, 'node_modules/redlock-chaos/dist/bin/redlock-chaos.js');
  await expectFailover(app, process.execPath, command);

  const old = join(folder, 'old');
  npmInstall(old, [`${NODE_BINARIES}@22`], context);
  const oldNode = join(old, 'node_modules', NODE_BINARIES, 'bin/node');
  expect(spawnSync(oldNode, [command, 'list'], { encoding: 'utf8' })).toMatchObject({
    status: 4,
    stderr: expect.stringMatching(/^redlock-chaos: .* Install Node\.js 26 or newer\.\n$/),
  });
});

it('runs by npx in the root of the project', () => {
  expect(run(ROOT, 'npx', 'redlock-chaos', 'list', 'failover')).toContain('cut-replication');
});
