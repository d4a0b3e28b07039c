import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { Address } from '../../../model/topology.ts';
import { KnockResponder } from './knock-responder.ts';
import { KnockedServer, OtherServer } from './server.ts';

let silent: Server;
let direct: Address;
let responder: KnockResponder;
let address: Address;
let runs: boolean;

beforeEach(async () => {
  silent = createServer((socket) =>
    socket
      .on('error', () => {})
      .on('data', (data) => String(data) === 'TAKE' && socket.write('yes')),
  );
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  direct = { host: '127.0.0.1', port: (silent.address() as AddressInfo).port };
  runs = true;
  responder = new KnockResponder(direct, async () => runs);
  address = await responder.listen();
});
afterEach(() => {
  responder[Symbol.dispose]();
  silent.close();
});

const isKnockAnswered = (limit: number): Promise<boolean> =>
  new KnockedServer('link', address).answers(limit);

it('a silent server is up while it accepts connections', { tags: ['full'] }, async () => {
  const server = new OtherServer('server', direct);
  await server.answered(30_000);
  silent.close();
  expect([server.isSilent, await server.answers()]).toEqual([true, false]);
});

it('answers a knock, and passes a query on', async () => {
  expect(await isKnockAnswered(30_000)).toBe(true);
  const client = connect(address);
  client.write('TAKE');
  expect(String(await once(client, 'data'))).toBe('yes');
  client.destroy();
});

it('answers no knock for a server that is stopped, or gone', async () => {
  runs = false;
  expect(await isKnockAnswered(200)).toBe(false);
  runs = true;
  silent.close();
  expect(await isKnockAnswered(30_000)).toBe(false);
});
