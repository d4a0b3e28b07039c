import type { DatabaseProduct } from '../../product.ts';
import { postgresVariables } from './clients.ts';
import { PostgresConnection } from './connection.ts';
import { postgresStore } from './store.ts';

export const postgresProduct: DatabaseProduct = {
  openStore: (endpoint, database, hasStandby = false) =>
    postgresStore({ endpoint, database, hasStandby }),
  service: 'postgres-1',
  role: 'database',
  async versionAt(endpoint) {
    await using connection = new PostgresConnection('PostgreSQL', endpoint);
    return String(await connection.value('show server_version'));
  },
  variables: postgresVariables,
};
