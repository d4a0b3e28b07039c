import type { StartContext } from './kind.ts';

/** Replicas and sentinels know a server by the port of the link through which they reach it. */
export const announcedPortOf = (name: string, { plan, links }: StartContext): number => {
  const serverLink = links.find((link) => link.to === name && !link.ofContenders);
  const plannedLinks = plan.namespaces.flatMap((namespace) => namespace.links);
  return plannedLinks.find((link) => link.name === serverLink?.name)?.port ?? 0;
};
