/**
 * Checks a server of which nothing is known but its address, such as one from `--server`.
 *
 * The server counts as up when it answers a knock. A silent server counts as up when its process
 * runs and accepts connections.
 *
 * `KnockedServer` has the knocking that two classes share: `OtherServer` knocks directly, and
 * `OtherProbe` through a link.
 */

import { abortedAfter } from '../../../model/deadline.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import { clockFrom, type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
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
 * A server that has accepted connections for this long without an answer is considered silent.
 * Locally, mistaking a slow one for silent does no harm. In Docker no `KnockResponder` can answer
 * in its place, so the wait is longer.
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
   * The style of knock that the server has answered. No other is sent after that: a server that is
   * just starting might get only a style that it never answers.
   */
  #style: KnockStyle | undefined;

  constructor(name: string, address: Address) {
    this.name = name;
    this.address = address;
  }

  /**
   * Whether the server speaks first. Then its greeting does not count as an answer. Only
   * `OtherProbe` finds that out.
   */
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
    await untilAnswered(this.name, this, limit, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {}
}

export class OtherServer extends KnockedServer implements Server {
  #speaksFirst: Promise<boolean> | undefined;
  /** Undefined for a server that the user runs. */
  #runtime: Runtime | undefined;
  /** Undefined until the server has answered a knock, or is found to be silent. */
  #responsiveness: 'answering' | 'silent' | undefined;
  /** Since when it has accepted connections without answering. */
  #acceptsSince: Nanos | undefined;
  #responder: KnockResponder | undefined;

  startedBy(runtime: Runtime): void {
    this.#runtime = runtime;
  }

  get isSilent(): boolean {
    return this.#responsiveness === 'silent';
  }

  /**
   * Whether the server is up. Until it has answered a knock, this also watches whether it accepts
   * connections. If it does so for SILENT_AFTER without any answer, it is classed as silent, and
   * accepting a connection is enough from then on.
   */
  override async answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    if (this.#responsiveness === 'answering') return super.answers(limit, signal);
    if (
      this.#responsiveness === undefined &&
      (await super.answers(Math.min(limit, PROBE_TIMEOUT), signal))
    ) {
      this.#responsiveness = 'answering';
      return true;
    }
    const accepts =
      (await this.#isRunning()) &&
      (await acceptsConnections(this.address, abortedAfter(CONNECT_LIMIT)));
    this.#acceptsSince = accepts ? (this.#acceptsSince ?? now()) : undefined;
    const acceptsFor = nanosToMillis(now() - (this.#acceptsSince ?? now()));
    if (acceptsFor >= SILENT_AFTER[this.#runtime?.mode ?? 'local']) this.#responsiveness = 'silent';
    return accepts && this.isSilent;
  }

  /** A server that the user runs is assumed to be running. */
  async #isRunning(): Promise<boolean> {
    return !this.#runtime || (await this.#runtime.state(this.name)) === 'running';
  }

  /**
   * For a silent server, points the links to a `KnockResponder`, which answers knocks in its place.
   * That is possible only without Docker.
   */
  async prepareLinks(
    links: readonly Link[],
    { mode }: Runtime,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#responsiveness === undefined) await this.answered(READINESS_LIMIT, signal);
    if (!this.isSilent || mode !== 'local') return;
    this.#responder = new KnockResponder(this.address, () => this.#isRunning());
    const address = await this.#responder.listen();
    await Promise.all(links.map((link) => link.leadTo(address)));
  }

  /**
   * Checks that knocks over a link can be answered, by the server or by a responder.
   * @throws UsageError if they cannot
   */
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
   * Rejects a question that would need the server's protocol. Scenarios that ask such questions are
   * left out for these servers.
   * @throws InfrastructureError
   */
  async #rejectQuestion(what: string): Promise<never> {
    throw new InfrastructureError(
      `${this.name} cannot be asked for ${what}: its protocol is not known`,
    );
  }

  async process(): Promise<ServerProcess> {
    return this.#runtime
      ? { id: String(await this.#runtime.processId(this.name)) }
      : this.#rejectQuestion('its process');
  }

  loseData(runtime: Runtime): Promise<string> {
    return deleteData(runtime, this.name);
  }

  time(): Promise<ClockReading> {
    return this.#rejectQuestion('its time');
  }

  observe(): Promise<ObservedKey> {
    return this.#rejectQuestion('keys');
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
 * Each knock uses a new connection, because a server may close one after a query that it does not
 * know.
 */
export class OtherProbe extends KnockedServer implements Probe {
  readonly #server: OtherServer;
  #preparedKnock: Knock | undefined;

  constructor(name: string, address: Address, server: OtherServer) {
    super(name, address);
    server.checkProbesWork();
    this.#server = server;
  }

  protected override greets(): Promise<boolean> {
    return this.#server.speaksFirst();
  }

  /**
   * A probe numbers its open connection, so that a caller can see if a fault closes it. This probe
   * keeps only the prepared knock open, so the number is always 1.
   */
  get connection(): number | undefined {
    return this.#preparedKnock?.isOpen ? 1 : undefined;
  }

  /**
   * Prepares a knock before a fault, and returns the function that completes it during the fault.
   * It opens a connection and sends something on it, because only such connections survive when the
   * link goes down.
   */
  async prepareArrival(): Promise<ArrivalTest> {
    const [style] = await this.styles();
    const knock = await Knock.open(this.address, style as KnockStyle, abortedAfter(CONNECT_LIMIT));
    this.#preparedKnock = knock;
    // A silent server's responder recognises only whole knocks, and keeps the connection open after
    // them. Any other server gets just the first byte now.
    if (this.#server.isSilent) await knock.isAnswered(abortedAfter(CONNECT_LIMIT));
    else knock.begin();
    // Nothing acknowledges the first byte, and Docker's port proxy may still have it. Once a knock
    // on a later connection is answered, that byte has passed too.
    await this.answers();
    return async (limit) => ({ answered: await knock.isAnswered(abortedAfter(limit)) });
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    this.#preparedKnock?.[Symbol.dispose]();
  }
}
