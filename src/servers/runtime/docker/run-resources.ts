/**
 * Creates the containers and networks of one run, and chooses their images. A run may end while the
 * engine is still creating something, so every creation is tracked until the engine has answered.
 */

import type Docker from 'dockerode';
import type { Container, ContainerCreateOptions, Network, NetworkCreateOptions } from 'dockerode';
import { within } from '../../../model/deadline.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import type { ServicePlan } from '../plan.ts';
import type { EngineAccess } from './application/engine-access.ts';
import { call } from './call.ts';
import { type ChosenImage, chooseImage, lastingName } from './images.ts';
import { containerLabels, type LabelOptions } from './labels.ts';

/**
 * The time to create or start one container. With six runs on two busy cores, the engine has taken
 * more than ten seconds.
 */
export const START_LIMIT: Millis = 60_000;

/** How long the end of a run waits for containers that are being created. */
const CREATIONS_LIMIT: Millis = 10_000;

export class RunResources {
  readonly labels: LabelOptions;
  readonly #docker: Docker;
  readonly #say: (line: string) => void;
  readonly #images = new Map<string, Promise<ChosenImage>>();
  /**
   * Creations that the engine has not answered yet. Their containers must be removed too, even if
   * we no longer wait for them.
   */
  readonly #creations = new Set<Promise<unknown>>();
  /** Aborts the remaining creations when the run ends. */
  readonly #ended = new AbortController();
  #isOver = false;

  constructor(docker: Docker, labels: LabelOptions, say: (line: string) => void) {
    this.#docker = docker;
    this.labels = labels;
    this.#say = say;
  }

  /** The name of a service's image. It is chosen, and pulled if need be, only once. */
  async image(
    service: Pick<ServicePlan, 'image' | 'needsExactImage'>,
    signal: AbortSignal,
  ): Promise<string> {
    const chosen =
      this.#images.get(service.image) ??
      chooseImage(this.#docker, service.image, this.#say, signal, service);
    this.#images.set(service.image, chosen);
    return (await chosen).name;
  }

  async images(): Promise<Readonly<Record<string, string>>> {
    const images = await Promise.all(this.#images.values());
    return Object.fromEntries(
      await Promise.all(
        images.map(async (image) => [image.name, await lastingName(this.#docker, image)] as const),
      ),
    );
  }

  createNetwork(
    what: string,
    options: NetworkCreateOptions,
    signal: AbortSignal,
  ): Promise<Network> {
    return this.#trackCreation(what, signal, (abortSignal) =>
      this.#docker.createNetwork({ ...options, CheckDuplicate: true, abortSignal }),
    );
  }

  createContainer(
    name: string,
    options: ContainerCreateOptions,
    signal: AbortSignal,
  ): Promise<Container> {
    return this.#trackCreation(`making the container ${name}`, signal, (abortSignal) =>
      this.#docker.createContainer({ ...options, abortSignal }),
    );
  }

  async startContainer(name: string, container: Container, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    this.failIfOver(`starting ${name}`);
    await call(`starting ${name}`, (abortSignal) => container.start({ abortSignal }), START_LIMIT);
  }

  engineAccess(): EngineAccess {
    // The run's own signal would not do: instances are also started after it has aborted, while
    // faults are healed.
    const ended = this.#ended.signal;
    return {
      docker: this.#docker,
      run: this.labels.project,
      create: (service, options) =>
        this.createContainer(
          service,
          { ...options, Labels: containerLabels(this.labels, service) },
          ended,
        ),
      start: (name, container) => this.startContainer(name, container, ended),
    };
  }

  async #trackCreation<T>(
    what: string,
    signal: AbortSignal,
    create: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted();
    this.failIfOver(what);
    const creation = create(this.#ended.signal);
    this.#creations.add(creation);
    const forget = (): void => {
      this.#creations.delete(creation);
    };
    creation.then(forget, forget);
    return await call(what, () => creation, START_LIMIT);
  }

  failIfOver(what: string): void {
    if (this.#isOver) throw new InfrastructureError(`${what}: the run is over`);
  }

  /** From now on, every attempt to create or start something throws. */
  markOver(): void {
    this.#isOver = true;
  }

  /** Waits for the creations that are under way, and aborts them if they take too long. */
  async finishCreations(): Promise<void> {
    await within(CREATIONS_LIMIT, 'creating containers', Promise.allSettled(this.#creations)).catch(
      () => {},
    );
    this.#ended.abort();
  }
}
