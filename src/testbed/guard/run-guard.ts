/**
 * Keeps the commands of one run away from servers that the test did not start. An application that
 * ignores DATABASE_URL or REDIS_URL would otherwise change its developer's own data.
 *
 * Each command runs under a *guard* (native/guard.c), which asks our `GuardServer` about each
 * connection. This class tells that server what is allowed.
 */

import { rmSync } from 'node:fs';
import { type InstanceAssignment, serviceOptionsOf } from '../../model/custom-lock.ts';
import type { BypassError } from '../../model/errors.ts';
import { runsInContainers } from '../../model/roles.ts';
import type { LockServers } from '../../model/topology.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import { makeShortPath, removeShortPath } from '../../servers/runtime/short-path.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { isFreePort } from '../drivers/placeholders.ts';
import type { UsersProgram } from '../instance-resources.ts';
import { serverVariableNames } from '../server-variables.ts';
import { type Allowances, allowancesOf, commandsOf } from './allowances.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  type Destination,
  hasMongoPort,
  isLocalhost,
} from './database-address.ts';
import { hostAddressIn } from './database-urls.ts';
import { guardProgramIn, whyNoGuard } from './guard-program.ts';
import { GuardServer, type Trespass } from './guard-server.ts';
import { ownerOf } from './listeners.ts';
import type { CommandGuard, UnguardedStart } from './command-guard.ts';
import { isClient, OtherServers } from './other-servers.ts';
import {
  mongoAdviceFor,
  type OwnServer,
  ownMongoOf,
  ownRedisOf,
  ownSqlServerOf,
  redisAdviceFor,
  sqlAdviceFor,
} from './own-servers.ts';
import { isAddressOfRedis } from './project-databases.ts';
import { isUsersFile, mayUseSqlite, namesSqlite } from './sqlite-files.ts';
import { trespassError } from './trespass-error.ts';

export interface RunGuardOptions {
  readonly program: UsersProgram;
  readonly plan: ClusterPlan;
  /** The name of the run. */
  readonly project: string;
  readonly others: CommandGuard;
  readonly onRefusal: (error: BypassError) => void;
}

/** All runs of this process share one search of the project. */
let projectMayUseSqlite: boolean | undefined;

export class RunGuard implements Disposable {
  readonly otherServers: OtherServers;
  readonly #options: RunGuardOptions;
  readonly #folder: string;
  readonly #ownSqlServer: OwnServer | undefined;
  readonly #ownRedis: OwnServer | undefined;
  readonly #allowances: Allowances;
  /** Maps the port of an instance to the port of its recording proxy. */
  readonly #recordingPorts = new Map<number, number>();
  readonly #usedDatabases = new Set<string>();
  readonly #runAddresses: DatabaseAddress[] = [];
  /** This and `#server` are undefined if no guard runs. */
  #guardCommand: InstanceAssignment['guard'];
  #server: GuardServer | undefined;
  #failure: BypassError | undefined;

  private constructor(options: RunGuardOptions) {
    const { program, plan, project } = options;
    this.#options = options;
    this.#ownSqlServer = ownSqlServerOf(program, plan);
    this.#ownRedis = ownRedisOf(program, plan);
    this.#allowances = allowancesOf(program, plan);
    this.otherServers = new OtherServers({
      allowed: program.source.allowServer ?? [],
      mayHaveFrontEnd: serviceOptionsOf(program.source).recordPort !== undefined,
      passed: this.#allowances.forClients,
      isOfTest: (destination) => this.#isOfTest(destination),
    });
    this.#folder = makeTempFolder(project);
  }

  /**
   * Call this before any command of the user runs.
   * @throws BypassError if no guard can run here, and the user does not agree to go on without one
   */
  static async open(options: RunGuardOptions): Promise<RunGuard> {
    const guard = new RunGuard(options);
    try {
      await guard.#start();
      return guard;
    } catch (error) {
      guard[Symbol.dispose]();
      throw error;
    }
  }

  async #start(): Promise<void> {
    const { program, plan, project, others } = this.#options;
    // A module without a setup has no commands to guard. It runs inside a process of ours, where it
    // only takes and releases its lock.
    const commands = commandsOf(program, plan);
    if (commands.length === 0) return;
    const reason = await whyNoGuard(this.#folder);
    if (reason !== undefined) {
      return await others.agreeOn({
        reason,
        commands,
        runsProject: !runsInContainers(program.source),
        allowed: this.#allowances.passed,
        hasSqlServer: Boolean(this.#ownSqlServer),
        hasRedis: Boolean(this.#ownRedis),
        variables: [...Object.keys(program.environment), ...serverVariableNames(program.on, plan)],
        advice: this.advice,
      });
    }
    this.#server = await GuardServer.open({
      project,
      folder: makeShortPath(this.#folder),
      isAllowed: (destination, by) => this.#isAllowed(destination, by),
      detourOf: (destination, by) =>
        by === '--client' && 'host' in destination && isLocalhost(destination.host)
          ? this.#recordingPorts.get(destination.port)
          : undefined,
      isUsersFile,
      onTrespass: async (trespass) => {
        const refusal = this.#failure ?? (await this.#refusalOf(trespass));
        if (refusal) this.#fail(refusal);
        return !refusal;
      },
      onUnguardable: async (error) => this.#fail(error),
    });
    const options = this.#guardsSqlite(commands) ? ['--sqlite'] : [];
    this.#guardCommand = [guardProgramIn(this.#folder), ...options, this.#server.socketPath];
  }

  #guardsSqlite(commands: readonly string[]): boolean {
    // Without an SQL server in the test, a SQLite file is how the application keeps its data.
    if (!this.#ownSqlServer) return false;
    projectMayUseSqlite ??= mayUseSqlite('.');
    return projectMayUseSqlite || commands.some(namesSqlite);
  }

  async #isAllowed(destination: Destination, by: string): Promise<boolean> {
    const { declared, passed } = this.#allowances;
    if (await anyLeadsTo(this.#runAddresses, destination)) return true;
    const address = addressInWords(destination);
    if (await anyLeadsTo(declared, destination)) this.#usedDatabases.add(address);
    if (this.#usedDatabases.has(address)) return true;
    // What a client may do at a passed address depends on the protocol.
    return !isClient(by) && (await anyLeadsTo(passed, destination));
  }

  async #isOfTest(destination: Destination): Promise<boolean> {
    if (await anyLeadsTo(this.#runAddresses, destination)) return true;
    return ownerOf(destination, this.#options.project) === 'test';
  }

  /** Undefined if the command may go on. */
  async #refusalOf(trespass: Trespass): Promise<BypassError | undefined> {
    const { protocol, destination } = trespass;
    if (protocol === 'TLS' && (await isAddressOfRedis(destination))) {
      return await this.#refusalOf({ ...trespass, protocol: 'Redis' });
    }
    if (protocol === 'TLS' && hasMongoPort(destination)) {
      return await this.#refusalOf({ ...trespass, protocol: 'MongoDB' });
    }
    if (protocol === 'TLS' || protocol === 'HTTP read' || protocol === 'HTTP write') {
      return await this.otherServers.refusalOfRequest(trespass);
    }
    if (await anyLeadsTo(this.#allowances.passed, destination)) return undefined;
    // A server of the test may have begun to listen since the guard's first look.
    if (await this.#isOfTest(destination)) return undefined;
    if (protocol === 'MongoDB') return await trespassError(trespass, this.advice.documents);
    if (protocol !== 'Redis') return await trespassError(trespass, this.advice.sql);
    if (this.#ownRedis) return await trespassError(trespass, this.advice.redis);
    const refusal = await this.#options.others.refusalOfRedis(trespass, this.advice.redis);
    if (!refusal) this.#usedDatabases.add(addressInWords(destination));
    return refusal;
  }

  /** A link in a page may have the instance's own port, and would lead past the recording. */
  leadClientThrough(recordingPort: number, instancePort: number): void {
    this.#recordingPorts.set(instancePort, recordingPort);
  }

  /** Ends the test, and resolves to false, if a client must not follow this redirect. */
  async allowsRedirect(target: URL): Promise<boolean> {
    const refusal = await this.otherServers.refusalOfRedirect(target);
    if (refusal) this.#fail(refusal);
    return !refusal;
  }

  /**
   * Ends the test with the first refusal. The guard gets its answer only afterwards, so the crash
   * of the refused process cannot hide the cause.
   */
  #fail(error: BypassError): void {
    this.#failure ??= error;
    this.#options.onRefusal(this.#failure);
  }

  /** Hints that tell the user how to point the application at the test's servers. */
  get advice(): UnguardedStart['advice'] {
    return {
      sql: sqlAdviceFor(this.#ownSqlServer),
      documents: mongoAdviceFor(ownMongoOf(this.#options.plan)),
      redis: redisAdviceFor(this.#ownRedis),
    };
  }

  /** Whether the user has said that the application uses another database. */
  get hasAllowances(): boolean {
    return this.#allowances.declared.length > 0;
  }

  /** The addresses of the user's own databases that a command has been allowed to use so far. */
  get usedDatabases(): string[] {
    return [...this.#usedDatabases];
  }

  /** Makes the commands of this instance run under a guard. */
  guarded(resources: InstanceAssignment): InstanceAssignment {
    return this.#guardCommand ? { ...resources, guard: this.#guardCommand } : resources;
  }

  /** The plan, in which the setup of the servers of `--server` runs under a guard. */
  get plan(): ClusterPlan {
    const { plan } = this.#options;
    const { setupCommand } = plan;
    if (!this.#guardCommand || !setupCommand) return plan;
    const { service } = setupCommand;
    // A plan must name its first program without a path, so `sh` starts the guard. The words of a
    // plan are templates, in which a dollar sign is written `$$`.
    const guard = ['sh', '-c', 'exec "$0" "$@"', ...this.#guardCommand, '--setup'].map((word) =>
      word.split('$').join('$$'),
    );
    const entrypoint = [...guard, ...(service.entrypoint ?? [])];
    return { ...plan, setupCommand: { ...setupCommand, service: { ...service, entrypoint } } };
  }

  /**
   * Allows the addresses of the cluster. The guard's server otherwise recognises our addresses by
   * the process that listens there, but in Docker that is no process of ours.
   */
  addServersOf(cluster: Cluster): void {
    // A node's direct addresses include those of its container, which are ours. Those on localhost
    // are left out, since they may be ports that the user's own containers publish.
    const ofContainers = [...cluster.nodes.keys()]
      .flatMap((node) => cluster.directAddresses(node))
      .flatMap((address) => hostAddressIn(address) ?? [])
      .filter((address) => 'host' in address && !isLocalhost(address.host));
    const { data } = cluster.serversFor('');
    const links = cluster.links.map(({ address }) => address);
    this.#runAddresses.push(
      ...cluster.addresses.values(),
      ...links,
      ...ofContainers,
      ...(data ? [data] : []),
    );
  }

  /**
   * Allows the instance's own addresses. Otherwise its connections would wait for milliseconds,
   * while /proc is searched for the process that listens there.
   */
  addInstance({ values }: InstanceAssignment, servers: LockServers): void {
    const { nodes, sentinels, addressRecord, data, replicatedData } = servers;
    const ports = Object.entries(values).filter(([name]) => isFreePort(name));
    this.#runAddresses.push(
      ...[...nodes, ...(replicatedData?.servers.nodes ?? [])].map(({ address }) => address),
      ...sentinels,
      ...(addressRecord ? [addressRecord] : []),
      ...(data ? [data] : []),
      ...ports.map(([, port]) => ({ host: 'localhost', port: Number(port) })),
    );
  }

  /**
   * The real destination of a connection to `peer` (`host:port`), if the guard has redirected it.
   * Otherwise `peer` itself.
   */
  destinationOf(peer: string): string {
    return this.#server?.destinationOf(peer) ?? peer;
  }

  [Symbol.dispose](): void {
    this.#server?.[Symbol.dispose]();
    removeShortPath(this.#folder);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
