// @module-tag quick

import { expect, it } from 'vitest';
import type { Address } from '../../model/topology.ts';
import { databaseVariables, withDataServer } from '../../servers/data-server.ts';
import { newClient } from '../../servers/kinds/postgresql/client.ts';
import type { RedisServer } from '../../servers/kinds/redis/server.ts';
import { readComposeFile } from '../../servers/runtime/compose/file.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { LocalRuntime } from '../../servers/runtime/local/runtime.ts';
import { composePath } from '../../servers/runtime/package-root.ts';
import { startCluster } from '../../servers/start-cluster.ts';
import { newProject } from '../testbed/choose-mode.ts';
import { Stores } from './stores.ts';

const SCHEMA = `create schema "Shop";
  create table "Shop".items (id int generated always as identity primary key, t text, tags text[], doc jsonb, raw bytea, twice int generated always as (2 * id) stored);
  create table lines (id serial, item int references "Shop".items on delete cascade);
  create function refuse() returns trigger language plpgsql as 'begin raise $$append only$$; end';
  create trigger append_only before delete on lines for each row execute function refuse();
  insert into "Shop".items (t, tags, doc, raw) values ('a "b", \\c', '{x,NULL}', '{"k": [1]}', '\\x00ff'), (null, null, null, null);
  insert into lines (item) values (1)`;

it('restores rows, sequences and keys past foreign keys and triggers, and lets no invariant write', async ({ signal, onTestFinished }) => {
  await using runtime = await LocalRuntime.open(newProject(), { kept: false });
  const plan = withDataServer(planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] }), 'postgresql');
  await using cluster = await startCluster({ runtime, plan, signal });
  const [servers, redis] = [cluster.serversFor('c1'), cluster.node('redis-1').server as RedisServer];
  const data = servers.data as Address;
  const stores = new Stores({ servers, variables: databaseVariables('postgresql', data.host, String(data.port)) }, 'single');
  const client = await newClient(data, 'shop');
  await client.connect();
  onTestFinished(() => client.end());
  await Promise.all([client.query(SCHEMA), redis.call('SET', 'stock', '5', 'EX', '900')]);
  const [before, saved] = [await stores.fingerprint(), await stores.save()];

  await client.query(`update "Shop".items set t = 'changed'; insert into lines (item) values (2)`);
  await redis.call('MSET', 'stock', '4', 'sold', '1');
  expect(await stores.fingerprint()).not.toBe(before);
  await saved?.restore();

  expect(await stores.fingerprint()).toBe(before);
  expect(await redis.call('TTL', 'stock')).toBeGreaterThan(0);
  await expect(stores.sql?.read('insert into lines (item) values (1)')).rejects.toThrow('read-only');
});
