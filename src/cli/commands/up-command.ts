/**
 * `redlock-chaos up`: starts servers, prints how to connect to them, and leaves them running until
 * `down`. Clients connect through Toxiproxy.
 *
 * Without `--on` it starts several independent Redis servers and a Sentinel group. With `--on` it
 * starts that kind of server from a background process, which also injects faults on demand.
 */

import type { Command } from 'commander';
import { UsageError } from '../../model/errors.ts';
import { CUSTOM_LOCK_SERVERS, serversAmong } from '../../model/options/server-options.ts';
import { OPTIONS } from '../../model/options/table.ts';
import { clockFrom, newOrigin } from '../../model/time.ts';
import type { Address, LockServers, TopologyKind } from '../../model/topology.ts';
import { Progress } from '../../report/terminal/progress.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { ChildProgram } from '../../servers/runtime/child-program.ts';
import { readBuiltInServers } from '../../servers/runtime/compose/built-in-servers.ts';
import { planCluster } from '../../servers/runtime/compose/plan-cluster.ts';
import { type ClusterPlan, CONTROL_PORT } from '../../servers/runtime/plan.ts';
import { startCluster } from '../../servers/start-cluster.ts';
import {
  chooseMode,
  type InfraChoice,
  newProject,
  openRuntime,
} from '../../testbed/choose-mode.ts';
import type { HelpPage } from '../help/help-page.ts';
import { optionsNamed } from '../help/options-of-table.ts';
import { serversInWords } from '../help/topic-introductions.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { listenForInterrupt } from '../run/interrupt.ts';
import type { ServersDescription, StartOrder } from '../server-host/protocol.ts';

/** What a client needs to connect to the servers: each address through its Toxiproxy. */
interface Connections {
  /** Redis servers that do not replicate to each other, as Redlock needs them. */
  readonly independent: readonly Address[];
  /**
   * `group` is the primary's name. `natMap` maps the addresses that sentinels report to
   * Toxiproxy's.
   */
  readonly sentinel: Pick<LockServers, 'sentinels' | 'group' | 'natMap'>;
  /** The control addresses of the Toxiproxies that clients connect through. */
  readonly toxiproxies: readonly Address[];
}

const hostAndPort = ({ host, port }: Address): string => `${host}:${port}`;

export const connectionsInWords = ({ independent, sentinel, toxiproxies }: Connections): string => {
  const urls = independent.map((address) => `redis://${hostAndPort(address)}`);
  const { sentinels, group, natMap } = sentinel;
  const rows: readonly (readonly [what: string, value: string | undefined])[] = [
    ['One Redis', urls[0]],
    ['Redlock', urls.join(',')],
    ['Sentinel', sentinels.map(hostAndPort).join(',')],
    ['  master name', group],
    ['  natMap', group === undefined ? undefined : JSON.stringify(natMap)],
    ['Toxiproxy', toxiproxies.map((address) => `http://${hostAndPort(address)}`).join(', ')],
  ];
  return rows.flatMap(([what, value]) => (value ? `${what.padEnd(15)}${value}` : [])).join('\n');
};

const nodeTable = (cluster: Cluster): string => {
  const rows = [...cluster.addresses].map(([name, address]): string[] => {
    const link = cluster.links.find(
      (candidate) => candidate.from === 'contenders' && candidate.to === name,
    );
    return [
      name,
      cluster.node(name).role,
      hostAndPort(address),
      link ? hostAndPort(link.address) : '-',
    ];
  });
  const table = [['NODE', 'ROLE', 'DIRECT', 'THROUGH TOXIPROXY'], ...rows];
  const widths = [0, 1, 2].map((column) =>
    Math.max(...table.map((row) => row[column]?.length ?? 0)),
  );
  return table
    .map((row) =>
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
};

const connectionsOf = (cluster: Cluster, plan: ClusterPlan): Connections => {
  const { nodes, natMap, ...servers } = cluster.serversFor('contenders');
  const independent = nodes.filter(({ name }) => cluster.node(name).role === 'independent');
  // Each network namespace has its own Toxiproxy. Only those with routes for clients are listed.
  const clientNamespaces = plan.namespaces.filter(({ links }) =>
    links.some(({ from }) => from === 'contenders'),
  );
  return {
    independent: independent.map(({ address }) => address),
    // The independent servers are left out of `natMap`, because no sentinel monitors or reports
    // them.
    sentinel: {
      ...servers,
      natMap: Object.fromEntries(
        Object.entries(natMap).filter(
          ([reportedAddress]) =>
            !independent.some(({ name }) => reportedAddress.startsWith(`${name}:`)),
        ),
      ),
    },
    toxiproxies: clientNamespaces.map(({ name }) => cluster.runtime.address(name, CONTROL_PORT)),
  };
};

interface UpFlags {
  readonly infra: InfraChoice;
  readonly publishAddress?: string;
  readonly topologyFile?: string;
  readonly redisVersion?: string;
}

const upRedis = async (flags: UpFlags): Promise<void> => {
  const compose = readBuiltInServers(flags);
  // `apart` is empty, because no server needs a network namespace of its own.
  const plan = planCluster(compose, { topologies: ['independent', 'sentinel'], apart: [] });
  using progress = new Progress(clockFrom(newOrigin()));
  const say = (line: string): void => progress.say(line);
  using interrupt = listenForInterrupt(say);
  const mode = await chooseMode(flags.infra, { ...flags, say, signal: interrupt.signal });
  const project = newProject();
  using statusLine = progress.ofRun();
  statusLine.doing('servers starting');
  const runtime = await openRuntime(mode, {
    project,
    outlivesUs: true,
    file: compose.path,
    redisVersion: compose.redisVersion,
    say,
    publishAddress: flags.publishAddress,
  });
  try {
    // Disposing of the cluster leaves the servers running: they belong to `runtime`.
    await using cluster = await startCluster({
      runtime,
      plan,
      signal: interrupt.signal,
      doing: statusLine.doing,
    });
    statusLine[Symbol.dispose]();
    process.stdout.write(
      `${nodeTable(cluster)}\n\n${connectionsInWords(connectionsOf(cluster, plan))}\n\n${runtime.hint}\nRemove it with: npx redlock-chaos down ${project}\n`,
    );
  } catch (error) {
    await runtime[Symbol.asyncDispose]();
    throw error;
  }
};

/**
 * Formats the variables as `NAME=value` lines, which both `.env` files and GitHub Actions accept.
 */
const asVariables = ({ env }: ServersDescription): string =>
  Object.entries(env)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n');

/**
 * Starts the servers of `--on` in a detached process. That process outlives this command, forwards
 * the connections of clients, and injects faults on demand.
 */
const upOn = async (
  on: TopologyKind,
  { json, ...flags }: UpFlags & { readonly json?: true },
): Promise<void> => {
  using progress = new Progress(clockFrom(newOrigin()));
  const say = (line: string): void => progress.say(line);
  using interrupt = listenForInterrupt(say);
  const host = new ChildProgram('src/cli/server-host/main', { detached: true, say });
  interrupt.signal.addEventListener('abort', () => host.release(), { once: true });
  using statusLine = progress.ofRun();
  statusLine.doing('servers starting');
  try {
    const servers = await host.call<ServersDescription>({
      start: { on, stays: true, ...flags },
    } satisfies StartOrder);
    // This only closes the channel. Because of `stays`, the process and its servers go on running.
    host.release();
    statusLine[Symbol.dispose]();
    process.stdout.write(`${json ? JSON.stringify(servers, null, 2) : asVariables(servers)}\n`);
    say(`Remove them with: npx redlock-chaos down ${servers.name}`);
  } catch (error) {
    await host[Symbol.asyncDispose]();
    interrupt.signal.throwIfAborted();
    throw error;
  }
};

const up = async ({
  on,
  json,
  ...flags
}: UpFlags & { readonly on?: TopologyKind; readonly json?: true }): Promise<void> => {
  if (on !== undefined) return upOn(on, { ...flags, ...(json && { json }) });
  if (json) {
    throw new UsageError('up --json needs --on', {
      hint: `Add it with one of these: ${CUSTOM_LOCK_SERVERS.join(', ')}.`,
    });
  }
  return upRedis(flags);
};

const HELP: HelpPage = {
  summary: 'Start servers, and leave them running for your own tests.',
  description: [
    'Start servers, print their addresses, and leave them running until `redlock-chaos down`. Your clients reach them through a proxy, so that your own tests can inject network faults.',
  ],
  examples: [
    {
      purpose: 'Start Redis with Sentinel, and print the variables for its clients:',
      lines: ['up --on sentinel'],
    },
  ],
  groups: [
    {
      title: 'Options',
      introduction: serversInWords(CUSTOM_LOCK_SERVERS),
      options: [
        {
          flags: '--on <servers>',
          description: 'Start these servers.',
          byDefault: 'several independent Redis, and Redis with Sentinel',
          parse: serversAmong(CUSTOM_LOCK_SERVERS),
        },
        {
          flags: '--json',
          description: 'Print the addresses and variables as JSON. This needs `--on`.',
        },
        { ...OPTIONS.infra, ...OPTIONS.infra.variants?.hunt },
        ...optionsNamed('redisVersion', 'publishAddress', 'topologyFile'),
      ],
    },
  ],
};

export const addUpCommand = (program: Command): void => {
  withHelpPage(program.command('up'), HELP).action((typed: Partial<UpFlags>) =>
    up({ infra: 'auto', ...typed }),
  );
};
