/** Pulls from a registry that asks who is there: a real one, on loopback. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../model/deadline.ts';
import { findProgram } from '../programs.ts';
import { connectEngine, engineAnswers } from './engine.ts';
import { type ChosenImage, chooseImage, lastingName } from './images.ts';
import { freePorts } from './port-access.ts';
import { followToEnd } from './progress-lines.ts';

const REDIS = '${REDIS_IMAGE:-redis:7.4.2-bookworm}';
const LOGIN = { username: 'me', password: 'secret' } as const;
/** `me:secret`, as htpasswd writes it. */
const PASSWORDS = 'me:$2b$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\n';

const missing = async (): Promise<string | undefined> => {
  try {
    findProgram('docker-registry');
  } catch {
    return 'no docker-registry here';
  }
  return (await engineAnswers()) ? undefined : 'no Docker engine answers';
};
const why = await missing();

describe.skipIf(why)(`a registry with a login${why ? ` (skipped: ${why})` : ''}`, () => {
  let folder = '';
  let registry: ChildProcess;
  let host = '';
  let image = '';
  const said: string[] = [];

  const config = (content: object): void =>
    writeFileSync(join(folder, 'config.json'), JSON.stringify(content));
  const pull = async (): Promise<ChosenImage> =>
    chooseImage(await connectEngine(), REDIS, (line) => said.push(line));

  /** Brings an image of ours there, and takes its name away here. */
  const push = async (): Promise<void> => {
    const docker = await connectEngine();
    const { id } = await chooseImage(docker, REDIS, () => {});
    await docker.getImage(id).tag({ repo: `${host}/redis`, tag: 'test' });
    const authconfig = { ...LOGIN, serveraddress: host };
    const stream = await docker.getImage(image).push({ authconfig });
    await followToEnd('pushing', stream as Readable, 30_000);
    await docker.getImage(image).remove();
  };

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    const [port] = await freePorts(1);
    host = `127.0.0.1:${port}`;
    image = `${host}/redis:test`;
    writeFileSync(join(folder, 'passwords'), PASSWORDS);
    const settings = {
      version: 0.1,
      log: { level: 'error' },
      storage: { filesystem: { rootdirectory: join(folder, 'images') } },
      http: { addr: host },
      auth: { htpasswd: { realm: 'test', path: join(folder, 'passwords') } },
    };
    writeFileSync(join(folder, 'registry.yml'), JSON.stringify(settings)); // JSON is YAML
    registry = spawn(findProgram('docker-registry'), ['serve', join(folder, 'registry.yml')], {
      stdio: 'ignore',
    });
    const answers = (): Promise<true | undefined> =>
      fetch(`http://${host}/v2/`).then(
        ({ status }) => status === 401 || undefined,
        () => undefined,
      );
    await until(30_000, 'the registry', answers);
    await push();
    said.length = 0;
    vi.stubEnv('REDIS_IMAGE', image);
    vi.stubEnv('DOCKER_CONFIG', folder);
    vi.stubEnv('DOCKER_AUTH_CONFIG', '');
  });

  afterEach(async () => {
    vi.unstubAllEnvs();
    const docker = await connectEngine();
    await docker
      .getImage(image)
      .remove()
      .catch(() => {}); // a test that failed has not pulled it
    const ended = once(registry, 'exit');
    registry.kill();
    await ended;
    rmSync(folder, { recursive: true });
  });

  it('is told who has logged in, and says how to do so where nobody has', async () => {
    await expect(pull()).rejects.toMatchObject({
      hint: expect.stringContaining(`docker login ${host}`),
    });
    config({ auths: { [host]: { auth: Buffer.from('me:secret').toString('base64') } } });
    const pulled = await pull();
    expect(pulled.name).toBe(image);
    expect(await lastingName(await connectEngine(), pulled)).toMatch(
      new RegExp(`^${host}/redis@sha256:[0-9a-f]{64}$`),
    );
  });

  it('is told what a credential helper knows; one that fails is named', async () => {
    vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`);
    const helper = join(folder, 'docker-credential-test');
    config({ credsStore: 'test' });
    await expect(pull()).rejects.toThrow(`pulling ${image}`);
    expect(said).toContain(
      `docker-credential-test gives no login for ${host}: it is not on the PATH. Pulling without a login.`,
    );
    writeFileSync(helper, `#!/bin/sh\necho '{"Username": "me", "Secret": "secret"}'\n`);
    chmodSync(helper, 0o755);
    expect((await pull()).name).toBe(image);
  });
});
