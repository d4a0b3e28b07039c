/**
 * One instance of a service of the user's compose file. It is a container with that service's
 * image, command, variables, volumes and health check, in the network namespace of its relay.
 * Faults act on it through the engine's API.
 */

import { appendFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import type { Container } from 'dockerode';
import pLimit from 'p-limit';
import { pause } from '../../../../model/deadline.ts';
import type { Millis } from '../../../../model/time.ts';
import type { InstanceContainer, InstanceOptions, Variables } from '../../application.ts';
import { callUnlessGone, inspect } from '../call.ts';
import { freeze } from '../process-state.ts';
import { attach, followOutput } from './attach.ts';
import type { RelayAccess } from './engine-access.ts';
import { exitCodeOf, runInside } from './one-off.ts';
import { ProcessorMeter } from './processor-meter.ts';
import type { RelayContainer } from './relay-container.ts';
import type { ServiceTemplate } from './service-template.ts';
import { mayHaveDummyHandler, statusOfFirstProcess, whyDeafIn } from './stop-signal.ts';

/**
 * How long we wait for an idle instance to end after its stop signal, before we look for its
 * handler again. A handler from `process.once` is gone after the signal, so an instance that is
 * still shutting down would look deaf.
 */
const IDLE_EXIT_LIMIT: Millis = 2_000;

export class Instance implements InstanceContainer {
  readonly relay: RelayContainer;
  starts = 0;
  readonly #engine: RelayAccess;
  readonly #template: ServiceTemplate;
  readonly #options: InstanceOptions;
  /** Such as `worker-2`. */
  readonly #name: string;
  /** Undefined before the first start. */
  #container: Container | undefined;
  /** Undefined unless the container runs. The signal aborts when it ends. */
  #running: { readonly meter: ProcessorMeter; readonly signal: AbortSignal } | undefined;
  #isPaused = false;
  readonly #enqueue = pLimit(1);
  #lastEnd: Promise<unknown> = Promise.resolve();

  constructor(
    engine: RelayAccess,
    template: ServiceTemplate,
    relay: RelayContainer,
    options: InstanceOptions,
  ) {
    this.relay = relay;
    this.#engine = engine;
    this.#template = template;
    this.#options = options;
    this.#name = `${options.role}-${options.number}`;
  }

  get state(): InstanceContainer['state'] {
    if (!this.#running) return 'ended';
    return this.#isPaused ? 'paused' : 'running';
  }

  get portInWords(): string {
    const inside = this.#options.entrance?.inside;
    return `${inside === undefined ? 'any port' : `port ${inside}`} of its container`;
  }

  get healthCheck(): InstanceContainer['healthCheck'] {
    const container = this.#container;
    const check = this.#template.healthCheck;
    if (!container || !check) return undefined;
    const { words, ...limits } = check;
    const command = { how: 'exec', service: this.#name, words, variables: {} } as const;
    const run = (signal: AbortSignal) =>
      runInside(container, command, { stdin: Readable.from([]), onOutput() {}, signal });
    return { ...limits, run };
  }

  /**
   * Queues the action behind the earlier ones, and skips it if the container does not run by then.
   */
  #whileRunning(action: (container: Container) => Promise<unknown>): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#running && this.#container) await action(this.#container);
    });
  }

  async run(defaults: Variables): Promise<number> {
    // The promise of the end is wrapped, since later actions must wait only for the start.
    const { ended } = await this.#enqueue(() => this.#start(defaults));
    return ended;
  }

  async #start(defaults: Variables): Promise<{ readonly ended: Promise<number> }> {
    const { variables, output, entrance } = this.#options;
    await this.#lastEnd;
    this.#container ??= await this.#template.copy({
      name: `${this.#engine.run}-${this.#name}-instance`,
      network: `container:${this.relay.container.id}`,
      defaults,
      variables,
      isReplica: true,
    });
    const container = this.#container;
    const stream = await attach(container, this.#name, false);
    const outputEnded = followOutput(container, stream, (_, chunk) =>
      appendFileSync(output, chunk),
    );
    await this.#engine.start(this.#name, container).catch((error: unknown) => {
      stream.destroy();
      throw error;
    });
    this.starts += 1;
    const end = new AbortController();
    const meter = new ProcessorMeter();
    this.#running = { meter, signal: end.signal };
    // A failure is ignored: without further samples, the meter extrapolates from the last ones.
    meter.follow(container, end.signal).catch(() => {});
    this.relay.resetEntrance(entrance);
    const ended = Promise.all([exitCodeOf(container, this.#name), outputEnded])
      .then(([code]) => code)
      .finally(() => {
        end.abort();
        this.#running = undefined;
        this.#isPaused = false;
        this.relay.resetEntrance(undefined);
      });
    this.#lastEnd = ended.catch(() => {});
    return { ended };
  }

  pause(): Promise<void> {
    return this.#whileRunning(async (container) => {
      if (!this.#isPaused) await freeze(this.#name, container);
      const { State } = await inspect(this.#name, container);
      this.#isPaused = State.Paused;
    });
  }

  resume(): Promise<void> {
    return this.#whileRunning(async (container) => {
      if (!this.#isPaused) return;
      await callUnlessGone(`resuming ${this.#name}`, (abortSignal) =>
        container.unpause({ abortSignal }),
      );
      this.#isPaused = false;
    });
  }

  /**
   * A paused container need not be resumed first. Docker does that after the signal, so the
   * instance does no more work.
   */
  kill(): Promise<void> {
    return this.#send('SIGKILL');
  }

  terminate(): Promise<void> {
    return this.#send(this.#template.stopSignal);
  }

  #send(signal: string): Promise<void> {
    return this.#whileRunning((container) =>
      callUnlessGone(`sending ${signal} to ${this.#name}`, (abortSignal) =>
        container.kill({ signal, abortSignal }),
      ),
    );
  }

  async whyDeaf(mayEnd: boolean): Promise<string | undefined> {
    const { signal } = this.#running ?? {};
    const container = this.#container;
    if (!signal || !container) return undefined;
    const { stopSignal } = this.#template;
    const readStatus = (): Promise<string> => statusOfFirstProcess(this.#engine, container, signal);
    try {
      const status = await readStatus();
      if (!mayEnd || !mayHaveDummyHandler(status)) return whyDeafIn(status, stopSignal);
      // The process may have a dummy handler, which removes itself at the signal without ending the
      // process. So we send the signal, and read the status again: if the process lives on without
      // a handler, it is deaf.
      await this.terminate();
      await pause(IDLE_EXIT_LIMIT, signal);
      const reason = whyDeafIn(await readStatus(), stopSignal);
      if (reason !== undefined) return reason;
      // The handler is real, so the instance is in the middle of its shutdown, and of no further
      // use.
      await this.kill();
      await this.#lastEnd;
      return undefined;
    } catch (error) {
      // If the container has ended meanwhile, it has heard its stop signal.
      if (!signal.aborted) throw error;
      return undefined;
    }
  }

  cpu(): Millis {
    return this.#running?.meter.read() ?? 0;
  }

  /** A container that does not run counts as busy, since it is about to start. */
  isBusy(): boolean {
    return this.#running?.meter.isBusy ?? true;
  }
}
