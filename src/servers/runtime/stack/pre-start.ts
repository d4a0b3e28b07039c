/**
 * Turns the `pre_start` hooks in the user's compose file into ordinary services, which run in their
 * order before the service that had them. For example, the first hook of `db` becomes the service
 * `db-pre-start-1`. The rest of `--stack` then checks, isolates and removes them like any other
 * service that runs once.
 */
import { imageOf, type Mount, type Project, type Service } from './project.ts';

/** A hook must see the volumes of its service, so anonymous ones get names. */
const withVolumeNames = (volumes: readonly Mount[], service: string): Mount[] =>
  volumes.map((mount, index) =>
    mount.type === 'volume' && !mount.source
      ? { ...mount, source: `${service}-anonymous-${index}` }
      : mount,
  );

/** The services for the hooks of one service, followed by that service itself. */
const serviceWithHooks = (
  project: Project,
  name: string,
  { pre_start: hooks = [], ...service }: Service,
): [string, Service][] => {
  if (hooks.length === 0) return [[name, service]];
  const volumes = withVolumeNames(service.volumes, name);
  const hookName = (index: number): string => `${name}-pre-start-${index + 1}`;
  // The service's own dependencies, and the hook with this index. -1 stands for no hook.
  const dependenciesAfterHook = (index: number): Service['depends_on'] => ({
    ...service.depends_on,
    ...(index >= 0 && { [hookName(index)]: { condition: 'service_completed_successfully' } }),
  });
  const { platform, user, working_dir, extra_hosts, environment, labels } = service;
  // `per_replica` is a key of hooks, and not of services, so it is dropped.
  const hookServices = hooks.map(({ per_replica: _, ...hook }, index): [string, Service] => [
    hookName(index),
    {
      // A hook without an image of its own runs in that of its service.
      ...(hook.image === undefined && { image: imageOf(project, name), platform, user }),
      working_dir,
      extra_hosts,
      ...hook,
      environment: { ...environment, ...hook.environment },
      labels,
      volumes,
      depends_on: dependenciesAfterHook(index - 1),
      networks: {},
      ports: [],
      expose: [],
      links: [],
    },
  ]);
  return [
    ...hookServices,
    [name, { ...service, volumes, depends_on: dependenciesAfterHook(hooks.length - 1) }],
  ];
};

export const withHooksAsServices = (project: Project): Project => ({
  ...project,
  services: Object.fromEntries(
    Object.entries(project.services).flatMap(([name, service]) =>
      serviceWithHooks(project, name, service),
    ),
  ),
});
