/**
 * The drivers of databases that tell the server their name, but whose settings depend on the pool
 * above them. Only the project shows which pool that is.
 */

import type { ClientId } from './clients.ts';

/** The `application_name` of PostgreSQL's JDBC driver. The other drivers send none by default. */
export const JDBC_DRIVER = 'PostgreSQL JDBC Driver';

export interface PooledDriver {
  /** A `ClientId` if the driver has a pool of its own. */
  readonly name: string;
  /** The measured clients that run on it. */
  readonly pools: readonly [ClientId, ...ClientId[]];
  /** A framework creates its pool from properties, so a dependency is all that a project shows. */
  readonly isJdbc?: true;
}

const CONNECTOR_J: PooledDriver = { name: 'Connector/J', pools: ['hikaricp-mysql'], isJdbc: true };

/** By the name that the server is told. */
export const POOLED_DRIVERS: ReadonlyMap<string, PooledDriver> = new Map([
  [JDBC_DRIVER, { name: JDBC_DRIVER, pools: ['hikaricp'], isJdbc: true }],
  ['MySQL Connector/J', CONNECTOR_J],
  // The name of version 5.
  ['MySQL Connector Java', CONNECTOR_J],
  ['Node-MySQL-2', { name: 'mysql2', pools: ['mysql2', 'knex-mysql2', 'sequelize-mysql2'] }],
  ['pymysql', { name: 'PyMySQL', pools: ['sqlalchemy-pymysql'] }],
]);

/** Each has a pool of its own above the driver, so the settings of the driver's pool do not fit. */
export const POOLS_ABOVE_DRIVERS: readonly ClientId[] = [
  'django',
  'knex',
  'knex-mysql2',
  'sequelize',
  'sequelize-mysql2',
  'sqlalchemy',
  'sqlalchemy-pymysql',
];
