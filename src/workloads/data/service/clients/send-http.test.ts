import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { HttpRequest } from '../../../../model/app-request.ts';
import { BROKEN_ANSWERS, startInstance } from './instance.fixture.ts';
import { replyOfSteps } from './reply.ts';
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

it.each([
  ['no body', {}, {}],
  ['a text', { body: 'Zoë' }, {}],
  ['chunks', { body: 'Zoë' }, { 'transfer-encoding': 'chunked' }],
  ['a copied Trailer header', { body: 'Zoë' }, { trailer: 'Sum' }],
])('keeps the bytes of the headers of a request with %s', async (_, content, framing) => {
  const { port, received } = await startInstance();
  const name = Buffer.from('é日.pdf').toString('latin1');
  const headers = { 'content-disposition': `attachment; filename="${name}"`, 'x-name': name };
  await send(port, { ...content, headers: { ...framing, ...headers } });
  expect(received).toMatchObject([{ ...content, headers }]);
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

const REFUSAL = '{"errors":["déjà payé"]}';
const charset = (name: string) => ({ 'content-type': `application/json; charset=${name}` });
const answerWith = async (headers: object, bytes: Buffer) =>
  send(
    (await startInstance((response) => response.writeHead(200, { ...headers }).end(bytes))).port,
  );

it.each([
  ['gzip', { 'content-encoding': 'GZIP' }, gzipSync(REFUSAL)],
  ['deflate', { 'content-encoding': 'deflate' }, deflateSync(REFUSAL)],
  ['deflate without its header', { 'content-encoding': 'deflate' }, deflateRawSync(REFUSAL)],
  ['two codings', { 'content-encoding': 'gzip, br' }, brotliCompressSync(gzipSync(REFUSAL))],
  ['a coding that is no compression', { 'content-encoding': 'UTF-8' }, Buffer.from(REFUSAL)],
  ['Latin-1', charset('"ISO-8859-1"'), Buffer.from(REFUSAL, 'latin1')],
  ['UTF-16', charset('utf-16'), Buffer.from(REFUSAL, 'utf16le')],
  ['UTF-16 with a byte order mark', {}, Buffer.from(`\uFEFF${REFUSAL}`, 'utf16le').swap16()],
  ['UTF-8 under a wrong name', charset('ISO-8859-1'), Buffer.from(REFUSAL)],
  ['an unknown charset', charset('binary'), Buffer.from(REFUSAL)],
])('reads a reply in %s', async (_, headers, bytes) => {
  expect(await answerWith(headers, bytes)).toEqual({ status: 200, body: REFUSAL });
});

it('reads a page that names its charset itself', async () => {
  const page = Buffer.from('<meta charset="windows-1251">\xed\xe5\xf2', 'latin1');
  expect((await answerWith({}, page))?.body).toContain('нет');
});

it('unpacks only the start of a long reply', async () => {
  const answer = await answerWith({ 'content-encoding': 'gzip' }, gzipSync('x'.repeat(9_000_000)));
  expect(answer?.body.slice(0, 3)).toBe('xxx');
  expect(answer?.body.length).toBeLessThan(2_000_000);
});

it.each(['gzip', 'zstd'])('does not take a reply in broken %s for accepted', async (coding) => {
  const answer = await answerWith({ 'content-encoding': coding }, Buffer.from('not compressed'));
  const steps = [{ from: 0, to: 1, answer }];
  expect(replyOfSteps(steps, 'errors')).toMatchObject({
    outcome: 'unknown',
    inFull: expect.stringContaining(`compressed with ${coding}`),
  });
  expect(replyOfSteps(steps).outcome).toBe('accepted');
});

it("leaves out the headers that describe a browser's connection, and keeps the others", async () => {
  const { port, received } = await startInstance();
  const kept = { host: 'shop.test', connection: 'keep-alive', 'if-none-match': '*' };
  const copied = {
    'Accept-Encoding': 'gzip, deflate, br, zstd',
    'Content-Length': '2',
    Upgrade: 'h2c',
    Expect: '100-continue',
  };
  await send(port, { method: 'PUT', body: 'a=123', headers: { ...kept, ...copied } });
  expect(received[0]?.body).toBe('a=123');
  expect(received[0]?.headers).toEqual({
    ...kept,
    accept: '*/*',
    'user-agent': 'redlock-chaos',
    'content-type': 'application/x-www-form-urlencoded',
    'content-length': '5',
  });
});

it('asks for the whole reply, whatever a browser had in its cache', async () => {
  const { port } = await startInstance((response, { headers }) =>
    response.writeHead(headers['if-none-match'] || headers['if-modified-since'] ? 304 : 200).end(),
  );
  const headers = {
    'If-None-Match': 'W/"1"',
    'If-Modified-Since': 'Mon, 01 Jan 2024 00:00:00 GMT',
  };
  expect(await send(port, { method: 'GET', headers })).toMatchObject({ status: 200 });
});

it('sends a body in chunks, and without a length, if a header asks for that', async () => {
  const { port, received } = await startInstance();
  await send(port, { body: 'a=1', headers: { 'Transfer-Encoding': 'chunked' } });
  expect(received).toMatchObject([{ body: 'a=1', headers: { 'transfer-encoding': 'chunked' } }]);
});
