/**
 * Decides which HTTP requests of the user's commands reach the Docker engine. A command may create
 * containers, volumes and networks, which get a label, and may use whatever has that label. A
 * request for the container of a service goes to the test's copy of it. Everything else in the
 * engine is the user's own, and can only be listed and inspected.
 */

import type { StackServices } from '../../servers/runtime/application.ts';
import { ALLOWED_LABEL, HOW_TO_ALLOW, refusal, unguardedContainer } from './refusal.ts';

export interface EngineRequest {
  readonly method: string;
  /** With the version of the API and the query, as in `/v1.47/containers/shop-db/stop?t=1`. */
  readonly path: string;
  readonly readBody: () => Promise<unknown>;
}

/**
 * The request to pass on. `body` is set if the rules have consumed the client's body, and replaces
 * it.
 */
interface Admitted {
  readonly path: string;
  readonly body?: object;
}

type Labels = Readonly<Record<string, string>> | null | undefined;
type Kind = 'container' | 'volume' | 'network';

/** What the rules read in a request that creates something, or that connects a container. */
interface RequestBody {
  readonly Labels?: Labels;
  readonly Container?: string;
  readonly HostConfig?: {
    readonly Binds?: readonly string[] | null;
    readonly Mounts?: readonly { readonly Type: string; readonly Source?: string }[] | null;
    readonly VolumesFrom?: readonly string[] | null;
    readonly Links?: readonly string[] | null;
    readonly NetworkMode?: string;
    readonly PidMode?: string;
    readonly IpcMode?: string;
  } | null;
  readonly NetworkingConfig?: { readonly EndpointsConfig?: object | null } | null;
}

interface Inspected {
  readonly Name: string;
  readonly Labels?: Labels;
  readonly Config?: { readonly Labels?: Labels };
}

/** Sends a request of our own. It resolves to undefined if the engine has no such object. */
export type Engine = (
  method: string,
  path: string,
  body?: object,
) => Promise<Inspected | undefined>;

const PROJECT_LABEL = 'com.docker.compose.project';
const SERVICE_LABEL = 'com.docker.compose.service';
const ONE_OFF_LABEL = 'com.docker.compose.oneoff';

/** In `/v1.47/containers/shop-db/stop`, the group is `containers`, and the action is `stop`. */
const PATH = /^(?<version>\/v[\d.]+)?\/(?<group>[^/?]*)\/?(?<name>[^/?]*)\/?(?<action>[^?]*)/;
/**
 * These parts of the API have no data of the user. `exec` is safe, since its id comes from an
 * earlier request that was admitted.
 */
const UNRESTRICTED_GROUPS = ['images', 'build', 'session', 'grpc', 'auth', 'exec'];
const KINDS = new Map<string, Kind>([
  ['containers', 'container'],
  ['volumes', 'volume'],
  ['networks', 'network'],
]);
/**
 * What a command may do to a container of the copy (`json` inspects it). Only faults may stop or
 * change it.
 */
const ACTIONS_ON_COPY = ['json', 'exec', 'archive', 'logs', 'top'];
const BUILT_IN_NETWORK = /^(?:|default|bridge|host|none|container:.*)$/;
const ENGINE_SOCKET = /\/(?:docker|podman)\.sock$/;

const labelsOf = ({ Labels, Config }: Inspected): Labels => Config?.Labels ?? Labels;
const hasAllowedLabel = (labels: Labels): boolean =>
  labels?.[ALLOWED_LABEL.name] === ALLOWED_LABEL.value;
const withAllowedLabel = (labels: Labels) => ({
  ...labels,
  [ALLOWED_LABEL.name]: ALLOWED_LABEL.value,
});
const beforeColon = (text: string): string => text.replace(/:.*/s, '');

/** The names of all that a new container would share with others. */
const sharedBy = ({ HostConfig, NetworkingConfig }: RequestBody) => {
  const host = HostConfig ?? {};
  const sources = [
    // A bind without a colon is an anonymous volume.
    ...(host.Binds ?? []).filter((bind) => bind.includes(':')).map(beforeColon),
    ...(host.Mounts ?? []).flatMap(({ Type, Source }) => (Type !== 'image' && Source) || []),
  ];
  const joined = [host.NetworkMode, host.PidMode, host.IpcMode].flatMap(
    (mode) => /^container:(.+)/.exec(mode ?? '')?.[1] ?? [],
  );
  const networks = [
    host.NetworkMode ?? '',
    ...Object.keys(NetworkingConfig?.EndpointsConfig ?? {}),
  ];
  return {
    paths: sources.filter((source) => source.includes('/')),
    volumes: sources.filter((source) => !source.includes('/')),
    containers: [
      ...joined,
      ...[...(host.VolumesFrom ?? []), ...(host.Links ?? [])].map(beforeColon),
    ],
    networks: networks.filter((network) => !BUILT_IN_NETWORK.test(network)),
  };
};

export class RequestRules {
  readonly #engine: Engine;
  readonly #services: StackServices | undefined;
  readonly #mayStartContainers: boolean;

  constructor(engine: Engine, services: StackServices | undefined, mayStartContainers: boolean) {
    this.#mayStartContainers = mayStartContainers;
    this.#engine = engine;
    this.#services = services;
  }

  /** @throws BypassError if the request is refused */
  async admit({ method, path, readBody }: EngineRequest): Promise<Admitted> {
    const { version = '', group = '', name = '', action = '' } = PATH.exec(path)?.groups ?? {};
    const kind = KINDS.get(group);
    const onlyReads = method === 'GET' || method === 'HEAD';
    const listsContainers = kind === 'container' && name === 'json';
    if (listsContainers) return { path: this.#listingOfCopy(path) };
    if (kind === 'container' && (action !== '' || method === 'DELETE')) {
      const container = await this.#containerFor(decodeURIComponent(name), action);
      const start = `${version}/containers/`;
      return { path: path.replace(`${start}${name}`, `${start}${encodeURIComponent(container)}`) };
    }
    if (onlyReads || UNRESTRICTED_GROUPS.includes(group)) return { path };
    if (!kind) throw this.#refusal(`would change your engine (${method} /${group})`);
    if (method === 'DELETE') {
      await this.#checkAllowed(kind, decodeURIComponent(name));
      return { path };
    }
    if (name === 'prune') throw this.#refusal(`would prune your own ${group}`);
    const body = (await readBody()) as RequestBody;
    if (name === 'create') return { path, body: await this.#admitCreation(kind, body) };
    // What is left changes an existing object, such as connecting a container to a network.
    await this.#checkAllowed(kind, decodeURIComponent(name));
    if (body.Container) await this.#checkAllowed('container', body.Container);
    return { path, body };
  }

  #refusal(reason: string, ...advice: string[]): Error {
    return refusal(reason, this.#services !== undefined, ...advice);
  }

  #inspect(kind: Kind, name: string): Promise<Inspected | undefined> {
    const ending = kind === 'container' ? '/json' : '';
    return this.#engine('GET', `/${kind}s/${encodeURIComponent(name)}${ending}`);
  }

  /**
   * Refuses an object that lacks our label. A missing object passes, since nothing can harm it.
   * @returns whether the object exists
   */
  async #checkAllowed(kind: Kind, name: string): Promise<boolean> {
    const found = await this.#inspect(kind, name);
    if (!found || hasAllowedLabel(labelsOf(found))) return found !== undefined;
    throw this.#refusal(
      `would reach your own ${kind} ${found.Name.replace(/^\//, '')}`,
      HOW_TO_ALLOW,
    );
  }

  /**
   * Compose lists its containers with a filter on the project's label. This rewrites that filter,
   * so that it finds the containers of the copy.
   */
  #listingOfCopy(path: string): string {
    const url = new URL(path, 'http://docker');
    const filters = url.searchParams.get('filters');
    if (!this.#services || filters === null) return path;
    const { user, copy } = this.#services.projects;
    const filterOf = (project: string): string => `"${PROJECT_LABEL}=${project}"`;
    url.searchParams.set('filters', filters.replace(filterOf(user), filterOf(copy)));
    return `${url.pathname}${url.search}`;
  }

  /**
   * The service of the stack to which a container belongs, if any. Its labels are needed when the
   * command names it by its id, as in `docker exec $(docker ps -qf name=db)`.
   */
  async #serviceOf(container: string): Promise<string | undefined> {
    if (!this.#services) return undefined;
    const named = this.#services.serviceNamed(container);
    if (named !== undefined) return named;
    const found = await this.#inspect('container', container);
    const labels = found && labelsOf(found);
    const isOfStack = Object.values(this.#services.projects).includes(
      labels?.[PROJECT_LABEL] ?? '',
    );
    return isOfStack && !hasAllowedLabel(labels) ? labels?.[SERVICE_LABEL] : undefined;
  }

  /** The container that the action is sent to: the copy of a service, or else the named one. */
  async #containerFor(name: string, action: string): Promise<string> {
    const service = await this.#serviceOf(name);
    const copy = service && this.#services?.lastingContainerOf(service);
    if (copy && ACTIONS_ON_COPY.includes(action)) return copy;
    // Any container may be inspected.
    if (action === 'json') return name;
    if (service !== undefined) {
      throw this.#refusal(`would reach the container of your service ${service}`);
    }
    await this.#checkAllowed('container', name);
    return name;
  }

  /**
   * Checks a request that creates something, and adds our label to its body. A volume or a network
   * that Compose creates is part of the user's own project, so it gets no label.
   */
  async #admitCreation(kind: Kind, options: RequestBody): Promise<object> {
    const { Labels } = options;
    const project = Labels?.[PROJECT_LABEL];
    if (kind !== 'container') {
      return project === undefined ? { ...options, Labels: withAllowedLabel(Labels) } : options;
    }
    if (project !== undefined && Labels?.[ONE_OFF_LABEL] !== 'True' && !hasAllowedLabel(Labels)) {
      throw this.#refusal(`would start a container of your own project ${project}`);
    }
    await this.#checkShared(options);
    if (!this.#mayStartContainers) throw unguardedContainer();
    return { ...options, Labels: withAllowedLabel(Labels) };
  }

  async #checkShared(options: RequestBody): Promise<void> {
    const { paths, volumes, containers, networks } = sharedBy(options);
    if (paths.some((path) => ENGINE_SOCKET.test(path))) {
      throw this.#refusal("would give a container your engine's socket");
    }
    for (const name of containers) await this.#checkAllowed('container', name);
    for (const name of networks) await this.#checkAllowed('network', name);
    for (const Name of volumes) {
      if (await this.#checkAllowed('volume', Name)) continue;
      // The volume is new. The engine would create it without our label, and the next command could
      // then not use it.
      await this.#engine('POST', '/volumes/create', { Name, Labels: withAllowedLabel({}) });
    }
  }
}
