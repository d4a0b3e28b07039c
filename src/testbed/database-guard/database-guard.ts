/**
 * Keeps the commands of one run away from SQL databases that the test did not start. An application
 * that ignores DATABASE_URL would otherwise have its developer's database migrated and filled.
 *
 * Each command runs under a *guard* (native/guard.c), which asks our `GuardServer` about each
 * connection. This class tells that server what is allowed.
 */

import { rmSync, statSync } from 'node:fs';
import { relative, sep } from 'node:path';
import type { InstanceAssignment, Templates } from '../../model/custom-lock.ts';
import type { BypassError } from '../../model/errors.ts';
import { runsInContainers } from '../../model/roles.ts';
import type { LockServers } from '../../model/topology.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { postgresVariables } from '../../servers/kinds/postgresql/clients.ts';
import type { ClusterPlan } from '../../servers/runtime/plan.ts';
import { makeShortPath, removeShortPath } from '../../servers/runtime/short-path.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { isFreePort, scriptsOf, templatesOf, templateTextsOf } from '../drivers/placeholders.ts';
import type { UsersProgram } from '../instance-resources.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  type Destination,
  isLocalhost,
  realPathOf,
} from './database-address.ts';
import { databaseUrlsIn, hostAddressIn } from './database-urls.ts';
import { guardProgramIn, whyNoGuard } from './guard-program.ts';
import { GuardServer } from './guard-server.ts';
import type { OtherDatabases } from './other-databases.ts';
import { adviceFor, type OwnSqlServer, ownSqlServerOf } from './own-sql-server.ts';
import { allowedDatabasesIn, passedDatabases } from './passed-databases.ts';
import { trespassError } from './trespass-error.ts';

export interface DatabaseGuardOptions {
  readonly program: UsersProgram;
  readonly plan: ClusterPlan;
  /** The name of the run. */
  readonly project: string;
  readonly others: OtherDatabases;
  readonly onRefusal: (error: BypassError) => void;
}

/** Tools keep caches of their own in such folders, and many of those are SQLite files. */
const TOOL_FOLDER = /^(\.[^.].*|node_modules|vendor|venv|tmp|cache)$/;

/**
 * Whether a SQLite file may hold the user's data: it is older than this process, and lies in no
 * tool's folder. The folders above the working folder do not count, since a whole project may lie
 * in `/tmp`.
 */
const isUsersFile = (path: string): boolean => {
  const folders = relative(realPathOf('.'), path).split(sep).slice(0, -1);
  const { birthtimeMs = Number.POSITIVE_INFINITY } =
    statSync(path, { throwIfNoEntry: false }) ?? {};
  return birthtimeMs < performance.timeOrigin && !folders.some((name) => TOOL_FOLDER.test(name));
};

/** The variables of `--env` that reach the program. `--on postgresql` overrides some. */
const variablesOf = ({ on, environment }: UsersProgram): Templates['variables'] => {
  const overridden = on.startsWith('postgresql') ? postgresVariables('', '') : {};
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !(name in overridden)));
};

const commandsOf = ({ source }: UsersProgram, { setupCommand }: ClusterPlan): string[] => [
  ...(source.kind === 'program' ? [source.command.join(' ')] : []),
  ...templateTextsOf(source, { variables: {}, files: {} }),
  ...scriptsOf(source),
  ...(setupCommand?.service.command ?? []),
];

export class DatabaseGuard implements Disposable {
  readonly #options: DatabaseGuardOptions;
  readonly #folder: string;
  readonly #ownSqlServer: OwnSqlServer | undefined;
  readonly #allowed: readonly DatabaseAddress[];
  /**
   * The databases that the user has named, by an SQL URL or with `--allow-database`. They are a
   * part of `#allowed`, which also has each plain `host:port` in a command, whatever kind of server
   * that is.
   */
  readonly #declaredDatabases: readonly DatabaseAddress[];
  readonly #usedDatabases = new Set<string>();
  readonly #runAddresses: DatabaseAddress[] = [];
  /** This and `#server` are undefined if no guard runs. */
  #guardCommand: InstanceAssignment['databaseGuard'];
  #server: GuardServer | undefined;
  #failure: Promise<BypassError> | undefined;

  private constructor(options: DatabaseGuardOptions) {
    const { program, plan, project } = options;
    this.#options = options;
    this.#ownSqlServer = ownSqlServerOf(program, plan);
    const variables = variablesOf(program);
    const { files } = templatesOf(variables, false);
    const texts = [
      ...commandsOf(program, plan),
      ...Object.values(variables),
      ...Object.values(files).map(({ text }) => text),
    ];
    this.#declaredDatabases = [
      ...texts.flatMap(databaseUrlsIn),
      ...(program.source.allowDatabase ?? []).flatMap(allowedDatabasesIn),
    ];
    this.#allowed = [
      ...passedDatabases({ texts, variables, hasSqlServer: Boolean(this.#ownSqlServer) }),
      ...this.#declaredDatabases,
    ];
    this.#folder = makeTempFolder(project);
  }

  /**
   * Call this before any command of the user runs.
   * @throws BypassError if no guard can run here, and the user does not agree to go on without one
   */
  static async open(options: DatabaseGuardOptions): Promise<DatabaseGuard> {
    const guard = new DatabaseGuard(options);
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
        allowed: this.#allowed,
        hasSqlServer: Boolean(this.#ownSqlServer),
        advice: this.advice,
      });
    }
    this.#server = await GuardServer.open({
      project,
      folder: makeShortPath(this.#folder),
      isAllowed: (destination) => this.#isAllowed(destination),
      isUsersFile,
      onTrespass: (trespass) => this.#fail(() => trespassError(trespass, this.advice)),
      onUnguardable: (error) => this.#fail(async () => error),
    });
    // SQLite files are guarded only if the test has an SQL server. Without one, a SQLite file is
    // how the application keeps its data.
    const options = this.#ownSqlServer ? ['--sqlite'] : [];
    this.#guardCommand = [guardProgramIn(this.#folder), ...options, this.#server.socketPath];
  }

  async #isAllowed(destination: Destination): Promise<boolean> {
    if (await anyLeadsTo(this.#runAddresses, destination)) return true;
    if (await anyLeadsTo(this.#declaredDatabases, destination))
      this.#usedDatabases.add(addressInWords(destination));
    return await anyLeadsTo(this.#allowed, destination);
  }

  /**
   * Ends the test with the first refusal. The guard gets its answer only afterwards, so the crash
   * of the refused process cannot hide the cause.
   */
  async #fail(errorOf: () => Promise<BypassError>): Promise<void> {
    this.#failure ??= errorOf();
    this.#options.onRefusal(await this.#failure);
  }

  /** A hint that tells the user how to point the application at the test's database. */
  get advice(): string {
    return adviceFor(this.#ownSqlServer);
  }

  /** Whether the user has said that the application uses another database. */
  get hasAllowances(): boolean {
    return this.#declaredDatabases.length > 0;
  }

  /** The addresses of the declared databases to which a command has connected so far. */
  get usedDatabases(): string[] {
    return [...this.#usedDatabases];
  }

  /** Makes the commands of this instance run under a guard. */
  guarded(resources: InstanceAssignment): InstanceAssignment {
    return this.#guardCommand ? { ...resources, databaseGuard: this.#guardCommand } : resources;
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
    const { nodes, sentinels, addressRecord, data } = servers;
    const ports = Object.entries(values).filter(([name]) => isFreePort(name));
    this.#runAddresses.push(
      ...nodes.map(({ address }) => address),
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
