import type { DatabaseProduct } from '../../product.ts';
import { mysqlStore } from './store.ts';

export const mysqlProduct: DatabaseProduct = {
  scheme: /^(?:mysql|mariadb)/,
  openStore: mysqlStore,
  service: 'mysql',
  program: 'mariadbd',
  role: 'other',
  variables: (host, port) => ({
    DATABASE_URL: `mysql://app@${host}:${port}/app`,
    JDBC_DATABASE_URL: `jdbc:mysql://${host}:${port}/app?user=app`,
    MYSQL_HOST: host,
    MYSQL_TCP_PORT: port,
  }),
};
