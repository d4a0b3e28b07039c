/**
 * The layout of Kubernetes. It has one API server and the etcd that stores its objects, since
 * Leases need no other part of Kubernetes.
 */
import { defineLayout } from '../../../model/layout.ts';

export const kubernetes = defineLayout({
  roles: {
    'api-server': { words: ['API server', 'API servers'], storesKeys: true },
    'api-store': { words: ['etcd', 'etcd'] },
  },
  arrangements: {
    kubernetes: {
      words: 'Kubernetes',
      roles: ['api-server', 'api-store'],
      abilities: ['protocol', 'sole-server'],
      restartLoses: 'nothing',
      grants: 'one',
      needs: 'one',
    },
  },
  downloads: { 'kube-apiserver': 'https://kubernetes.io/releases/download' },
});
