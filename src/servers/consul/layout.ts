/** Three Consul servers that decide together, or one. */
import { defineLayout } from '../../model/layout.ts';

export const consul = defineLayout({
  roles: {
    peer: { words: ['Consul server', 'Consul servers'], storesKeys: true, canLead: true },
    'lone-peer': { words: ['Consul', 'Consul'], storesKeys: true },
  },
  arrangements: {
    consul: {
      words: 'Consul',
      roles: ['peer'],
      abilities: ['protocol', 'erasure', 'succession', 'consensus'],
      grants: 'one',
      needs: 'majority',
    },
    'consul-single': {
      words: 'one Consul',
      roles: ['lone-peer'],
      abilities: ['protocol', 'erasure', 'sole-server'],
      grants: 'one',
      needs: 'one',
    },
  },
  downloads: { consul: 'https://releases.hashicorp.com/consul' },
});
