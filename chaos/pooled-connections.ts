/**
 * A connection pooler assigns a free connection to each transaction. So a lock that belongs to a
 * connection has no clear owner.
 */
import { defineScenario, violates } from '../src/index.ts';
import { EARLY_UNLOCK } from './broken-locks.ts';
import { withoutFault } from './story-parts.ts';

export default defineScenario({
  name: 'pooled-connections',
  sentence: 'Instances reach their database through a connection pool.',
  story:
    'PgBouncer lends a connection for one transaction (pool_mode = transaction). ' +
    'A session lock stays with the connection, so the next client of that connection has the lock too. ' +
    'Locks that last for one transaction, and locks stored in a row, are not affected.',
  sources: [
    'https://www.pgbouncer.org/features.html',
    'https://github.com/pgbouncer/pgbouncer/issues/102',
  ],
  locks: ['postgres-session', 'postgres-row'],
  stories: {
    'postgresql-pooled': withoutFault('the lock uses a connection for only one transaction'),
  },
  expect: {
    'postgres-session': violates(
      'mutual-exclusion',
      'the lock belongs to a connection, which the pool lends to another client',
      ['ledger', 'release', 'continuity'],
    ),
  },
  broken: [EARLY_UNLOCK],
});
