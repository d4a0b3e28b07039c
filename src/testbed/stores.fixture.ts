/** Starts a Redis and a database for the tests of the stores, and connects clients to them. */

import type { Database } from '../model/data.ts';
import { openTogether } from '../model/open-together.ts';
import type { Address } from '../model/topology.ts';
import { databaseVariables, withDataServer } from '../servers/data-server.ts';
import { connectToMysql } from '../servers/kinds/mysql/client.fixture.ts';
import { newClient } from '../servers/kinds/postgresql/client.ts';
import type { RedisServer } from '../servers/kinds/redis/server.ts';
import { readComposeFile } from '../servers/runtime/compose/file.ts';
import { planCluster } from '../servers/runtime/compose/plan-cluster.ts';
import { LocalRuntime } from '../servers/runtime/local/runtime.ts';
import { composePath } from '../servers/runtime/package-root.ts';
import type { NodePlan } from '../servers/runtime/plan.ts';
import { startCluster } from '../servers/start-cluster.ts';
import { newProject } from './choose-mode.ts';
import { Stores } from './stores.ts';

export type SqlDatabase = Exclude<Database, 'mongodb'>;

/** A session of the application. It runs statements, and returns the rows of a single query. */
export type Query = (sql: string) => Promise<unknown[][]>;

export const connectTo = async (
  database: SqlDatabase,
  { host, port }: Address,
): Promise<AsyncDisposable & { query: Query }> => {
  if (database === 'postgresql') {
    const client = await newClient({ host, port }, 'shop');
    await client.connect();
    return {
      query: async (text) => (await client.query({ text, rowMode: 'array' })).rows,
      [Symbol.asyncDispose]: () => client.end(),
    };
  }
  return connectToMysql({ host, port });
};

/** `serverOptions` are added to the command of the database. */
export const startServersAndStores = (
  database: Database,
  signal: AbortSignal,
  serverOptions: readonly string[] = [],
) =>
  openTogether(async (open, close) => {
    const runtime = open(await LocalRuntime.open(newProject(), { kept: false }));
    const plan = withDataServer(
      planCluster(readComposeFile(composePath()), { topologies: ['single'], apart: [] }),
      database,
    );
    const node = plan.dataNode as NodePlan;
    const command = [...node.service.command, ...serverOptions];
    const dataNode = { ...node, service: { ...node.service, command } };
    const cluster = open(await startCluster({ runtime, plan: { ...plan, dataNode }, signal }));
    const servers = cluster.serversFor('c1');
    const redis = cluster.node('redis-1').server as RedisServer;
    const data = servers.data as Address;
    const variables = databaseVariables(database, data.host, String(data.port));
    const stores = open(new Stores({ servers, variables }, 'single'));
    const freeze = () => runtime.pause(node.name);
    return { stores, servers, data, redis, freeze, [Symbol.asyncDispose]: close };
  });

/** Also connects a session of the application to the SQL database. */
export const startStores = (
  database: SqlDatabase,
  signal: AbortSignal,
  serverOptions: readonly string[] = [],
) =>
  openTogether(async (open, close) => {
    const bed = open(await startServersAndStores(database, signal, serverOptions));
    const connect = async (): Promise<Query> => open(await connectTo(database, bed.data)).query;
    return { ...bed, connect, query: await connect(), [Symbol.asyncDispose]: close };
  });
