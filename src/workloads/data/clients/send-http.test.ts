import { expect, it } from 'vitest';
import type { HttpRequest } from '../../../model/app-request.ts';
import { BROKEN_ANSWERS, startInstance } from './instance.fixture.ts';
import { sendHttp } from './send-http.ts';

const POST = { method: 'POST', path: '/' };
const send = (port: number, request: Partial<HttpRequest> = {}) =>
  sendHttp(port, { ...POST, ...request }, new AbortController().signal);

it('escapes the path once, and sends the whole body with the type that it seems to have', async () => {
  const { port, received } = await startInstance();
  await send(port, { method: 'DELETE', path: '/a b/ü?q=%20', body: '{"name":"Zoë"}' });
  await send(port, { body: 'a=1' });
  await send(port, { body: '[]', headers: { 'Content-Type': 'text/plain', Host: 'shop.test' } });
  expect(received).toMatchObject([
    {
      method: 'DELETE',
      url: '/a%20b/%C3%BC?q=%20',
      body: '{"name":"Zoë"}',
      headers: { 'content-type': 'application/json', host: `127.0.0.1:${port}` },
    },
    { headers: { 'content-type': 'application/x-www-form-urlencoded' } },
    { headers: { 'content-type': 'text/plain', host: 'shop.test' } },
  ]);
});

it('joins a chunked body, also if a character is split', async () => {
  const bytes = Buffer.from('Zoë');
  const { port } = await startInstance((response) =>
    response.write(bytes.subarray(0, 3), () => response.end(bytes.subarray(3))),
  );
  expect(await send(port)).toEqual({ status: 200, body: 'Zoë' });
});

it.each([
  ['HEAD', 200],
  ['POST', 204],
])(
  'waits for no body after %s with %i, although the connection stays open',
  async (method, status) => {
    const { port } = await startInstance((response) =>
      response.writeHead(status, { 'content-length': 9 }).flushHeaders(),
    );
    expect(await send(port, { method })).toEqual({ status, body: '' });
  },
);

it('reports a redirect, and does not follow it', async () => {
  const { port, received } = await startInstance((response) =>
    response.writeHead(303, { location: '/done' }).end(),
  );
  expect(await send(port)).toEqual({ status: 303, location: '/done', body: '' });
  expect(received).toHaveLength(1);
});

it.each(BROKEN_ANSWERS)('has no answer if the instance %s', async (_, respond) => {
  expect(await send((await startInstance(respond)).port)).toBeUndefined();
});

it('has no answer if the request is abandoned', async () => {
  const limit = new AbortController();
  const { port } = await startInstance(() => limit.abort());
  expect(await sendHttp(port, POST, limit.signal)).toBeUndefined();
});

it('connects at once, and sends only when it may start', async () => {
  const { port, received, server } = await startInstance();
  let connections = 0;
  server.on('connection', () => {
    connections += 1;
  });
  await sendHttp(port, POST, new AbortController().signal, async () => {
    await send(port, { path: '/earlier' });
    expect(connections).toBe(2);
  });
  expect(received.map(({ url }) => url)).toEqual(['/earlier', '/']);
});
