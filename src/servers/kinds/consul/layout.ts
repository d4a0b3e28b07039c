/**
 * Describes Consul for planning and reports: the roles of its servers, and the arrangements that
 * `--on` can select, which are three servers with a leader, or a single one.
 *
 * `words` are the names in messages. `grants` says how many servers must grant a lock, and `needs`
 * how many must be up. `abilities` decide which faults apply: the test can read the servers'
 * `protocol` and erase their data (`erasure`), and a cluster replaces its leader (`succession`).
 */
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
      abilities: ['protocol', 'erasure', 'succession', 'consensus'],
      lockDelay: LOCK_DELAY,
      grants: 'one',
      needs: 'majority',
    },
    'consul-single': {
      words: 'one Consul',
      roles: ['lone-peer'],
      abilities: ['protocol', 'erasure', 'sole-server'],
      lockDelay: LOCK_DELAY,
      grants: 'one',
      needs: 'one',
    },
  },
  downloads: { consul: 'https://releases.hashicorp.com/consul' },
});
