import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { SlowReplies } from './slow-replies.ts';

it('passes a write on, holds its reply, and still answers a new connection', async () => {
  const server = createServer((socket) =>
    socket.on('data', (chunk) => socket.write(chunk, () => server.emit('replied'))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  await using replies = new SlowReplies();
  const { nodes } = await replies.inFrontOf({
    nodes: [{ name: 'redis', address }],
    sentinels: [],
    natMap: {},
  });
  const answered: string[] = [];
  const send = async (command: string): Promise<void> => {
    const client = connect(nodes[0]?.address.port ?? 0, '127.0.0.1');
    client.write(`*1\r\n$${command.length}\r\n${command}\r\n`);
    await once(client, 'data');
    answered.push(command);
    client.destroy();
  };

  replies.hold();
  const write = send('incr');
  await once(server, 'replied');
  await send('hello');
  expect(answered).toEqual(['hello']);

  replies.release();
  await write;
  expect(answered).toEqual(['hello', 'incr']);
});
