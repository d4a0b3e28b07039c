/**
 * Registers MongoDB as a kind of server. A run checks it like a server of unknown protocol (the kind
 * `other`), so only the recipe for its Docker image is its own.
 */

import type { ServerKind } from '../../kind.ts';
import { other } from '../other/kind.ts';

/** The server, and the programs that its start script uses. */
const TOOLS = ['mongod', 'rm', 'mkdir'];

export const mongodb: ServerKind = {
  name: 'mongodb',
  roles: ['mongodb'],
  image: {
    name: 'mongo',
    program: 'mongod',
    paths: {
      sh: '/bin/sh',
      ...Object.fromEntries(TOOLS.map((name) => [name, `/usr/bin/${name}`])),
    },
    optional: true,
  },
  connect: other.connect,
  probe: other.probe,
  start: other.start,
};
