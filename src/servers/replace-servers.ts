/**
 * Rewrites a cluster plan for servers of the user.
 *
 * docker-compose.yml defines standalone Redis servers with the role `independent`, and links to
 * them. Options such as `--server` reuse their places: the first given server takes over the links
 * of the first Redis, and so on. Links to the remaining places are removed.
 */
import type { NodeRole } from '../model/topology.ts';
import type { ClusterPlan, LinkPlan } from './runtime/plan.ts';

/**
 * Returns the `places` that it has taken out of the plan, and the `nodes` and `namespaces` that stay.
 * The caller adds the new servers to the plan itself.
 * @param names the names of the new servers, at most as many as the plan has places
 * @param redirect changes a link that leads to the new server at `index` in `names`
 */
export const replaceServers = (
  plan: ClusterPlan,
  names: readonly string[],
  redirect: (link: LinkPlan, index: number) => LinkPlan = (link) => link,
  replacedRole: NodeRole = 'independent',
) => {
  const places = plan.nodes.filter(({ role }) => role === replacedRole);
  const relink = (link: LinkPlan): LinkPlan[] => {
    const index = places.findIndex(({ name }) => name === link.to);
    if (index < 0) return [link];
    const to = names[index];
    if (to === undefined) return [];
    return [redirect({ ...link, name: `${link.from}>${to}`, to }, index)];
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
