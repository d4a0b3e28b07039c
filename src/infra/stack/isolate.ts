/**
 * Rewrites a stack as the compose file of one run, which shares no name, port, network or volume with the user's own stack.
 *
 * As for our own servers, an idle container owns each server's network namespace. So a killed server keeps its name and address, and refuses
 * connections at once.
 */
import { isDataFolder, isolateMount, namedVolumesIn } from './mounts.ts';
import { hostNamesOf, imageOf, type Mount, type Service } from './project.ts';
import { type Stack, servicesOf } from './stack.ts';

/** They belong to the owner of a network namespace. */
const NETWORK_KEYS = ['hostname', 'domainname', 'extra_hosts', 'dns', 'dns_opt', 'dns_search'];
/** With `logging` or `tty`, the engine's log would be missing or in another format. */
const DROPPED_KEYS = [
  'ports',
  'expose',
  'links',
  'networks',
  'network_mode',
  'mac_address',
  'profiles',
  'build',
  'develop',
  'label_file',
  'logging',
  'tty',
];

export interface IsolateOptions {
  /** The name of the run, and of its network. */
  readonly run: string;
  /** They replace the user's labels, by which a proxy such as Traefik would send real traffic to the copy. */
  readonly labels: Readonly<Record<string, string>>;
  /** An image with `sleep`. */
  readonly idleImage: string;
}

type Settings = Readonly<Record<string, unknown>>;

export interface IsolatedFile extends Settings {
  readonly name: string;
  readonly services: Readonly<Record<string, Settings & { readonly volumes?: readonly Mount[] }>>;
}

/** The service that owns a server's network namespace. */
export const namespaceOwnerOf = (server: string): string => `${server}-netns`;
export const containerName = (run: string, service: string): string => `${run}-${service}-1`;
export const volumeName = (run: string, volume: string): string => `${run}_${volume}`;

const withKeys = (settings: Settings, isKept: (key: string) => boolean): Settings =>
  Object.fromEntries(Object.entries(settings).filter(([key]) => isKept(key)));

export const isolate = (stack: Stack, { run, labels, idleImage }: IsolateOptions): IsolatedFile => {
  const { project, servers, setups } = stack;
  const started = servicesOf(stack);
  const isServer = (name: string): boolean => servers.some((server) => server.name === name);
  const dataFolders = new Set(
    started.flatMap(([name, { volumes }]) =>
      volumes.filter((mount) => isDataFolder(mount, setups.includes(name))).map(({ source }) => source),
    ),
  );

  const ofRun = (name: string): Settings => ({ container_name: containerName(run, name), labels, pull_policy: 'never' });

  const networkOf = (name: string, service: Service): Settings => {
    const { network_mode: mode = 'bridge' } = service;
    const settings = withKeys(service, (key) => NETWORK_KEYS.includes(key));
    if (mode === 'bridge') return { ...settings, networks: { default: { aliases: hostNamesOf(project, name) } } };
    const [, joined = ''] = mode.split(':');
    return { ...settings, network_mode: isServer(joined) ? `service:${namespaceOwnerOf(joined)}` : mode };
  };

  const copyOf = (name: string, service: Service) => ({
    ...withKeys(service, (key) => !NETWORK_KEYS.includes(key) && !DROPPED_KEYS.includes(key)),
    ...(isServer(name) ? { network_mode: `service:${namespaceOwnerOf(name)}` } : networkOf(name, service)),
    ...ofRun(name),
    image: imageOf(project, name),
    depends_on: withKeys(service.depends_on, (dependency) => dependency in project.services),
    // A killed server must stay dead. Other services may rely on restarts to wait for a server.
    restart: isServer(name) ? 'no' : (service.restart ?? 'no').replace(/always|unless-stopped/, 'on-failure'),
    volumes: service.volumes.map((mount) => isolateMount(mount, dataFolders)),
  });

  const ownerOf = (name: string, service: Service): Settings => ({
    // A server may announce its host name, which would be the container's id.
    hostname: name,
    ...networkOf(name, service),
    ...ofRun(namespaceOwnerOf(name)),
    image: idleImage,
    entrypoint: ['sleep', 'infinity'],
    stop_signal: 'SIGKILL',
    cap_drop: ['ALL'],
  });

  const copies = started.map(([name, service]) => [name, copyOf(name, service)] as const);
  const owners = started
    .filter(([name]) => isServer(name))
    .map(([name, service]) => [namespaceOwnerOf(name), ownerOf(name, service)] as const);
  const volumes = namedVolumesIn(copies.flatMap(([, copy]) => copy.volumes));
  return {
    name: run,
    services: Object.fromEntries([...copies, ...owners]),
    networks: { default: { name: run, external: true } },
    volumes: Object.fromEntries(volumes.map((volume) => [volume, { name: volumeName(run, volume), labels }])),
    configs: project.configs,
    secrets: project.secrets,
  };
};
