/** Starts a MySQL or MariaDB with a replica, and hands both to the provider. */

import { InfrastructureError } from '../../../../model/errors.ts';
import { startStackPrimary } from '../../../database-pair.ts';
import type { ReadyServers, StartContext } from '../../../kind.ts';
import { startProvider } from '../../../provider.ts';
import type { NodePlan } from '../../../runtime/plan.ts';
import { MysqlConnection } from './connection.ts';
import { MysqlMember } from './member.ts';
import { CREATE_OPERATOR, OPERATOR, type PairedMysql } from './server.ts';

const proofs = { leads: 'it is writable', follows: 'it is read-only, and copies another' };

const withOperator = ({ service, ...node }: NodePlan): NodePlan => {
  const FIRST_STATEMENTS = CREATE_OPERATOR.map((statement) => `${statement};`).join('\n');
  return {
    ...node,
    service: { ...service, environment: { ...service.environment, FIRST_STATEMENTS } },
  };
};

/**
 * MariaDB lets `root` write to a read-only server, which the account of a hosted database may not.
 * A connection keeps the privileges of its login, so they must go before the application connects.
 */
const revokeReadOnlyBypass = async ({ sql }: PairedMysql, version: string): Promise<void> => {
  const isPartOfSuper = /^10\.(\d|10)\./.test(version);
  const grants = await sql.call(`select grantee as account, privilege_type as privilege
    from information_schema.user_privileges
    where privilege_type in ('READ_ONLY ADMIN'${isPartOfSuper ? ", 'SUPER'" : ''})
      and grantee not like '_${OPERATOR.username}_@%'`);
  for (const { account, privilege } of grants) {
    await sql.call(`revoke ${privilege} on *.* from ${account}`);
  }
};

/** MySQL has it in two plugins, whose names have changed in 8.0.26. */
const installSemiSync = async (server: PairedMysql): Promise<void> => {
  const install = (role: string) =>
    server.sql.call(`install plugin rpl_semi_sync_${role} soname 'semisync_${role}.so'`);
  const isInstalled = (role: string) => server.setting(`rpl_semi_sync_${role}_enabled`);
  for (const [role, olderRole] of Object.entries({ source: 'master', replica: 'slave' })) {
    if ((await isInstalled(role)) ?? (await isInstalled(olderRole))) continue;
    await install(role).catch(() => install(olderRole));
  }
};

/** @throws InfrastructureError if the settings of the user's service allow no replica */
const prepareInStack = async (
  server: PairedMysql,
  { name, namespace, port, access }: NodePlan,
  { runtime, plan }: StartContext,
): Promise<void> => {
  await using root = new MysqlConnection(name, { ...runtime.address(namespace, port), ...access });
  for (const statement of CREATE_OPERATOR) await root.call(statement);
  if (await server.replicaStatus()) throw new InfrastructureError(`${name} is a replica itself`);
  if ((await server.setting('wsrep_on')) === 'ON') {
    throw new InfrastructureError(`${name} is a member of a Galera cluster`);
  }
  if (plan.settings.synchronous) await installSemiSync(server);
  const version = String(await server.setting('version'));
  if (version.includes('MariaDB')) await revokeReadOnlyBypass(server, version);
};

export const startMysqlPair = async (context: StartContext): Promise<ReadyServers> => {
  const { plan, runtime, withRole } = context;
  const nodes = withRole('mysql-primary', 'mysql-replica');
  const plans = plan.nodes.filter(({ name }) => nodes.some((node) => node.name === name));
  const [primary, replica] = nodes.map((node) => new MysqlMember(node, context));
  if (!primary || !replica) throw new InfrastructureError(`${plan.file}: MySQL has no replica`);
  for (const { server } of nodes) (server as PairedMysql).startedBy(runtime);
  const server = primary.node.server as PairedMysql;
  if (plans[0]?.stack) {
    await startStackPrimary(primary.node, replica.node, context);
    await prepareInStack(server, plans[0], context);
  } else {
    await context.start(plans.map(withOperator));
  }
  await replica.follow(primary);
  const version = String(await server.setting('version'));
  const provided = await startProvider({ primary, replica, proofs, needsOperator: true }, context);
  return { version, ...provided };
};
