/**
 * A server of which nothing is known but its address. It is up when it answers a knock. A silent
 * server answers none, and is up when its process runs and accepts connections.
 */

import { abortedAfter } from '../../../model/deadline.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { ObservedKey } from '../../../model/event.ts';
import { clockFrom, type Millis, millis, type Nanos } from '../../../model/time.ts';
import type { Address } from '../../../model/topology.ts';
import { deleteData } from '../../delete-data.ts';
import type { Link } from '../../links/links.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type {
  ArrivalTest,
  ClockReading,
  Connection,
  Probe,
  Server,
  ServerProcess,
} from '../../server.ts';
import { PROBE_TIMEOUT, untilAnswered } from '../../until-answered.ts';
import {
  AFTER_GREETING,
  acceptsConnections,
  answeredStyle,
  Knock,
  type KnockStyle,
  speaksFirst,
  WITHOUT_GREETING,
} from './knock.ts';
import { KnockResponder } from './knock-responder.ts';
import { READINESS_LIMIT } from './readiness.ts';

const CONNECT_LIMIT: Millis = 2_000;

/**
 * A server that has accepted connections for so long without an answer is silent. Taking a slow one
 * for silent does no harm, except in Docker: no responder can stand behind the links there.
 */
const SILENT_AFTER = { local: 2_000, docker: 20_000 } as const satisfies Record<
  Runtime['mode'],
  Millis
>;

const { now } = clockFrom('0');

export class KnockedServer implements Connection {
  protected readonly name: string;
  protected readonly address: Address;
  /**
   * The knock that the server has answered. No other is sent after that: a server that is just
   * starting may get only the other, and never answer it.
   */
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

  async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    const style = await answeredStyle(this.address, await this.styles(), limit, signal);
    this.#style = style ?? this.#style;
    return style !== undefined;
  }

  async answered(limit: Millis, signal?: AbortSignal): Promise<void> {
    await untilAnswered(
      { name: this.name, answers: (most, stop) => this.answers(most, stop) },
      limit,
      signal,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

export class OtherServer extends KnockedServer implements Server {
  #speaksFirst: Promise<boolean> | undefined;
  /** Only of a server that we start. */
  #runtime: Runtime | undefined;
  #kind: 'answering' | 'silent' | undefined;
  #acceptsSince: Nanos | undefined;
  #responder: KnockResponder | undefined;

  startedBy(runtime: Runtime): void {
    this.#runtime = runtime;
  }

  get isSilent(): boolean {
    return this.#kind === 'silent';
  }

  override async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    if (this.#kind === 'answering') return super.answers(limit, signal);
    if (this.#kind === undefined && (await super.answers(Math.min(limit, PROBE_TIMEOUT), signal))) {
      this.#kind = 'answering';
      return true;
    }
    const accepts =
      (await this.#runs()) && (await acceptsConnections(this.address, abortedAfter(CONNECT_LIMIT)));
    this.#acceptsSince = accepts ? (this.#acceptsSince ?? now()) : undefined;
    if (
      millis(now() - (this.#acceptsSince ?? now())) >= SILENT_AFTER[this.#runtime?.mode ?? 'local']
    ) {
      this.#kind = 'silent';
    }
    return accepts && this.isSilent;
  }

  async #runs(): Promise<boolean> {
    return !this.#runtime || (await this.#runtime.state(this.name)) === 'running';
  }

  /** Leads the links of a silent server through a responder. */
  async prepareLinks(
    links: readonly Link[],
    { mode }: Runtime,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#kind === undefined) await this.answered(READINESS_LIMIT, signal);
    if (!this.isSilent || mode !== 'local') return;
    this.#responder = new KnockResponder(this.address, () => this.#runs());
    const address = await this.#responder.listen();
    await Promise.all(links.map((link) => link.leadTo(address)));
  }

  /** @throws UsageError if no knock over a link can be answered */
  checkProbesWork(): void {
    if (this.isSilent && !this.#responder) {
      throw new UsageError(
        `${this.name} answers no probe, so a fault on its link cannot be proved in Docker`,
        {
          hint: 'Name it with --server, on a machine that has toxiproxy-server and redis-server.',
        },
      );
    }
  }

  /**
   * @throws InfrastructureError: scenarios that need an answer to these are left out, since the
   *   protocol is not known
   */
  async #unknown(what: string): Promise<never> {
    throw new InfrastructureError(
      `${this.name} cannot be asked for ${what}: its protocol is not known`,
    );
  }

  async process(): Promise<ServerProcess> {
    return this.#runtime
      ? { id: String(await this.#runtime.processId(this.name)) }
      : this.#unknown('its process');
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
    this.#speaksFirst ??= this.isSilent ? Promise.resolve(false) : speaksFirst(this.address);
    return this.#speaksFirst;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    this.#responder?.[Symbol.dispose]();
  }
}

/**
 * Each answer is measured on a new connection: a server may close one after a request that it does
 * not know.
 */
export class OtherProbe extends KnockedServer implements Probe {
  readonly #server: OtherServer;
  #prepared: Knock | undefined;

  constructor(name: string, address: Address, server: OtherServer) {
    super(name, address);
    server.checkProbesWork();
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
    this.#prepared = knock;
    // A responder knows only whole knocks, and keeps the connection open after them.
    if (this.#server.isSilent) await knock.isAnswered(abortedAfter(CONNECT_LIMIT));
    else knock.begin();
    // Nothing acknowledges that byte, and Docker's port proxy may still have it. It is through when
    // a later connection is answered.
    await this.answers();
    return async (limit) => ({ answered: await knock.isAnswered(abortedAfter(limit)) });
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    this.#prepared?.[Symbol.dispose]();
  }
}
