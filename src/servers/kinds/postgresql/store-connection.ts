/** Opens the connections through which a store reaches its PostgreSQL database. */

import type { Client } from 'pg';
import type { Endpoint } from '../../../model/topology.ts';
import { KeptConnection } from '../../kept-connection.ts';
import { STATEMENT_LIMIT } from '../../store.ts';
import { newClient } from './client.ts';

export interface StoreTarget {
  readonly endpoint: Endpoint;
  readonly database: string;
  /** Whether the address leads to a standby once that has been promoted. */
  readonly hasStandby: boolean;
}

const connect = async ({ endpoint, database }: StoreTarget): Promise<Client> => {
  const client = await newClient(endpoint, 'redlock-chaos', {
    database,
    connectionTimeoutMillis: STATEMENT_LIMIT,
  });
  await client.connect();
  return client;
};

export const withNewClient = async <T>(
  target: StoreTarget,
  work: (client: Client) => Promise<T>,
): Promise<T> => {
  const client = await connect(target);
  try {
    return await work(client);
  } finally {
    await client.end();
  }
};

const serverOf = async (client: Client): Promise<unknown> =>
  (await client.query('select pg_postmaster_start_time()::text as start')).rows[0]?.start;

export const keptClient = (target: StoreTarget): KeptConnection<Client> =>
  new KeptConnection({
    open: () => connect(target),
    async check(client) {
      const server = await serverOf(client);
      // The old primary goes on answering, so only a new connection shows a promotion.
      if (target.hasStandby && server !== (await withNewClient(target, serverOf))) {
        throw new Error('another server is the primary');
      }
    },
    close: (client) => client.connection.stream.destroy(),
  });
