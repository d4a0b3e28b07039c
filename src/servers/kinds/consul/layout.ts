/** The layout of Consul, which runs as three servers with a leader, or as a single server. */
import { defineLayout } from '../../../model/layout.ts';

/** Consul's default, in milliseconds: how long it blocks a lock after its session has ended. */
const LOCK_DELAY = 15_000;

export const consul = defineLayout({
  roles: {
    peer: { words: ['Consul server', 'Consul servers'], storesKeys: true, canLead: true },
    'lone-peer': { words: ['Consul', 'Consul'], storesKeys: true },
  },
  arrangements: {
    consul: {
      words: 'Consul',
      roles: ['peer'],
      abilities: ['protocol', 'sessions', 'erasure', 'succession', 'consensus'],
      lockDelay: LOCK_DELAY,
      restartLoses: 'nothing',
      failover: { servedBy: 'any-server', loses: 'nothing' },
      grants: 'one',
      needs: 'majority',
    },
    'consul-single': {
      words: 'one Consul',
      roles: ['lone-peer'],
      abilities: ['protocol', 'sessions', 'erasure', 'sole-server'],
      lockDelay: LOCK_DELAY,
      restartLoses: 'nothing',
      grants: 'one',
      needs: 'one',
    },
  },
  downloads: { consul: 'https://releases.hashicorp.com/consul' },
});
