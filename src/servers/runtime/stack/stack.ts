/**
 * Chooses the stack for a program that runs on this machine: the lock's servers, and what they
 * need. For example, of `db`, `migrate` and `app`, faults hit `db`, `migrate` runs once as a setup,
 * and `app` is not started.
 *
 * The choice is guessed from `depends_on` and from the names of services. The label
 * `redlock-chaos.role` overrides the guess. `application-stack.ts` makes the choice for a test of
 * the application's own containers.
 */

import { UsageError } from '../../../model/errors.ts';
import { list } from '../../../model/phrases.ts';
import type { Millis } from '../../../model/time.ts';
import type { Product } from '../../../model/topology.ts';
import { SIGNS } from '../../product-signs.ts';
import { checkIsolable } from './check-isolable.ts';
import { labelledKindOf, labelledPortOf } from './labels.ts';
import { withHooksAsServices } from './pre-start.ts';
import { configuredPortOf, productOf } from './products.ts';
import {
  dependenciesOf,
  hostNamesOf,
  isAwaitedToExit,
  type Project,
  type Service,
} from './project.ts';

const SETUP_NAME = /(^|[-_.])(init|setup|bootstrap|migrat)|(init|setup)$/i;

export interface StackServer {
  readonly name: string;
  /**
   * The port for clients, inside its container. If the file names none, it is undefined until a
   * later step reads the port that the image exposes.
   */
  readonly port: number | undefined;
  readonly hostNames: readonly string[];
  /**
   * The ports of this machine on which the user's own container of this service listens, if it
   * runs.
   */
  readonly publishedPorts: readonly number[];
  /** Absent if the test does not know the server's protocol. */
  readonly product?: Product;
  /** Set if the test has tried to give this database a replica, and has failed. */
  readonly whyNoReplica?: string;
}

export interface StackRole {
  readonly name: string;
  /** The ports in its container on which it may serve HTTP, the likeliest first. May be empty. */
  readonly ports: readonly number[];
}

export interface Stack {
  readonly project: Project;
  /**
   * The services under test. The first gets the requests. Empty if a program on the user's machine
   * is tested.
   */
  readonly application: readonly StackRole[];
  readonly servers: readonly StackServer[];
  readonly setups: readonly string[];
  readonly support: readonly string[];
  /** Sentences about what the test cannot honour in the file, such as an address outside it. */
  readonly caveats?: readonly string[];
  /** The servers that have a replica in this run. Their host names lead to the current primary. */
  readonly replicated?: readonly StackServer[];
}

/** How long the setups of a stack may take, and where that wait is shown. */
export interface SetupWait {
  readonly limit: Millis;
  /** The migrations (see migrations.ts) do not run at the start, but only on request. */
  readonly defersMigrations?: boolean | undefined;
  readonly doing?: ((text: string) => void) | undefined;
}

export const servicesOf = ({
  project,
  application,
  servers,
  setups,
  support,
}: Stack): (readonly [name: string, service: Service])[] =>
  [
    ...servers.map(({ name }) => name),
    ...support,
    ...setups,
    ...application.map(({ name }) => name),
  ].map((name) => [name, project.services[name] as Service]);

/**
 * The TCP ports in a list as `expose` has it, such as `6379`, `53/udp` or `7000-7005/tcp`. A range
 * gives its first port.
 */
export const tcpPortsIn = (exposed: readonly string[]): number[] =>
  exposed.filter((port) => !port.endsWith('/udp')).map((port) => Number.parseInt(port, 10));

export const redisServersIn = ({ servers }: Pick<Stack, 'servers'>): StackServer[] =>
  servers.filter(({ product }) => product === 'redis');

export const sqlServersIn = ({ servers }: Pick<Stack, 'servers'>): StackServer[] =>
  servers.filter(({ product }) => product === 'postgresql' || product === 'mysql');

export const isRole = ({ application }: Stack, service: string): boolean =>
  application.some(({ name }) => name === service);

/** @throws UsageError for a label that is no port */
export const serverOf = (project: Project, name: string): StackServer => {
  const { ports, expose } = project.services[name] as Service;
  const tcp = ports.filter(({ protocol }) => protocol === 'tcp');
  const listed = [...tcp.map(({ target }) => target), ...tcpPortsIn(expose)];
  const product = productOf(project, name);
  // A mounted configuration file may choose another port than the usual one. If the compose file
  // lists only other ports, we believe it.
  const usual = product && SIGNS[product].port;
  const likeliest = listed.find((port) => port === usual) ?? listed[0] ?? usual;
  return {
    name,
    port:
      labelledPortOf(project, name) ??
      (product && configuredPortOf(project, name, product)) ??
      likeliest,
    hostNames: hostNamesOf(project, name),
    publishedPorts: tcpPortsIn(tcp.flatMap(({ published }) => published ?? [])),
    ...(product && { product }),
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

/**
 * Chooses the stack for these `servers`, which are names of services in the project.
 * @throws UsageError if a needed service cannot run apart from the user's own containers
 */
export const chooseStack = (userProject: Project, servers: readonly string[]): Stack => {
  const project = withHooksAsServices(userProject);
  const nonServers = Object.keys(project.services).filter((name) => !servers.includes(name));
  const isSetup = (name: string): boolean => {
    const kind = labelledKindOf(project, name);
    return (
      kind === 'setup' ||
      isAwaitedToExit(project, name) ||
      (kind === undefined && SETUP_NAME.test(name))
    );
  };
  const usesServer = (name: string): boolean =>
    dependenciesOf(project, name).some((dependency) => servers.includes(dependency));
  // The user's application also depends on the servers, but must not be started, since it would
  // compete for the lock.
  const isApplication = (name: string): boolean =>
    nonServers.includes(name) &&
    usesServer(name) &&
    !isSetup(name) &&
    labelledKindOf(project, name) !== 'support';
  const isWanted = (name: string): boolean => {
    const kind = labelledKindOf(project, name);
    if (kind !== undefined) return kind !== 'unused' && kind !== 'application';
    // Without a label, only the setups of our servers are started. A setup that depends on the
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
    application: [],
    servers: servers.map((name) => serverOf(project, name)),
    setups: started.filter(isSetup),
    support: started.filter((name) => !isSetup(name)),
  };
  for (const name of needed) checkIsolable(project, name, servers.includes(name));
  return stack;
};

/**
 * Describes the choice to the user: `compose.yml: faults hit db:5432; run first: migrate; not
 * started: app.` Each caveat follows as a further line.
 */
export const stackInWords = (stack: Stack): string[] => {
  const { project, application, servers, setups, support, caveats = [] } = stack;
  const started = new Map(servicesOf(stack));
  const groups = {
    testing: application.map(({ name }, index) =>
      index === 0 && application.length > 1 ? `${name} (which gets the requests)` : name,
    ),
    // `init` describes an application's stack before the ports have been read from its images, so a
    // missing port is no error there.
    'faults hit': servers.map((server) =>
      application.length > 0 && server.port === undefined
        ? server.name
        : `${server.name}:${portOf(stack, server)}`,
    ),
    'without faults:': support,
    'run first:': setups,
    'not started:': Object.keys(project.services).filter((name) => !started.has(name)),
  };
  const parts = Object.entries(groups).flatMap(([title, names]) =>
    names.length > 0 ? [`${title} ${list(names)}`] : [],
  );
  return [`${project.file}: ${parts.join('; ')}.`, ...caveats];
};
