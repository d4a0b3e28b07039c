/**
 * Puts other servers in the places of a plan's independent ones. Links lead to these, and servers
 * without a replacement are removed.
 */
import type { ClusterPlan, LinkPlan, NodePlan } from './runtime/plan.ts';

interface Replaced extends Pick<ClusterPlan, 'namespaces'> {
  /** The independent servers, in their order. */
  readonly places: readonly NodePlan[];
  /** All others. */
  readonly nodes: readonly NodePlan[];
}

/**
 * `names`: of the other servers, at most as many as the plan has places. `redirect`: changes a link
 * to the server in that place.
 */
export const replaceServers = (
  plan: ClusterPlan,
  names: readonly string[],
  redirect: (link: LinkPlan, place: number) => LinkPlan = (link) => link,
): Replaced => {
  const places = plan.nodes.filter(({ role }) => role === 'independent');
  const relink = (link: LinkPlan): LinkPlan[] => {
    const place = places.findIndex(({ name }) => name === link.to);
    const to = names[place];
    if (place >= 0 && to === undefined) return [];
    return to === undefined
      ? [link]
      : [redirect({ ...link, name: `${link.from}>${to}`, to }, place)];
  };
  return {
    places,
    nodes: plan.nodes.filter((node) => !places.includes(node)),
    namespaces: plan.namespaces.map((namespace) => ({
      ...namespace,
      links: namespace.links.flatMap(relink),
    })),
  };
};
