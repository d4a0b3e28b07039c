/**
 * Turns a service of a run's plan into the options with which the Docker API creates its container.
 */
import type { ContainerCreateOptions } from 'dockerode';
import { interpolate, userValue } from '../compose/interpolate.ts';
import type { NamespacePlan, ServicePlan } from '../plan.ts';
import { containerLabels, type LabelOptions } from './labels.ts';

const withVariables = (text: string): string => interpolate(text, userValue);

const commonOptions = (
  service: ServicePlan,
  image: string,
  labels: LabelOptions,
): ContainerCreateOptions => ({
  // Compose would name the container the same way.
  name: `${labels.project}-${service.name}-1`,
  Image: image,
  Cmd: service.command.map(withVariables),
  ...(service.entrypoint && { Entrypoint: service.entrypoint.map(withVariables) }),
  Env: Object.entries(service.environment).map(
    ([name, value]) => `${name}=${withVariables(value)}`,
  ),
  ...(service.user && { User: service.user }),
  ...(service.workingDir && { WorkingDir: service.workingDir }),
  ...(service.stopSignal && { StopSignal: service.stopSignal }),
  Labels: { ...service.labels, ...containerLabels(labels, service.name) },
});

const limitOptions = (service: ServicePlan): ContainerCreateOptions['HostConfig'] => ({
  CapDrop: [...service.capDrop],
  ...(service.capAdd && { CapAdd: [...service.capAdd] }),
  SecurityOpt: [...service.securityOpt],
  ...(service.pidsLimit && { PidsLimit: service.pidsLimit }),
  ...(service.memLimit && { Memory: service.memLimit }),
});

/**
 * With a time to live of 1, a packet reaches the engine's machine and the other containers of its
 * networks, but no router passes it on. So the engine's machine drops each reply to a neighbour, who
 * therefore cannot open a connection. An internal network would also keep neighbours out, but it
 * publishes no ports, and those are the only way to an engine in a virtual machine.
 */
const UNROUTABLE = {
  Sysctls: { 'net.ipv4.ip_default_ttl': '1' },
  // No name server outside answers either, so trying a search domain would stall each lookup.
  DnsSearch: ['.'],
};

export interface Publishing {
  readonly address: string;
  /** Set if the engine would let other machines reach ports that are not meant for them. */
  readonly mustBlockNeighbours: boolean;
}

export const namespaceOptions = (
  namespace: NamespacePlan,
  image: string,
  labels: LabelOptions,
  { address, mustBlockNeighbours }: Publishing,
): ContainerCreateOptions => {
  const ports = namespace.ports.map((port) => `${port}/tcp`);
  return {
    ...commonOptions(namespace.owner, image, labels),
    ExposedPorts: Object.fromEntries(ports.map((port) => [port, {}])),
    HostConfig: {
      ...limitOptions(namespace.owner),
      NetworkMode: labels.project, // the run's network has the name of the run
      ...(mustBlockNeighbours && UNROUTABLE),
      ExtraHosts: Object.entries(namespace.hosts).map(
        ([name, to]) => `${name}:${withVariables(to)}`,
      ),
      // The engine chooses free ports. Docker Desktop does so only for an empty text, not for 0.
      PortBindings: Object.fromEntries(
        ports.map((port) => [port, [{ HostIp: address, HostPort: '' }]]),
      ),
    },
    NetworkingConfig: {
      EndpointsConfig: { [labels.project]: { Aliases: [...namespace.aliases] } },
    },
  };
};

export const memberOptions = (
  service: ServicePlan,
  namespaceContainer: string,
  image: string,
  labels: LabelOptions,
): ContainerCreateOptions => ({
  ...commonOptions(service, image, labels),
  HostConfig: { ...limitOptions(service), NetworkMode: `container:${namespaceContainer}` },
});
