/**
 * Runs the user's application in the containers of its own compose file. `Application` documents
 * the methods.
 */

import type { Address } from '../../../../model/topology.ts';
import type { Application, InstanceContainer, InstanceOptions } from '../../application.ts';
import { portOf, type Stack, tcpPortsIn } from '../../stack/stack.ts';
import type { RelayAccess } from './engine-access.ts';
import { Instance } from './instance.ts';
import { RelayContainer } from './relay-container.ts';
import type { RunningServices } from './running-services.ts';

export class RunningApplication implements Application, Disposable {
  readonly #engine: RelayAccess;
  readonly #stack: Stack;
  readonly #services: RunningServices;
  readonly #relays: RelayContainer[] = [];

  constructor(engine: RelayAccess, stack: Stack, services: RunningServices) {
    this.#engine = engine;
    this.#stack = stack;
    this.#services = services;
  }

  get project(): Stack['project'] {
    return this.#stack.project;
  }

  get servers(): Address[] {
    const stack = this.#stack;
    return stack.servers.map((server) => ({ host: server.name, port: portOf(stack, server) }));
  }

  async openInstance(options: InstanceOptions, signal: AbortSignal): Promise<InstanceContainer> {
    const { role, entrance } = options;
    const template = await this.#services.templateOf(role);
    const relay = await RelayContainer.startFor(this.#engine, this.#stack, options, {
      signal,
      onStart: (started) => this.#relays.push(started),
    });
    // The HTTP port is the user's choice, or else the likeliest in the compose file, or else the
    // only exposed one. If it stays undefined, the relay finds out where the instance listens.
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

  /** The containers themselves are removed with the run. */
  [Symbol.dispose](): void {
    for (const relay of this.#relays) relay[Symbol.dispose]();
  }
}
