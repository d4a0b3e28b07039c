import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { toBase64 } from '../../../model/base64.ts';
import { EtcdServer } from './server.ts';

it('counts the queue of a lock once, also where `keys_only` leaves out leases (etcd 3.7)', async () => {
  const entries = [
    { key: toBase64('orders/31dda2a488b33a04'), lease: String(0x31dda2a488b33a04n) },
    { key: toBase64('orders/31dda2a488b33a09'), lease: String(0x31dda2a488b33a09n) },
    { key: toBase64('other') },
  ];
  const http = createServer(async (request, response) => {
    const { keys_only = false } = (await json(request)) as { keys_only?: boolean };
    response.end(
      JSON.stringify({ kvs: keys_only ? entries.map(({ key }) => ({ key })) : entries }),
    );
  }).listen(0, '127.0.0.1');
  await once(http, 'listening');
  await using server = new EtcdServer('etcd-1', {
    host: '127.0.0.1',
    port: (http.address() as AddressInfo).port,
  });
  try {
    expect(await server.keys()).toEqual(['orders', 'other']);
  } finally {
    http.close();
  }
});
