/**
 * The `isolate-primary` fault cuts the primary off from all other servers, but not from its
 * clients. Another server replaces it, while clients may go on using the old one, so two primaries
 * may grant the same lock.
 */

import { z } from 'zod';
import { defineFault, type Proof } from './fault.ts';
import { awaitReplicas, proveReplicationCut } from './replication.ts';
import { findNodes, findPrimary, successionOf } from './target.ts';
import { blackHole } from './toxics.ts';

const parameters = z.strictObject({ kind: z.literal('isolate-primary') });

export const isolatePrimary = defineFault({
  kind: 'isolate-primary',
  sentence: 'Cut the primary off from all other servers, both ways, but not from clients.',
  parameters,
  // The servers must be able to replace their primary, and talk to each other through links.
  needs: () => ({ abilities: ['succession', 'server-links'] }),
  async aim(_, context) {
    const { cluster } = context;
    const observers = cluster.withRole('sentinel').length > 0 ? 'sentinels' : 'the others';
    const primary = await findPrimary(context);
    const replicas = await findNodes(context, 'replicas');
    // Set if replicas follow the primary's log, as in Redis. Undefined in a group with a quorum,
    // such as etcd.
    const { replication } = primary.server;
    // Replicas and sentinels connect to the primary. In a group with a quorum, the leader has links
    // to the others as well. The links of clients (`ofContenders`) stay intact.
    const links = cluster.links.filter(
      ({ from, to, ofContenders }) =>
        !ofContenders && (to === primary.name || (!replication && from === primary.name)),
    );
    // With replication, the proof also writes a marker that must not reach the replicas.
    // `usualDelay` is how long a marker takes without the fault.
    const usualDelay = replication ? await awaitReplicas(primary, replicas, context) : 0;
    const prove = async (): Promise<Proof> => {
      const replicationProof = replication
        ? await proveReplicationCut(primary, replicas, usualDelay, context)
        : undefined;
      const isIsolated = await successionOf(context).isIsolated(primary.name, context.signal);
      const answers = await primary.server.answers();
      return {
        proved:
          (replicationProof === undefined || replicationProof.proved) && isIsolated && answers,
        detail: `${replicationProof ? `${replicationProof.detail}; ` : ''}${observers} ${isIsolated ? 'hear nothing of' : 'still hear'} it; ${primary.name} ${answers ? 'answers' : 'does not answer'} its admin link`,
      };
    };
    return {
      ...blackHole(links, 'isolate-primary', 'both', prove),
      targets: links.map(({ name }) => name),
      nodes: [primary.name],
      words: `cut ${primary.name} off from ${observers === 'sentinels' ? 'sentinels and replicas' : observers}`,
    };
  },
});
