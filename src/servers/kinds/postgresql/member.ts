/** What the provider can see of one PostgreSQL, and do to it. */

import { until } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import { announcedPortOf } from '../../announced-port.ts';
import type { Node } from '../../cluster.ts';
import type { StartContext } from '../../kind.ts';
import { catchUp, type Member } from '../../provider.ts';
import { SUCCESSION_INTERVAL } from '../../server.ts';
import type { PostgresServer } from './server.ts';

export const PROOFS = { leads: 'it copies nobody', follows: 'it copies another' };

export const STANDBY_LIMIT: Millis = 30_000;
/** The start command in docker-compose.yml replaces the data by a copy of the server in this file. */
const FOLLOW_FILE = 'follow';

/** The parts of a member that are the same wherever it runs. */
export const promotable = (node: Node, { signal }: StartContext): Omit<Member, 'follow'> => {
  const server = node.server as PostgresServer;
  const state: Member['state'] = () =>
    server.follows().then(
      (follows) => (follows ? 'replica' : 'primary'),
      () => 'silent',
    );
  return {
    node,
    state,
    async lead() {
      await server.call('select pg_promote(false)');
      const leads = async () => (await state()) === 'primary' || undefined;
      await until(STANDBY_LIMIT, `promoting ${node.name}`, leads, signal, SUCCESSION_INTERVAL);
    },
  };
};

export const postgresMember = (node: Node, context: StartContext): Member => {
  const { runtime, plan, signal } = context;
  return {
    ...promotable(node, context),
    // Its log has parted from that of the new primary, so it needs a new copy.
    async follow({ node: primary }) {
      const source = `host=${primary.name} port=${announcedPortOf(primary.name, context)}\n`;
      await runtime.kill(node.name);
      await runtime.writeFile(node.name, FOLLOW_FILE, Buffer.from(source), 'data/PG_VERSION');
      await runtime.start(node.name);
      await node.server.answered(STANDBY_LIMIT, signal);
      await catchUp(node, primary, STANDBY_LIMIT, signal);
      if (!plan.settings.synchronous) return;
      // This comes after the copy, which must not wait for a standby once it is promoted itself.
      const setting = Buffer.from("synchronous_standby_names = '*'\n");
      await runtime.writeFile(primary.name, 'data/postgresql.auto.conf', setting);
      await (primary.server as PostgresServer).call('select pg_reload_conf()');
    },
  };
};
