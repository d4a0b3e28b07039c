/** A server of which nothing is known but its address: it answers, or it does not. */

import type { Runtime } from '../../infra/runtime.ts';
import { abortedAfter } from '../../model/deadline.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { ObservedKey } from '../../model/event.ts';
import type { Millis } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';
import { deleteData } from '../delete-data.ts';
import type { ArrivalTest, ClockReading, Connection, Probe, Server, ServerProcess } from '../server.ts';
import { NOW, untilAnswered } from '../until-answered.ts';
import { AFTER_GREETING, answeredStyle, Knock, type KnockStyle, speaksFirst, WITHOUT_GREETING } from './knock.ts';

const CONNECT_LIMIT: Millis = 2_000;

class KnockedServer implements Connection {
  protected readonly name: string;
  protected readonly address: Address;
  /** The knock that the server has answered. No other is sent after that: a server that is just starting may get only the other, and never answer it. */
  #style: KnockStyle | undefined;

  constructor(name: string, address: Address) {
    this.name = name;
    this.address = address;
  }

  /** Whether the server speaks first. Then its greeting does not count as an answer. */
  protected async greets(): Promise<boolean> {
    return false;
  }

  protected async styles(): Promise<readonly KnockStyle[]> {
    if (this.#style) return [this.#style];
    return (await this.greets()) ? [AFTER_GREETING] : WITHOUT_GREETING;
  }

  async answers(limit: Millis = NOW, signal?: AbortSignal): Promise<boolean> {
    const style = await answeredStyle(this.address, await this.styles(), limit, signal);
    this.#style = style ?? this.#style;
    return style !== undefined;
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered({ name: this.name, answers: (most, stop) => this.answers(most, stop) }, limit, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

export class OtherServer extends KnockedServer implements Server {
  #speaksFirst: Promise<boolean> | undefined;
  #process: (() => Promise<ServerProcess>) | undefined;

  /** For a server that we start. */
  processIs(find: () => Promise<ServerProcess>): void {
    this.#process = find;
  }

  /** @throws InfrastructureError: scenarios that need an answer to these are left out, since the protocol is not known */
  async #unknown(what: string): Promise<never> {
    throw new InfrastructureError(`${this.name} cannot be asked for ${what}: its protocol is not known`);
  }

  process(): Promise<ServerProcess> {
    return this.#process?.() ?? this.#unknown('its process');
  }

  loseData(runtime: Runtime): Promise<string> {
    return deleteData(runtime, this.name);
  }

  time(): Promise<ClockReading> {
    return this.#unknown('its time');
  }

  observe(): Promise<ObservedKey> {
    return this.#unknown('keys');
  }

  speaksFirst(): Promise<boolean> {
    this.#speaksFirst ??= speaksFirst(this.address);
    return this.#speaksFirst;
  }
}

/** Each answer is measured on a new connection: a server may close one after a request that it does not know. */
export class OtherProbe extends KnockedServer implements Probe {
  readonly #server: OtherServer;
  #prepared: Knock | undefined;

  constructor(name: string, address: Address, server: OtherServer) {
    super(name, address);
    this.#server = server;
  }

  protected override greets(): Promise<boolean> {
    return this.#server.speaksFirst();
  }

  get connection(): number | undefined {
    return this.#prepared?.isOpen ? 1 : undefined;
  }

  async prepareArrival(): Promise<ArrivalTest> {
    const [style] = await this.styles();
    const knock = await Knock.open(this.address, style as KnockStyle, abortedAfter(CONNECT_LIMIT));
    knock.begin();
    this.#prepared = knock;
    // Nothing acknowledges that byte, and Docker's port proxy may still have it. It is through when a later connection is answered.
    await this.answers();
    return async (limit) => ({ answered: await knock.isAnswered(abortedAfter(limit)) });
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    this.#prepared?.[Symbol.dispose]();
  }
}
