/**
 * The layout of MySQL and MariaDB. `--data mysql` starts one server beside those of the lock, and
 * `--on mysql` runs it as if the user had supplied it. It gets a replica only to fail over.
 */
import { defineLayout } from '../../../model/layout.ts';

export const mysql = defineLayout({
  roles: {
    mysql: {},
    'mysql-primary': { words: ['MySQL', 'MySQL'], storesKeys: true, canLead: true },
    'mysql-replica': {
      words: ['MySQL replica', 'MySQL replicas'],
      storesKeys: true,
      canLead: true,
    },
  },
  arrangements: {
    'mysql-pair': {
      words: 'MySQL with a replica',
      roles: ['mysql-primary', 'mysql-replica'],
      isOnlyForFailover: true,
      abilities: ['replication', 'succession', 'handover', 'moving-address', 'connection-locks'],
      restartLoses: 'sessions',
      failover: { servedBy: 'primary', loses: 'latest-writes', keepsWritesWith: 'synchronous' },
      grants: 'one',
      needs: 'primary',
    },
  },
  // 1290 is ER_OPTION_PREVENTS_STATEMENT, with which a read-only server refuses a write.
  failoverErrors: [{ error: 'READONLY', pattern: /^error 1290\b/ }],
});
