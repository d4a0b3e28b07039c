/**
 * Registers PostgreSQL as a kind of server. A `database` is a primary, a `standby` is its replica,
 * and a `pooled` server is behind PgBouncer.
 */

import { join } from 'node:path';
import { succeeds } from '../../../model/deadline.ts';
import type { Endpoint } from '../../../model/topology.ts';
import type { ReadyServers, ServerKind, StartContext } from '../../kind.ts';
import { checkVersion } from '../../least-version.ts';
import { catchUp, startProvider } from '../../provider.ts';
import { postgresClients } from './clients.ts';
import { PostgresConnection } from './connection.ts';
import { PROOFS, postgresMember, STANDBY_LIMIT } from './member.ts';
import { SCHEMA } from './schema.ts';
import { PostgresProbe, PostgresServer } from './server.ts';
import { startStackPair } from './stack-pair.ts';

const startPostgresql = async (context: StartContext): Promise<ReadyServers> => {
  const { plan, start, withRole, signal } = context;
  if (plan.nodes.some(({ role, stack }) => stack && role === 'standby'))
    return startStackPair(context);
  await start(plan.nodes.filter(({ role }) => role === 'database' || role === 'pooled'));
  const [primary, replica] = withRole('database', 'pooled', 'standby').map((node) =>
    postgresMember(node, context),
  );
  const server = primary?.node.server as PostgresServer | undefined;
  // Create the tables of the built-in locks. There is no standby yet for which to wait.
  await server?.call(`set local synchronous_commit = local; ${SCHEMA}`);
  // The standby starts with a copy of the primary.
  await start(plan.nodes.filter(({ role }) => role === 'standby'));
  const version = String(await server?.value('show server_version')).replace(/ .*/, '');
  if (!primary || !replica) return { version };
  await catchUp(replica.node, primary.node, STANDBY_LIMIT, signal);
  // A scenario promotes the standby itself, and may want the former primary to go on taking writes.
  const provided = await startProvider(
    { primary, replica, proofs: PROOFS, needsOperator: true },
    context,
  );
  return { version, ...provided };
};

/** Only a primary gives out transaction ids, and asking for one changes no data. */
const takesWrite = async (name: string, endpoint: Endpoint): Promise<boolean> => {
  await using connection = new PostgresConnection(name, endpoint);
  return await succeeds(connection.call('select txid_current()'));
};

export const postgresql: ServerKind = {
  name: 'postgresql',
  roles: ['database', 'standby', 'pooled'],
  image: {
    name: 'postgres',
    program: 'postgres',
    paths: {
      sh: '/bin/sh',
      ...Object.fromEntries(
        ['postgres', 'initdb', 'pg_basebackup', 'id', 'cp', 'mv', 'rm'].map((name) => [
          name,
          `/usr/bin/${name}`,
        ]),
      ),
    },
    // PostgreSQL looks for its shared files at a fixed path. Debian's build looks for its libraries
    // beside the program, and that of conda-forge at a fixed path too.
    folders(program) {
      const libraries = join(program, '../../lib');
      const shareOfDebian = program.replace(/lib\/(.*)\/bin\/postgres$/, 'share/$1');
      if (shareOfDebian !== program) {
        return { [shareOfDebian]: shareOfDebian, [libraries]: '/usr/lib' };
      }
      const share = join(program, '../../share');
      return { [share]: share, [libraries]: libraries };
    },
    optional: true,
  },
  connect: (name, endpoint) => new PostgresServer(name, endpoint),
  probe: (name, endpoint, server) => new PostgresProbe(name, endpoint, server as PostgresServer),
  clients: postgresClients,
  takesWrite,
  async check(roles, program) {
    const [ownRole] = roles.filter((role) => postgresql.roles.includes(role));
    if (!ownRole) return;
    const [postgres] = await Promise.all([
      program('postgres', ownRole),
      program('initdb', ownRole),
      program('pg_basebackup', ownRole),
    ]);
    // PostgreSQL 14 is the first version with `initdb --no-instructions`.
    checkVersion(postgres, { server: 'PostgreSQL', least: '14' });
  },
  start: startPostgresql,
};
