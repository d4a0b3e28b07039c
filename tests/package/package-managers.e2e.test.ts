/**
 * The tarball that `bin/pack` makes in a new clone, installed and run by each package manager with
 * the commands of docs/start/install.md. A release is tested this way before it is published:
 * REDLOCK_CHAOS_PACKAGE names its tarball.
 */
// @module-tag nightly
// @module-tag long
// @module-tag outside
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import {
  cloneTo,
  expectFailover,
  INSTALL_LIMIT,
  NODE_BINARIES,
  npmInstall,
  ROOT,
  registryAnswers,
  run,
} from './installed.fixture.ts';

const BUN = `@oven/bun-${process.platform}-${process.arch === 'arm64' ? 'aarch64' : 'x64-baseline'}`;

/** The commands of docs/start/install.md that install and run the package. */
const MANAGERS = [
  ...readFileSync(join(ROOT, 'docs/start/install.md'), 'utf8').matchAll(
    /^\| (\w+) \| `(.+) \S*redlock-chaos\S*` \| `(.+)` \|$/gm,
  ),
].map(([, name = '', install = '', command = '']) => ({ name, install, command }));

it('docs/start/install.md names four package managers', () => {
  expect(MANAGERS.map(({ name }) => name)).toEqual(['npm', 'pnpm', 'yarn', 'bun']);
});

let tarball = process.env['REDLOCK_CHAOS_PACKAGE'] ?? '';

// The other package managers cannot use npm's cache, so they need a registry. The test of a release
// is never skipped.
describe.skipIf(!registryAnswers && tarball === '')('the tarball', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  const tools = join(folder, 'tools');

  beforeAll(() => {
    npmInstall(tools, [
      '--ignore-scripts',
      'npm@12',
      'pnpm@12',
      '@yarnpkg/cli-dist@4',
      `${BUN}@1`,
      `${NODE_BINARIES}@26`,
    ]);
    if (tarball !== '') return;
    const clone = join(folder, 'clone');
    cloneTo(clone);
    tarball = run(clone, './bin/pack', folder).trim();
  }, INSTALL_LIMIT);

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it.each(MANAGERS)(
    '$name installs it',
    { timeout: INSTALL_LIMIT },
    async ({ name, install, command }) => {
      const programs = [`${NODE_BINARIES}/bin`, '.bin', `${BUN}/bin`].map((path) =>
        join(tools, 'node_modules', path),
      );
      vi.stubEnv('PATH', [...programs, process.env['PATH']].join(delimiter));
      try {
        const app = join(folder, name);
        mkdirSync(app);
        writeFileSync(join(app, 'package.json'), '{}');
        run(app, '/bin/sh', '-c', `${install} ${tarball}`);
        await expectFailover(app, '/bin/sh', '-c', `${command} "$@"`, 'sh');
      } finally {
        vi.unstubAllEnvs();
      }
    },
  );

  it('runs on the oldest Node.js that package.json names', { timeout: INSTALL_LIMIT }, async () => {
    const { engines } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
      engines: { node: string };
    };
    const app = join(folder, 'oldest');
    npmInstall(app, [tarball, `${NODE_BINARIES}@${engines.node.replace('>=', '')}`]);
    await expectFailover(
      app,
      `node_modules/${NODE_BINARIES}/bin/node`,
      'node_modules/redlock-chaos/dist/bin/redlock-chaos.js',
    );
  });
});
