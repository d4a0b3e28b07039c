/** MariaDB. A run treats it as a server of an unknown kind, so only its image is its own. */

import { existsSync } from 'node:fs';
import type { ServerKind } from '../../kind.ts';
import { other } from '../other/kind.ts';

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
