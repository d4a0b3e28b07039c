/**
 * Runs one run's private copy of the stack. Docker Compose creates and starts the containers, from
 * a rewritten file that shares nothing with the user's own containers. They carry the run's labels,
 * and so are removed with the run.
 */

import type Docker from 'dockerode';
import type { Container, ContainerInspectInfo } from 'dockerode';
import pLimit from 'p-limit';
import { abortedAfter, pause } from '../../../model/deadline.ts';
import { InfrastructureError, ProgramError } from '../../../model/errors.ts';
import { showWait } from '../../../model/long-wait.ts';
import { duration } from '../../../model/phrases.ts';
import type { Millis } from '../../../model/time.ts';
import type { RepeatedSetup } from '../runtime.ts';
import { hasOpenNetwork, NETWORK_LABEL } from '../stack/check-isolable.ts';
import { lastLineOf, runCompose } from '../stack/compose-program.ts';
import { diskOf } from '../stack/disk.ts';
import {
  closedNetworkOf,
  containerName,
  type IsolatedFile,
  type IsolateOptions,
  isolateStack,
  namespaceOwnerOf,
  volumeName,
} from '../stack/isolate.ts';
import { migrationsOf, whyRunsAtStart } from '../stack/migrations.ts';
import { inlineFilesOf, type PathCopy } from '../stack/mounts.ts';
import { dependenciesOf, isAwaitedToBeHealthy } from '../stack/project.ts';
import { runsOwnCode } from '../stack/purposes.ts';
import { replicaNameOf, replicatedDatabasesIn, wrapperOf } from '../stack/replica.ts';
import { isRole, type SetupWait, type Stack, servicesOf } from '../stack/stack.ts';
import { call, callUnlessGone, inspect } from './call.ts';
import { readLog } from './logs.ts';
import { StackCopier } from './stack-copies.ts';
import { wrapProgram } from './wrap-program.ts';

/** How long the services of a stack without setups may take to get ready. */
const READY_LIMIT: Millis = 100_000;
const POLL_INTERVAL: Millis = 200;

interface NotReady {
  readonly service: string;
  /** The reason, worded to follow the service's name. */
  readonly reason: string;
  /** Whether waiting longer cannot help. */
  readonly isFinal: boolean;
  /** Whether the run goes on without it when the time is over. */
  readonly isOptional?: boolean;
}

export class RunningStack implements AsyncDisposable {
  readonly #docker: Docker;
  readonly #stack: Stack;
  /**
   * The rewritten compose file. Its `name` is that of the run, and of the run's ordinary network.
   */
  readonly #file: IsolatedFile;
  readonly #ended = new AbortController();
  /**
   * Services whose containers `emptyDisk` has removed, and which the next start must create again:
   * servers, and the setups that prepare their volumes.
   */
  readonly #removed = new Set<string>();
  /**
   * For each service, the user's files and folders that are copied in, since they are not mounted.
   */
  readonly #pathCopies: ReadonlyMap<string, readonly PathCopy[]>;
  /** The databases that Compose must not start, since they first get a copy of their primary. */
  readonly #awaitingData: Set<string>;
  /** The setups that only `migrate` starts. */
  readonly migrations: readonly string[];
  readonly copier: StackCopier;
  /** The containers and volumes that have their copies of the user's files. */
  readonly #filled = { services: new Set<string>(), volumes: new Set<string>() };
  /** Compose does not lock a project against concurrent commands, so changes run one at a time. */
  readonly #enqueue = pLimit(1);
  readonly #showProgress: SetupWait['doing'];
  /**
   * How long the services may take to get ready. Setups and health checks wait for each other, so
   * they share one limit.
   */
  readonly readyLimit: Millis;

  constructor(docker: Docker, stack: Stack, options: IsolateOptions, setupWait?: SetupWait) {
    this.#showProgress = setupWait?.doing;
    this.readyLimit = setupWait && stack.setups.length > 0 ? setupWait.limit : READY_LIMIT;
    this.#docker = docker;
    this.#stack = stack;
    ({ file: this.#file, copies: this.#pathCopies } = isolateStack(stack, options));
    this.#awaitingData = new Set(
      replicatedDatabasesIn(stack).map(({ name }) => replicaNameOf(stack, name)),
    );
    this.migrations = setupWait?.defersMigrations ? migrationsOf(stack) : [];
    this.copier = new StackCopier(docker, options);
  }

  get services(): string[] {
    return [...this.#pathCopies.keys()];
  }

  /**
   * A service's container. It is addressed by name, which stays the same when the container is
   * replaced.
   */
  container(service: string): Container {
    return this.#docker.getContainer(containerName(this.#file.name, service));
  }

  /**
   * Resolves when all setups but the `migrations` have ended, and all other services are ready.
   * @throws InfrastructureError that names a service that is not ready
   */
  up(signal: AbortSignal): Promise<void> {
    const services = Object.keys(this.#file.services);
    return this.#enqueue(() => this.#bringUp(services, signal, this.migrations));
  }

  /** @throws ProgramError that names a migration that has failed */
  migrate(signal: AbortSignal): Promise<void> {
    return this.#enqueue(() => this.#bringUp(this.migrations, signal));
  }

  async repeatedSetups(): Promise<RepeatedSetup[]> {
    const repeated: RepeatedSetup[] = [];
    for (const service of this.#stack.setups) {
      const reason = whyRunsAtStart(this.#stack, service);
      if (reason === undefined) continue;
      const { StartedAt, FinishedAt } = (await this.#inspect(service)).State;
      repeated.push({ service, reason, took: Date.parse(FinishedAt) - Date.parse(StartedAt) });
    }
    return repeated;
  }

  /** The paths of the files that are written into a service's container, and not mounted. */
  writtenFilesOf(service: string): string[] {
    const copies = this.#pathCopies.get(service) ?? [];
    return [
      ...copies.flatMap((copy) => ('target' in copy ? copy.target : [])),
      ...inlineFilesOf(this.#stack.project, service),
    ];
  }

  /**
   * The IP address of a server. Its address on the run's ordinary network is preferred, since this
   * machine cannot reach the closed network.
   */
  async ipAddressOf(server: string): Promise<string | undefined> {
    // The idle container of the server's namespace has its addresses.
    const { Networks } = (await this.#inspect(namespaceOwnerOf(server))).NetworkSettings;
    return (Networks[this.#file.name] ?? Networks[closedNetworkOf(this.#file.name)])?.IPAddress;
  }

  /**
   * Removes the volumes of a dead server, together with its container and those of the setups that
   * share the volumes. `start` creates the server anew.
   */
  emptyDisk(server: string): Promise<void> {
    return this.#enqueue(async () => {
      const { volumes, setups } = diskOf(this.#stack, this.#file, server);
      await Promise.all(
        [server, ...setups].map((service) =>
          callUnlessGone(`removing ${service}`, (abortSignal) =>
            this.container(service).remove({ force: true, v: true, abortSignal }),
          ),
        ),
      );
      for (const name of volumes.map((volume) => volumeName(this.#file.name, volume))) {
        await call(`removing the volume ${name}`, (abortSignal) =>
          this.#docker.getVolume(name).remove({ abortSignal }),
        );
      }
      for (const service of [server, ...setups]) this.#filled.services.delete(service);
      for (const volume of volumes) this.#filled.volumes.delete(volume);
      // Only the setups on which the server depends run before it. `setUpAgain` repeats the others.
      const earlierSetups = dependenciesOf(this.#stack.project, server).filter((name) =>
        setups.includes(name),
      );
      for (const service of [...earlierSetups, server]) this.#removed.add(service);
    });
  }

  /** Gives a dead server an empty disk, in a container that has not started yet. */
  async renew(server: string): Promise<void> {
    if ((await this.#inspect(server)).State.Status === 'created') return;
    await this.emptyDisk(server);
    this.#awaitingData.add(server);
    await this.#enqueue(() => this.#recreate());
  }

  /**
   * Starts a dead server. It does not wait for its health check, which may need servers that are
   * still dead.
   */
  async start(server: string): Promise<void> {
    if (this.#removed.has(server)) {
      await this.#enqueue(() => this.#recreate());
    } else {
      await call(`starting ${server}`, (abortSignal) =>
        this.container(server).start({ abortSignal }),
      );
    }
  }

  /**
   * Creates all removed services in one call of Compose. That must be quick, since the lease of the
   * lock's holder keeps running out meanwhile.
   */
  async #recreate(): Promise<void> {
    if (this.#removed.size > 0) {
      await this.#composeUp([...this.#removed], abortedAfter(READY_LIMIT, this.#ended.signal));
    }
    this.#removed.clear();
  }

  /**
   * Repeats the setups that follow the servers' start, and waits for the servers' health checks.
   */
  setUpAgain(): Promise<void> {
    const { project, setups } = this.#stack;
    const servers = this.#stack.servers.map(({ name }) => name);
    const serverDependencies = servers.flatMap((server) => dependenciesOf(project, server));
    return this.#enqueue(() =>
      this.#bringUp([...servers, ...setups.filter((setup) => !serverDependencies.includes(setup))]),
    );
  }

  /**
   * Starts these services. Compose heeds `depends_on` among them, and leaves all others alone.
   * Containers that need copies of the user's files are created first, and filled before they
   * start. The container of a role, such as `web`, is only a template, and is never started.
   * @param later those among the services that are only created for now
   */
  async #composeUp(
    services: readonly string[],
    signal: AbortSignal,
    later: readonly string[] = [],
  ): Promise<void> {
    const up = (option: string, names: readonly string[]): Promise<void> =>
      runCompose(
        { content: this.#file, folder: this.#stack.project.folder },
        ['up', option, '--no-deps', '--no-recreate', ...names],
        signal,
      );
    const servicesWithoutUserFiles = this.services.filter(
      (service) => services.includes(service) && !this.#filled.services.has(service),
    );
    const started = services.filter(
      (service) =>
        !isRole(this.#stack, service) &&
        !this.#awaitingData.has(service) &&
        !later.includes(service),
    );
    const hasCopies = servicesWithoutUserFiles.some(
      (service) => this.#pathCopies.get(service)?.length || wrapperOf(this.#stack, service),
    );
    const hasTemplates = started.length < services.length;
    if (hasCopies || hasTemplates) await up('--no-start', services);
    for (const service of servicesWithoutUserFiles) await this.#copyUserFiles(service, signal);
    if (started.length > 0) await up('--detach', started);
  }

  /**
   * A folder is copied into a `volume`, and a file to a `target` path in the container. Folders
   * come first, since a file's target may lie in one of them.
   */
  async #copyUserFiles(service: string, signal: AbortSignal): Promise<void> {
    const copies = this.#pathCopies.get(service) ?? [];
    for (const copy of copies) {
      if (!('volume' in copy) || this.#filled.volumes.has(copy.volume)) continue;
      // On Docker Desktop, the copier makes a copy writable for all users, but only for the team's
      // own code. A server may refuse settings and keys that others can write.
      const isForOwnCode = runsOwnCode(this.#stack, service);
      const volume = volumeName(this.#file.name, copy.volume);
      await this.copier.copyFolder({ source: copy.source, volume, isForOwnCode }, signal);
      this.#filled.volumes.add(copy.volume);
    }
    for (const copy of copies) {
      if ('target' in copy) {
        await this.copier.copyFile(copy, this.container(service));
      }
    }
    const wrapper = wrapperOf(this.#stack, service);
    if (wrapper) await wrapProgram(this.container(service), await this.#inspect(service), wrapper);
    this.#filled.services.add(service);
  }

  /**
   * Starts these services, and polls until they are ready. `up --wait` would not do: it fails when
   * a setup ends for which no service waits.
   */
  async #bringUp(
    services: readonly string[],
    signal = this.#ended.signal,
    later: readonly string[] = [],
  ): Promise<void> {
    const stop = AbortSignal.any([signal, this.#ended.signal]);
    const deadline = abortedAfter(this.readyLimit, stop);
    let awaited = 'the services of --stack';
    using _ = showWait(
      this.#showProgress,
      () => awaited,
      async () => {
        const { service } = (await this.#worstNotReady(services)) ?? {};
        awaited = service ?? awaited;
        return service === undefined ? '' : await readLog(this.container(service), service);
      },
    );
    let isStarted = false;
    try {
      await this.#composeUp(services, deadline, later);
      isStarted = true;
      let notReady = await this.#worstNotReady(services);
      while (notReady) {
        if (notReady.isFinal) {
          throw new InfrastructureError(`${notReady.service} ${notReady.reason}`);
        }
        await pause(POLL_INTERVAL, deadline);
        notReady = await this.#worstNotReady(services);
      }
    } catch (cause) {
      stop.throwIfAborted();
      const notReady = await this.#worstNotReady(services).catch(() => undefined);
      const onlyOptionalAreLate = notReady?.isOptional && isStarted && deadline.aborted;
      if (onlyOptionalAreLate) return;
      // A service explains the failure only if it has failed for good, or has used up the time.
      if (notReady && (notReady.isFinal || deadline.aborted)) {
        throw await this.#failureOf(notReady, cause);
      }
      throw cause;
    }
  }

  async #failureOf({ service, reason, isFinal }: NotReady, cause: unknown): Promise<Error> {
    const log = lastLineOf(await readLog(this.container(service), service));
    const when = isFinal ? '' : ` after ${duration(this.readyLimit)}`;
    const { file, services: userServices } = this.#stack.project;
    const hasNoInternet =
      userServices[service] !== undefined && !hasOpenNetwork(userServices[service]);
    const hints = [
      hasNoInternet &&
        `It can reach only the services of the run. If it must download, give it the label ${NETWORK_LABEL}: open.`,
      !isFinal && this.#stack.setups.length > 0 && 'If it needs longer, raise --setup-timeout.',
    ].filter(Boolean);
    const Failure = this.#stack.setups.includes(service) ? ProgramError : InfrastructureError;
    return new Failure(`${file}: ${service} ${reason}${when}; the last line of its log: ${log}`, {
      ...(hints.length > 0 && { hint: hints.join(' ') }),
      cause,
    });
  }

  /**
   * The most serious of the services that are not ready: one that has failed for good, or else a
   * required one, or else an optional one. Undefined if all are ready.
   */
  async #worstNotReady(services: readonly string[]): Promise<NotReady | undefined> {
    const reasons = await Promise.all(
      services.map(async (service) =>
        this.#whyNotReady(service, (await this.#inspect(service)).State),
      ),
    );
    return (
      reasons.find((reason) => reason?.isFinal) ??
      reasons.find((reason) => reason && !reason.isOptional) ??
      reasons.find((reason) => reason !== undefined)
    );
  }

  #whyNotReady(
    service: string,
    { Status, Running, ExitCode, Health }: ContainerInspectInfo['State'],
  ): NotReady | undefined {
    const isSetup = this.#stack.setups.includes(service);
    const isServer = this.#stack.servers.some(({ name }) => name === service);
    // A service that Compose has not started is not to blame: it is a template, or waits for
    // another service.
    if (Status === 'created') return undefined;
    // A setup or a support service may end with success, but a server must keep running.
    if (!Running) {
      return ExitCode === 0 && !isServer
        ? undefined
        : { service, reason: `ended with code ${ExitCode}`, isFinal: true };
    }
    if (isSetup) {
      return { service, reason: 'is taken for a setup, and has not ended', isFinal: false };
    }
    return this.#whyNotHealthy(service, Status, Health);
  }

  /**
   * A support service is optional if no service depends on its health check. `docker compose up`
   * ignores that check, so the user may not know that it never passes. We still wait while it is
   * undecided, since the application may need a broker that is slow to start.
   */
  #whyNotHealthy(
    service: string,
    Status: string,
    Health: ContainerInspectInfo['State']['Health'],
  ): NotReady | undefined {
    if (!Health?.Status || Health.Status === 'healthy') return undefined;
    const started = servicesOf(this.#stack).map(([, settings]) => settings);
    const isOptional =
      this.#stack.support.includes(service) && !isAwaitedToBeHealthy(started, service);
    const hasFailed = Health.Status === 'unhealthy' && Status !== 'restarting';
    // We do not wait for an optional service whose check has failed, or that runs the team's own
    // code. A scheduler, for example, merely inherits the check of the web service's image.
    if (isOptional && (hasFailed || runsOwnCode(this.#stack, service))) return undefined;
    const output = Health.Log?.at(-1)?.Output.trim().split('\n').at(-1);
    const reason = `does not pass its health check${output ? ` (${output})` : ''}`;
    return { service, reason, isFinal: hasFailed, isOptional };
  }

  async #inspect(service: string): Promise<ContainerInspectInfo> {
    return inspect(service, this.container(service));
  }

  /** Ends Compose, so that it creates nothing more. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort(new InfrastructureError('the run is over'));
    // Waits until the queue is empty.
    await this.#enqueue(() => {});
  }
}
