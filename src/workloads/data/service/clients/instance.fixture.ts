/**
 * Servers on loopback that stand for an instance of the user's service, and end with their test.
 */

import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Server, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

/** @returns its port */
export const listening = async (server: Server, host = '127.0.0.1'): Promise<number> => {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(0, host), 'listening');
  return (server.address() as AddressInfo).port;
};

type Received = Pick<IncomingMessage, 'method' | 'url' | 'headers'> & {
  readonly body: string;
  readonly bytes: Buffer;
};
export type Respond = (response: ServerResponse, request: Received) => unknown;

export const startInstance = async (respond: Respond = (response) => response.end('ok')) => {
  const received: Received[] = [];
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    const bytes = await buffer(request);
    const whole = { method, url, headers, bytes, body: bytes.toString() };
    received.push(whole);
    respond(response, whole);
  });
  return { port: await listening(server), received, server };
};

export const BROKEN_ANSWERS: [string, Respond][] = [
  ['hangs up before its answer', (response) => response.destroy()],
  ['hangs up within a chunked body', (response) => response.write('par', () => response.destroy())],
  [
    'hangs up within a body of known length',
    (response) =>
      response.writeHead(200, { 'content-length': 9 }).write('par', () => response.destroy()),
  ],
  ['answers in another protocol', (response) => response.socket?.end('-ERR unknown command\r\n')],
  [
    'switches the protocol unasked',
    (response) => response.writeHead(101, { connection: 'upgrade', upgrade: 'tcp' }).end(),
  ],
];
