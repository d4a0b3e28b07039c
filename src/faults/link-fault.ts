/**
 * Finds the links that a scenario selects, and opens a probe over each. A fault then supplies only
 * what it does to one link.
 */

import { z } from 'zod';
import { UsageError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import { isContenderName, type NodeSelector } from '../model/scenario.ts';
import type { Node } from '../servers/cluster.ts';
import type { Link } from '../servers/links/links.ts';
import { combineFaults } from './combine-faults.ts';
import type { AimedFault, FaultActions, FaultContext, FaultNeeds, Proof } from './fault.ts';
import { type ProbedLink, probeLink, proveLinkHealed } from './probed-link.ts';
import { contenderSelector, findContenders, findNodes, selector } from './target.ts';

export const linkParameters = {
  nodes: selector,
  from: contenderSelector('contenders', 'its rivals').default('contenders'),
};
export const direction = z
  .enum(['upstream', 'downstream', 'both'])
  .describe('upstream: from contenders to nodes. downstream: back to contenders.');

interface LinkParameters {
  readonly nodes: NodeSelector;
  readonly from: NodeSelector;
}

/**
 * A fault that hits only some contenders needs separate links for them. Otherwise all may share
 * one.
 */
export const linkNeeds = ({ from }: Pick<LinkParameters, 'from'>): Partial<FaultNeeds> => {
  const names = typeof from === 'string' ? [from] : from;
  if (names.includes('contenders')) return {};
  // A word such as `the holder` may turn out to mean any contender, so all need links of their own.
  return { contenders: names.every(isContenderName) ? names : 'all' };
};

export interface LinkFaultActions extends Omit<FaultActions, 'proveHealed'> {
  /** More detail for the proof of the healing. */
  healed?(): string;
}

const linksFrom = (context: FaultContext, from: NodeSelector): ((link: Link) => boolean) => {
  if ([from].flat().includes('contenders')) return ({ ofContenders }) => ofContenders;
  const names = findContenders(context, from);
  return (link) => names.includes(link.from);
};

const TRAFFIC = {
  both: (clients: string, servers: string) => `the link from ${clients} to ${servers}`,
  upstream: (clients: string, servers: string) => `requests from ${clients} to ${servers}`,
  downstream: (clients: string, servers: string) => `replies from ${servers} to ${clients}`,
};

/**
 * Finds the links, and combines the `actions` on each into one fault. `verb` begins its
 * description, as in `cut the link from c1 to redis-1`.
 * @throws UsageError if the contenders have no such link, InfrastructureError if one is blocked
 *   already
 */
export const aimAtLinks = async (
  context: FaultContext,
  {
    nodes,
    from,
    direction = 'both',
  }: LinkParameters & { readonly direction?: keyof typeof TRAFFIC },
  verb: string,
  actions: (link: ProbedLink) => LinkFaultActions | Promise<LinkFaultActions>,
): Promise<AimedFault> => {
  const servers = await findNodes(context, nodes);
  const isWanted = linksFrom(context, from);
  const links = servers.flatMap((node) =>
    context.cluster.links
      .filter((link) => link.to === node.name && isWanted(link))
      .map((link) => ({ link, node })),
  );
  if (links.length === 0) {
    throw new UsageError(
      `${String(from)} have no link to ${servers.map(({ name }) => name).join(', ')}`,
    );
  }
  const faults = links.map(({ link, node }) => linkFault(context, link, node, actions));
  const sources =
    from === 'contenders'
      ? 'contenders'
      : [...new Set(links.map(({ link }) => link.from))].join(', ');
  return combineFaults(
    await Promise.all(faults),
    `${verb} ${TRAFFIC[direction](sources, list(servers.map(({ name }) => name)))}`,
  );
};

const linkFault = async (
  context: FaultContext,
  link: Link,
  node: Node,
  actionsOf: (link: ProbedLink) => LinkFaultActions | Promise<LinkFaultActions>,
): Promise<AimedFault> => {
  const probed = await probeLink(context, link, node);
  const actions = await actionsOf(probed);
  return {
    targets: [link.name],
    nodes: [node.name],
    words: link.name,
    inject: actions.inject,
    prove: actions.prove,
    heal: actions.heal,
    async proveHealed(): Promise<Proof> {
      const { proved, detail } = await proveLinkHealed(probed);
      return { proved, detail: actions.healed ? `${detail}; ${actions.healed()}` : detail };
    },
  };
};
