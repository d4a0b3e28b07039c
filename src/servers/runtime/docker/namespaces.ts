/**
 * Starts the network namespaces of one run, each with its Toxiproxy, and knows their published
 * ports.
 */

import type Docker from 'dockerode';
import type { Container } from 'dockerode';
import { until } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Address } from '../../../model/topology.ts';
import type { NamespacePlan, ServicePlan } from '../plan.ts';
import { inspect } from './call.ts';
import { memberOptions, namespaceOptions, type Publishing } from './container-options.ts';
import { routesNeighboursToPorts } from './engine-kind.ts';
import { networkLabels } from './labels.ts';
import { readLog } from './logs.ts';
import type { Members } from './members.ts';
import { isLoopbackHost, type PortAccess, publishedPorts } from './port-access.ts';
import { type RunResources, START_LIMIT } from './run-resources.ts';

interface RunningNamespace {
  readonly container: Container;
  /** For each port inside, the address by which this machine reaches it. */
  readonly ports: ReadonlyMap<number, Address>;
}

const earlyExitMessage = async (name: string, container: Container): Promise<string> => {
  const log = await readLog(container, name);
  return `the container of ${name} ended at once; the last line of its log: ${log.trimEnd().split('\n').at(-1) || 'none'}`;
};

export class Namespaces {
  readonly #docker: Docker;
  readonly #resources: RunResources;
  readonly #members: Members;
  readonly #portAccess: PortAccess;
  readonly #namespaces = new Map<string, RunningNamespace>();

  constructor(docker: Docker, resources: RunResources, members: Members, portAccess: PortAccess) {
    this.#docker = docker;
    this.#resources = resources;
    this.#members = members;
    this.#portAccess = portAccess;
  }

  async start(namespaces: readonly NamespacePlan[], signal: AbortSignal): Promise<void> {
    // All images are chosen first, so that a missing image is reported before anything starts.
    for (const { owner, toxiproxy } of namespaces) {
      await this.#resources.image(owner, signal);
      if (toxiproxy) await this.#resources.image(toxiproxy, signal);
    }
    const { labels } = this.#resources;
    const network = { Name: labels.project, Labels: networkLabels(labels) };
    await this.#resources.createNetwork('making the network', network, signal);
    const address = this.#portAccess.publishOn;
    const publishing = {
      address,
      mustBlockNeighbours: isLoopbackHost(address) && (await routesNeighboursToPorts(this.#docker)),
    };
    await Promise.all(
      namespaces.map((namespace) => this.#startNamespace(namespace, publishing, signal)),
    );
  }

  /**
   * Toxiproxy's container needs only the id of the idle container, so it is created while that
   * starts.
   */
  async #startNamespace(
    namespace: NamespacePlan,
    publishing: Publishing,
    signal: AbortSignal,
  ): Promise<void> {
    const container = await this.#resources.createContainer(
      namespace.owner.name,
      namespaceOptions(
        namespace,
        await this.#resources.image(namespace.owner, signal),
        this.#resources.labels,
        publishing,
      ),
      signal,
    );
    const [ports, toxiproxy] = await Promise.all([
      this.#resources
        .startContainer(namespace.owner.name, container, signal)
        .then(() => this.#publishedPorts(namespace, container, signal)),
      namespace.toxiproxy && this.createMember(namespace.toxiproxy, container, signal),
    ]);
    this.#namespaces.set(namespace.name, { container, ports });
    if (!namespace.toxiproxy || !toxiproxy) return;
    await this.#resources.startContainer(namespace.toxiproxy.name, toxiproxy, signal);
  }

  /** Docker Desktop may list the ports of a container only some time after its start. */
  async #publishedPorts(
    { name, ports }: NamespacePlan,
    container: Container,
    signal: AbortSignal,
  ): Promise<RunningNamespace['ports']> {
    const allPublished = async (): Promise<ReadonlyMap<number, number> | undefined> => {
      const { NetworkSettings, State } = await inspect(name, container);
      if (!State.Running) {
        throw new InfrastructureError(await earlyExitMessage(name, container));
      }
      const listed = publishedPorts(NetworkSettings.Ports ?? {});
      return ports.every((port) => listed.get(port)) ? listed : undefined;
    };
    const what = `Docker publishing the ports of ${name}`;
    const published = await until(START_LIMIT, what, allPublished, signal);
    const addresses = await this.#portAccess.addressesOf(container.id, [...published.values()]);
    return new Map(
      [...published.keys()].flatMap((port, index) =>
        addresses[index] ? [[port, addresses[index]]] : [],
      ),
    );
  }

  async createMember(
    service: ServicePlan,
    idleContainer: Container,
    signal: AbortSignal,
  ): Promise<Container> {
    const options = memberOptions(
      service,
      idleContainer.id,
      await this.#resources.image(service, signal),
      this.#resources.labels,
    );
    const container = await this.#resources.createContainer(service.name, options, signal);
    this.#members.add(service.name, container);
    return container;
  }

  idleContainerOf(namespace: string): Container {
    return this.#namespace(namespace).container;
  }

  address(namespace: string, port: number): Address {
    // A port that is not published gets the port number 0. Nothing on this machine uses it.
    return (
      this.#namespace(namespace).ports.get(port) ?? { host: this.#portAccess.publishOn, port: 0 }
    );
  }

  #namespace(name: string): RunningNamespace {
    const namespace = this.#namespaces.get(name);
    if (!namespace) throw new InfrastructureError(`no such network namespace: ${name}`);
    return namespace;
  }
}
