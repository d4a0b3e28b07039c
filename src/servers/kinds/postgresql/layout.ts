/**
 * The layout of PostgreSQL. It runs as a primary with a standby that must be promoted explicitly,
 * as a single server, or behind PgBouncer.
 */
import { defineLayout } from '../../../model/layout.ts';

export const postgresql = defineLayout({
  roles: {
    database: { words: ['PostgreSQL', 'PostgreSQL'], storesKeys: true },
    standby: { words: ['standby', 'standbys'], storesKeys: true, canLead: true },
    pooled: { words: ['PostgreSQL', 'PostgreSQL'], storesKeys: true },
    pooler: { words: ['PgBouncer', 'PgBouncer'] },
  },
  arrangements: {
    postgresql: {
      words: 'PostgreSQL with a standby',
      roles: ['database', 'standby'],
      abilities: [
        'protocol',
        'replication',
        'succession',
        'handover',
        'server-links',
        'connection-locks',
      ],
      restartLoses: 'sessions',
      failover: { servedBy: 'primary', loses: 'latest-writes', keepsWritesWith: 'synchronous' },
      grants: 'one',
      needs: 'primary',
    },
    'postgresql-single': {
      words: 'one PostgreSQL',
      roles: ['database'],
      abilities: ['protocol', 'server-links', 'sole-server', 'connection-locks'],
      restartLoses: 'sessions',
      grants: 'one',
      needs: 'one',
    },
    'postgresql-pooled': {
      words: 'PostgreSQL behind PgBouncer',
      roles: ['pooled', 'pooler'],
      abilities: ['protocol', 'server-links', 'connection-locks'],
      restartLoses: 'sessions',
      grants: 'one',
      needs: 'one',
    },
  },
  failoverErrors: [
    // This is the SQLSTATE `read_only_sql_transaction`.
    { error: 'READONLY', pattern: /^25006 / },
    // A standby answers `feature_not_supported` to BEGIN READ WRITE, with which lib/pq begins.
    { error: 'READONLY', pattern: /^0A000 /, query: /\bREAD WRITE\b/i },
  ],
});
