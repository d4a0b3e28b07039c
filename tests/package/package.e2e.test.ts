/**
 * The package as npm makes it from a git address, run in an empty folder on another version of
 * Node.js. Also npx in the project's root.
 */
// @module-tag nightly
// @module-tag long
// @module-tag outside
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

const ANOTHER = process.versions.node.startsWith('22.') ? 24 : 22;

it(`works when it is installed from git, on Node.js ${ANOTHER}`, {
  timeout: INSTALL_LIMIT,
}, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  context.onTestFinished(() => rmSync(folder, { recursive: true }));
  const repository = join(folder, 'repository');
  const app = join(folder, 'app');
  cloneTo(repository);
  npmInstall(app, [`git+file://${repository}`, `${NODE_BINARIES}@${ANOTHER}`], context);
  expect(run(app, 'npx', 'redlock-chaos', '--version').trim()).toMatch(/^\d+\.\d+\.\d+$/);
  await expectFailover(
    app,
    `node_modules/${NODE_BINARIES}/bin/node`,
    'node_modules/redlock-chaos/dist/bin/redlock-chaos.js',
  );
});

it('runs by npx in the root of the project', () => {
  expect(run(ROOT, 'npx', 'redlock-chaos', 'list', 'failover')).toContain('cut-replication');
});
