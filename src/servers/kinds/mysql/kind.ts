/**
 * Registers MySQL as a kind of server. Our own is a MariaDB. This kind starts only a primary with its
 * replica, since a lone server is started and checked like one of unknown protocol (`other`).
 */

import { existsSync } from 'node:fs';
import type { ServerKind } from '../../kind.ts';
import { otherClients } from '../other/kind.ts';
import { MysqlProbe } from './replication/connection.ts';
import { PairedMysql, takesWrite } from './replication/server.ts';
import { startMysqlPair } from './replication/start.ts';

/** The server, and the programs that its start script uses. */
const TOOLS = ['mariadbd', 'id', 'cp', 'mv', 'rm', 'mkdir', 'cat', 'tr'];

export const mysql: ServerKind = {
  name: 'mysql',
  roles: ['mysql', 'mysql-primary', 'mysql-replica'],
  image: {
    name: 'mariadb',
    program: 'mariadbd',
    paths: {
      sh: '/bin/sh',
      ...Object.fromEntries(TOOLS.map((name) => [name, `/usr/bin/${name}`])),
    },
    folders: () =>
      Object.fromEntries(
        ['/usr/share/mysql', '/usr/share/mariadb']
          .filter(existsSync)
          .map((share) => [share, share]),
      ),
    optional: true,
  },
  connect: (name, endpoint) => new PairedMysql(name, endpoint, []),
  probe: (name, endpoint) => new MysqlProbe(name, { username: 'app', ...endpoint }),
  clients: otherClients,
  takesWrite,
  async check(_, program) {
    await program('mariadbd', 'mysql-primary');
  },
  start: startMysqlPair,
};
