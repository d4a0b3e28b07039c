/** The layout of etcd, which runs as a cluster of three members, or as a single member. */
import { defineLayout } from '../../../model/layout.ts';

export const etcd = defineLayout({
  roles: {
    member: { words: ['etcd member', 'etcd members'], storesKeys: true, canLead: true },
    'lone-member': { words: ['etcd', 'etcd'], storesKeys: true },
  },
  arrangements: {
    etcd: {
      words: 'etcd',
      roles: ['member'],
      abilities: [
        'protocol',
        'sessions',
        'succession',
        'handover',
        'server-links',
        'consensus',
        'queues',
      ],
      hasOwnLinks: true, // so that any member can be cut off
      restartLoses: 'nothing',
      failover: { servedBy: 'any-server', loses: 'nothing' },
      grants: 'one',
      needs: 'majority',
    },
    'etcd-single': {
      words: 'one etcd',
      roles: ['lone-member'],
      abilities: ['protocol', 'sessions', 'server-links', 'sole-server', 'queues'],
      restartLoses: 'nothing',
      grants: 'one',
      needs: 'one',
    },
  },
});
