/**
 * An instance in a container, as the supervisor sees it. Only the conductor talks to Docker, so
 * this class sends it orders, and hears from it when the container has ended.
 */

import type { ProgramEnd } from './program-process.ts';

export type ContainerOrder =
  /** `defaults` are variables that the container gets unless its service sets them. */
  | { readonly action: 'start'; readonly defaults: Readonly<Record<string, string>> }
  | { readonly action: 'pause' | 'resume' | 'kill' };

export class ProgramContainer {
  readonly ended: Promise<ProgramEnd>;
  readonly #send: (order: ContainerOrder) => void;
  #resolveEnded: (end: ProgramEnd) => void = () => {};
  #hasEnded = false;

  constructor(defaults: Readonly<Record<string, string>>, send: (order: ContainerOrder) => void) {
    this.#send = send;
    this.ended = new Promise((resolve) => {
      this.#resolveEnded = resolve;
    });
    send({ action: 'start', defaults });
  }

  order(action: 'pause' | 'resume' | 'kill'): void {
    if (!this.#hasEnded) this.#send({ action });
  }

  onEnd(end: ProgramEnd): void {
    this.#hasEnded = true;
    this.#resolveEnded(end);
  }
}
