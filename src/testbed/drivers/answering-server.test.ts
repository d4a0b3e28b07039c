import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { millisToNanos } from '../../model/time.ts';
import { AnsweringServer } from './answering-server.ts';

it('asks the server at most twice a second', async () => {
  const server = createServer((socket) => void socket.on('error', () => {}).end('hello'));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  let now = 0;
  const clock = { now: () => now, wall: () => 0, date: () => new Date(0) };
  const answering = new AnsweringServer('server', { host: '127.0.0.1', port }, clock);
  const first = await answering.refusal();
  now = millisToNanos(499);
  expect(await answering.refusal()).toBe(first);
  now = millisToNanos(500);
  expect(await answering.refusal()).toMatchObject([{ node: 'server', at: now }]);
  server.close();
});
