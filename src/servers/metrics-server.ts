/**
 * Servers that publish metrics for Prometheus. These show restarts, CPU time, and whether a request
 * has arrived.
 */
import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import { answeredWithin } from './answered-within.ts';
import { type AdminRequest, type HttpApi, HttpConnection } from './http-connection.ts';
import type { Arrival, ArrivalTest, ClockReading, Probe } from './server.ts';

/** Takes some milliseconds on a current machine. */
const WORK = 4;
const SECOND: Millis = 1_000;

/** Requests that a server answers without the other members of its cluster. */
export interface MetricsApi extends HttpApi {
  readonly metrics: string;
  /** A request that only probes send, and the metric that counts it, with its older names. */
  readonly probeRequest: AdminRequest;
  readonly probeCounters: readonly string[];
}

export class MetricsServer extends HttpConnection {
  readonly #api: MetricsApi;
  /** Probes take turns, since the metric only counts requests. */
  #turn: Promise<unknown> = Promise.resolve();
  #probesCounted = 0;

  constructor(name: string, address: Address, api: MetricsApi) {
    super(name, address, api);
    this.#api = api;
  }

  /** Reads a metric. `names`: its name in different versions of the server. */
  protected async metric(...names: readonly string[]): Promise<number> {
    const { body } = await this.ask({ method: 'GET', path: this.#api.metrics });
    const known = names.find((name) => body.includes(`\n${name} `));
    if (known === undefined) return 0;
    const from = body.indexOf(`\n${known} `) + known.length + 2;
    return Number(body.slice(from, body.indexOf('\n', from)));
  }

  /** Identifies the process: a restart changes it. */
  protected async startTime(): Promise<string> {
    return String(await this.metric('process_start_time_seconds'));
  }

  /** The `Date` header is the only sign of its clock, and has whole seconds. */
  async time(): Promise<ClockReading> {
    const { date } = await this.ask(this.#api.healthRequest);
    return { from: Date.parse(date), to: Date.parse(date) + SECOND };
  }

  async doWork(): Promise<void> {
    await Promise.all(
      Array.from({ length: WORK }, () => this.ask({ method: 'GET', path: this.#api.metrics })),
    );
  }

  async cpuTime(): Promise<Millis> {
    return SECOND * (await this.metric('process_cpu_seconds_total'));
  }

  /** Reads how many requests of probes have arrived so far. */
  async countProbes(): Promise<void> {
    await this.#inTurn(async () => {
      this.#probesCounted = await this.metric(...this.#api.probeCounters);
    });
  }

  /** Whether the request of `send` is answered, and whether it has arrived since the last count. */
  arrival(send: () => Promise<boolean>): Promise<Arrival> {
    return this.#inTurn(async () => {
      const before = this.#probesCounted;
      const answered = await send();
      this.#probesCounted = await this.metric(...this.#api.probeCounters);
      return { answered, arrived: this.#probesCounted > before };
    });
  }

  #inTurn<T>(act: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(act);
    this.#turn = done.catch(() => {});
    return done;
  }
}

export class MetricsProbe extends HttpConnection implements Probe {
  readonly #probe: AdminRequest;
  readonly #server: MetricsServer;

  constructor(name: string, address: Address, api: MetricsApi, server: MetricsServer) {
    super(name, address, api, 1);
    this.#probe = api.probeRequest;
    this.#server = server;
  }

  async prepareArrival(): Promise<ArrivalTest> {
    await this.#server.countProbes();
    return (limit) => this.#server.arrival(() => answeredWithin(limit, this.send(this.#probe)));
  }
}
