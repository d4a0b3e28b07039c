import { expect, it } from 'vitest';
import type { Query, Reply } from './protocol.ts';
import { workProtocol } from './work-protocol.ts';

const recorded = (fromClient: string, fromServer: string) => {
  const messages: (Query | Reply)[] = [];
  let forwarded = '';
  let lastId = 0;
  const emit = (bytes: Buffer, message?: Query | Reply): void => {
    forwarded += bytes;
    if (message) messages.push(message);
  };
  const context = { by: 'c1', node: '{work}', connection: 1, newId: () => ++lastId };
  const protocol = workProtocol({ ...context, toServer: emit, toClient: emit }, undefined);
  protocol.fromClient(Buffer.from(fromClient));
  protocol.fromServer(Buffer.from(fromServer));
  expect(forwarded).toBe(fromClient + fromServer);
  return messages;
};

const OK = 'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}';

it('records the route and the status of each call, and none of its values', () => {
  const read = 'GET /rates?card=4242 HTTP/1.1\r\n\r\n';
  const charge =
    'POST /orders/7/charges HTTP/1.1\r\nIdempotency-Key: order-7\r\nContent-Length: 9\r\n\r\namount=10';
  const route = 'POST /orders/{id}/charges';
  expect(recorded(read + charge, OK + OK)).toEqual([
    { id: 1, topic: 'other', text: 'GET /rates', shape: 'GET /rates' },
    { id: 2, topic: 'other', text: route, shape: route, isEffect: true },
    { request: 1, text: '200' },
    { request: 2, text: '200' },
  ]);
});

it("reads a call with chunks and with Java's offer of HTTP/2", () => {
  const charge =
    'POST /charges HTTP/1.1\r\nUpgrade: h2c\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n';
  expect(recorded(charge, OK).map(({ text }) => text)).toEqual(['POST /charges', '200']);
});
