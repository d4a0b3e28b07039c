/**
 * Describes Redis for planning and reports: the roles of its servers, and the arrangements that
 * `--on` can select. These are one Redis, a primary with replicas under Sentinel, and several Redis
 * that know nothing of each other, as Redlock needs. The ledger, which stores the test's own data,
 * is a Redis too. `Layout` explains the fields.
 */
import { defineLayout } from '../../../model/layout.ts';

export const redis = defineLayout({
  roles: {
    independent: { words: ['independent Redis', 'independent Redis'], storesKeys: true },
    primary: { words: ['primary', 'primaries'], storesKeys: true, canLead: true },
    replica: { words: ['replica', 'replicas'], storesKeys: true, canLead: true },
    sentinel: { words: ['sentinel', 'sentinels'] },
    ledger: {},
  },
  arrangements: {
    single: {
      words: 'one Redis',
      roles: ['independent'],
      abilities: ['protocol', 'redis', 'erasure', 'server-links', 'sole-server'],
      grants: 'one',
      needs: 'one',
    },
    sentinel: {
      words: 'Sentinel',
      roles: ['primary', 'replica', 'sentinel'],
      abilities: [
        'protocol',
        'redis',
        'erasure',
        'sentinels',
        'replication',
        'succession',
        'handover',
        'server-links',
      ],
      grants: 'one',
      needs: 'primary',
    },
    independent: {
      words: 'independent Redis',
      roles: ['independent'],
      abilities: ['protocol', 'redis', 'erasure', 'server-links'],
      grants: 'majority',
      needs: 'majority',
    },
  },
});
