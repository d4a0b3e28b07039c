/**
 * The test bed as a test of the data needs it: the stores to save and restore, the user's
 * invariants, the queries that each instance has sent, and a way to hold one of them back.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isWork } from '../../../../history/call-queries.ts';
import type { RunState } from '../../../../history/run-state.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { Source } from '../../../../model/custom-lock.ts';
import { serviceOptionsOf } from '../../../../model/custom-lock.ts';
import { CrashError } from '../../../../model/errors.ts';
import type { HistoryEvent } from '../../../../model/event.ts';
import { showWait } from '../../../../model/long-wait.ts';
import { openTogether } from '../../../../model/open-together.ts';
import { instancesOf, rolesOf } from '../../../../model/roles.ts';
import { isSelfDriven, type ServiceOptions, serviceOutputOf } from '../../../../model/service.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Gap } from '../../../../model/stored/contender-lines.ts';
import type { DataLine } from '../../../../model/stored/data-lines.ts';
import type { CountLine, HealthLine, LoadLine } from '../../../../model/stored/recovery-lines.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { TOPICS } from '../../../../model/topic.ts';
import type { TopologyKind } from '../../../../model/topology.ts';
import type { Trap, TrapSpec } from '../../../../model/trap.ts';
import { VICTIM } from '../../../../model/trial.ts';
import { instanceInWords, type RoleNames, workerOf } from '../../../../model/workers.ts';
import type { Cluster } from '../../../../servers/cluster.ts';
import { OutputTail } from '../../../../testbed/drivers/output-tail.ts';
import { OWN_PORT_HINT, showStart } from '../../../../testbed/drivers/slow-start.ts';
import type { LiveHistory } from '../../../../testbed/live-history.ts';
import { filesInFolder, type ProjectFiles } from '../../../../testbed/project-files.ts';
import type { Shell } from '../../../../testbed/shell.ts';
import { Stores } from '../../../../testbed/stores.ts';
import type { Testbed } from '../../../../testbed/testbed.ts';
import { CallLedger } from '../../../../testbed/work-address/call-ledger.ts';
import { ComparedData } from '../rows/compared-data.ts';
import { namesIn } from '../rows/data-access.ts';
import { CallNews } from './call-news.ts';
import { FinishedTrials } from './finished-trials.ts';
import { Invariants } from './invariants.ts';
import { nodesServing } from './serving-nodes.ts';

/** How often a condition is polled. No event says that queries have stopped. */
export const POLL_INTERVAL: Millis = 10;
/** Each look at an instance that is starting opens two connections, and a start takes seconds. */
const START_INTERVAL: Millis = 40;
/** One failed start is no error: two instances that migrate at their start may collide. */
const MAX_FAILED_STARTS = 3;
const HOLDING_FAULTS = ['late-request', 'late-reply'];
const PORT_IN_USE = /EADDRINUSE|already in use/i;

interface DataBedOptions {
  readonly source: Source;
  readonly on: TopologyKind;
  /** An earlier run has prepared and sent the same requests. */
  readonly hasWorkedBefore?: boolean;
  readonly bed: Testbed;
  readonly history: LiveHistory;
  /** The folder that has the output of the instances. */
  readonly logs: string;
  readonly progress: (text: string) => void;
  /** Prints a line at once. */
  readonly say: (line: string) => void;
  /** Gets a remark that the user should read, perhaps more than once. */
  readonly onWarning?: ((warning: string) => void) | undefined;
  readonly signal: AbortSignal;
}

export class DataBed implements AsyncDisposable {
  /** The first run adds the routes of a recording, once it has learned them. */
  options: ServiceOptions;
  /** It has the variables of the first instance, and bypasses the proxy and all faults. */
  readonly shell: Shell;
  readonly hasSetup: boolean;
  readonly hasWorkedBefore: boolean;
  readonly source: Source;
  /** Empty if the application is a single command. */
  readonly roles: RoleNames;
  /** The instances of all roles, including the `workers`. */
  readonly instances: readonly string[];
  readonly workers: readonly string[];
  readonly testbed: Testbed;
  readonly signal: AbortSignal;
  readonly stores: Stores;
  readonly invariants: Invariants;
  readonly comparedData: ComparedData;
  /** Passes a remark on to the user. It fails nothing. */
  readonly warn: (warning: string) => void;
  readonly say: (line: string) => void;
  readonly workCalls: CallLedger;
  readonly finishedTrials: FinishedTrials;
  readonly news: CallNews;
  readonly #history: LiveHistory;
  readonly #logs: string;
  readonly #progress: (text: string) => void;
  readonly #close: () => Promise<void>;
  readonly #upsets = new Map<string, number>();
  readonly #failedStarts = new Map<string, number>();
  /** The times at which each instance has ended. */
  readonly #ends = new Map<string, Nanos[]>();
  /** The tables and keys of the queries up to the time `until`. */
  readonly #used = { names: new Set<string>(), until: 0 };

  private constructor(
    {
      source,
      on,
      hasWorkedBefore = false,
      bed,
      history,
      logs,
      progress,
      say,
      onWarning,
      signal,
    }: DataBedOptions,
    { shell, shellOfStores }: Readonly<Record<'shell' | 'shellOfStores', Shell>>,
    close: () => Promise<void>,
  ) {
    this.source = source;
    this.say = say;
    this.options = serviceOptionsOf(source);
    this.hasSetup = source.setup !== undefined;
    this.hasWorkedBefore = hasWorkedBefore;
    this.roles = rolesOf(source).map(({ name }) => name);
    this.instances = instancesOf(source);
    this.workers = this.instances.filter((instance) => this.workerOf(instance) !== undefined);
    this.workCalls = new CallLedger(this.options);
    this.testbed = bed;
    this.shell = shell;
    this.signal = signal;
    this.#history = history;
    this.finishedTrials = new FinishedTrials(history.watch.run);
    this.news = new CallNews(history.clock, signal);
    this.#logs = logs;
    this.#progress = progress;
    this.warn = onWarning ?? (() => {});
    this.#close = close;
    this.stores = new Stores(shellOfStores, on, (table) =>
      this.comparedData.writtenTables.has(table),
    );
    this.invariants = new Invariants({
      options: this.options,
      shell,
      database: this.stores.sql,
      write: (line) => this.write(line),
      onWarning,
      signal,
    });
    this.comparedData = new ComparedData({
      options: this.options,
      stores: this.stores,
      usedTables: () => this.#usedNames(),
      shell,
      signal,
    });
    // A run of `recovery` compares no data, so it needs no store that the test can read.
    if (!history.watch.run.begin.failover) this.comparedData.requireData();
    history.watch.onEvent((event) => {
      this.#countUpsets(event);
      if (event.type === 'request') this.comparedData.see(event.traits);
      if (event.type === 'rerun' || event.type === 'death') {
        const instance = event.type === 'death' ? event.contender : event.writer;
        this.#ends.getOrInsert(instance, []).push(event.at);
      }
      // A service that gets requests should never end. A self-driven program may be a command that
      // ends with 0 after each job.
      const hasFailed = event.type === 'rerun' && (event.code !== 0 || !this.isSelfDriven);
      if (hasFailed) {
        this.#failedStarts.set(event.writer, (this.#failedStarts.get(event.writer) ?? 0) + 1);
      }
    });
  }

  /** Call this once the instances have been given their addresses, which the shell needs. */
  static open(options: DataBedOptions): Promise<DataBed> {
    return openTogether(async (open, close) => {
      const { bed, source } = options;
      const { verify = [], state } = serviceOptionsOf(source);
      const runsCommands = verify.length > 0 || state !== undefined;
      const shellOfStores = open(await bed.shellOf(VICTIM, 'direct'));
      const shell = runsCommands ? open(await bed.shellOf(VICTIM, 'forwarded')) : shellOfStores;
      return new DataBed(options, { shell, shellOfStores }, close);
    });
  }

  /** The cluster as the faults of this run see it. */
  get failingServer(): Cluster {
    return this.testbed.cluster.server(this.#history.watch.run.begin.failingServer);
  }

  get isSelfDriven(): boolean {
    return isSelfDriven(this.options);
  }

  /** Gives the milliseconds since 1970. */
  get wallClock(): () => number {
    return this.#history.clock.wall;
  }

  get now(): Nanos {
    return this.#history.clock.now();
  }

  /** What the run's history says so far. */
  get run(): RunState {
    this.#history.watch.look();
    return this.#history.watch.run;
  }

  since(at: Nanos): Millis {
    return nanosToMillis(this.now - at);
  }

  /** How often the instance has ended. A change in this number shows that it must start again. */
  lifeOf(instance: string): number {
    return this.#ends.get(instance)?.length ?? 0;
  }

  /**
   * Counts the lines of the history after which the instance may have crashed: the end of one of its
   * connections, and any line of a fault that does more than hold a query back.
   */
  upsetsOf(instance: string): number {
    this.#history.watch.look();
    return this.#upsets.get(instance) ?? 0;
  }

  #countUpsets(event: HistoryEvent): void {
    const count = (instance: string) =>
      this.#upsets.set(instance, (this.#upsets.get(instance) ?? 0) + 1);
    if (event.type === 'connection' && event.state === 'closed') count(event.by);
    if (event.type === 'fault' && !HOLDING_FAULTS.includes(event.fault))
      this.instances.forEach(count);
  }

  /** It is 0 until the instance has ended for the first time. */
  endOfLastLife(instance: string): Nanos {
    return this.#ends.get(instance)?.at(-1) ?? 0;
  }

  /** The name of the instance's role, or undefined if it gets requests. */
  workerOf(instance: string): string | undefined {
    return workerOf(this.roles, instance);
  }

  /** The name that users read, such as `worker-1`. */
  nameOf(instance: string): string {
    return instanceInWords(this.roles, instance);
  }

  /** The file that has everything that the instance prints. */
  outputOf(instance: string): string {
    return join(this.#logs, serviceOutputOf(instance));
  }

  filesOf(instance: string): ProjectFiles {
    const { containers, guard } = this.testbed;
    return containers?.filesOf(instance) ?? guard?.projectFiles ?? filesInFolder('.');
  }

  /** Tells the user that the test waits for this instance, until the result is disposed of. */
  showStart(instance: string): Disposable {
    return showStart(
      this.#progress,
      this.#logs,
      () => instance,
      (name) => this.nameOf(name),
    );
  }

  /** @param what completes "waiting for" */
  showWait(what: string, readOutput: () => string): Disposable {
    return showWait(this.#progress, () => what, readOutput);
  }

  showStep(text: string): void {
    this.#progress(text);
  }

  /** Appends a line to the history, and passes it to the listeners. */
  write(line: DataLine | LoadLine | CountLine | HealthLine | Gap): void {
    this.#history.writer.append(line, this.now);
    this.#history.watch.look();
  }

  /** Frees what earlier trials have left in memory, which makes room for the proxy to record more. */
  async beginTrial(): Promise<void> {
    this.#history.watch.mark();
    this.finishedTrials.forget(this.now);
    await this.testbed.proxy.renewSizeLimit();
  }

  #usedNames(): ReadonlySet<string> {
    const used = this.#used;
    for (const query of this.queriesOf(this.instances, used.until)) {
      for (const name of namesIn(query)) used.names.add(name);
      used.until = query.at;
    }
    return used.names;
  }

  /** Of finished trials, it returns only the queries that `FinishedTrials` keeps. */
  sentBy(instance: string, from: Nanos): Exchange[] {
    return this.run.traffic.sentBy(instance, from, this.now);
  }

  /**
   * The queries that these instances have sent since `from` and that may read or change data, in
   * order. A worker's wait for its next job, such as BRPOP, is left out: it begins before the call
   * that it serves, and may never end.
   */
  queriesOf(instances: readonly string[], from: Nanos): Exchange[] {
    const { traffic } = this.run;
    const { now } = this;
    // This runs at every look at a call, so it builds no lists in between.
    const queries: Exchange[] = [];
    for (const instance of instances) {
      for (const query of traffic.sentBy(instance, from, now)) {
        if (isWork(query) && !(query.listens && this.workerOf(instance))) queries.push(query);
      }
    }
    return queries.sort((one, other) => one.line - other.line);
  }

  isConnectionClosed({ by, at, connection }: Exchange): boolean {
    return this.run.traffic
      .connectionsOf(by, at, this.now)
      .some((line) => line.connection === connection && line.state === 'closed');
  }

  /** Whether a reply to this query can still come. */
  isPending(query: Exchange): boolean {
    return query.reply === undefined && !this.isConnectionClosed(query);
  }

  /**
   * Polls a condition until it is met.
   * @returns false if the limit came first
   */
  until(
    isMet: () => boolean | Promise<boolean>,
    limit: Millis,
    interval = POLL_INTERVAL,
  ): Promise<boolean> {
    return this.news.until(isMet, limit, interval);
  }

  /**
   * Waits until an instance that is starting is ready.
   * @returns false if the limit came first
   * @throws CrashError if it keeps ending
   */
  async started(
    instance: string,
    isReady: () => boolean | Promise<boolean>,
    limit: Millis,
  ): Promise<boolean> {
    this.#failedStarts.delete(instance);
    const keepsEnding = (): boolean => (this.#failedStarts.get(instance) ?? 0) >= MAX_FAILED_STARTS;
    const isInTime = await this.until(
      async () => keepsEnding() || (await isReady()),
      limit,
      START_INTERVAL,
    );
    if (!keepsEnding()) return isInTime;
    const tail = new OutputTail();
    for (const line of readFileSync(this.outputOf(instance), 'utf8').split('\n')) {
      tail.add(line);
    }
    throw new CrashError(
      `${this.nameOf(instance)} ended ${MAX_FAILED_STARTS} times during startup; ${tail.summary ?? 'it printed nothing'}`,
      tail.lines,
      tail.lines.some((line) => PORT_IN_USE.test(line)) ? OWN_PORT_HINT : undefined,
    );
  }

  /**
   * Holds back this query, its commit or its reply when the instance sends it next. `scope` says
   * what else waits with it, such as the rest of its connection.
   */
  async setTrap(
    instance: string,
    place: CallQuery,
    { holds, scope }: Pick<TrapSpec, 'holds' | 'scope'> = { holds: 'request', scope: 'connection' },
  ): Promise<Trap> {
    const { shape, count, followedBy, notOn } = place;
    const spec = {
      contender: instance,
      nodes: nodesServing(place, this.#history.watch.run.begin),
      // Every kind of query counts, whether or not it is about a lock.
      topics: TOPICS,
      shape,
      count,
      ...(followedBy && { followedBy }),
      ...(notOn && { notOn }),
    };
    const trap = await this.testbed.proxy.setTrap({ ...spec, holds, scope });
    // The caller's own reaction to the trap must come first, since the woken condition reads it.
    void trap.sprung.then(() => setImmediate(() => this.news.announce()));
    return trap;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stores[Symbol.asyncDispose]();
    await this.#close();
  }
}
