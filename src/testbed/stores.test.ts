import { expect, it } from 'vitest';
import { Stores } from './stores.ts';

const servers = {
  sentinels: [],
  natMap: {},
  nodes: [{ name: 'db', address: { host: '127.0.0.1', port: 4711 } }],
};
const databaseIn = (url: string) => new Stores({ variables: { ANY: url }, servers }, 'other').sql;

it.each([
  'postgres://shop:p%40ss@127.0.0.1:4711/shop',
  'mysql+pymysql://app@localhost:4711/app',
  'jdbc:postgresql://127.0.0.1:4711/shop?user=a',
])('finds the database of %s', (url) => expect(databaseIn(url)).toBeDefined());

it.each([
  'postgres://shop@127.0.0.1:5432/shop',
  'postgres://shop@db.example:4711/shop',
  'postgres://[',
])('leaves %s alone, which is not of the test', (url) => {
  expect(databaseIn(url)).toBeUndefined();
});

it('watches no keys of a Redis that is not of the test', async () => {
  const stores = new Stores({ variables: { ANY: 'redis://cache.invalid:4711' }, servers }, 'other');
  expect(stores.redisServers).toEqual([]);
  expect(stores.unreadableServers).toEqual(['db']);
  expect(await (await stores.watchKeys())()).toEqual([]);
});
