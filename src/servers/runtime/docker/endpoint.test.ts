/** The endpoint that the `docker` command would use: its order, its forms, its defaults. */
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { findEndpoint } from './endpoint.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  for (const name of [
    'DOCKER_HOST',
    'DOCKER_CONTEXT',
    'DOCKER_TLS',
    'DOCKER_TLS_VERIFY',
    'DOCKER_CERT_PATH',
  ]) {
    vi.stubEnv(name, '');
  }
  vi.stubEnv('DOCKER_CONFIG', folder);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const write = (path: string, content: string): void => {
  mkdirSync(join(folder, path, '..'), { recursive: true });
  writeFileSync(join(folder, path), content);
};

const writeContext = (
  name: string,
  docker: { readonly Host: string; readonly SkipTLSVerify?: boolean },
): string => {
  const digest = createHash('sha256').update(name).digest('hex');
  write(`contexts/meta/${digest}/meta.json`, JSON.stringify({ Name: name, Endpoints: { docker } }));
  return `contexts/tls/${digest}/docker`;
};

it('is the default socket where nothing is set', () => {
  expect(findEndpoint()).toEqual({
    name: 'unix:///var/run/docker.sock',
    kind: 'socket',
    path: '/var/run/docker.sock',
  });
});

it('is DOCKER_HOST before DOCKER_CONTEXT before the current context', () => {
  writeContext('one', { Host: 'unix:///one' });
  writeContext('other', { Host: 'unix:///other' });
  write('config.json', JSON.stringify({ currentContext: 'one' }));
  expect(findEndpoint().name).toBe('unix:///one');
  vi.stubEnv('DOCKER_CONTEXT', 'other');
  expect(findEndpoint().name).toBe('unix:///other');
  vi.stubEnv('DOCKER_HOST', 'unix:///host');
  expect(findEndpoint().name).toBe('unix:///host');
});

it.each([
  ['unix://', { kind: 'socket', path: '/var/run/docker.sock' }],
  ['/run/mine.sock', { kind: 'socket', path: '/run/mine.sock' }],
  ['build:2375', { kind: 'tcp', host: 'build', port: 2375 }],
  ['tcp://', { kind: 'tcp', host: 'localhost', port: 2375 }],
  ['tcp://[fe80::1]:99', { kind: 'tcp', host: 'fe80::1', port: 99 }],
  ['ssh://build', { kind: 'ssh', host: 'build', user: '', port: '', socket: '' }],
  [
    'ssh://me@build:22/run/mine.sock',
    { kind: 'ssh', host: 'build', user: 'me', port: '22', socket: '/run/mine.sock' },
  ],
])('reads %s as `docker` does', (name, endpoint) => {
  vi.stubEnv('DOCKER_HOST', name);
  expect(findEndpoint()).toEqual({ name, ...endpoint });
});

it.each(['tcp://:::', 'ssh://', 'ssh://me:password@build', 'ftp://build'])('refuses %s', (name) => {
  vi.stubEnv('DOCKER_HOST', name);
  expect(findEndpoint).toThrow(`the Docker endpoint ${name} is not valid`);
});

it('does not fall back to the default socket when the context is not there', () => {
  vi.stubEnv('DOCKER_CONTEXT', 'gone');
  expect(findEndpoint).toThrow(`the Docker context gone has no endpoint in ${folder}`);
});

it('takes the TLS files of DOCKER_CERT_PATH for DOCKER_HOST, and those of a context for the context', () => {
  write('certificates/ca.pem', 'ca');
  const files = writeContext('far', { Host: 'tcp://far:2376', SkipTLSVerify: true });
  write(`${files}/key.pem`, 'key');
  vi.stubEnv('DOCKER_TLS_VERIFY', '1');
  vi.stubEnv('DOCKER_CERT_PATH', join(folder, 'certificates'));
  vi.stubEnv('DOCKER_CONTEXT', 'far');
  expect(findEndpoint()).toMatchObject({
    tls: { key: Buffer.from('key'), rejectUnauthorized: false },
  });
  vi.stubEnv('DOCKER_HOST', 'tcp://near:2376');
  expect(findEndpoint()).toMatchObject({
    tls: { ca: Buffer.from('ca'), rejectUnauthorized: true },
  });
});
