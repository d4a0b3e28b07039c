/**
 * Points the user's program to the test's Kubernetes API server. Kubernetes clients read their
 * server's address from the file that KUBECONFIG names, so this builds such a file.
 */
import { UsageError } from '../../../model/errors.ts';
import type { ClientSupport } from '../../kind.ts';
import { SECOND } from './lease.ts';
import { TOKEN } from './server.ts';

/**
 * Writes a kubeconfig as JSON, which is valid YAML. It skips TLS verification, because the server
 * signs its own certificate, which does not name the address of a link.
 */
const kubeconfigFor = (server: string): string => {
  const name = 'redlock-chaos';
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name, user: { token: TOKEN } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace: 'default' } }],
    'current-context': name,
  });
};

export const kubernetesClients: ClientSupport = {
  defaultAddress: 'the cluster in ~/.kube/config',
  variable: 'KUBECONFIG',
  leaseStep: SECOND, // a Lease lasts whole seconds
  answerLimit: 1_000,
  hasElections: true,
  async addresses({ nodes: [node] }) {
    if (!node) throw new UsageError('there is no API server for this lock');
    const url = `https://${node.address.host}:${node.address.port}`;
    return {
      nodes: [url],
      url,
      sentinels: [],
      variables: {},
      files: { KUBECONFIG: kubeconfigFor(url) },
    };
  },
};
