/** The kinds of failover of MySQL and MariaDB. Only their demotion differs from PostgreSQL's. */

import { type Failovers, impossible } from './failover.ts';
import { POSTGRESQL_FAILOVERS } from './postgresql.ts';
import { demotion, HAND_OVER, inject, promotion } from './steps.ts';

export const MYSQL_FAILOVERS: Failovers = {
  ...POSTGRESQL_FAILOVERS,
  // It becomes read-only without a restart, so every connection of a pool stays with it.
  demoted: {
    servers: { synchronous: true },
    steps: [inject('handover', { ...HAND_OVER, connections: 'keep' }), promotion(), demotion()],
  },
  twice: impossible('MySQL has only one replica here'),
};
