/** The stand-ins for programs that go around the proxy. Scripts that print take their place. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newProject } from '../choose-mode.ts';
import { DockerGuard } from './docker-guard.ts';

it('refuses before the real program starts, and hands all else on with its input', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-programs-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  // This `docker` is Podman under another name.
  for (const name of ['sudo', 'podman', 'docker']) {
    const script = `#!/bin/sh\n# podman\nread -r input\necho "real ${name} $* $input"\nexit 3`;
    writeFileSync(join(folder, name), script, { mode: 0o755 });
  }
  vi.stubEnv('PATH', folder);
  const refusals: string[] = [];
  using guard = await DockerGuard.open({
    project: newProject(),
    environment: {},
    services: undefined,
    mayStartContainers: true,
    instanceNamed: () => undefined,
    onRefusal: ({ message }) => refusals.push(message),
  });
  const { variables } = guard.guarded({ variables: {}, files: {}, values: {}, fileFolder: '' });
  const commands = [
    'sudo -u root docker rm db',
    'docker volume rm data',
    'sudo -u postgres psql',
    'podman run tool',
  ];
  const script = commands.map((command) => `echo rows | ${command}; echo $?`).join('\n');
  const { stdout } = await promisify(execFile)('/bin/sh', ['-c', script], { env: variables });
  expect(stdout.split('\n')).toEqual([
    ...['126', '126'],
    ...['real sudo -u postgres psql rows', '3', 'real podman run tool rows', '3', ''],
  ]);
  expect(refusals).toHaveLength(2);
});
