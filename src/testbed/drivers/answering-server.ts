/**
 * A server that shows no keys. While a contender waits for a lock there, its answers show that
 * nothing but the lock keeps the contender out.
 */
import type { NodeAnswer } from '../../model/event.ts';
import { type Clock, type Millis, type Nanos, nanos } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import { KnockedServer } from '../../servers/kinds/other/server.ts';

const ANSWER_LIMIT: Millis = 400;
/**
 * Some servers block a client that has sent them many requests that they do not understand. MySQL
 * does so after a hundred.
 */
const INTERVAL: Millis = 500;

export class AnsweringServer {
  readonly #name: string;
  readonly #server: KnockedServer;
  readonly #clock: Clock;
  #askedAt: Nanos = Number.NEGATIVE_INFINITY;
  #latest: Promise<readonly NodeAnswer[]> = Promise.resolve([]);

  /** `address`: that of the contender's own link. */
  constructor(name: string, address: Address, clock: Clock) {
    this.#name = name;
    this.#server = new KnockedServer(name, address);
    this.#clock = clock;
  }

  /** The server's latest answer. It is asked again after an interval. */
  refusal(): Promise<readonly NodeAnswer[]> {
    const now = this.#clock.now();
    if (now - this.#askedAt >= nanos(INTERVAL)) {
      this.#askedAt = now;
      this.#latest = this.#ask();
    }
    return this.#latest;
  }

  async #ask(): Promise<readonly NodeAnswer[]> {
    const answers = await this.#server.answers(ANSWER_LIMIT);
    return [{ node: this.#name, said: answers ? 'refused' : 'timeout', at: this.#clock.now() }];
  }
}
