import { expect, it } from 'vitest';
import { readExternalServers } from './external-server.ts';

it.each([
  ['redis://127.0.0.1', { host: '127.0.0.1', port: 6379 }],
  [
    'redis://:p%40ss%2Cword@staging:6380/3',
    { host: 'staging', port: 6380, password: 'p@ss,word', db: 3 },
  ],
  ['redis://me:pass@[::1]:7000/', { host: '::1', port: 7000, username: 'me', password: 'pass' }],
  [
    'rediss://staging.example',
    { host: 'staging.example', port: 6379, tls: { servername: 'staging.example' } },
  ],
])('reads %s', (address, endpoint) => {
  expect(readExternalServers([address])).toMatchObject([{ endpoint }]);
  expect(readExternalServers([address])[0]?.endpoint).toEqual(endpoint);
});

it.each([
  ['staging:6379', /not the address of a Redis/],
  ['redis://', /not the address of a Redis/],
  ['http://:s3cret@staging', /not the address of a Redis/],
  ['redis://:s3cret@staging:port', /not a valid URL/],
  ['redis://:s3cret%@staging', /a % in user or password/],
  ['redis://:s3cret@staging/db', /number of a database/],
  ['redis://:s3cret@staging/0?tls=yes', /a query or fragment/],
  ['rediss://:s3cret@10.0.0.7', /TLS needs a name/],
  ['redis+sentinel://:s3cret@staging:26379', /Sentinel is not supported/],
])('refuses %s, and does not repeat it', (address, why) => {
  const read = (): unknown => readExternalServers(['redis://127.0.0.1', address]);
  expect(read).toThrow(why);
  expect(read).toThrow(/^--own-redis, address 2: (?!.*(s3cret|staging))/);
});

it('accepts at most five servers', () => {
  const five = Array.from({ length: 5 }, (_, index) => `redis://10.0.0.${index}`);
  expect(readExternalServers(five)).toHaveLength(5);
  expect(() => readExternalServers([...five, 'redis://10.0.0.5'])).toThrow(
    /names 6 servers, and a run has 5 at most/,
  );
});
