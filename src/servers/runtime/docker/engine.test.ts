/** What is said when no engine answers. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { connectEngine } from './engine.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  vi.stubEnv('XDG_RUNTIME_DIR', folder);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it('names the endpoint, and another engine that is there', async () => {
  vi.stubEnv('DOCKER_HOST', `unix://${folder}/gone.sock`);
  const message = `no Docker engine answers at unix://${folder}/gone.sock (ENOENT)`;
  await expect(connectEngine()).rejects.toMatchObject({
    message,
    hint: expect.stringContaining('set DOCKER_HOST'),
  });
  const rootless = createServer().listen(join(folder, 'docker.sock'));
  await once(rootless, 'listening');
  await expect(connectEngine()).rejects.toMatchObject({
    message,
    hint: `Another engine is there: set DOCKER_HOST=unix://${folder}/docker.sock.`,
  });
  rootless.close();
});
