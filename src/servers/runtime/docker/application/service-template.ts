/**
 * Makes further containers of a service from its template, in which Compose has resolved the
 * variables, volumes, secrets and limits. Each instance and each one-off command gets a copy of
 * that container, on another network.
 */

import type { Container, ContainerCreateOptions, ContainerInspectInfo } from 'dockerode';
import type { Variables } from '../../application.ts';
import { inspect } from '../call.ts';
import { type ContainerFile, readContainerFile, writeContainerFiles } from '../files.ts';
import type { EngineAccess } from './engine-access.ts';
import { healthCheckIn } from './health-check.ts';

export interface CopyOptions {
  readonly name?: string;
  /** The name of a network, or `container:ID` for the namespace of another container. */
  readonly network: string;
  /** Variables that the copy gets unless the service sets them. */
  readonly defaults?: Variables;
  /** Variables that replace those of the service. */
  readonly variables: Variables;
  /**
   * Whether it gets anonymous volumes of its own, as a replica does. Otherwise it uses those of the
   * template, which saves filling one such as `/app/node_modules` from the image.
   */
  readonly isReplica?: boolean;
  /** Settings that replace those of the service, such as its command. */
  readonly settings?: ContainerCreateOptions;
}

const variablesIn = (list: readonly string[] | null): Variables =>
  Object.fromEntries(
    (list ?? []).flatMap((text) => {
      const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
      return name === undefined ? [] : [[name, value as string]];
    }),
  );

export class ServiceTemplate {
  readonly #engine: EngineAccess;
  readonly #service: string;
  readonly #info: ContainerInspectInfo;
  /** Files that were written into the template, and that no volume would bring to a copy. */
  readonly #files: readonly ContainerFile[];

  private constructor(
    engine: EngineAccess,
    service: string,
    info: ContainerInspectInfo,
    files: readonly ContainerFile[],
  ) {
    this.#engine = engine;
    this.#service = service;
    this.#info = info;
    this.#files = files;
  }

  /** @param paths the files that were written into the container before its start */
  static async of(
    engine: EngineAccess,
    service: string,
    container: Container,
    paths: readonly string[],
  ): Promise<ServiceTemplate> {
    const info = await inspect(service, container);
    const files = await Promise.all(paths.map((path) => readContainerFile(container, path)));
    return new ServiceTemplate(
      engine,
      service,
      info,
      files.filter((file) => file !== undefined),
    );
  }

  /** The signal with which Docker stops the service, as a name or a number. */
  get stopSignal(): string {
    return (this.#info.Config as { StopSignal?: string }).StopSignal || 'SIGTERM';
  }

  get healthCheck(): ReturnType<typeof healthCheckIn> {
    return healthCheckIn(this.#info.Config);
  }

  /** The ports that its image or its compose file exposes, such as `8000/tcp`. */
  get exposedPorts(): string[] {
    return Object.keys(this.#info.Config.ExposedPorts ?? {});
  }

  /** The copy shares the template's named volumes and mounted files. */
  async copy(options: CopyOptions): Promise<Container> {
    const { name, network, defaults, variables, settings, isReplica } = options;
    const { Id, Config, HostConfig } = this.#info;
    // The host name, domain and ports are dropped, since Docker refuses them for a container that
    // joins another's network. The labels are replaced by those of the run.
    const { Hostname: _h, Domainname: _d, ExposedPorts: _p, Labels: _l, ...config } = Config;
    const environment = { ...defaults, ...variablesIn(Config.Env), ...variables };
    const container = await this.#engine.create(this.#service, {
      ...config,
      ...(name !== undefined && { name }),
      Env: Object.entries(environment).map(([variable, value]) => `${variable}=${value}`),
      ...settings,
      HostConfig: {
        ...HostConfig,
        NetworkMode: network,
        // Only the test restarts an instance, so that it knows of every start.
        RestartPolicy: { Name: 'no' },
        ...(!isReplica && {
          VolumesFrom: [Id],
          Binds: [],
          Mounts: (HostConfig.Mounts ?? []).filter(({ Type }) => Type === 'tmpfs'),
        }),
      },
    });
    if (this.#files.length > 0) await writeContainerFiles(container, this.#files);
    return container;
  }
}
