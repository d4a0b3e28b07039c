/**
 * Describes etcd for planning and reports: the roles of its servers, and the arrangements that
 * `--on` can select, which are a cluster of three members, or a single one.
 *
 * `words` are the names in messages. `grants` says how many servers must grant a lock, and `needs`
 * how many must be up. `abilities` decide which faults apply: for example, the cluster replaces a
 * lost leader (`succession`), and changes it on request (`handover`).
 */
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
      abilities: ['protocol', 'succession', 'handover', 'server-links', 'consensus', 'queues'],
      hasOwnLinks: true, // each member has its own proxies to the others, so any can be cut off
      grants: 'one',
      needs: 'majority',
    },
    'etcd-single': {
      words: 'one etcd',
      roles: ['lone-member'],
      abilities: ['protocol', 'server-links', 'sole-server', 'queues'],
      grants: 'one',
      needs: 'one',
    },
  },
});
