/**
 * Manages the contenders of a run. It starts them, pauses, kills and restarts them for faults, and
 * records their deaths in the history.
 */

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HistoryWriter } from '../history/writer.ts';
import type { ClientTraffic } from '../model/client-traffic.ts';
import type { InstanceAssignment, ReportedTraits, Source } from '../model/custom-lock.ts';
import { within } from '../model/deadline.ts';
import { CrashError, InfrastructureError } from '../model/errors.ts';
import { incarnationName, processOf } from '../model/incarnation.ts';
import type { LockSpeed } from '../model/lock.ts';
import { askersOf } from '../model/scenario.ts';
import { startLimitOf } from '../model/service.ts';
import type { Cancellable, GateName } from '../model/stored/contender-lines.ts';
import {
  type Clock,
  type Millis,
  millisToNanos,
  type Nanos,
  nanosToMillis,
} from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import type { Refusal } from '../servers/refusing-forwarder.ts';
import type { InstanceContainer } from '../servers/runtime/application.ts';
import { connectionsOfGroups } from '../servers/runtime/connections.ts';
import { processTable } from '../servers/runtime/process-table.ts';
import { reportVanished } from '../servers/runtime/vanish/vanished-addresses.ts';
import type { Assignment } from './contender/protocol.ts';
import { Contender, type ContenderFailure, errorOfFailure } from './contender.ts';
import { ContenderClocks } from './contender-clocks.ts';
import type { ContenderControl, GateState, Supervision } from './contender-control.ts';
import type { ContenderHost, HostListener } from './contender-host.ts';
import { containerProcess, type FirstProcess, localProcess } from './first-process.ts';
import { OwnProcess } from './own-process.ts';
import { TestbedPool } from './testbed-pool.ts';
import { checkDeath } from './unreached-instance.ts';

/** How long a contender may take to connect. It is generous, for busy machines. */
const READY_LIMIT: Millis = 60_000;
/**
 * Only a few programs start at once. A program that takes longer than this may be waiting rather
 * than working, so it gives up its slot.
 */
const START_SLOT_LIMIT: Millis = 750;
/**
 * How long a contender gets before a kill to record whether its program is in the critical section.
 * It is short, since a stopped or blocked contender does not answer.
 */
const HOLD_CHECK_LIMIT: Millis = 100;
/** How long a running contender may take to answer a message. */
const REPLY_LIMIT: Millis = 30_000;
/** Limits the restarts, since a program that keeps ending will never hold the lock. */
const MAX_INCARNATIONS = 60;
/**
 * How long `restart` waits for the contender to connect, before it returns without an error. During
 * another fault, a contender connects only when its servers are back.
 */
const RESTART_LIMIT: Millis = 5_000;

type AssignmentOf = (name: string, incarnation: number) => Assignment;

export interface ContendersOptions {
  /** The run's name. */
  readonly project: string;
  /** Writes the kills and deaths into the history. */
  readonly writer: HistoryWriter;
  readonly clock: Clock;
  /** Folder of their logs. */
  readonly logs: string;
  /** Whether a fault will step a contender's wall clock. */
  readonly clockSteps: boolean;
  /** Environment variables beside `PATH`. No secrets. */
  readonly environment: NodeJS.ProcessEnv;
  /** Called after each line that a contender has written. */
  readonly onWrite: () => void;
  /**
   * Whether the user's program may end by itself now. It is then restarted, as systemd would do.
   * `wasAcquiring`: it was waiting for the lock.
   */
  readonly mayEnd?: (wasAcquiring: boolean, name: string) => boolean;
  /** A program may rightly exit for as long as its server is away, and that can take minutes. */
  readonly restartsWithoutLimit?: boolean;
  /** Whether the user's lock is a program or a module. Undefined for a built-in lock. */
  readonly customLock?: Source['kind'] | undefined;
  /** Gives the guard for a module. It must have been opened before a contender is launched. */
  readonly guardOf?: () => InstanceAssignment['guard'];
  /** Gives the container of an instance, if the user's application runs in containers. */
  readonly containerOf?: (name: string) => InstanceContainer | undefined;
  /** Keeps Node.js processes from earlier runs for reuse. */
  readonly pool?: TestbedPool | undefined;
}

export class Contenders implements ContenderControl, AsyncDisposable {
  readonly #options: ContendersOptions;
  readonly #connected = new WeakSet<Contender>();
  readonly #incarnations: Contender[] = [];
  readonly #clocks: ContenderClocks | undefined;
  readonly #pool: TestbedPool;
  #assignmentOf: AssignmentOf | undefined;
  /** Tells how many askers each contender has. Known once the contenders have their assignments. */
  #workload: Pick<Assignment['workload'], 'roles'> = {};
  /** By contender: until when a fault blocks its event loop. */
  readonly #blockedUntil = new Map<string, Nanos>();
  /** By asker. The gates are remembered here so that `restart` can restore them. */
  readonly #isAcquireGateClosed = new Map<string, boolean>();
  /** By asker: how long its closed exit gate keeps a holder at most. */
  readonly #closedExitGates = new Map<string, Millis | undefined>();
  /** Contenders that a fault has paused with `stop`. */
  readonly #paused = new Set<string>();
  #recovering = false;
  /**
   * The contenders have got the `stop` message, which ends their work. The method `stop` only
   * pauses one.
   */
  #finishing = false;
  /** Counts a program's connections and queries. testbed.ts sets it once the proxies listen. */
  trafficOf: ((name: string) => Promise<ClientTraffic>) | undefined;
  #refusals: readonly Refusal[] | undefined;
  #vanished: readonly Address[] = [];

  constructor(options: ContendersOptions) {
    this.#options = options;
    this.#pool = options.pool ?? new TestbedPool(1); // sized for one CPU
    if (options.clockSteps) this.#clocks = new ContenderClocks(options.project);
  }

  /** Starts a contender. It connects to the servers when it gets its assignment. */
  launch(name: string): void {
    this.#start(name, 1);
  }

  #start(name: string, incarnation: number): Contender {
    const { writer, clock, onWrite } = this.#options;
    const member = new Contender({
      name,
      incarnation,
      openHost: (listener) => this.#openHost(name, listener),
      onWrite,
      onProgramEnd: (wasAcquiring) => this.#acceptProgramEnd(name, incarnation, wasAcquiring),
      onDeath: (code, signal) => {
        for (const contender of this.#askersOf(name)) {
          writer.append({ type: 'death', contender, of: incarnation, code, signal }, clock.now());
        }
        onWrite();
      },
    });
    this.#incarnations.push(member);
    return member;
  }

  /**
   * A built-in lock or a module runs inside its contender. Signals must reach the lock, so each
   * such contender has a process. Contenders that only start a program share a supervisor.
   */
  #openHost(name: string, listener: HostListener): ContenderHost {
    const { project, logs, environment, customLock } = this.#options;
    const start = {
      project,
      log: join(logs, `${name}.log`),
      environment,
      controls: this.#clocks?.fileOf(name),
    };
    if (customLock !== 'program') {
      const guard = this.#options.guardOf?.();
      return new OwnProcess({ ...start, guard }, this.#pool.contenders, listener);
    }
    appendFileSync(start.log, ''); // it may be read before the program prints
    const container = () => this.#options.containerOf?.(name);
    return this.#pool.supervisors.open({ ...start, container }, listener);
  }

  /**
   * Replaces a contender whose program has ended, unless the run is finishing.
   * @returns false if that end is a failure of the run
   */
  #acceptProgramEnd(name: string, incarnation: number, wasAcquiring: boolean): boolean {
    if (this.#finishing) return true;
    const { restartsWithoutLimit, mayEnd } = this.#options;
    const hasRestartLeft = restartsWithoutLimit || incarnation < MAX_INCARNATIONS;
    if (!hasRestartLeft || !mayEnd?.(wasAcquiring, name)) return false;
    this.restart(name).catch(() => {}); // its error is recorded in the history
    // The program ended just before a fault paused it. That pause still lasts, so it applies to the
    // new incarnation.
    if (this.#paused.has(name)) this.stop(name);
    return true;
  }

  /**
   * Sends the assignments, and resolves when all contenders have connected.
   * @throws InfrastructureError naming a contender that has not
   */
  async assign(assignmentOf: AssignmentOf, signal: AbortSignal): Promise<void> {
    this.#assignmentOf = assignmentOf;
    await Promise.all(
      this.#incarnations.map((member) =>
        this.#connect(member, assignmentOf(member.name, member.incarnation), signal),
      ),
    );
  }

  async #connect(member: Contender, assignment: Assignment, signal: AbortSignal): Promise<void> {
    const what = `instance ${member.name} connecting`;
    this.#workload = assignment.workload;
    // A user's lock holds one of the start slots during this block: until it is ready, or for
    // START_SLOT_LIMIT.
    {
      using _ = assignment.customLock && (await this.#options.pool?.programStarts.take());
      signal.throwIfAborted();
      this.#tellAssignment(member, assignment);
      await within(START_SLOT_LIMIT, what, member.ready, signal).catch(() => {});
    }
    const { source } = assignment.customLock ?? {};
    const service = source?.kind === 'program' && source.service;
    await within(READY_LIMIT + (service ? startLimitOf(service) : 0), what, member.ready, signal);
    this.#connected.add(member);
  }

  #tellAssignment(member: Contender, assignment: Assignment): void {
    if (this.#refusals) member.tell({ type: 'refusals', refusals: this.#refusals });
    // Even an empty list is sent, since its process may remember that of an earlier run.
    void this.#tellVanished(member);
    member.tell(this.#clocks?.assign(assignment) ?? assignment);
  }

  /** The contenders that have not yet got ready for their first attempt. */
  get starting(): string[] {
    return this.#incarnations
      .filter((member) => !this.#connected.has(member))
      .map(({ name }) => name);
  }

  /** Lets the contenders begin their first attempts. */
  go(): void {
    for (const member of this.#incarnations) member.tell({ type: 'go' });
  }

  /** Tells the forwarders of all contenders, including later ones, which servers are dead. */
  setRefusals(refusals: readonly Refusal[]): void {
    this.#refusals = refusals;
    for (const member of this.#incarnations) member.tell({ type: 'refusals', refusals });
  }

  #tellVanished(member: Contender) {
    return member.ask((id) => ({ type: 'vanished', id, addresses: this.#vanished }));
  }

  async setVanished(addresses: readonly Address[], hasVanished: boolean): Promise<void> {
    const others = this.#vanished.filter((address) => !addresses.includes(address));
    this.#vanished = hasVanished ? [...others, ...addresses] : others;
    const follow = async (member: Contender): Promise<void> => {
      const answer = this.#tellVanished(member);
      const reply = member.host.isStopped ? undefined : await answer;
      if (reply?.type === 'followed' && reply.failure) throw new InfrastructureError(reply.failure);
    };
    // The forwarders and relays of containers belong to this process.
    const following = [reportVanished(this, this.#vanished), ...this.#incarnations.map(follow)];
    await within(REPLY_LIMIT, 'the forwarders following their server', Promise.all(following));
  }

  recover(): void {
    this.#recovering = true;
    for (const member of this.#incarnations) member.tell({ type: 'recover' });
  }

  get alive(): readonly string[] {
    return this.#incarnations.filter(({ alive }) => alive).map(({ name }) => name);
  }

  get askers(): readonly string[] {
    return this.alive.flatMap((name) => this.#askersOf(name));
  }

  #askersOf(contender: string): readonly string[] {
    return askersOf(this.#workload, contender);
  }

  /** The failure of the first contender that has one. */
  get failure(): ContenderFailure | undefined {
    return this.#incarnations.find(({ failure }) => failure)?.failure;
  }

  async gate(name: string, gate: GateName, state: GateState, atMost?: Millis): Promise<void> {
    const closed = state === 'closed';
    if (gate === 'acquire') this.#isAcquireGateClosed.set(name, closed);
    else if (closed) this.#closedExitGates.set(name, atMost);
    else this.#closedExitGates.delete(name);
    const member = this.#living(name);
    if (!member) return;
    const confirmed = member.ask((id) => ({
      type: 'gate',
      id,
      asker: name,
      gate,
      closed,
      ...(atMost !== undefined && { atMost }),
    }));
    // A stopped contender cannot confirm, but reads the message first when it continues. A blocked
    // one confirms when its event loop is free, so it gets that much longer.
    if (member.host.isStopped) return;
    const blockedFor = Math.max(
      0,
      nanosToMillis((this.#blockedUntil.get(member.name) ?? 0) - this.#options.clock.now()),
    );
    await within(
      blockedFor + REPLY_LIMIT,
      `instance ${name} closing or opening its ${gate} gate`,
      confirmed,
    ).catch((error: unknown) => {
      if (!member.host.isStopped) throw error;
    });
  }

  async cancel(asker: string, operation?: Cancellable): Promise<boolean> {
    const answer = this.#living(asker)?.ask((id) => ({
      type: 'cancel',
      id,
      asker,
      ...(operation && { operation }),
    }));
    const reply = answer && (await within(REPLY_LIMIT, `${asker} cancelling`, answer));
    return reply?.type === 'cancelled' && reply.found;
  }

  /** The living incarnation of a contender, by its name or that of one of its askers. */
  #living(name: string): Contender | undefined {
    return this.#incarnations.find((member) => member.name === processOf(name) && member.alive);
  }

  states(name: string): readonly string[] {
    return this.#living(name)?.host.states() ?? [];
  }

  supervisionOf(name: string): Supervision | undefined {
    return this.#living(name)?.host.supervision;
  }

  /**
   * Whether it is running or waiting for a CPU. On a busy machine, its CPU time alone does not show
   * that it works.
   */
  isRunnable(name: string): boolean {
    const container = this.#options.containerOf?.(name);
    if (container) return container.isBusy();
    const { group, pid } = this.#living(name)?.host ?? {};
    return [...new Set([group, pid])].some(
      (leader) => leader !== undefined && processTable.isRunnable(leader),
    );
  }

  /** CPU time of its program's processes. */
  cpu(name: string): Millis {
    const { group, container } = this.#living(name)?.host ?? {};
    if (container) return container.cpu();
    return group === undefined ? 0 : processTable.cpuOfMembers(group);
  }

  /** The process group of each contender whose program has started. */
  get groups(): ReadonlyMap<string, number> {
    return new Map(
      this.#incarnations.flatMap(({ name, alive, host: { group } }) =>
        alive && group !== undefined ? [[name, group] as const] : [],
      ),
    );
  }

  /**
   * By contender: the remote addresses of its programs' connections, as `host:port`. Undefined if
   * this machine does not tell.
   */
  async connections(): Promise<ReadonlyMap<string, ReadonlySet<string>> | undefined> {
    // A built-in lock starts no program.
    if (!this.#options.customLock) return new Map();
    const living = [...this.groups];
    const connected = await connectionsOfGroups(living.map(([, group]) => group));
    return (
      connected && new Map(living.map(([name, group]) => [name, new Set(connected.get(group))]))
    );
  }

  stop(name: string): void {
    this.#paused.add(name);
    this.#living(name)?.host.signal('SIGSTOP');
  }

  resume(name: string): void {
    this.#paused.delete(name);
    this.#living(name)?.host.signal('SIGCONT');
  }

  async kill(name: string, reason: string): Promise<void> {
    const member = this.#living(name);
    if (!member) return;
    this.#paused.delete(name);
    // `look` makes the contender record whether its program is still in the critical section. After
    // the kill, nobody could tell.
    const recordIfInside = (): Promise<unknown> => member.ask((id) => ({ type: 'look', id }));
    if (this.#options.customLock) {
      await within(HOLD_CHECK_LIMIT, `${name} checking on its program`, recordIfInside()).catch(
        () => {},
      );
    }
    // Its program may have ended meanwhile, and been started again.
    await this.#kill(this.#living(name) ?? member, reason);
    const { trafficOf } = this;
    // `checkDeath` throws if the connections stay open, since the kill has then missed the program.
    // After a restart they prove nothing: they may be those of the next incarnation.
    if (trafficOf) {
      await checkDeath(
        name,
        async () => (await trafficOf(member.name)).openConnections > 0 && !this.#living(name),
      );
    }
  }

  async restart(name: string): Promise<void> {
    const incarnations = this.#incarnations.filter((member) => member.name === name).length;
    const member = this.#start(name, incarnations + 1);
    const assignment = this.#assignmentOf?.(name, incarnations + 1);
    const askers = this.#askersOf(name);
    if (assignment) {
      // The askers that start at a closed acquire gate. A gate keeps its latest state, or else that
      // of the run's start. While the run is finishing, all are closed: healing a fault may restart
      // a contender then, and it must make no new attempt.
      const waiting = askers.filter(
        (asker) =>
          this.#finishing ||
          (this.#isAcquireGateClosed.get(asker) ?? assignment.waiting.includes(asker)),
      );
      this.#tellAssignment(member, { ...assignment, waiting });
    }
    // An assignment carries only the acquire gates, so the exit gates are closed by messages.
    for (const asker of askers.filter((asker) => this.#closedExitGates.has(asker))) {
      const atMost = this.#closedExitGates.get(asker);
      member
        .ask((id) => ({
          type: 'gate',
          id,
          asker,
          gate: 'exit',
          closed: true,
          ...(atMost !== undefined && { atMost }),
        }))
        .catch(() => {});
    }
    member.tell({ type: 'go' });
    if (this.#recovering && !this.#finishing) member.tell({ type: 'recover' });
    await within(RESTART_LIMIT, name, member.ready).catch(() => {});
  }

  block(name: string, duration: Millis): void {
    this.#blockedUntil.set(name, this.#options.clock.now() + millisToNanos(duration));
    this.#living(name)?.tell({ type: 'block', for: duration });
  }

  async wall(name: string): Promise<Millis> {
    const answer = this.#living(name)?.ask((id) => ({ type: 'wall', id }));
    const reply = answer && (await within(REPLY_LIMIT, `the wall clock of ${name}`, answer));
    if (reply?.type !== 'wall') {
      throw new InfrastructureError(`${name} has died, and its wall clock cannot be asked for`);
    }
    return reply.wall;
  }

  /**
   * Lets a contender take and release the free lock for so long. Call it before `go`.
   * @throws InfrastructureError if the lock fails, or is never granted
   */
  async timeLock(name: string, length: Millis): Promise<LockSpeed> {
    const answer = this.#living(name)?.ask((id) => ({ type: 'time', id, for: length }));
    const reply = answer && (await within(length + READY_LIMIT, `${name} taking its lock`, answer));
    if (reply?.type !== 'timed') throw new CrashError(`${name} has ended`, []);
    if (reply.speed) return reply.speed;
    throw new InfrastructureError(reply.failure ?? 'its lock was never granted');
  }

  async programOf(name: string): Promise<number | undefined> {
    const answer = this.#living(name)?.ask((id) => ({ type: 'program', id }));
    const reply = answer && (await within(REPLY_LIMIT, `the program of ${name}`, answer));
    return reply?.type === 'program' ? reply.pid : undefined;
  }

  async firstProcessOf(name: string): Promise<FirstProcess | undefined> {
    const container = this.#living(name)?.host.container;
    if (container) return container.state === 'ended' ? undefined : containerProcess(container);
    const pid = await this.programOf(name);
    return pid === undefined ? undefined : localProcess(pid);
  }

  async traits(name: string): Promise<ReportedTraits> {
    const answer = this.#living(name)?.ask((id) => ({ type: 'traits', id }));
    const reply = answer && (await within(REPLY_LIMIT, `the traits of ${name}`, answer));
    const failure = this.#incarnations.find((member) => member.name === name)?.failure;
    if (reply?.type !== 'traits') {
      throw failure
        ? errorOfFailure(failure, `${name}: ${failure.message}`)
        : new CrashError(`${name} has ended`, []);
    }
    return reply.traits;
  }

  setClock(name: string, by: Millis): void {
    this.#clocks?.set(name, by);
  }

  async checkClock(name: string): Promise<void> {
    const group = this.#living(name)?.host.group;
    if (group !== undefined) await this.#clocks?.checkProgram(name, group);
  }

  /**
   * Stops new attempts. Resolves when all contenders have finished, or after `limit`; pending
   * attempts go on.
   */
  async stopAttempts(limit: Millis): Promise<void> {
    await this.#end(limit, async () => {});
  }

  /** Lets all contenders finish, and kills every contender that takes longer than `limit`. */
  async finish(limit: Millis): Promise<void> {
    await this.#end(limit, (member) => this.#kill(member, `did not end within ${limit} ms`));
  }

  async #end(limit: Millis, onLate: (member: Contender) => Promise<void>): Promise<void> {
    this.#finishing = true;
    for (const member of this.#incarnations) member.tell({ type: 'stop' });
    await Promise.all(
      this.#incarnations.map((member) =>
        within(limit, member.name, member.ended).catch(() => onLate(member)),
      ),
    );
  }

  /**
   * The `kill` line is written before the signal is sent: until then the contender was certainly
   * alive.
   */
  async #kill(member: Contender, reason: string): Promise<void> {
    if (!member.alive) return;
    const { writer, clock } = this.#options;
    for (const contender of this.#askersOf(member.name)) {
      writer.append({ type: 'kill', contender, of: member.incarnation, reason }, clock.now());
    }
    await member.kill();
  }

  /**
   * How many history lines each incarnation reports to have written. One that died without a report
   * is missing.
   */
  get counts(): ReadonlyMap<string, number> {
    return new Map(
      this.#incarnations.flatMap(({ name, incarnation, count }) =>
        count === undefined ? [] : [[incarnationName(name, incarnation), count] as const],
      ),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#incarnations.map((member) => member.kill()));
    void reportVanished(this, []).catch(() => {}); // its relays may be gone already
    if (!this.#options.pool) await this.#pool[Symbol.asyncDispose]();
    this.#clocks?.[Symbol.dispose]();
  }
}
