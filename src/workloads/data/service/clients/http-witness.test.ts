import { once } from 'node:events';
import { Agent, type IncomingMessage, type RequestOptions, request } from 'node:http';
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { openWitness, type TakeTurn } from './http-witness.ts';
import { BROKEN_ANSWERS, listening, startInstance } from './instance.fixture.ts';
import { Turns } from './turns.ts';

/** Opens a witness, with a client that keeps one connection to it alive. */
const witnessOf = async (port: number, takeTurn?: TakeTurn) => {
  let time = 0;
  const now = (): number => {
    time += 1;
    return time;
  };
  const witness = await openWitness({ port, now, takeTurn });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => {
    agent.destroy();
    witness[Symbol.dispose]();
  });
  const send = async (options: RequestOptions = {}, ...chunks: string[]) => {
    const outgoing = request({
      host: '127.0.0.1',
      port: witness.port,
      method: 'POST',
      agent,
      ...options,
    });
    for (const chunk of chunks) outgoing.write(chunk);
    const [response] = (await once(outgoing.end(), 'response')) as [IncomingMessage];
    const { statusCode: status, headers } = response;
    return { status, headers, body: await text(response), isReused: outgoing.reusedSocket };
  };
  const answers = async () => (await witness.steps()).map(({ answer }) => answer);
  return { witness, send, answers };
};

it('sees each request of a connection that is kept alive, also those without a body', async () => {
  const { port } = await startInstance((response, { url = '' }) =>
    response.writeHead(Number(url.slice(1)), { 'content-length': 2 }).end('no'),
  );
  const { witness, send } = await witnessOf(port);
  expect([
    await send({ method: 'HEAD', path: '/200' }),
    await send({ path: '/204' }),
    await send({ path: '/409' }),
  ]).toMatchObject([
    { status: 200, body: '' },
    { status: 204, body: '', isReused: true },
    { status: 409, body: 'no', isReused: true },
  ]);
  expect(await witness.steps()).toEqual([
    { from: 1, to: 2, answer: { status: 200, body: '' } },
    { from: 3, to: 4, answer: { status: 204, body: '' } },
    { from: 5, to: 6, answer: { status: 409, body: 'no' } },
  ]);
});

it('passes chunked bodies and several cookies on', async () => {
  const { port } = await startInstance((response, { body }) =>
    response.setHeader('set-cookie', ['a=1', 'b=2']).write(body, () => response.end('!')),
  );
  const { send, answers } = await witnessOf(port);
  expect(await send({}, 'one ', 'two')).toMatchObject({
    body: 'one two!',
    headers: { 'set-cookie': ['a=1', 'b=2'] },
  });
  expect(await answers()).toEqual([{ status: 200, body: 'one two!', cookies: ['a', 'b'] }]);
});

it.each([
  ...['POST', 'PUT', 'PATCH', 'DELETE', 'GET', 'PURGE'].map((method) => [
    `${method} without a body`,
    `${method} /pay HTTP/1.1\r\nHost: shop\r\n\r\n`,
  ]),
  ['an empty body', 'POST / HTTP/1.1\r\nHost: shop\r\ncontent-length: 0\r\n\r\n'],
  ['a GET with a body', 'GET / HTTP/1.1\r\nHost: shop\r\nContent-Length: 2\r\n\r\n\xff\0'],
  ['HTTP/1.0', 'POST / HTTP/1.0\r\nContent-Length: 1\r\n\r\nx'],
  ['Expect', 'PUT / HTTP/1.1\r\nHost: shop\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\nx'],
  [
    'chunks and a trailer',
    'DELETE / HTTP/1.1\r\nHost: shop\r\nTransfer-Encoding: chunked\r\n\r\nb\r\nhello world\r\n0\r\nSum: 1\r\n\r\n',
  ],
  [
    'long and repeated headers',
    `POST / HTTP/1.1\r\nA: 1\r\nB: ${'x'.repeat(20_000)}\r\na: 2\r\n\r\n`,
  ],
  ["a method of the application's own", 'RESERVE / HTTP/1.1\r\nHost: shop\r\n\r\n'],
])('passes on the very bytes of a request with %s', async (_, bytes) => {
  let arrived = '';
  const instance = createServer((socket) =>
    socket.setEncoding('latin1').on('data', (chunk) => {
      arrived += chunk;
      if (arrived.length >= bytes.length)
        socket.end('HTTP/1.1 201 OK\r\nConnection: close\r\n\r\n');
    }),
  );
  const { witness } = await witnessOf(await listening(instance));
  const client = connect(witness.port, '127.0.0.1');
  client.write(bytes, 'latin1');
  expect(await text(client)).toContain('HTTP/1.1 201');
  expect(arrived).toBe(bytes);
});

it('reads a reply that is compressed unasked, and passes it on as it is', async () => {
  const { port } = await startInstance((response) =>
    response.setHeader('content-encoding', 'gzip').end(gzipSync('sold out')),
  );
  const { witness, answers } = await witnessOf(port);
  expect(await (await fetch(`http://127.0.0.1:${witness.port}`)).text()).toBe('sold out');
  expect(await answers()).toEqual([{ status: 200, body: 'sold out' }]);
});

it('shows the instance its own port, as a CSRF check needs, and asks for no compression', async () => {
  const { port, received } = await startInstance();
  const { witness, send } = await witnessOf(port);
  const origin = `http://127.0.0.1:${witness.port}`;
  await send({
    headers: { origin, referer: `${origin}/cart`, 'accept-encoding': 'gzip', cookie: 'a=1' },
  });
  expect(received[0]?.headers).toMatchObject({
    host: `127.0.0.1:${port}`,
    origin: `http://127.0.0.1:${port}`,
    referer: `http://127.0.0.1:${port}/cart`,
    cookie: 'a=1',
  });
  expect(received[0]?.headers).not.toHaveProperty('accept-encoding');
});

it.each(BROKEN_ANSWERS)(
  'has no answer, and fails its client, if the instance %s',
  async (_, respond) => {
    const { send, answers } = await witnessOf((await startInstance(respond)).port);
    await expect(send()).rejects.toMatchObject({ code: 'ECONNRESET' });
    expect(await answers()).toEqual([undefined]);
  },
);

it('hangs up on the instance if the command gives up', async () => {
  const limit = new AbortController();
  let closed: Promise<unknown> | undefined;
  const { port } = await startInstance((response) => {
    closed = once(response, 'close');
    limit.abort();
  });
  const { send, answers } = await witnessOf(port);
  await expect(send({ signal: limit.signal })).rejects.toThrow();
  expect(await answers()).toEqual([undefined]);
  await closed;
});

it.each([
  ['TLS', '\x16\x03\x01\x02'],
  ['HTTP/2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
  ['a WebSocket', 'GET / HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n'],
  ['a protocol of lines', 'BUY 7\n'],
])('passes %s unread in both directions', async (_, bytes) => {
  const echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket));
  const { witness, answers } = await witnessOf(await listening(echo));
  expect(await text(connect(witness.port, '127.0.0.1').end(bytes))).toBe(bytes);
  expect(await answers()).toEqual([]);
});

it('holds a request back until the turn before it has been answered', async () => {
  const { port, received } = await startInstance();
  const turns = new Turns([1, 0]);
  let onWaiting = (): void => {};
  const isWaiting = new Promise<void>((resolve) => {
    onWaiting = resolve;
  });
  const early = await witnessOf(port, () => {
    onWaiting();
    return turns.take(0);
  });
  const late = await witnessOf(port, () => turns.take(1));
  await Promise.all([
    early.send({ path: '/early' }),
    isWaiting.then(() => late.send({ path: '/late' })),
  ]);
  expect(received.map(({ url }) => url)).toEqual(['/late', '/early']);
});
