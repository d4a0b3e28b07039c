/**
 * Closes the test bed of one run. The user's commands reach only the test's servers, their own
 * processes and what the user has allowed, and they change only a copy of the files.
 *
 * Each command runs under a *guard* (native/guard.c), which asks our `GuardServer` about each
 * connection. This class tells that server what is allowed.
 */

import { rmSync } from 'node:fs';
import type { InstanceAssignment } from '../../model/custom-lock.ts';
import { BypassError } from '../../model/errors.ts';
import { runsInContainers } from '../../model/roles.ts';
import type { LockServers } from '../../model/topology.ts';
import type { Cluster } from '../../servers/cluster.ts';
import type { ClusterPlan, NodePlan } from '../../servers/runtime/plan.ts';
import { makeShortPath, removeShortPath } from '../../servers/runtime/short-path.ts';
import { makeTempFolder } from '../../servers/runtime/temp-folder.ts';
import { isFreePort } from '../drivers/placeholders.ts';
import { LOCK_MODULE } from '../drivers/under-guard.ts';
import { environmentOfPrograms } from '../environment.ts';
import type { UsersProgram } from '../instance-resources.ts';
import { filesInFolder, type ProjectFiles } from '../project-files.ts';
import { serverVariableNames } from '../server-variables.ts';
import {
  addressInWords,
  anyLeadsTo,
  type DatabaseAddress,
  type Destination,
  isLocalhost,
  isOfThisMachine,
  isWebPort,
  realPathOf,
} from './address.ts';
import { type Allowances, allowancesOf, commandsOf } from './allowances.ts';
import { ClientRedirects, howToAllow, REDIRECT_ADVICE } from './client-redirects.ts';
import type { CommandGuard } from './command-guard.ts';
import type { UnguardedStart } from './consent.ts';
import { PrivateCopy } from './copy/private-copy.ts';
import { databaseErrorOf, sqliteError } from './database-error.ts';
import { hostAddressIn } from './database-urls.ts';
import { nativeProgramIn, whyNoGuard } from './guard-program.ts';
import { type Attempt, type FileAction, GuardServer } from './guard-server.ts';
import { ownerOf } from './listeners.ts';
import { ADVICE_FOR_MODULE, type Advice, adviceFor } from './own-servers.ts';
import { isDownload } from './package-downloads.ts';
import { isUsersFile, mayUseSqlite, namesSqlite } from './sqlite-files.ts';

const USE_LISTEN = 'Let the command use 127.0.0.1:{listen}, which is the address of an instance.';
/** The commands whose requests are meant for the application, and how each gets its address. */
const ADVICE_BY_CLIENT: Readonly<Record<string, string>> = {
  '--client':
    'Let the client use the address in BASE_URL, or write {url} in its command. If it or your front end has a fixed address, stop your own server, and add --record-port with its port.',
  '--load': USE_LISTEN,
  '--prepare': USE_LISTEN,
};

/** Such a request would change the data of the developer's own instance, and would not be tested. */
const isStrayWrite = ({ by, protocol, destination }: Attempt): boolean =>
  by in ADVICE_BY_CLIENT &&
  (protocol === 'HTTP write' || protocol === 'TLS') &&
  'host' in destination &&
  isOfThisMachine(destination.host);

const strayWriteError = ({ by, destination }: Attempt): BypassError => {
  const address = addressInWords(destination);
  return new BypassError(
    `${by} tried to send a request that may change data to ${address}, a server that the test did not start. The test stopped that request`,
    { hint: `${ADVICE_BY_CLIENT[by]} ${REDIRECT_ADVICE} ${howToAllow(address)}` },
  );
};

/** With the name that the client has used, where the IP address alone does not identify a server. */
const namedDestinationOf = ({ destination, host }: Attempt): Destination =>
  host !== undefined && isWebPort(destination) ? { ...destination, host } : destination;

/**
 * A plan must name its first program without a path, so `sh` starts the command. The words of a plan
 * are templates, in which a dollar sign is written `$$`.
 */
const startedBy = (command: readonly string[], node: NodePlan): NodePlan => {
  const words = ['sh', '-c', 'exec "$0" "$@"', ...command].map((word) =>
    word.split('$').join('$$'),
  );
  const entrypoint = [...words, ...(node.service.entrypoint ?? [])];
  return { ...node, service: { ...node.service, entrypoint } };
};

export interface RunGuardOptions {
  readonly program: UsersProgram;
  readonly plan: ClusterPlan;
  /** The name of the run. */
  readonly project: string;
  /** The folder with the output of its commands. */
  readonly logs?: string;
  readonly commandGuard: CommandGuard;
  readonly onRefusal: (error: BypassError) => void;
}

/** All runs of this process share one search of the project. */
let projectMayUseSqlite: boolean | undefined;

export class RunGuard implements AsyncDisposable {
  readonly redirects: ClientRedirects;
  /** Hints that tell the user how to point the application at the test's servers. */
  readonly advice: Advice;
  readonly #options: RunGuardOptions;
  readonly #folder: string;
  readonly #allowances: Allowances;
  readonly #holdOnCopy: AsyncDisposable;
  /** Maps the port of an instance to the port of its recording proxy. */
  readonly #recordingPorts = new Map<number, number>();
  readonly #usedDatabases = new Set<string>();
  readonly #runAddresses: DatabaseAddress[] = [];
  /** This, `#server` and `#copy` are undefined if no guard runs. */
  #guardCommand: InstanceAssignment['guard'];
  #server: GuardServer | undefined;
  #copy: PrivateCopy | undefined;
  #failure: BypassError | undefined;

  private constructor(options: RunGuardOptions) {
    const { program, plan, project, commandGuard } = options;
    this.#options = options;
    this.advice = adviceFor(program, plan);
    this.#allowances = allowancesOf(program, plan);
    this.redirects = new ClientRedirects(this.#allowances.servers, (destination) =>
      this.#isOfTest(destination),
    );
    this.#folder = makeTempFolder(project);
    this.#holdOnCopy = commandGuard.holdCopy();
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
      await guard[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #start(): Promise<void> {
    const { program, plan, project } = this.#options;
    const commands = commandsOf(program, plan);
    const reason = await whyNoGuard(this.#folder);
    if (reason !== undefined) return await this.#agreeOn({ lacks: 'guard', reason, commands });
    await this.#openCopy(commands);
    this.#server = await GuardServer.open({
      project,
      folder: makeShortPath(this.#folder),
      isAllowed: (destination, by) => this.#isAllowed(destination, by),
      detourOf: (destination, by) =>
        by === '--client' && 'host' in destination && isLocalhost(destination.host)
          ? this.#recordingPorts.get(destination.port)
          : undefined,
      onAttempt: (attempt) => this.#decideOn(attempt),
      onFile: (path, action, by) => this.#decideOnFile(path, action, by),
      onUnguardable: async (error) => this.#fail(error),
    });
    const options = this.#guardsSqlite(commands) ? ['--sqlite'] : [];
    const guard = [
      nativeProgramIn(this.#folder, 'guard'),
      ...options,
      this.#server.socketPath,
    ] as const;
    this.#guardCommand = this.#copy ? [...this.#copy.command, ...guard] : guard;
  }

  async #openCopy(commands: readonly string[]): Promise<void> {
    const { program, commandGuard } = this.#options;
    const writable = (program.source.allowWrite ?? []).map(realPathOf);
    if (writable.includes('/')) return;
    const copy = await commandGuard.copyOfFiles({
      allowed: this.#allowances.passed,
      writable,
      variables: environmentOfPrograms(program.environment),
    });
    if (copy instanceof PrivateCopy) this.#copy = copy;
    else await this.#agreeOn({ lacks: 'copy', reason: copy.obstacle, commands });
  }

  #agreeOn(start: Pick<UnguardedStart, 'lacks' | 'reason' | 'commands'>): Promise<void> {
    const { program, plan, commandGuard } = this.#options;
    return commandGuard.agreeOn({
      ...start,
      runsProject: !runsInContainers(program.source),
      hasConsent: program.source.allowUnguarded === true,
      allowed: this.#allowances.passed,
      variables: [...Object.keys(program.environment), ...serverVariableNames(program.on, plan)],
      advice: this.advice,
    });
  }

  /** The guard watches SQLite files only if a command could change one outside the copy. */
  #guardsSqlite(commands: readonly string[]): boolean {
    if (this.#copy && !this.#options.program.source.allowWrite?.length) return false;
    projectMayUseSqlite ??= mayUseSqlite('.');
    return projectMayUseSqlite || commands.some(namesSqlite);
  }

  /** Whether the command may do anything there, whatever its first bytes are. */
  async #isAllowed(destination: Destination, by: string): Promise<boolean> {
    const { declared, servers, passed } = this.#allowances;
    if (await anyLeadsTo(this.#runAddresses, destination)) return true;
    if (isWebPort(destination)) return false;
    const address = addressInWords(destination);
    if (await anyLeadsTo(declared, destination)) this.#usedDatabases.add(address);
    if (this.#usedDatabases.has(address)) return true;
    return await anyLeadsTo(by in ADVICE_BY_CLIENT ? servers : passed, destination);
  }

  async #isOfTest(destination: Destination): Promise<boolean> {
    if (await anyLeadsTo(this.#runAddresses, destination)) return true;
    return ownerOf(destination, this.#options.project) === 'test';
  }

  async #decideOn(attempt: Attempt): Promise<boolean> {
    const { passed, forClients } = this.#allowances;
    const destination = namedDestinationOf(attempt);
    const isStray = isStrayWrite(attempt);
    if (await anyLeadsTo(isStray ? forClients : passed, destination)) return true;
    if (await isDownload(attempt, destination)) return true;
    // A server of the test may have begun to listen since the guard's first look.
    if (await this.#isOfTest(attempt.destination)) return true;
    const advice = attempt.by === LOCK_MODULE ? ADVICE_FOR_MODULE : this.advice;
    const error = await databaseErrorOf(attempt, advice);
    if (error || isStray) this.#fail(error ?? strayWriteError(attempt));
    else await this.#options.commandGuard.refusals.addAttempt(attempt, destination);
    return false;
  }

  async #decideOnFile(path: string, action: FileAction, by: string): Promise<boolean> {
    if (this.#copy?.covers(path) || !isUsersFile(path)) return true;
    if (await this.#isAllowed({ path }, by)) return true;
    this.#fail(sqliteError({ by, action, path }, this.advice));
    return false;
  }

  /** The project's files as the user's commands see them, with what those have built. */
  get projectFiles(): ProjectFiles {
    return filesInFolder('.', (path) => this.#copy?.locate(path) ?? path);
  }

  /** A link in a page may have the instance's own port, and would lead past the recording. */
  leadClientThrough(recordingPort: number, instancePort: number): void {
    this.#recordingPorts.set(instancePort, recordingPort);
  }

  /** Ends the test, and resolves to false, if a client must not follow this redirect. */
  async allowsRedirect(target: URL): Promise<boolean> {
    const refusal = await this.redirects.refusalOf(target);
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

  /** Whether the user has said that the application uses another database. */
  get hasAllowances(): boolean {
    return this.#allowances.declared.length > 0;
  }

  /** The addresses of the user's own databases that a command has been allowed to use so far. */
  get usedDatabases(): string[] {
    return [...this.#usedDatabases];
  }

  /** The words in front of a command's name and program. Undefined if no guard runs. */
  get command(): InstanceAssignment['guard'] {
    return this.#guardCommand;
  }

  /** Makes the commands of this instance run under a guard. */
  guarded(resources: InstanceAssignment): InstanceAssignment {
    return this.#guardCommand ? { ...resources, guard: this.#guardCommand } : resources;
  }

  /** The plan, in which the servers of `--server` see the copy, and their setup is guarded too. */
  get plan(): ClusterPlan {
    const { plan } = this.#options;
    const { nodes, dataNode, setupCommand } = plan;
    if (!this.#guardCommand) return plan;
    const inCopy = (node: NodePlan): NodePlan =>
      this.#copy && node.service.userCommand ? startedBy(this.#copy.command, node) : node;
    return {
      ...plan,
      nodes: nodes.map(inCopy),
      ...(dataNode && { dataNode: inCopy(dataNode) }),
      ...(setupCommand && {
        setupCommand: startedBy([...this.#guardCommand, '--setup'], setupCommand),
      }),
    };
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

  async [Symbol.asyncDispose](): Promise<void> {
    await using _ = this.#holdOnCopy;
    const { logs, commandGuard } = this.#options;
    if (this.#copy && logs !== undefined) commandGuard.noteLogs(logs);
    this.#server?.[Symbol.dispose]();
    removeShortPath(this.#folder);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
