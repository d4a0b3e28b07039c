/**
 * Runs `--setup` with the variables of the program. It reaches the servers without the tap, so the
 * history has none of its requests.
 */

import { appendFileSync } from 'node:fs';
import type { CopyAssignment } from '../model/custom-lock.ts';
import { within } from '../model/deadline.ts';
import type { Millis } from '../model/time.ts';
import type { LockServers } from '../model/topology.ts';
import type { Cluster } from '../servers/cluster.ts';
import { setupFailure, setupTimeout } from '../servers/kinds/other/setup.ts';
import type { Setup } from '../servers/runtime/runtime.ts';
import type { UsersProgram } from './copy-resources.ts';
import type { SetupDump } from './setup-dump.ts';
import { openShell, type Shell, withoutLinks } from './shell.ts';
import { Stores } from './stores.ts';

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
  /** Without it, the command always runs. */
  readonly dump: SetupDump | undefined;
}

const runCommand = async (
  script: string,
  shell: Shell,
  { log, signal }: SetupContext,
): Promise<void> => {
  const stop = new AbortController();
  const { end, output } = await within(
    LIMIT,
    setupTimeout,
    shell.run(script, stop.signal),
    signal,
  ).finally(() => stop.abort());
  appendFileSync(log, output);
  if (end !== 0) throw setupFailure(end, output);
};

/** `run` throws an InfrastructureError with the last line of a command that fails. */
export const setupOf = (script: string, program: UsersProgram, context: SetupContext): Setup => ({
  limit: LIMIT,
  async run() {
    const { cluster, servers, copy, dump } = context;
    await using shell = await openShell(program, copy, (open) =>
      withoutLinks(cluster, servers, open),
    );
    const command = (): Promise<void> => runCommand(script, shell, context);
    await (dump ? dump.fill(new Stores(shell, program.on), command) : command());
  },
});
