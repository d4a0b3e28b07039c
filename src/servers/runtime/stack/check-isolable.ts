/**
 * Checks whether a service of the user's compose file can be isolated. A run's copy of the service
 * must not be able to touch the user's real containers or data, and several copies must be able to
 * run at once. So a service is refused if it has, for example, `network_mode: host`, a fixed IP
 * address, or a mount of the Docker socket.
 */
import { UsageError } from '../../../model/errors.ts';
import { kindAt, unescaped } from './host-paths.ts';
import { type Mount, type Project, replicasOf, type Service } from './project.ts';
import { unsafeSettingOf } from './service-keys.ts';

/** The names of our own services, which are in the same Compose project as the user's. */
const OUR_SERVICES = ['nodes', 'toxiproxy-nodes', 'ledger'];

export const NETWORK_LABEL = 'redlock-chaos.network';

/** Whether the user lets this service reach this machine and the internet. */
export const hasOpenNetwork = ({ labels }: Service): boolean => labels[NETWORK_LABEL] === 'open';

const CANNOT_ISOLATE = 'which a run cannot keep apart from your own stack';

/**
 * What in the service's network settings prevents isolation, worded to follow its name. Undefined
 * if nothing does.
 */
const networkObstacle = (service: Service, needsOwnNetwork: boolean): string | undefined => {
  const { network_mode: mode = 'bridge', networks, labels } = service;
  // A server or a role must be on the run's network. Any other service may also have no
  // network, or share that of another service.
  const staysInStack = mode === 'none' || mode.startsWith('service:');
  if (mode !== 'bridge' && (needsOwnNetwork || !staysInStack)) {
    return `has network_mode ${mode}, and must be on the network of the run`;
  }
  const hasFixedAddress = Object.values(networks).some(
    (network) => network?.['ipv4_address'] ?? network?.['ipv6_address'],
  );
  if (hasFixedAddress) {
    return 'has a fixed IP address, which several runs cannot share';
  }
  if (!(NETWORK_LABEL in labels)) return undefined;
  if (!hasOpenNetwork(service)) {
    return `has the label ${NETWORK_LABEL}: ${labels[NETWORK_LABEL]}, whose only value is "open"`;
  }
  return mode === 'bridge'
    ? undefined
    : `has the label ${NETWORK_LABEL}, but no network of its own (network_mode ${mode})`;
};

/**
 * Volumes, files and folders are safe, because the run gets its own instead of the user's. A
 * socket, a pipe, a device or a system path such as /proc cannot be replaced that way.
 */
const mountObstacle = ({ type, source = '', target }: Mount): string | undefined => {
  if (['volume', 'tmpfs', 'image'].includes(type)) return undefined;
  if (type !== 'bind') return `has a mount of type ${type} at ${target}, ${CANNOT_ISOLATE}`;
  const kind = kindAt(source);
  return ['file', 'folder', 'missing'].includes(kind)
    ? undefined
    : `mounts the ${kind} ${unescaped(source)}, ${CANNOT_ISOLATE}`;
};

/**
 * Checks the files of `configs` and `secrets`. Compose mounts them read-only, which protects a
 * regular file, but not a socket or a device.
 */
const fileObstacles = (project: Project, service: Service): string[] =>
  (['configs', 'secrets'] as const).flatMap((key) =>
    (service[key] ?? []).flatMap(({ source }) => {
      const file = project[key]?.[source]?.file;
      const isSafe = file === undefined || ['file', 'missing'].includes(kindAt(file));
      return isSafe
        ? []
        : `has the ${kindAt(file)} ${unescaped(file)} among its ${key}, ${CANNOT_ISOLATE}`;
    }),
  );

const obstacleIn = (
  project: Project,
  service: Service,
  needsOwnNetwork: boolean,
): string | undefined => {
  const replicas = replicasOf(service);
  const unsafeSetting = unsafeSettingOf(service);
  return [
    networkObstacle(service, needsOwnNetwork),
    replicas === 1
      ? undefined
      : `has ${replicas} replicas, and a run needs one container for each service`,
    unsafeSetting && `has ${unsafeSetting}, ${CANNOT_ISOLATE}`,
    ...service.volumes.map(mountObstacle),
    ...fileObstacles(project, service),
  ].find(Boolean);
};

/**
 * `needsOwnNetwork` is true for a server and for a role of the application, since faults act on
 * their connections.
 * @throws UsageError with the first obstacle
 */
export const checkIsolable = (project: Project, name: string, needsOwnNetwork: boolean): void => {
  const place = `${project.file}: services.${name}`;
  if (OUR_SERVICES.includes(name)) {
    throw new UsageError(`${place}: ${name} means something else in a run`, {
      hint: 'Choose another name.',
    });
  }
  const obstacle = obstacleIn(project, project.services[name] as Service, needsOwnNetwork);
  if (obstacle !== undefined) {
    throw new UsageError(`${place} ${obstacle}`, {
      hint: 'Change that, or override it in another file (`!reset` removes a key). Repeat --stack to name all files.',
      suggests: '--stack',
    });
  }
};
