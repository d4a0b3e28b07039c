/**
 * The broken Redlocks. Each changes one rule of the published algorithm (see redlock-algorithm.ts).
 * All of these mistakes were found in libraries or in hand-written code.
 */

import type { LockDefinition } from '../../../model/lock.ts';
import { cluster } from './cluster.ts';
import { defineRedlock, type RedlockRules } from './redlock-algorithm.ts';

const broken = (name: string, mistake: string, rules: Partial<RedlockRules>): LockDefinition =>
  defineRedlock({ name, sentence: `Redlock with a mistake: ${mistake}.`, broken: mistake }, rules);

/**
 * The whole cluster counts as one node, so the quorum is one of one (mike-marcacci/node-redlock
 * #23, #61). With a client for each node of the cluster instead, no acquire would succeed (#294).
 */
const onCluster: LockDefinition = {
  ...broken(
    'redlock-on-cluster',
    'its only server is a Redis Cluster, where one master answers for the key',
    { nodes: 'one cluster' },
  ),
  topologies: cluster.topologies,
  keys: cluster.keys,
};

export const BROKEN_REDLOCKS: readonly LockDefinition[] = [
  broken('redlock-one-vote', 'one node is enough', { quorum: () => 1 }),
  broken('redlock-two-votes', 'two nodes are enough, however many there are', { quorum: () => 2 }),
  broken('redlock-all-votes', 'every node must agree', { quorum: (nodes) => nodes }),
  broken(
    'redlock-reachable',
    'the majority is counted over the nodes that could be reached at the start',
    { nodes: 'reachable' },
  ),
  broken('redlock-connects-to-all', 'it starts only if it can connect to every node', {
    nodes: 'all connected',
  }),
  broken('redlock-unchecked', 'nobody looks whether time is left after the quorum', {
    validity: 'unchecked',
  }),
  broken('redlock-wall-clock', 'the time that acquiring took is measured with the wall clock', {
    validity: 'wall',
  }),
  broken(
    'redlock-release-granted',
    'a failed attempt is taken back only where the grant was heard of',
    { rollback: 'where granted' },
  ),
  broken('redlock-no-release', 'a failed attempt is not taken back', { rollback: 'nowhere' }),
  broken(
    'redlock-blind-take-back',
    "it undoes a failed attempt with a plain DEL, also of another holder's key",
    {
      rollback: 'everywhere, blindly',
    },
  ),
  broken('redlock-plain-del', "a release deletes the key, even if it is another contender's", {
    release: 'blind',
  }),
  broken(
    'redlock-plain-extend',
    "an extension prolongs the key, even if it is another contender's",
    { extension: 'blind' },
  ),
  broken('redlock-extends-anywhere', 'an extension counts wherever a node has made it', {
    extendedBy: 1,
  }),
  onCluster,
];
