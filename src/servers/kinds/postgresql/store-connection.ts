/** Opens the connections through which a store reaches its PostgreSQL database. */

import type { Socket } from 'node:net';
import type { Client } from 'pg';
import type { Endpoint } from '../../../model/topology.ts';
import { addressMoves } from '../../address-record.ts';
import { KeptConnection } from '../../kept-connection.ts';
import { closeWhenSilent, STATEMENT_LIMIT } from '../../store.ts';
import { newClient } from './client.ts';
import { MOMENT, type Moment } from './moment.ts';
import { Session } from './session.ts';

export interface StoreTarget {
  readonly endpoint: Endpoint;
  /** Undefined if nothing says which database the application uses. */
  readonly database: string | undefined;
  /** Whether the address leads to a standby once that has been promoted. */
  readonly hasStandby: boolean;
}

/** The database that every server has. An application uses it only if there is no other. */
export const MAINTENANCE = 'postgres';
/** Finds the database with the most connections, and among equals that with the most commits. */
const BUSIEST_DATABASE = `select datname from pg_stat_database join pg_database using (datname)
  where not datistemplate order by datname = '${MAINTENANCE}', numbackends desc, xact_commit desc limit 1`;

/** Each target's choice is kept, since a store must stay with one database. */
const chosenDatabases = new WeakMap<StoreTarget, string>();

export const databaseOf = async (target: StoreTarget): Promise<string> => {
  const database =
    target.database ??
    chosenDatabases.get(target) ??
    (await withNewClient(
      { ...target, database: MAINTENANCE },
      async (client): Promise<string> => (await client.query(BUSIEST_DATABASE)).rows[0].datname,
    ));
  chosenDatabases.set(target, database);
  return database;
};

export const socketOf = ({ connection }: Client): Socket => connection.stream as Socket;

const connect = async (target: StoreTarget): Promise<Client> => {
  const client = await newClient(target.endpoint, 'redlock-chaos', {
    database: await databaseOf(target),
    connectionTimeoutMillis: STATEMENT_LIMIT,
  });
  await client.connect();
  closeWhenSilent(socketOf(client));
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

const momentOf = async (client: Client): Promise<Moment> => (await client.query(MOMENT)).rows[0];

/**
 * The old primary goes on answering. So a promotion shows only in that a new connection reaches a
 * server with another start time. That costs the server a process, so the answer is kept until an
 * address moves.
 */
const primaryCheckOf = (target: StoreTarget) => {
  let known: { readonly life: string; readonly moves: number } | undefined;
  return async ({ life }: Moment): Promise<boolean> => {
    const moves = addressMoves();
    if (known?.life !== life || known.moves !== moves) {
      known = { life: (await withNewClient(target, momentOf)).life, moves };
    }
    return known.life === life;
  };
};

/** Its check gives the server's moment, which is all that a read of unchanged data needs. */
export const keptSession = (
  target: StoreTarget,
  isOfPrimary: (moment: Moment) => Promise<boolean> | boolean = primaryCheckOf(target),
): KeptConnection<Session, Moment> =>
  new KeptConnection({
    open: async () => new Session(await connect(target)),
    async check({ client }) {
      const moment = await momentOf(client);
      if (target.hasStandby && !(await isOfPrimary(moment))) {
        throw new Error('another server is the primary');
      }
      return moment;
    },
    close: ({ client }) => client.connection.stream.destroy(),
  });
