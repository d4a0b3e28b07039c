/** Runs `--setup` on the servers of `--on`. It reaches them without the tap, so the history has none of its requests. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { fillPlaceholders } from '../../locks/custom/placeholders.ts';
import type { CopyAssignment } from '../../model/custom-lock.ts';
import { within } from '../../model/deadline.ts';
import { type Open, openTogether } from '../../model/open-together.ts';
import type { Millis } from '../../model/time.ts';
import type { LockServers } from '../../model/topology.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { setupFailure } from '../../servers/kinds/other/setup.ts';
import { clientsOf } from '../../servers/kinds.ts';
import { Relay } from '../../servers/relay.ts';
import { endFamily, FAMILY_VARIABLE, markingCommand, newMark } from '../../servers/runtime/process-family.ts';
import type { Setup } from '../../servers/runtime/runtime.ts';
import type { UsersProgram } from './copy-resources.ts';
import { environmentOfPrograms } from './environment.ts';

/** As long as a service may take to start. */
const LIMIT: Millis = 120_000;

interface SetupContext {
  readonly cluster: Cluster;
  /** The servers as a contender has them. */
  readonly servers: LockServers;
  readonly copy: CopyAssignment;
  /** The file that gets its output. */
  readonly log: string;
  readonly signal: AbortSignal;
}

/** Relays on 127.0.0.1 in the place of the links, which may have faults. */
const withoutLinks = async ({ cluster, servers }: SetupContext, open: Open): Promise<LockServers> => {
  const nodes = servers.nodes.map(async ({ name, address }) => {
    const { host, port } = cluster.addresses.get(name) ?? address;
    const relay = open(new Relay({ connect: async () => ({ socket: connect(port, host) }) }));
    return { name, address: { ...address, ...(await relay.listening()) } };
  });
  return { ...servers, nodes: await Promise.all(nodes) };
};

const runScript = async (script: string, environment: NodeJS.ProcessEnv, { log, signal }: SetupContext): Promise<void> => {
  const mark = newMark();
  const output = openSync(log, 'a');
  const child = spawn('/bin/sh', ['-c', `${markingCommand('$$')}; exec /bin/sh -c "$0"`, script], {
    env: { ...environment, [FAMILY_VARIABLE]: mark },
    detached: true,
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  try {
    const [code, killer] = await within(LIMIT, 'the end of --setup', once(child, 'exit'), signal);
    if (code !== 0) throw setupFailure(code ?? killer, readFileSync(log, 'utf8'));
  } finally {
    endFamily({ mark, group: child.pid });
  }
};

/** `run` throws an InfrastructureError with the last line of a command that fails. */
export const setupOf = (script: string, { on, environment, lockName }: UsersProgram, context: SetupContext): Setup => ({
  limit: LIMIT,
  run: () =>
    openTogether(async (open, close) => {
      const servers = await withoutLinks(context, open);
      const clients = clientsOf(on);
      if (!clients) throw new Error(`${on} has no clients`);
      const addresses = await clients.addresses(servers, open);
      const lock = { on, environment: environmentOfPrograms(environment), copy: context.copy };
      const filled = fillPlaceholders(lock, { servers, addresses });
      const variables = { ...filled.environment, ...addresses.variables, LOCK_KEY: clients.keyName?.(lockName) ?? lockName };
      await runScript(filled.fill(script), variables, context);
      await close();
    }),
});
