/** Connects a test to a MongoDB, as an application would. */

import { type Document, MongoClient } from 'mongodb';
import type { Address } from '../../../model/topology.ts';

/** A command that starts a server without a replica set, for `--data` or `--server`. */
export const STANDALONE = 'mongod --bind_ip {host} --port {port} --dbpath {folder} --nounixsocket';

/** @param options the query of the URL. Without `directConnection`, a driver looks for members. */
export const connectToMongo = async ({ host, port }: Address, options = '') => {
  const client = await MongoClient.connect(`mongodb://${host}:${port}/app?${options}`);
  const items = client.db().collection<Document & { _id?: string | number }>('items');
  return { client, items, [Symbol.asyncDispose]: () => client.close() };
};
