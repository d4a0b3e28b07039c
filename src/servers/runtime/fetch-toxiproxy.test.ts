import { once } from 'node:events';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { fetchToxiproxy } from './fetch-toxiproxy.ts';

let folder = '';
let answer: { status: number; body: string };
const requestedPaths: (string | undefined)[] = [];
const releases = createServer(({ url }, response) => {
  requestedPaths.push(url);
  response.writeHead(answer.status).end(answer.body);
});

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  vi.stubEnv('XDG_CACHE_HOME', folder);
  vi.stubEnv('PATH', join(folder, 'programs'));
  requestedPaths.length = 0;
  await once(releases.listen(0, '127.0.0.1'), 'listening');
});

afterEach(async () => {
  vi.unstubAllEnvs();
  releases.closeAllConnections();
  await once(releases.close(), 'close');
  rmSync(folder, { recursive: true });
});

const fetchIt = (): Promise<string> =>
  fetchToxiproxy(() => {}, `http://127.0.0.1:${(releases.address() as AddressInfo).port}`);
const cached = (): string[] => readdirSync(join(folder, 'redlock-chaos', 'bin'));

it('saves the released program where runs look for it', async () => {
  answer = { status: 200, body: 'the program' };
  const path = await fetchIt();
  expect(requestedPaths).toEqual([
    expect.stringMatching(/^\/v2\.\d+\.\d+\/toxiproxy-server-linux-(amd64|arm64)$/),
  ]);
  expect(path).toBe(join(folder, 'redlock-chaos', 'bin', 'toxiproxy-server'));
  expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['the program', 0o755]);
  expect(cached()).toEqual(['toxiproxy-server']);
});

it('builds it with Go if the release cannot be fetched', async () => {
  answer = { status: 404, body: 'Not Found' };
  mkdirSync(join(folder, 'programs'));
  writeFileSync(join(folder, 'programs', 'go'), '#!/bin/sh\necho "$@" >"$GOBIN/server"\n');
  chmodSync(join(folder, 'programs', 'go'), 0o755);
  expect(readFileSync(await fetchIt(), 'utf8')).toMatch(
    /^install \S+Version=2\.\d+\.\d+ github\.com\/Shopify\/toxiproxy\/v2\/cmd\/server@v2\./,
  );
  expect(cached()).toEqual(['toxiproxy-server']);
});

it('says how to get it by hand if there is no Go either', async () => {
  answer = { status: 404, body: 'Not Found' };
  await expect(fetchIt()).rejects.toMatchObject({
    exitCode: 4,
    sentence: expect.stringMatching(
      /cannot be fetched \(status 404\), and there is no Go to build it\. Download http:.* save it as .*toxiproxy-server/,
    ),
  });
  expect(cached()).toEqual([]);
});
