/**
 * Removes the settings of an application's compose file that a test has no use for, and that would
 * otherwise be refused as obstacles to isolation. For example, the test decides itself how many
 * instances run, so `replicas: 3` means nothing to it.
 */
import type { Mount, Project, Service } from './project.ts';

/**
 * The mounts that `volumes_from: [web]` stands for. Undefined if the entry names a container
 * outside the project.
 */
const borrowedMounts = (project: Project, entry: string): Mount[] | undefined => {
  const [name = '', mode] = entry.replace(/^service:/, '').split(':');
  return project.services[name]?.volumes.map((mount) =>
    mode === 'ro' ? { ...mount, read_only: true } : mount,
  );
};

/**
 * Replaces `volumes_from` by the mounts themselves. If that is impossible, the key stays, and
 * `checkIsolable` refuses the service.
 */
const withOwnMounts = (project: Project, service: Service): Service => {
  const { volumes_from: entries = [], ...rest } = service;
  const borrowed = entries.map((entry) => borrowedMounts(project, entry));
  if (borrowed.includes(undefined)) return service;
  const mounts = borrowed.flatMap((entryMounts) => entryMounts ?? []);
  // An anonymous volume has no name by which two services could share it.
  if (mounts.some(({ source }) => source === undefined)) return service;
  const isFree = ({ target }: Mount) => !service.volumes.some((own) => own.target === target);
  return { ...rest, volumes: [...mounts.filter(isFree), ...service.volumes] };
};

/**
 * Drops fixed IP addresses, unless the settings of some service mention the IPv4 address, and so
 * may connect to it.
 */
const withoutUnusedAddresses = (project: Project, service: Service): Service => {
  const mentionedAddresses = JSON.stringify(
    Object.values(project.services).map(({ networks: _, ...otherSettings }) => otherSettings),
  ).split(/[^\d.]+/);
  const networks = Object.entries(service.networks).map(([name, network]) => {
    const { ipv4_address: address, ipv6_address: _, ...rest } = network ?? {};
    return [name, mentionedAddresses.includes(String(address)) ? network : rest];
  });
  return { ...service, networks: Object.fromEntries(networks) };
};

const withOneContainer = ({ scale: _, deploy, ...service }: Service): Service => ({
  ...service,
  ...(deploy?.resources && { deploy: { resources: deploy.resources } }),
});

/**
 * The project as the test runs it. `depends_on` keeps only the services that the test starts. The
 * roles start last, so a dependency on a role is kept only for another role.
 */
export const adaptServices = (
  project: Project,
  started: readonly string[],
  roles: readonly string[],
): Project => {
  const adapted = (name: string, service: Service): Service => {
    const dependencies = Object.entries(service.depends_on).filter(
      ([other]) => started.includes(other) && (roles.includes(name) || !roles.includes(other)),
    );
    return {
      ...withOneContainer(withoutUnusedAddresses(project, withOwnMounts(project, service))),
      depends_on: Object.fromEntries(dependencies),
    };
  };
  const services = Object.entries(project.services).map(([name, service]) => [
    name,
    started.includes(name) ? adapted(name, service) : service,
  ]);
  return { ...project, services: Object.fromEntries(services) };
};
