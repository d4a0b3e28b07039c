/** The login that the `docker` command would send, from each place that it looks in. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findLogin } from './registry-login.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  vi.stubEnv('DOCKER_CONFIG', folder);
  vi.stubEnv('DOCKER_AUTH_CONFIG', '');
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const config = (content: object): void =>
  writeFileSync(join(folder, 'config.json'), JSON.stringify(content));
const kept = (words: string): { auth: string } => ({ auth: Buffer.from(words).toString('base64') });

/** A program of that name; it is given the registry on its standard input. */
const helper = (name: string, script: string): void => {
  const path = join(folder, `docker-credential-${name}`);
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
};

it.each([
  ['registry.example/redis:7', 'registry.example'],
  ['localhost/redis', 'localhost'],
  ['registry.example:5000/some/redis@sha256:00', 'registry.example:5000'],
  ['redis:7.4.2-bookworm', 'https://index.docker.io/v1/'],
  ['somebody/redis', 'https://index.docker.io/v1/'],
  ['docker.io/somebody/redis', 'https://index.docker.io/v1/'],
])('finds in config.json who is logged in for %s', async (image, serveraddress) => {
  expect(await findLogin(image)).toBeUndefined();
  config({
    auths: { [serveraddress]: kept('me:pass:word'), 'other.example': kept('other:other') },
  });
  expect(await findLogin(image)).toEqual({ serveraddress, username: 'me', password: 'pass:word' });
});

it('knows the form in which old versions wrote a registry down, and tokens', async () => {
  config({ auths: { 'https://registry.example/v1/': { identitytoken: 'token' } } });
  expect(await findLogin('registry.example/redis')).toEqual({
    serveraddress: 'registry.example',
    identitytoken: 'token',
  });
});

it("asks the registry's own credential helper, else the one for all, and not the file", async () => {
  config({
    auths: { 'one.example': kept('file:file') },
    credsStore: 'all',
    credHelpers: { 'one.example': 'one' },
  });
  helper(
    'one',
    `read -r registry; echo "{\\"Username\\": \\"one\\", \\"Secret\\": \\"of $registry\\"}"`,
  );
  helper('all', `echo '{"Username": "<token>", "Secret": "secret"}'`);
  expect(await findLogin('one.example/redis')).toEqual({
    serveraddress: 'one.example',
    username: 'one',
    password: 'of one.example',
  });
  expect(await findLogin('two.example/redis')).toEqual({
    serveraddress: 'two.example',
    identitytoken: 'secret',
  });
});

it('takes a login from DOCKER_AUTH_CONFIG before all others', async () => {
  config({ auths: { 'one.example': kept('file:file'), 'two.example': kept('file:file') } });
  vi.stubEnv(
    'DOCKER_AUTH_CONFIG',
    JSON.stringify({ auths: { 'one.example': kept('environment:secret') } }),
  );
  expect((await findLogin('one.example/redis'))?.username).toBe('environment');
  expect((await findLogin('two.example/redis'))?.username).toBe('file');
});

it('tells a helper that knows nobody from one that fails, and repeats no secret', async () => {
  config({ credsStore: 'some' });
  await expect(findLogin('one.example/redis')).rejects.toThrow(
    'docker-credential-some gives no login for one.example: it is not on the PATH',
  );
  helper('some', 'echo credentials not found in native keychain; exit 1');
  expect(await findLogin('one.example/redis')).toBeUndefined();
  helper('some', 'echo the keychain is locked; exit 1');
  await expect(findLogin('one.example/redis')).rejects.toThrow(
    /for one\.example: the keychain is locked$/,
  );
  helper('some', 'echo "Username: me, Secret: secret"');
  await expect(findLogin('one.example/redis')).rejects.toThrow(
    /for one\.example: its answer is not valid$/,
  );
});

it('ignores invalid parts of config.json', async () => {
  config({ auths: 'none', credHelpers: 7, currentContext: 'default' });
  expect(await findLogin('one.example/redis')).toBeUndefined();
  writeFileSync(join(folder, 'config.json'), '{');
  expect(await findLogin('one.example/redis')).toBeUndefined();
});
