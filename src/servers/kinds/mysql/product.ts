import type { DatabaseProduct } from '../../product.ts';
import { MysqlConnection } from './replication/connection.ts';
import { mysqlStore } from './store.ts';

export const mysqlProduct: DatabaseProduct = {
  openStore: mysqlStore,
  service: 'mysql',
  role: 'other',
  async versionAt(endpoint) {
    await using connection = new MysqlConnection('MySQL', { username: 'app', ...endpoint });
    const [row] = await connection.call('select version() as version');
    return String(row?.['version']);
  },
  variables: (host, port) => ({
    DATABASE_URL: `mysql://app@${host}:${port}/app`,
    JDBC_DATABASE_URL: `jdbc:mysql://${host}:${port}/app?user=app`,
    MYSQL_HOST: host,
    MYSQL_TCP_PORT: port,
  }),
};
