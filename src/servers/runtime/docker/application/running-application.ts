/**
 * Runs the user's application in the containers of its own compose file. `Application` documents
 * the methods. Compose has created a container for each service by now (`running-stack.ts`), from
 * which the instances and the one-off commands are copied.
 */

import type { ContainerCreateOptions } from 'dockerode';
import { UsageError } from '../../../../model/errors.ts';
import { list } from '../../../../model/phrases.ts';
import type { Address } from '../../../../model/topology.ts';
import type {
  Application,
  CommandContext,
  InstanceContainer,
  InstanceOptions,
  ServiceCommand,
} from '../../application.ts';
import { closedNetworkOf } from '../../stack/isolate.ts';
import { portOf, type Stack, tcpPortsIn } from '../../stack/stack.ts';
import type { RunningStack } from '../running-stack.ts';
import type { EngineAccess } from './engine-access.ts';
import { Instance } from './instance.ts';
import { runInside, runToEnd } from './one-off.ts';
import { RelayContainer } from './relay-container.ts';
import { ServiceTemplate } from './service-template.ts';

/** How a one-off container differs from its service. */
const settingsOf = (command: ServiceCommand): ContainerCreateOptions => {
  const { how, words, user, workdir } = command;
  // To Docker, an entry point of one empty word means none.
  const entrypoint = how === 'exec' ? '' : command.entrypoint;
  return {
    ...((words.length > 0 || entrypoint !== undefined) && { Cmd: [...words] }),
    ...(entrypoint !== undefined && { Entrypoint: entrypoint.trim().split(/\s+/) }),
    ...(user !== undefined && { User: user }),
    ...(workdir !== undefined && { WorkingDir: workdir }),
    Healthcheck: { Test: ['NONE'] },
    OpenStdin: true,
    StdinOnce: true,
  };
};

export class RunningApplication implements Application, Disposable {
  readonly #engine: EngineAccess;
  readonly #stack: Stack;
  readonly #services: RunningStack;
  readonly #templates = new Map<string, Promise<ServiceTemplate>>();
  readonly #relays: RelayContainer[] = [];

  constructor(engine: EngineAccess, stack: Stack, services: RunningStack) {
    this.#engine = engine;
    this.#stack = stack;
    this.#services = services;
  }

  get servers(): Address[] {
    const stack = this.#stack;
    return stack.servers.map((server) => ({ host: server.name, port: portOf(stack, server) }));
  }

  #templateOf(service: string): Promise<ServiceTemplate> {
    const services = this.#services;
    const template =
      this.#templates.get(service) ??
      ServiceTemplate.of(
        this.#engine,
        service,
        services.container(service),
        services.writtenFilesOf(service),
      );
    this.#templates.set(service, template);
    return template;
  }

  async openInstance(options: InstanceOptions, signal: AbortSignal): Promise<InstanceContainer> {
    const { role, entrance } = options;
    const template = await this.#templateOf(role);
    const relay = await RelayContainer.start(this.#engine, this.#stack, options, signal);
    this.#relays.push(relay);
    // If nothing names the port, the relay looks on which one the instance listens.
    const [exposed, ...otherExposed] = tcpPortsIn(template.exposedPorts);
    const inside =
      entrance?.inside ??
      this.#stack.application.find(({ name }) => name === role)?.ports[0] ??
      (otherExposed.length === 0 ? exposed : undefined);
    return new Instance(this.#engine, template, relay, {
      ...options,
      entrance: entrance && { ...entrance, inside },
    });
  }

  async runCommand(command: ServiceCommand, context: CommandContext): Promise<number> {
    const { how, service, variables } = command;
    const { services } = this.#services;
    if (!services.includes(service)) {
      throw new UsageError(`the test does not start the service ${service}`, {
        hint: `Use one of ${list(services)}, or give ${service} the label redlock-chaos.role: support.`,
      });
    }
    // A fault may pause or kill an instance at any time, so no command runs inside one.
    const { servers, support } = this.#stack;
    const keepsRunning = support.includes(service) || servers.some(({ name }) => name === service);
    if (how === 'exec' && keepsRunning) {
      return runInside(this.#services.container(service), command, context);
    }
    const { beside } = context;
    const network =
      beside instanceof Instance
        ? `container:${beside.relay.container.id}`
        : closedNetworkOf(this.#engine.run);
    const template = await this.#templateOf(service);
    const container = await template.copy({ network, variables, settings: settingsOf(command) });
    return runToEnd(this.#engine, `a command in ${service}`, container, context);
  }

  /** The containers themselves are removed with the run. */
  [Symbol.dispose](): void {
    for (const relay of this.#relays) relay[Symbol.dispose]();
  }
}
