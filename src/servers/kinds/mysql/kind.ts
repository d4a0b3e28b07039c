/**
 * Registers MariaDB, which stands for MySQL, as a kind of server. A run starts and checks it like a
 * server of unknown protocol (the kind `other`). Only the recipe for its Docker image is its own:
 * the programs and folders that are copied from this machine.
 */

import { existsSync } from 'node:fs';
import type { ServerKind } from '../../kind.ts';
import { other } from '../other/kind.ts';

/** The server, and the programs that its start script uses. */
const TOOLS = ['mariadbd', 'id', 'cp', 'mv', 'rm', 'mkdir', 'cat', 'tr'];

export const mysql: ServerKind = {
  name: 'mysql',
  roles: ['mysql'],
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
  connect: other.connect,
  probe: other.probe,
  start: other.start,
};
