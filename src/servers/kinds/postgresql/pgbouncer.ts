/**
 * PgBouncer in transaction mode: contenders share connections to PostgreSQL, each for one
 * transaction.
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
  connect: (name, endpoint) => new PostgresServer(name, endpoint),
  probe: (name, endpoint, server) => new PostgresProbe(name, endpoint, server as PostgresServer),
  async check(_, program) {
    await program('pgbouncer', 'pooler');
  },
  /** It answers when the PostgreSQL behind it does. */
  async start({ plan, runtime, signal, start }) {
    const nodes = plan.nodes.filter(({ role }) => role === 'pooler');
    await start(nodes);
    const [node] = nodes;
    return {
      version: (node && (await runtime.program('pgbouncer', node, signal)).version) ?? 'unknown',
    };
  },
};
