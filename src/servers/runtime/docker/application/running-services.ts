/**
 * Runs the user's commands in the run's copy of their services, whether the application is in
 * containers or on this machine. `StackServices` documents the methods.
 */

import type { ContainerCreateOptions } from 'dockerode';
import { UsageError } from '../../../../model/errors.ts';
import { list } from '../../../../model/phrases.ts';
import type { CommandContext, ServiceCommand, StackServices } from '../../application.ts';
import { closedNetworkOf, containerName } from '../../stack/isolate.ts';
import { serviceOfContainer } from '../../stack/project.ts';
import type { Stack } from '../../stack/stack.ts';
import type { RunningStack } from '../running-stack.ts';
import type { EngineAccess } from './engine-access.ts';
import { Instance } from './instance.ts';
import { runInside, runToEnd } from './one-off.ts';
import { otherStateOf } from './other-state.ts';
import { ServiceTemplate } from './service-template.ts';

/** How a one-off container differs from its service. */
const oneOffSettingsOf = (command: ServiceCommand): ContainerCreateOptions => {
  const { how, words, user, workdir } = command;
  // Like `docker compose exec`, an `exec` bypasses the service's entry point. To Docker, an entry
  // point of one empty word means none.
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

export class RunningServices implements StackServices {
  readonly projects: StackServices['projects'];
  readonly otherState: StackServices['otherState'];
  readonly #engine: EngineAccess;
  readonly #stack: Stack;
  readonly #runningStack: RunningStack;
  readonly #templates = new Map<string, Promise<ServiceTemplate>>();

  constructor(engine: EngineAccess, stack: Stack, services: RunningStack) {
    this.projects = { user: stack.project.name, copy: engine.run };
    this.otherState = otherStateOf(stack, engine.run, services.copier);
    this.#engine = engine;
    this.#stack = stack;
    this.#runningStack = services;
  }

  serviceNamed(container: string): string | undefined {
    return serviceOfContainer(this.#stack.project, container, Object.values(this.projects));
  }

  lastingContainerOf(service: string): string | undefined {
    const { servers, support } = this.#stack;
    const keepsRunning = support.includes(service) || servers.some(({ name }) => name === service);
    return keepsRunning ? containerName(this.#engine.run, service) : undefined;
  }

  templateOf(service: string): Promise<ServiceTemplate> {
    const services = this.#runningStack;
    return this.#templates.getOrInsertComputed(service, () =>
      ServiceTemplate.of(
        this.#engine,
        service,
        services.container(service),
        services.writtenFilesOf(service),
      ),
    );
  }

  async runCommand(command: ServiceCommand, context: CommandContext): Promise<number> {
    const { how, service, variables } = command;
    const { services } = this.#runningStack;
    if (!services.includes(service)) {
      throw new UsageError(`the test does not start the service ${service}`, {
        hint: `Use one of ${list(services)}, or give ${service} the label redlock-chaos.role: support.`,
      });
    }
    // Only a server or a support service runs an `exec` in its own container. A fault may pause or
    // kill an instance at any time, so a command for a role always gets a new container.
    if (how === 'exec' && this.lastingContainerOf(service) !== undefined) {
      return runInside(this.#runningStack.container(service), command, context);
    }
    const { beside } = context;
    const network =
      beside instanceof Instance
        ? `container:${beside.relay.container.id}`
        : closedNetworkOf(this.#engine.run);
    const template = await this.templateOf(service);
    const container = await template.copy({
      network,
      variables,
      settings: oneOffSettingsOf(command),
    });
    return runToEnd(this.#engine, `a command in ${service}`, container, context);
  }
}
