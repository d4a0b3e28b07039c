/**
 * Runs the user's shell commands, such as `--setup`, `--load` and `--verify`, from the conductor. A
 * command gets the same variables and placeholders (`{host}`, `{listen}`) as one instance of the
 * user's program. Whatever it has started is ended with it.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { InstanceAssignment } from '../model/custom-lock.ts';
import { DATA_NODE } from '../model/data.ts';
import { type Open, openTogether } from '../model/open-together.ts';
import { type Address, type LockServers, mapReplicatedData } from '../model/topology.ts';
import { clientAddressesOf, clientsFor } from '../servers/client-addresses.ts';
import type { Cluster } from '../servers/cluster.ts';
import { Forwarder } from '../servers/forwarder.ts';
import type { ClientAddresses } from '../servers/kind.ts';
import { type TlsSign, TlsWatch } from '../servers/links/tls-watch.ts';
import { STORE_PRODUCTS } from '../servers/products.ts';
import { procStat } from '../servers/runtime/proc-stat.ts';
import {
  endFamily,
  FAMILY_VARIABLE,
  markingCommand,
  newMark,
} from '../servers/runtime/process-family.ts';
import { ignoresHandshakes } from '../servers/tls-trouble.ts';
import { fillPlaceholders } from './drivers/placeholders.ts';
import { shellUnderGuard } from './drivers/under-guard.ts';
import { environmentOfPrograms } from './environment.ts';
import type { UsersProgram } from './instance-resources.ts';

/** The number of characters that are kept from the end of a command's output. */
const KEPT_OUTPUT = 65_536;

export interface ShellResult {
  /** The exit code, or the signal that ended it. */
  readonly end: number | string;
  /** The end of what it printed. */
  readonly output: string;
}

interface ScriptOptions {
  /** The option that the script comes from, such as `--client`. Default: the name of the shell. */
  readonly name?: string;
  /** Gets the end of the output so far, whenever there is more. */
  readonly onOutput?: ((output: string) => void) | undefined;
  /**
   * Is called when the shell is about to run the script, which then waits until the promise
   * resolves. Starting a process takes milliseconds, and this lets two scripts begin at the same
   * moment.
   */
  readonly startsWhen?: (() => Promise<void>) | undefined;
  /** How many characters are kept from the end of its output. Default: 65,536. */
  readonly keptOutput?: number;
  /** These variables are added to the instance's variables, or replace some of them. */
  readonly variables?: Readonly<Record<string, string>> | undefined;
}

export interface Shell extends AsyncDisposable {
  readonly variables: Readonly<Record<string, string>>;
  readonly servers: LockServers;
  readonly primaries?: ClientAddresses['primaries'];
  /** Replaces the placeholders in a text. */
  fill(text: string): string;
  /**
   * Everything that the script has started ends with it.
   * @throws the reason of the signal
   */
  run(script: string, signal: AbortSignal, options?: ScriptOptions): Promise<ShellResult>;
}

interface ScriptContext {
  readonly variables: NodeJS.ProcessEnv;
  readonly guard: InstanceAssignment['guard'];
  readonly name: string;
}

const runScript = async (
  script: string,
  { variables, guard, name }: ScriptContext,
  signal: AbortSignal,
  { onOutput, startsWhen, keptOutput = KEPT_OUTPUT }: ScriptOptions = {},
): Promise<ShellResult> => {
  signal.throwIfAborted();
  // The family mark lets us find and end all descendants, even a daemon. The outer shell copies it
  // from the variable into a resource limit, and then replaces itself with the script, which it
  // gets as `$0`.
  const mark = newMark();
  // For `startsWhen`, the shell prints an empty line to say that it is ready. It then waits until
  // we close its input.
  const waitForStart = startsWhen ? 'echo; read -r _; ' : '';
  const start = `${markingCommand('$$')}; ${waitForStart}exec /bin/sh -c "$0" 2>&1 </dev/null`;
  const child = spawn(...shellUnderGuard(guard, name, ['-c', start, script]), {
    env: { ...variables, [FAMILY_VARIABLE]: mark },
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  child.stdout.once('data', () => startsWhen?.().then(() => child.stdin.destroy()));
  // The search for descendants skips processes that are older than this.
  const startedAt = Number(procStat(child.pid ?? 0)?.startedAt ?? 0);
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output = (output + text).slice(-keptOutput);
    onOutput?.(output);
  });
  const ended = once(child, 'exit', { signal }).finally(() =>
    endFamily({ mark, group: child.pid }, startedAt),
  );
  const [[code, endingSignal]] = await Promise.all([
    ended,
    once(child, 'close', { signal }),
  ]).finally(() => signal.throwIfAborted());
  return { end: code ?? endingSignal, output };
};

/** The addresses at which the servers themselves listen, and which no fault affects. */
export const withOwnAddresses = (cluster: Cluster, servers: LockServers): LockServers => ({
  ...servers,
  nodes: servers.nodes.map(({ name, address }) => {
    const { host, port } = cluster.addresses.get(name) ?? address;
    return { name, address: { ...address, host, port } };
  }),
  ...mapReplicatedData(servers, (data) => withOwnAddresses(cluster, data)),
});

/**
 * Like `withOwnAddresses`, for a command of the user. It may assume that the servers are on
 * localhost, so each gets a forwarder on 127.0.0.1.
 * @param tlsSigns gets what the latest connection to each server has shown of TLS
 */
export const withoutLinks = async (
  cluster: Cluster,
  servers: LockServers,
  open: Open,
  tlsSigns?: Map<string, ReadonlySet<TlsSign>>,
): Promise<LockServers> => {
  const watchOf = (name: string, client: Socket): TlsWatch =>
    new TlsWatch((sign) => {
      tlsSigns?.set(name, new Set([sign]));
      const node = cluster.nodes.get(name);
      // A Redis without TLS never answers a TLS hello, so the client might wait for ever.
      const wouldWait = node && ignoresHandshakes(node, servers.known?.[name]?.product);
      if (sign === 'hello' && wouldWait) client.destroy();
    });
  const forwarderTo = (name: string, { host, port }: Address) => {
    const product = servers.known?.[name]?.product;
    return open(
      new Forwarder({
        connect: async () => ({ socket: connect(port, host) }),
        answers: product && STORE_PRODUCTS[product].editReplies,
        watch: (client) => watchOf(name, client),
      }),
    ).listening();
  };
  const direct = withOwnAddresses(cluster, servers);
  const nodes = direct.nodes.map(async ({ name, address }) => ({
    name,
    address: { ...address, ...(await forwarderTo(name, address)) },
  }));
  return {
    ...direct,
    nodes: await Promise.all(nodes),
    // The database of `--data`. With a replica, it gets its forwarder with its client's addresses.
    ...(servers.data && { data: await forwarderTo(DATA_NODE, servers.data) }),
  };
};

/**
 * `serversOf` chooses the addresses of the servers. What it opens is closed with the shell.
 * @param name what a message calls its scripts, such as `--setup`
 */
export const openShell = (
  { on, environment, lockName }: UsersProgram,
  instance: InstanceAssignment,
  name: string,
  serversOf: (open: Open) => LockServers | Promise<LockServers>,
): Promise<Shell> =>
  openTogether(async (open, close) => {
    const servers = await serversOf(open);
    const addresses = await clientAddressesOf(on, servers, open);
    const { fill, ...filled } = fillPlaceholders(
      { on, environment: environmentOfPrograms(environment), resources: instance },
      { servers, addresses },
    );
    const variables = {
      ...filled.environment,
      ...addresses.variables,
      // If a key's name decides which server stores it, `keyName` adapts the lock's name.
      LOCK_KEY: clientsFor(on).keyName?.(lockName) ?? lockName,
    };
    return {
      variables,
      servers: { ...servers, ...(addresses.data && { data: addresses.data }) },
      primaries: addresses.primaries,
      fill,
      run: (script, signal, options) =>
        runScript(
          fill(script),
          {
            variables: { ...variables, ...options?.variables },
            guard: instance.guard,
            name: options?.name ?? name,
          },
          signal,
          options,
        ),
      [Symbol.asyncDispose]: close,
    };
  });
