/**
 * Chooses which services of the user's compose project a run starts, for `--stack`. That part is
 * called the stack: the lock's servers, and what they need. For example, of `db`, `migrate` and
 * `app`, faults hit `db`, `migrate` runs once as a setup, and `app` is not started.
 *
 * The choice is guessed from `depends_on` and from the names of services. The label
 * `redlock-chaos.role` overrides the guess.
 */

import { UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import type { Millis } from '../../../model/time.ts';
import { checkIsolable } from './check-isolable.ts';
import { withHooksAsServices } from './pre-start.ts';
import { dependenciesOf, hostNamesOf, type Project, type Service } from './project.ts';

const ROLE_LABEL = 'redlock-chaos.role';
const PORT_LABEL = 'redlock-chaos.port';
const ROLES = ['setup', 'support', 'unused'];

const SETUP_NAME = /(^|[-_.])(init|setup|bootstrap|migrat)|(init|setup)$/i;

export interface StackServer {
  readonly name: string;
  /**
   * The port for clients, inside its container. Undefined if the file has none: then its image is
   * asked.
   */
  readonly port: number | undefined;
  readonly hostNames: readonly string[];
  /** Where the user's own stack listens on this machine, if it runs. */
  readonly publishedPorts: readonly number[];
}

export interface Stack {
  readonly project: Project;
  /** The lock's servers. Our proxies lead to these, and faults hit them. */
  readonly servers: readonly StackServer[];
  /** Services that run to their end before the processes under test start. */
  readonly setups: readonly string[];
  /** Services that run beside the servers, without faults. */
  readonly support: readonly string[];
}

/** How long the setups of a stack may take, and where that wait is shown. */
export interface SetupWait {
  readonly limit: Millis;
  readonly doing?: ((text: string) => void) | undefined;
}

export const servicesOf = ({
  project,
  servers,
  setups,
  support,
}: Stack): (readonly [name: string, service: Service])[] =>
  [...servers.map(({ name }) => name), ...support, ...setups].map((name) => [
    name,
    project.services[name] as Service,
  ]);

/**
 * The TCP ports in a list as `expose` has it, such as `6379`, `53/udp` or `7000-7005/tcp`. A range
 * gives its first port.
 */
export const tcpPortsIn = (exposed: readonly string[]): number[] =>
  exposed.filter((port) => !port.endsWith('/udp')).map((port) => Number.parseInt(port, 10));

const serverOf = (project: Project, name: string): StackServer => {
  const { labels, ports, expose } = project.services[name] as Service;
  const label = labels[PORT_LABEL];
  if (label !== undefined && !(/^[1-9]\d*$/.test(label) && Number(label) <= 65_535)) {
    throw new UsageError(
      `${project.file}: services.${name}.labels: ${PORT_LABEL} is "${label}", which is not a port`,
    );
  }
  const tcp = ports.filter(({ protocol }) => protocol === 'tcp');
  return {
    name,
    port: label === undefined ? (tcp[0]?.target ?? tcpPortsIn(expose)[0]) : Number(label),
    hostNames: hostNamesOf(project, name),
    publishedPorts: tcpPortsIn(tcp.flatMap(({ published }) => published ?? [])),
  };
};

/**
 * The port on which clients reach a server.
 * @throws UsageError if neither the file nor the image names one
 */
export const portOf = ({ project }: Stack, { name, port }: StackServer): number => {
  if (port !== undefined) return port;
  throw new UsageError(
    `${project.file}: services.${name} names no port, and its image does not expose exactly one`,
    {
      hint: 'Add the port that clients use, such as `expose: [27017]`.',
    },
  );
};

const roleOf = ({ file, services }: Project, name: string): string | undefined => {
  const role = services[name]?.labels[ROLE_LABEL];
  if (role === undefined || ROLES.includes(role)) return role;
  throw new UsageError(`${file}: services.${name}.labels: ${ROLE_LABEL} "${role}" is not known`, {
    hint: `One of: ${ROLES.join(', ')}.`,
  });
};

/**
 * Chooses the stack for these `servers`, which are names of services in the project.
 * @throws UsageError if a needed service cannot run apart from the user's own containers
 */
export const chooseStack = (userProject: Project, servers: readonly string[]): Stack => {
  // Each `pre_start` hook becomes a service of its own, which runs once.
  const project = withHooksAsServices(userProject);
  const nonServers = Object.keys(project.services).filter((name) => !servers.includes(name));
  // Another service waits for this one to exit, so it is meant to run once.
  const isAwaited = (name: string): boolean =>
    Object.values(project.services).some(
      ({ depends_on }) => depends_on[name]?.condition === 'service_completed_successfully',
    );
  const isSetup = (name: string): boolean => {
    const role = roleOf(project, name);
    return role === 'setup' || isAwaited(name) || (role === undefined && SETUP_NAME.test(name));
  };
  const usesServer = (name: string): boolean =>
    dependenciesOf(project, name).some((dependency) => servers.includes(dependency));
  // The user's application also depends on the servers, but must not be started, since it would
  // compete for the lock.
  const isApplication = (name: string): boolean =>
    nonServers.includes(name) &&
    usesServer(name) &&
    !isSetup(name) &&
    roleOf(project, name) !== 'support';
  const isWanted = (name: string): boolean => {
    const role = roleOf(project, name);
    if (role !== undefined) return role !== 'unused';
    // Without a label, only the setups of our servers are started. One that depends on the
    // application is left out, since it would start the application too.
    return isSetup(name) && usesServer(name) && !dependenciesOf(project, name).some(isApplication);
  };
  const needed = new Set(
    [...servers, ...nonServers.filter(isWanted)].flatMap((name) => [
      name,
      ...dependenciesOf(project, name),
    ]),
  );
  const started = nonServers.filter((name) => needed.has(name));
  const stack = {
    project,
    servers: servers.map((name) => serverOf(project, name)),
    setups: started.filter(isSetup),
    support: started.filter((name) => !isSetup(name)),
  };
  for (const name of needed) checkIsolable(project, name, servers.includes(name));
  return stack;
};

/**
 * Describes the choice to the user: `compose.yml: faults hit db:5432; setup: migrate; not started:
 * app.`
 */
export const stackInWords = (stack: Stack): string => {
  const { project, servers, setups, support } = stack;
  const started = new Map(servicesOf(stack));
  const groups = {
    'faults hit': servers.map((server) => `${server.name}:${portOf(stack, server)}`),
    'without faults:': support,
    'setup:': setups,
    'not started:': Object.keys(project.services).filter((name) => !started.has(name)),
  };
  const parts = Object.entries(groups).flatMap(([title, names]) =>
    names.length > 0 ? [`${title} ${list(names)}`] : [],
  );
  return `${project.file}: ${parts.join('; ')}.`;
};
