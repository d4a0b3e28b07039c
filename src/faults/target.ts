/**
 * Finds the targets of a fault. A scenario selects nodes and contenders by name, or by a word such
 * as `primary` or `the holder`. A word is resolved when the fault is about to be injected, since
 * its meaning changes during a run.
 *
 * The "votes" of a holder are the nodes that granted it the lock, as in Redlock. So `a vote` picks
 * one of those nodes.
 */

import { z } from 'zod';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import { drawOne } from '../model/random.ts';
import { CONTENDER_NAME, type NodeSelector } from '../model/scenario.ts';
import { KEY_STORING_ROLES, type NodeRole, roleDefinition } from '../model/topology.ts';
import type { Node } from '../servers/cluster.ts';
import type { Succession } from '../servers/server.ts';
import type { FaultContext } from './fault.ts';

const CONTENDER_WORDS = ['the holder', 'all'];

export const contenderSelector = (...extraWords: readonly string[]) => {
  const words = [...CONTENDER_WORDS, ...extraWords];
  const message = `a contender such as c1, or one of: ${words.join(', ')}`;
  const single = z.union([z.enum(words), z.string().regex(CONTENDER_NAME, message)]);
  return z
    .union([single, z.array(single).min(1)], message)
    .describe(`Contenders: names such as c1, or ${words.join(', ')}.`);
};

export const running = async (nodes: readonly Node[]): Promise<Node[]> => {
  const runs = await Promise.all(nodes.map((node) => node.runs()));
  return nodes.filter((_, index) => runs[index]);
};

/** The servers of the lock. On Redis Cluster, these are only the ones of the chosen shard. */
export const aimedNodes = ({ cluster, shard }: FaultContext): readonly Node[] =>
  shard?.nodes.map((name) => cluster.node(name)) ?? cluster.lockNodes;

/** @throws UsageError if these servers have no primary that can be replaced */
export const successionOf = ({ cluster, shard }: FaultContext): Succession => {
  if (shard) return shard.succession;
  if (cluster.succession) return cluster.succession;
  throw new UsageError('there is no primary here that could be replaced', {
    hint: `The servers are ${list(cluster.lockNodes.map(({ name }) => name))}.`,
  });
};

/** @throws InfrastructureError if there is none now */
export const findPrimary = async (context: FaultContext): Promise<Node> => {
  const succession = successionOf(context);
  const name = await succession.primary();
  if (name === undefined) throw new InfrastructureError(`there is no ${succession.title} now`);
  return context.cluster.node(name);
};

/** The running servers other than the primary. */
const replicas = async (context: FaultContext): Promise<Node[]> => {
  const { name } = await findPrimary(context);
  return (await running(aimedNodes(context))).filter((node) => node.name !== name);
};

const nodesThatGranted = (
  context: FaultContext,
  contender: string | undefined,
): readonly Node[] => {
  if (contender === undefined) throw new InfrastructureError('nobody has held the lock so far');
  const names = context.votesOf(contender);
  // If the lock does not report its votes, its key may be on any node.
  return names.length === 0 ? aimedNodes(context) : names.map((name) => context.cluster.node(name));
};

const largestMinority = (nodes: number): number => Math.floor((nodes - 1) / 2);
/** The first few of `nodes`: two if the lock has five servers in all, and one if it has three. */
const minorityOf = ({ cluster: { lockNodes } }: FaultContext, nodes: readonly Node[]): Node[] =>
  nodes.slice(0, largestMinority(lockNodes.length));

const runningVotes = async (context: FaultContext): Promise<Node[]> => {
  const alive = await running(nodesThatGranted(context, context.holder));
  if (alive.length === 0) {
    throw new InfrastructureError('no running node is known to have granted the holder its lock');
  }
  return alive;
};

/** Draws one node at random, or none if the list is empty. */
const drawOneOf = ({ random }: FaultContext, all: readonly Node[]): Node[] =>
  all.length === 0 ? [] : [drawOne(random, all)];

/** @throws UsageError if there is none, which makes the run a skip */
const subscribedNode = ({ cluster, subscribedNodes }: FaultContext): Node[] => {
  const names = subscribedNodes?.() ?? [];
  const node = cluster.lockNodes.find(({ name }) => names.includes(name));
  if (!node) throw new UsageError('no instance has a subscription');
  return [node];
};

const usedNode = ({ cluster, busiestNode }: FaultContext): Node[] => {
  const name = busiestNode?.();
  return cluster.lockNodes.filter((node) => node.name === name);
};

interface TargetWord {
  readonly find: (context: FaultContext) => readonly Node[] | Promise<readonly Node[]>;
  /** What the topology must have for this word. */
  readonly needs?: NodeRole | 'a primary' | 'a minority';
  /** The word picks among the nodes that granted the holder its lock. */
  readonly ofVotes?: true;
}

/**
 * The words that may replace a node's name. `votes of c1` and `primary of cluster-2` are parsed
 * separately, because they contain a name.
 */
const WORDS: Readonly<Record<string, TargetWord>> = {
  all: { find: ({ cluster }) => cluster.lockNodes },
  minority: {
    find: (context) => minorityOf(context, context.cluster.lockNodes),
    needs: 'a minority',
  },
  majority: {
    find: (context) => aimedNodes(context).filter((_, index, { length }) => index <= length / 2),
  },
  'a node': {
    find: async (context) => drawOneOf(context, await running(aimedNodes(context))),
  },
  votes: { find: runningVotes, ofVotes: true },
  'minority of votes': {
    find: async (context) => minorityOf(context, await runningVotes(context)),
    needs: 'a minority',
    ofVotes: true,
  },
  'a vote': {
    find: async (context) => drawOneOf(context, await runningVotes(context)),
    ofVotes: true,
  },
  primary: { find: async (context) => [await findPrimary(context)], needs: 'a primary' },
  replicas: { find: replicas, needs: 'a primary' },
  'a replica': {
    find: async (context) => drawOneOf(context, await replicas(context)),
    needs: 'a primary',
  },
  'a used node': { find: usedNode },
  'a subscribed node': { find: subscribedNode, needs: 'shard' },
  sentinels: { find: ({ cluster }) => cluster.withRole('sentinel'), needs: 'sentinel' },
};

/**
 * The schema of a parameter that selects nodes. It accepts any string, since the user's own compose
 * file may have other names.
 */
export const selector = z.union([z.string(), z.array(z.string()).min(1)]).meta({
  description: 'Nodes: names such as redis-1, or words such as a vote, primary or all.',
  examples: [...Object.keys(WORDS), 'votes of c1'],
});

/**
 * Finds a node by its name. The ledger, which stores the test's own data, is never a target.
 * @throws UsageError if there is no such node
 */
const nodeNamed = (name: string, nodes: Iterable<Node>): Node => {
  const known = [...nodes].filter(({ role }) => role !== 'ledger');
  const node = known.find((candidate) => candidate.name === name);
  if (node) return node;
  throw new UsageError(`a step names the node ${name}, which this topology does not have`, {
    hint: `It has: ${known.map((candidate) => candidate.name).join(', ')}. Words: ${Object.keys(WORDS).join(', ')}, votes of c1.`,
  });
};

/** The contender in `votes of c1`; undefined for any other word. */
const contenderInVotesOf = (word: string): string | undefined =>
  /^votes of (c\d+)$/.exec(word)?.[1];

/** The node in `primary of cluster-2`, which means the current primary of that node's shard. */
const nodeInPrimaryOf = (word: string): string | undefined => /^primary of (\S+)$/.exec(word)?.[1];

export const isAboutVotes = (word: string): boolean =>
  WORDS[word]?.ofVotes === true || contenderInVotesOf(word) !== undefined;

export const needsMinority = (word: string): boolean => WORDS[word]?.needs === 'a minority';

/** The names in a selector, without the words. */
export const nodeNamesIn = (wanted: NodeSelector): string[] =>
  [wanted]
    .flat()
    .map((name) => nodeInPrimaryOf(name) ?? name)
    .filter((name) => !Object.hasOwn(WORDS, name) && !contenderInVotesOf(name));

const hasWhatIsNeeded = (
  needed: NonNullable<TargetWord['needs']>,
  nodes: readonly Pick<Node, 'role'>[],
): boolean => {
  if (needed === 'a minority') {
    // In a Redis Cluster, a key is stored by one shard only.
    const withKey = nodes.filter(
      ({ role }) => KEY_STORING_ROLES.includes(role) && role !== 'other-shard',
    );
    return largestMinority(withKey.length) > 0;
  }
  return nodes.some(({ role }) =>
    needed === 'a primary' ? roleDefinition(role).canLead : role === needed,
  );
};

/** False for a word that none of these nodes can match, such as `primary` on one Redis. */
export const isAvailable = (word: string, nodes: readonly Pick<Node, 'role'>[]): boolean => {
  const needs = WORDS[word]?.needs;
  return needs === undefined || hasWhatIsNeeded(needs, nodes);
};

export const nodeWordsFor = (nodes: readonly Pick<Node, 'role'>[]): string[] =>
  Object.keys(WORDS).filter((word) => isAvailable(word, nodes));

const findByNameOrWord = async (
  context: FaultContext,
  wanted: string,
): Promise<readonly Node[]> => {
  // A real name wins over a word, since the user may have a service called `primary`.
  const found = context.cluster.nodes.has(wanted) ? undefined : await WORDS[wanted]?.find(context);
  if (found) return found;
  const member = nodeInPrimaryOf(wanted);
  if (member !== undefined) {
    const { name } = nodeNamed(member, context.cluster.lockNodes);
    const shard = context.cluster.shards?.find(({ nodes }) => nodes.includes(name));
    return [await findPrimary({ ...context, shard })];
  }
  const contender = contenderInVotesOf(wanted);
  return contender === undefined
    ? [nodeNamed(wanted, context.cluster.nodes.values())]
    : nodesThatGranted(context, contender);
};

/**
 * Finds the nodes without duplicates.
 * @throws UsageError for an unknown name, InfrastructureError if a word matches no node now
 */
export const findNodes = async (context: FaultContext, wanted: NodeSelector): Promise<Node[]> => {
  const found = (
    await Promise.all([wanted].flat().map((name) => findByNameOrWord(context, name)))
  ).flat();
  if (found.length === 0) {
    throw new InfrastructureError(`there is no node now that is "${String(wanted)}"`);
  }
  return [...new Set(found)];
};

/**
 * Finds contenders by name, `the holder`, `its rivals` or `all`, without duplicates. The holder is
 * the contender whose event last triggered a step of the scenario, and its rivals are all others.
 * @throws InfrastructureError for one that is not alive now
 */
export const findContenders = (
  { contenders, holder }: FaultContext,
  wanted: NodeSelector,
): string[] => {
  const find = (word: string): readonly string[] => {
    if (word === 'all') return contenders.alive;
    if (word === 'its rivals') {
      return contenders.alive.filter((name) => !find('the holder').includes(name));
    }
    const name = word === 'the holder' ? holder : word;
    if (name === undefined) {
      throw new InfrastructureError(
        'no contender has triggered a step yet, so nobody is "the holder"',
      );
    }
    if (contenders.alive.includes(name)) return [name];
    throw new InfrastructureError(`a fault names the contender ${name}, which is not there now`);
  };
  const found = new Set([wanted].flat().flatMap(find));
  if (found.size === 0) throw new InfrastructureError('no contender is running');
  return [...found];
};
