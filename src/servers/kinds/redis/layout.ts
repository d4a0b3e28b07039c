/**
 * The layout of Redis. It runs as one server, as a primary with replicas under Sentinel, as several
 * servers that know nothing of each other, as Redlock needs, or as a primary and a replica behind
 * one address that moves.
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
      onlyOne: 'independent',
      abilities: ['protocol', 'redis', 'erasure', 'server-links', 'sole-server'],
      restartLoses: 'memory',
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
      restartLoses: 'memory',
      failover: { servedBy: 'primary', loses: 'latest-writes' },
      grants: 'one',
      needs: 'primary',
    },
    independent: {
      words: 'independent Redis',
      roles: ['independent'],
      abilities: ['protocol', 'redis', 'erasure', 'server-links'],
      restartLoses: 'memory',
      grants: 'majority',
      needs: 'majority',
    },
    managed: {
      words: 'a managed Redis',
      roles: ['primary', 'replica'],
      onlyOne: 'replica',
      abilities: [
        'protocol',
        'redis',
        'erasure',
        'replication',
        'succession',
        'handover',
        'moving-address',
      ],
      restartLoses: 'memory',
      failover: { servedBy: 'primary', loses: 'latest-writes', keepsWritesWith: 'handover' },
      grants: 'one',
      needs: 'primary',
    },
  },
  failoverErrors: [
    { error: 'READONLY', pattern: /READONLY/ },
    { error: 'NOSCRIPT', pattern: /NOSCRIPT/ },
  ],
});
