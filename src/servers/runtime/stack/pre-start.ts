/**
 * Turns `pre_start` hooks into services that their own service waits for. So they are checked,
 * isolated and removed like any setup.
 */
import { imageOf, type Mount, type Project, type Service } from './project.ts';

/** A hook must see the volumes of its service, so anonymous ones get names. */
const withNames = (volumes: readonly Mount[], service: string): Mount[] =>
  volumes.map((mount, index) =>
    mount.type === 'volume' && !mount.source
      ? { ...mount, source: `${service}-anonymous-${index}` }
      : mount,
  );

const expand = (
  project: Project,
  name: string,
  { pre_start: hooks = [], ...service }: Service,
): [string, Service][] => {
  if (hooks.length === 0) return [[name, service]];
  const volumes = withNames(service.volumes, name);
  const hookName = (index: number): string => `${name}-pre-start-${index + 1}`;
  const after = (index: number): Service['depends_on'] => ({
    ...service.depends_on,
    ...(index >= 0 && { [hookName(index)]: { condition: 'service_completed_successfully' } }),
  });
  const { platform, user, working_dir, extra_hosts, environment, labels } = service;
  const setups = hooks.map(({ per_replica: _, ...hook }, index): [string, Service] => [
    hookName(index),
    {
      ...(hook.image === undefined && { image: imageOf(project, name), platform, user }),
      working_dir,
      extra_hosts,
      ...hook,
      environment: { ...environment, ...hook.environment },
      labels,
      volumes,
      depends_on: after(index - 1),
      networks: {},
      ports: [],
      expose: [],
      links: [],
    },
  ]);
  return [...setups, [name, { ...service, volumes, depends_on: after(hooks.length - 1) }]];
};

export const withHooksAsServices = (project: Project): Project => ({
  ...project,
  services: Object.fromEntries(
    Object.entries(project.services).flatMap(([name, service]) => expand(project, name, service)),
  ),
});
