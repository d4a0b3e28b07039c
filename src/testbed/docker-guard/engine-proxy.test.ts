/** What the proxy does with the bytes of an exchange. A small server stands in for the engine. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { FRAMED_BODIES } from '../../servers/http-passing.fixture.ts';
import { EngineProxy } from './engine-proxy.ts';

const UPGRADE = 'HTTP/1.1\r\nhost: docker\r\nconnection: Upgrade\r\nupgrade: tcp\r\n';
const echo = (socket: Socket): Socket => socket.pipe(socket);

const clientOf = async (serve: (socket: Socket) => void): Promise<Socket> => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-engine-'));
  const path = join(folder, 'engine');
  const engine = createServer({ allowHalfOpen: true }, serve);
  const proxy = new EngineProxy({
    endpoint: () => ({ kind: 'socket', name: path, path }),
    services: undefined,
    mayStartContainers: true,
    onRefusal: () => {},
  });
  onTestFinished(() => {
    proxy[Symbol.dispose]();
    engine.close();
    rmSync(folder, { recursive: true });
  });
  await once(engine.listen(path), 'listening');
  await once(proxy.server.listen(join(folder, 'proxy')), 'listening');
  return connect(join(folder, 'proxy'));
};

describe.each(FRAMED_BODIES)('the start of an exec with $name', ({ field, framed }) => {
  const head = `POST /v1.52/exec/abc/start ${UPGRADE}${field.toLowerCase()}\r\n\r\n`;
  const tail = `${framed}input`;

  it('reaches the engine with its body and its input', async () => {
    const client = await clientOf(echo);
    expect(await text(client.end(head + tail))).toBe(head + tail);
  });

  it('does so too if they come later', async () => {
    const client = await clientOf(echo);
    client.write(head);
    await once(client, 'readable');
    expect(await text(client.end(tail))).toBe(head + tail);
  });
});

it('passes on no upgrade whose body the rules would have to check', async () => {
  const client = await clientOf(echo);
  client.end(`POST /containers/create ${UPGRADE}content-length: 2\r\n\r\n{}`);
  expect(await text(client)).toMatch(/^HTTP\/1.1 502 .*without the header Upgrade/s);
});

it('keeps the bytes of a raw file name', async () => {
  const line = 'content-disposition: attachment; filename="é日.tar"\r\n';
  const client = await clientOf((socket) =>
    socket.once('data', () => socket.end(`HTTP/1.1 200 OK\r\ncontent-length: 2\r\n${line}\r\nok`)),
  );
  client.write('GET /info HTTP/1.1\r\nhost: docker\r\nconnection: close\r\n\r\n');
  expect(await text(client)).toContain(line);
});
