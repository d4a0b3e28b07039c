/**
 * Checks that a server of an unknown kind still answers one contender. The test cannot read the
 * lock on such a server. But if a contender waits while the server answers over its connection,
 * only the lock can be keeping it out, and the attempt counts as refused. Otherwise it counts as a
 * timeout.
 */

import type { NodeAnswer } from '../../model/stored/contender-lines.ts';
import { type Clock, type Millis, millisToNanos, type Nanos } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import { KnockedServer } from '../../servers/kinds/other/server.ts';

const ANSWER_LIMIT: Millis = 400;
/**
 * The server is asked this seldom, since some servers block a client after many queries that they
 * do not understand. MySQL does so after a hundred.
 */
const INTERVAL: Millis = 500;

export class AnsweringServer {
  readonly #name: string;
  /** Sends a probe that needs no knowledge of the protocol, and tells whether the server reacts. */
  readonly #server: KnockedServer;
  readonly #clock: Clock;
  #askedAt: Nanos = Number.NEGATIVE_INFINITY;
  #latest: Promise<readonly NodeAnswer[]> = Promise.resolve([]);

  /** `address` is that of the contender's link to the server, so that its network faults apply. */
  constructor(name: string, address: Address, clock: Clock) {
    this.#name = name;
    this.#server = new KnockedServer(name, address);
    this.#clock = clock;
  }

  /**
   * What to record for an attempt that did not get the lock: `refused` if the server still answers,
   * and `timeout` if not. The result is reused for INTERVAL.
   */
  refusal(): Promise<readonly NodeAnswer[]> {
    const now = this.#clock.now();
    if (now - this.#askedAt >= millisToNanos(INTERVAL)) {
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
