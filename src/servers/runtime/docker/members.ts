/** Finds the containers of a run's servers, its Toxiproxies and the services of its stack. */

import type { Container } from 'dockerode';
import { InfrastructureError } from '../../../model/errors.ts';
import { readLog } from './logs.ts';

export class Members {
  readonly #byService = new Map<string, Container>();
  /** For each node that comes from the stack, the name of its service. */
  readonly serviceOfNode = new Map<string, string>();

  add(service: string, container: Container): void {
    this.#byService.set(service, container);
  }

  find(node: string): Container | undefined {
    return this.#byService.get(this.serviceOfNode.get(node) ?? node);
  }

  get(name: string): Container {
    const container = this.find(name);
    if (!container) throw new InfrastructureError(`no such server: ${name}`);
    return container;
  }

  /** If a log cannot be read, its text is the error. */
  async logs(): Promise<ReadonlyMap<string, string>> {
    const read = async ([name, container]: [string, Container]): Promise<[string, string]> => {
      const log = await readLog(container, name).catch(
        (error: InfrastructureError) => `[${error.message}]\n`,
      );
      return [name, log];
    };
    return new Map(await Promise.all([...this.#byService].map(read)));
  }
}
