import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { ConsulServer } from './server.ts';

it.each(['my lock', 'aufträge/1', 'a?b', 'a#b', 'service/web:1/leader'])(
  'asks for the key %s',
  async (key) => {
    const http = createServer(({ url = '' }, response) => {
      const { pathname } = new URL(url, 'http://consul');
      const isKey = decodeURIComponent(pathname) === `/v1/kv/${key}`;
      const keys = isKey ? [{ Key: key, Session: 's1' }] : [];
      response.end(JSON.stringify(pathname.startsWith('/v1/kv/') ? keys : [{ TTL: '10s' }]));
    }).listen(0, '127.0.0.1');
    await once(http, 'listening');
    await using server = new ConsulServer('consul-1', {
      host: '127.0.0.1',
      port: (http.address() as AddressInfo).port,
    });
    try {
      expect(await server.observe(key)).toEqual({ value: 's1' });
    } finally {
      http.close();
    }
  },
);
