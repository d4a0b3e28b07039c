import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { WorkAddresses } from './work-addresses.ts';

it.each([
  ['GET /order 7 HTTP/1.1\r\n\r\n', true],
  ['GET /müller HTTP/1.1\r\n\r\n', true],
  ['\x16\x03\x01', false],
])('tells an unencoded key from another protocol: %j', async (bytes, hasUnencodedKey) => {
  using addresses = new WorkAddresses();
  await addresses.open(['c1']);
  const { port, hostname } = new URL(addresses.variablesOf('c1')['WORK_URL'] ?? '');
  await once(connect(Number(port), hostname).end(bytes).resume(), 'close');
  expect(addresses).toMatchObject({ hasUnencodedKey, hasForeignClient: !hasUnencodedKey });
});
