/**
 * Inspects servers that publish Prometheus metrics (etcd, Consul, Kubernetes). The metrics show
 * restarts and CPU time, with which the test proves that a fault has worked.
 *
 * Both classes are clients. `MetricsServer` connects to the server directly. `MetricsProbe`
 * connects through a link, and sends a request that nobody else sends. If the server's counter for
 * that request grows, the request has arrived, even if its reply was lost.
 */
import pLimit from 'p-limit';
import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import { answeredWithin } from './answered-within.ts';
import { type AdminRequest, type HttpApi, HttpConnection } from './http-connection.ts';
import type { Arrival, ArrivalTest, ClockReading, Probe } from './server.ts';

/** How many requests `doWork` sends. They take some milliseconds on a current machine. */
const WORK_REQUESTS = 4;
const SECOND: Millis = 1_000;

/**
 * How to inspect one kind of server. It must answer these requests without the other members of its
 * cluster, since a fault may have cut it off from them.
 */
export interface MetricsApi extends HttpApi {
  /** The path of the metrics page. */
  readonly metrics: string;
  /** A request that only probes send. */
  readonly probeRequest: AdminRequest;
  /** The metric that counts `probeRequest`, under its names in different versions of the server. */
  readonly probeCounters: readonly string[];
}

export class MetricsServer extends HttpConnection {
  readonly #api: MetricsApi;
  /** Probes run one at a time, since they share one counter. */
  readonly #oneAtATime = pLimit(1);
  #probesCounted = 0;

  constructor(name: string, address: Address, api: MetricsApi) {
    super(name, address, api);
    this.#api = api;
  }

  /** Reads a metric, or 0 if it is missing. `names` are its names in different server versions. */
  protected async metric(...names: readonly string[]): Promise<number> {
    const { body } = await this.ask({ method: 'GET', path: this.#api.metrics });
    const known = names.find((name) => body.includes(`\n${name} `));
    if (known === undefined) return 0;
    const beforeValue = `\n${known} `;
    const from = body.indexOf(beforeValue) + beforeValue.length;
    return Number(body.slice(from, body.indexOf('\n', from)));
  }

  /** Identifies the process: a restart changes it. */
  protected async startTime(): Promise<string> {
    return String(await this.metric('process_start_time_seconds'));
  }

  /** Reads the server's clock from the `Date` header, its only source, which has whole seconds. */
  async time(): Promise<ClockReading> {
    const { date } = await this.ask(this.#api.healthRequest);
    return { from: Date.parse(date), to: Date.parse(date) + SECOND };
  }

  /** Keeps the server's CPU busy for a moment, so that a throttled CPU shows as slower work. */
  async doWork(): Promise<void> {
    await Promise.all(
      Array.from({ length: WORK_REQUESTS }, () =>
        this.ask({ method: 'GET', path: this.#api.metrics }),
      ),
    );
  }

  async cpuTime(): Promise<Millis> {
    return SECOND * (await this.metric('process_cpu_seconds_total'));
  }

  /** Remembers how many requests of probes have arrived so far. `arrival` compares with that. */
  async countProbes(): Promise<void> {
    await this.#oneAtATime(async () => {
      this.#probesCounted = await this.metric(...this.#api.probeCounters);
    });
  }

  /**
   * Calls `send`, and reports whether its request was answered, and whether the server has counted
   * a probe's request since the last count.
   */
  arrival(send: () => Promise<boolean>): Promise<Arrival> {
    return this.#oneAtATime(async () => {
      const before = this.#probesCounted;
      const answered = await send();
      this.#probesCounted = await this.metric(...this.#api.probeCounters);
      return { answered, arrived: this.#probesCounted > before };
    });
  }
}

export class MetricsProbe extends HttpConnection implements Probe {
  readonly #probeRequest: AdminRequest;
  readonly #server: MetricsServer;

  constructor(name: string, address: Address, api: MetricsApi, server: MetricsServer) {
    super(name, address, api, 1); // a single socket, whose fate the probe reports
    this.#probeRequest = api.probeRequest;
    this.#server = server;
  }

  /**
   * Reads the counter before a fault. The returned function sends the probe's request during it.
   */
  async prepareArrival(): Promise<ArrivalTest> {
    await this.#server.countProbes();
    return (limit) =>
      this.#server.arrival(() => answeredWithin(limit, this.send(this.#probeRequest)));
  }
}
