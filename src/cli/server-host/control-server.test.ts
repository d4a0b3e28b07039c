import { expect, it } from 'vitest';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { faultOrderIn, startControlServer } from './control-server.ts';

it.each([
  ['/kill/primary', { inject: { kind: 'kill', nodes: 'primary' } }],
  ['/pause/redis-1,redis-2', { inject: { kind: 'pause', nodes: ['redis-1', 'redis-2'] } }],
  ['/kill/a%20replica', { inject: { kind: 'kill', nodes: 'a replica' } }],
  [
    '/latency/redis-1?latency=200&direction=both',
    { inject: { kind: 'latency', nodes: 'redis-1', latency: 200, direction: 'both' } },
  ],
  ['/cut/primary', { inject: { kind: 'cut', nodes: 'primary', direction: 'both' } }],
  [
    '/cut/primary?direction=upstream',
    { inject: { kind: 'cut', nodes: 'primary', direction: 'upstream' } },
  ],
  ['/cut-replication', { inject: { kind: 'cut-replication' } }],
  ['/restart/redis-1', { restart: 'redis-1' }],
  ['/promoted', { await: 'promotion' }],
  ['/heal', { heal: 'all' }],
])('reads %s', (path, request) => {
  expect(faultOrderIn(path)).toEqual(request);
});

it('answers with one line, and tells mistakes of the test from faults that had no effect', async () => {
  const control = await startControlServer(async (request) => {
    if ('heal' in request) return 'healed';
    throw 'await' in request
      ? new InfrastructureError('nothing was promoted')
      : new UsageError('unknown fault: kil', { hint: 'Known: kill.' });
  });
  const ask = async (path: string, options: RequestInit = { method: 'POST' }) => {
    const response = await fetch(`${control}${path}`, options);
    return [response.status, await response.text()];
  };
  expect(await ask('/heal')).toEqual([200, 'healed\n']);
  expect(await ask('/kil/primary')).toEqual([400, 'unknown fault: kil. Known: kill.\n']);
  expect(await ask('/%zz')).toEqual([400, expect.stringContaining('%zz: a % in a path')]);
  expect(await ask('/promoted')).toEqual([500, 'nothing was promoted\n']);
  expect(await ask('/heal', { method: 'GET' })).toEqual([405, 'GET: only POST injects a fault\n']);
  expect(await ask('/heal', { method: 'POST', headers: { origin: 'http://example.com' } })).toEqual(
    [403, 'not for web pages\n'],
  );
});

it('injects nothing without the secret of its own address', async () => {
  const requests: unknown[] = [];
  const start = async () =>
    new URL(await startControlServer(async (request) => String(requests.push(request))));
  const { origin, pathname } = await start();
  const other = await start();
  for (const prefix of ['', other.pathname, pathname.slice(0, -1), `${pathname}0`]) {
    expect((await fetch(`${origin}${prefix}/kill/primary`, { method: 'POST' })).status).toBe(403);
  }
  expect(requests).toEqual([]);
});
