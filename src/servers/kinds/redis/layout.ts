/**
 * The layout of Redis. It runs as one server, as a primary with replicas under Sentinel, or as
 * several servers that know nothing of each other, as Redlock needs.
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
