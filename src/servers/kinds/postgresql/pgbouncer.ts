/**
 * Registers PgBouncer as a kind of server. It runs in transaction mode in front of PostgreSQL.
 * Clients then share server connections, each for one transaction, which breaks locks that belong
 * to a session.
 */
import type { ServerKind } from '../../kind.ts';
import { PostgresProbe, PostgresServer } from './server.ts';

export const pgbouncer: ServerKind = {
  name: 'pgbouncer',
  roles: ['pooler'],
  image: {
    name: 'pgbouncer',
    program: 'pgbouncer',
    paths: { pgbouncer: '/usr/bin/pgbouncer', id: '/usr/bin/id', sh: '/bin/sh' },
    optional: true,
  },
  // PgBouncer speaks PostgreSQL's protocol, so the test inspects it with the same classes.
  connect: (name, endpoint) => new PostgresServer(name, endpoint),
  probe: (name, endpoint, server) => new PostgresProbe(name, endpoint, server as PostgresServer),
  async check(_, program) {
    await program('pgbouncer', 'pooler');
  },
  /** PgBouncer answers a query only when the PostgreSQL behind it does, so this waits for both. */
  async start({ plan, runtime, signal, start }) {
    const nodes = plan.nodes.filter(({ role }) => role === 'pooler');
    await start(nodes);
    const [node] = nodes;
    // Only its administrators may ask it, and the version of an image may be that of PostgreSQL.
    const program =
      node && runtime.mode === 'local'
        ? await runtime.program('pgbouncer', node, signal)
        : undefined;
    return { version: program?.version ?? 'unknown' };
  },
};
