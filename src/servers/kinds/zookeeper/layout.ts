/** The layout of ZooKeeper, which runs as an ensemble of three, or as a single server. */
import { defineLayout } from '../../../model/layout.ts';

export const zookeeper = defineLayout({
  roles: {
    voter: {
      words: ['ZooKeeper server', 'ZooKeeper servers'],
      storesKeys: true,
      canLead: true,
      isRedirected: true,
    },
    'lone-voter': { words: ['ZooKeeper', 'ZooKeeper'], storesKeys: true },
  },
  arrangements: {
    zookeeper: {
      words: 'ZooKeeper',
      roles: ['voter'],
      abilities: [
        'protocol',
        'sessions',
        'erasure',
        'succession',
        'server-links',
        'consensus',
        'queues',
      ],
      hasOwnLinks: true,
      restartLoses: 'nothing',
      failover: { servedBy: 'any-server', loses: 'nothing' },
      grants: 'one',
      needs: 'majority',
    },
    'zookeeper-single': {
      words: 'one ZooKeeper',
      roles: ['lone-voter'],
      abilities: ['protocol', 'sessions', 'erasure', 'server-links', 'sole-server', 'queues'],
      restartLoses: 'nothing',
      grants: 'one',
      needs: 'one',
    },
  },
});
