import { once } from 'node:events';
import { connect, createServer, Server, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { buffer, text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FRAMED_BODIES } from '../../../../servers/http-passing.fixture.ts';
import { framedBodyOf, headOf, type RequestHead } from '../../../../servers/http-passing.ts';
import { HttpForwarder } from './http-forwarder.ts';
import { listening, startInstance } from './instance.fixture.ts';
import { sendRaw } from './raw-request.ts';
import type { HttpAnswer } from './reply.ts';

const GET = 'GET / HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n';
const HAS_IPV6 = Object.values(networkInterfaces())
  .flat()
  .some((network) => network?.address === '::1');

const forwarderTo = async (instancePort: number, port?: number) => {
  const heads: RequestHead[] = [];
  const answers: Promise<HttpAnswer | undefined>[] = [];
  const forwarder: HttpForwarder = await HttpForwarder.open({
    instancePort,
    port,
    onRequest: (incoming, response) => {
      const head = headOf(incoming);
      heads.push(head);
      answers.push(forwarder.forward({ head, body: framedBodyOf(incoming), response }));
    },
  });
  onTestFinished(() => forwarder[Symbol.dispose]());
  const send = (bytes: string, host = '127.0.0.1'): Socket => {
    const client = connect(forwarder.port, host);
    client.write(bytes, 'latin1');
    return client;
  };
  return { forwarder, send, heads, answers };
};

/** An instance that sends these bytes, one reply on each connection. */
const replying = (...replies: string[]): Promise<number> =>
  listening(
    createServer((socket) =>
      socket.once('data', () => socket.end(replies.shift() ?? '', 'latin1')),
    ),
  );

describe.each(FRAMED_BODIES)('an upgrade with $name', ({ field, framed, content }) => {
  const headFor = (protocol: string, more = ''): string =>
    `POST / HTTP/1.1\r\nHost: shop\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n${more}${field}\r\n\r\n`;

  it('is an ordinary request if it offers HTTP/2, on a connection that stays usable', async () => {
    const { port, received } = await startInstance((response) => response.writeHead(204).end());
    const { send, heads } = await forwarderTo(port);
    const client = send(headFor('h2c', 'HTTP2-Settings: AA\r\n') + framed);
    await once(client, 'data');
    client.write(headFor('h2c', 'Expect: 100-continue\r\n'));
    expect(String(await once(client, 'data'))).toContain('100 Continue');
    client.write(framed);
    await once(client, 'data');
    expect(received.map(({ body }) => body)).toEqual([content, content]);
    const names = heads.flatMap(({ fields }) => fields.map(([name]) => name));
    expect(names.join()).not.toMatch(/Upgrade|HTTP2/);
  });

  it.each(['with', 'after'])('passes unread if the body comes %s the head', async (timing) => {
    const echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket));
    const { send } = await forwarderTo(await listening(echo));
    const head = headFor('tcp');
    const tail = `${framed}input`;
    const client = send(timing === 'with' ? head + tail : head);
    await once(client, 'readable');
    expect(await text(client.end(timing === 'with' ? '' : tail))).toBe(head + tail);
  });
});

describe.each([
  ['UTF-8', Buffer.from('é日à').toString('latin1')],
  ['Latin-1', 'é'],
])('a file name in raw %s', (_, name) => {
  const value = `attachment; filename="${name}.pdf"`;
  const line = `Content-Disposition: ${value}\r\n`;

  it.each([
    ['after its length', `Content-Length: 2\r\n${line}\r\nok`],
    ['before its length', `${line}Content-Length: 2\r\n\r\nok`],
    ['with chunks', `Transfer-Encoding: chunked\r\n${line}\r\n2\r\nok\r\n0\r\n\r\n`],
    ['without a length', `${line}\r\nok`],
    ['without a body', `Content-Length: 0\r\n${line}\r\n`],
  ])('keeps its bytes in a reply, %s', async (_, rest) => {
    const { send } = await forwarderTo(await replying(`HTTP/1.1 200 ${name}\r\n${rest}`));
    const reply = (await buffer(send(GET))).toString('latin1');
    expect(reply).toContain(`HTTP/1.1 200 ${name}\r\n`);
    expect(reply).toContain(line);
  });

  it('keeps its bytes in a request, and in its replay', async () => {
    const { port, received } = await startInstance();
    const { send, heads } = await forwarderTo(port);
    await once(send(`PUT / HTTP/1.1\r\nHost: shop\r\nContent-Length: 2\r\n${line}\r\nok`), 'data');
    for (const head of heads) {
      await sendRaw(port, { head, body: Buffer.from('ok') }, new AbortController().signal);
    }
    expect(received.map(({ headers }) => headers['content-disposition'])).toEqual([value, value]);
  });
});

it.each([
  ['a status below 100', '099 Odd\r\nContent-Length: 9\r\n\r\nok'],
  ['a control character in its status', '200 O\x01K\r\n\r\n'],
  ['a control character in a header', '200 OK\r\nA: \x01\r\n\r\n'],
  ['a trailer but no chunks', '200 OK\r\nTrailer: Sum\r\nContent-Length: 2\r\n\r\nok'],
  ['a broken chunk', '200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n'],
  ['an upgrade that nobody asked for', '101 Go\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n'],
])('fails only the exchange whose reply has %s', async (_, reply) => {
  const port = await replying(`HTTP/1.1 ${reply}`, 'HTTP/1.1 200 OK\r\n\r\nok');
  const { send, answers } = await forwarderTo(port);
  await text(send(GET));
  await text(send(GET));
  expect(await Promise.all(answers)).toEqual([undefined, { status: 200, body: 'ok' }]);
});

it.each([
  ['a control character', 'A: \x01\r\n\r\n'],
  ['a broken chunk', 'Transfer-Encoding: chunked\r\n\r\nzz\r\n'],
  ['half a body', 'Content-Length: 9\r\n\r\nhalf'],
  ['half an upgrade', 'Connection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 9\r\n\r\nhalf'],
])('fails only the exchange whose request has %s', async (_, rest) => {
  const instance = createServer((socket) =>
    socket.on('data', (bytes) => String(bytes) === GET && socket.end('HTTP/1.1 200 OK\r\n\r\n')),
  );
  const { send, answers } = await forwarderTo(await listening(instance));
  await text(send(`POST / HTTP/1.1\r\n${rest}`).end());
  await text(send(GET));
  expect((await Promise.all(answers)).filter(Boolean)).toEqual([{ status: 200, body: '' }]);
});

describe('its port', () => {
  /** Lets the next attempt to listen on ::1 fail. */
  const failOnIpv6 = (code: string): void => {
    const { listen } = Server.prototype;
    const spy = vi.spyOn(Server.prototype, 'listen');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementation(function (this: Server, ...words) {
      if (!words.includes('::1')) return listen.apply(this, words);
      spy.mockRestore();
      process.nextTick(() => this.emit('error', Object.assign(new Error(code), { code })));
      return this;
    });
  };

  it.runIf(HAS_IPV6)('is open at both loopback addresses, and free again afterwards', async () => {
    const { port } = await startInstance();
    const { forwarder } = await forwarderTo(port);
    forwarder[Symbol.dispose]();
    const { send } = await forwarderTo(port, forwarder.port);
    for (const host of ['127.0.0.1', '::1']) expect(await text(send(GET, host))).toMatch(/ok$/);
  });

  it.runIf(HAS_IPV6)('is another one if the first is taken at ::1', async () => {
    failOnIpv6('EADDRINUSE');
    const { send } = await forwarderTo((await startInstance()).port);
    expect(await text(send(GET, '::1'))).toMatch(/ok$/);
  });

  it.each(['EADDRNOTAVAIL', 'EAFNOSUPPORT'])('opens without IPv6 (%s)', async (code) => {
    failOnIpv6(code);
    const { send } = await forwarderTo((await startInstance()).port);
    expect(await text(send(GET))).toMatch(/ok$/);
  });

  it.for([
    ['127.0.0.1', '127.0.0.1'],
    ['0.0.0.0', '127.0.0.1'],
    ['::1', '::1'],
    ['::', '127.0.0.1'],
  ] as const)('is refused if a server has it at %s', async ([host, answersAt], { skip }) => {
    skip(host.includes(':') && !HAS_IPV6);
    const port = await listening(createServer(), host);
    await expect(forwarderTo(port, port)).rejects.toThrow(
      `another server answers at ${answersAt.replace('::1', '[::1]')}:${port}`,
    );
  });
});
