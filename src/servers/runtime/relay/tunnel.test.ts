import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { Tunnel } from './tunnel.ts';

const listen = async (onClient: (socket: Socket) => void): Promise<number> => {
  const server = createServer({ allowHalfOpen: true }, onClient).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
};

const dial = (port: number): Socket => connect({ host: '127.0.0.1', port, allowHalfOpen: true });

/** Returns a port that leads through a tunnel to `target`. Its frames arrive in small pieces. */
const tunnelTo = (target: number): Promise<number> => {
  const inPieces = (to: () => Tunnel<number, number>) => (frame: Buffer) => {
    to().receive(frame.subarray(0, 4));
    to().receive(frame.subarray(4, 11));
    to().receive(frame.subarray(11));
  };
  const near: Tunnel<number, number> = new Tunnel(
    inPieces(() => far),
    () => {},
  );
  const far: Tunnel<number, number> = new Tunnel(
    inPieces(() => near),
    (connection) => far.join(connection, dial(target)),
  );
  let connections = 0;
  return listen((socket) => {
    connections += 1;
    near.tell(connections);
    near.join(connections, socket);
  });
};

it('keeps connections apart, and answers a client that has stopped writing', async () => {
  const port = await tunnelTo(await listen((socket) => socket.pipe(socket)));
  const messages = [randomBytes(300_000), randomBytes(1), randomBytes(70_000)];
  const echoes = await Promise.all(messages.map((bytes) => buffer(dial(port).end(bytes))));
  expect(echoes.map((echo, index) => echo.equals(messages[index] as Buffer))).toEqual([
    true,
    true,
    true,
  ]);
});

it('passes on the greeting of a server that speaks first', async () => {
  const port = await tunnelTo(await listen((socket) => socket.end('hello')));
  expect(String(await buffer(dial(port)))).toBe('hello');
});

it('passes on a reset, by which the test breaks a connection', async () => {
  const server = await listen((socket) => socket.once('data', () => socket.resetAndDestroy()));
  const client = dial(await tunnelTo(server)).resume();
  client.write('COMMIT');
  const [error] = await once(client, 'error');
  expect(error.code).toBe('ECONNRESET');
});
