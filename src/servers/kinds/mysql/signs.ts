import type { Signs } from '../../signs.ts';

export const mysqlSigns: Signs = {
  scheme: /^(mysql|mariadb|trilogy)/,
  programs: ['mariadbd', 'mysqld', 'mysqld_safe'],
  word: /(^|[_-])(MYSQL(DB)?|MARIADB)([_-]|$|HOST)/i,
  image: /^(mysql|mariadb|percona)\d*$/,
  server: /\b(mysqld|mariadbd)(_safe)?\b/,
  client: /(^|\s)(mysql(dump|admin|sh)?|mariadb(-dump|-admin)?)\s/,
  variable: /^(MYSQL|MARIADB)_(ROOT_PASSWORD|ALLOW_EMPTY|RANDOM_ROOT)/,
  dataFolder: /^\/(var\/lib|bitnami)\/(mysql|mariadb)/,
  port: 3306,
  portOption: /(?:--port[ =]|(?:^|\s)-P ?)(\d+)/,
  portVariables: ['MYSQL_TCP_PORT', 'MYSQL_PORT_NUMBER', 'MARIADB_PORT_NUMBER'],
};
