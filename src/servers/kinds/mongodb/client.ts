/** The test's own connections to a MongoDB, through the official driver. */

import type { BSON, MongoClient } from 'mongodb';
import { messageOf } from '../../../model/errors.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { STATEMENT_LIMIT } from '../../store.ts';

export interface Session {
  readonly client: MongoClient;
  /** The driver serializes only the values of its own copy of this library. */
  readonly bson: typeof BSON;
}

const AUTHENTICATION_FAILED = 18;
/** The driver has no code for a server that has accepted each connection, and then closed it. */
const HUNG_UP = /^connection .* closed$|ECONNRESET/;

export const hasCode = (error: unknown, code: number): boolean =>
  (error as { code?: unknown }).code === code;

/**
 * Connects to exactly this server, even if it is a member of a replica set.
 * @param database where the user's account is, unless it is in `admin`
 */
export const openSession = async (
  { host, port, username, password = '' }: Endpoint,
  database?: string,
): Promise<Session> => {
  // The package is loaded only when a run needs it.
  const { MongoClient, BSON } = await import('mongodb');
  const logIn = (authSource: string): Promise<MongoClient> =>
    MongoClient.connect(`mongodb://${host}:${port}`, {
      directConnection: true,
      serverSelectionTimeoutMS: STATEMENT_LIMIT,
      socketTimeoutMS: STATEMENT_LIMIT,
      ...(username && { auth: { username, password }, authSource }),
    });
  const client = await logIn('admin').catch((error: unknown) => {
    if (HUNG_UP.test(messageOf(error))) {
      throw new Error(
        'it hangs up, as a MongoDB that requires TLS does. Turn TLS off for the test',
      );
    }
    if (!database || !hasCode(error, AUTHENTICATION_FAILED)) throw error;
    return logIn(database);
  });
  return { client, bson: BSON };
};

/** Does not wait for the server, which may be frozen. */
export const closeSession = ({ client }: Session): void => void client.close().catch(() => {});

export const helloOf = ({ client }: Session): Promise<BSON.Document> =>
  client.db('admin').command({ hello: 1 });
