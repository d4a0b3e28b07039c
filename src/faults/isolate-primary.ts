/**
 * Cuts the primary off from all other servers, but not from clients. Another server replaces it,
 * and clients may not notice.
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
  needs: () => ({ abilities: ['succession', 'server-links'] }),
  async aim(_, context) {
    const { cluster } = context;
    const who = cluster.withRole('sentinel').length > 0 ? 'sentinels' : 'the others';
    const primary = await findPrimary(context);
    const replicas = await findNodes(context, 'replicas');
    const { replication } = primary.server;
    // Replicas and sentinels connect to the primary. In a group with a quorum, the leader has links
    // to the others as well.
    const links = cluster.links.filter(
      ({ from, to, ofContenders }) =>
        !ofContenders && (to === primary.name || (!replication && from === primary.name)),
    );
    const usual = replication ? await awaitReplicas(primary, replicas, context) : 0;
    const prove = async (): Promise<Proof> => {
      const cut = replication
        ? await proveReplicationCut(primary, replicas, usual, context)
        : undefined;
      const silent = await successionOf(context).isIsolated(primary.name, context.signal);
      const answers = await primary.server.answers();
      return {
        proved: cut?.proved !== false && silent && answers,
        detail: `${cut ? `${cut.detail}; ` : ''}${who} ${silent ? 'hear nothing of' : 'still hear'} it; ${primary.name} ${answers ? 'answers' : 'does not answer'} its admin link`,
      };
    };
    return {
      ...blackHole(links, 'isolate-primary', 'both', prove),
      targets: links.map(({ name }) => name),
      nodes: [primary.name],
      words: `cut ${primary.name} off from ${who === 'sentinels' ? 'sentinels and replicas' : who}`,
    };
  },
});
