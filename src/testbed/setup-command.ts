/**
 * Runs the user's `--setup` command, which prepares fresh servers, for example by creating tables.
 * It gets the same variables as the user's program. It reaches the servers directly, and not
 * through the proxy, so the run's history has none of its queries.
 */

import { appendFileSync } from 'node:fs';
import type { InstanceAssignment } from '../model/custom-lock.ts';
import { within } from '../model/deadline.ts';
import { showWait } from '../model/long-wait.ts';
import { list } from '../model/phrases.ts';
import type { Millis } from '../model/time.ts';
import type { LockServers } from '../model/topology.ts';
import type { Cluster } from '../servers/cluster.ts';
import { setupFailure, setupTimeout } from '../servers/kinds/other/setup.ts';
import type { TlsSign } from '../servers/links/tls-watch.ts';
import type { StateOutsideServers } from '../servers/runtime/application.ts';
import type { Setup, StackMigrations } from '../servers/runtime/runtime.ts';
import { versionAdvice } from '../servers/server-versions.ts';
import { withTlsCause } from '../servers/tls-trouble.ts';
import { noteWhileEmpty } from './empty-servers.ts';
import type { UsersProgram } from './instance-resources.ts';
import type { LiveHistory } from './live-history.ts';
import type { SetupDump } from './setup-dump.ts';
import { openShell, type Shell, withoutLinks } from './shell.ts';
import { Stores } from './stores.ts';

interface SetupContext {
  readonly cluster: Cluster;
  /** The addresses of the servers, as an instance of the program gets them. */
  readonly servers: LockServers;
  /** The values of the command's placeholders, such as `{folder}`. */
  readonly resources: InstanceAssignment;
  /** The file that gets its output. */
  readonly log: string;
  readonly limit: Millis;
  /** What to try if it fails, in place of the usual advice. */
  readonly hint: string | undefined;
  /** Shows the wait to the user. */
  readonly doing: ((text: string) => void) | undefined;
  readonly signal: AbortSignal;
  /**
   * Loads the result of an earlier setup instead of running it. Without this, the command always
   * runs.
   */
  readonly dump: SetupDump | undefined;
  /** The one-off services of a compose file, which run before the command. */
  readonly migrations: StackMigrations | undefined;
  /** Undefined without a compose file. */
  readonly otherState: StateOutsideServers | undefined;
  /** The history in which to note until when the database stays empty. */
  readonly emptinessTo: LiveHistory | undefined;
}

const runCommand = async (
  script: string,
  shell: Shell,
  { cluster, log, limit, hint, doing, signal }: SetupContext,
): Promise<void> => {
  const stop = new AbortController();
  let output = '';
  using _ = showWait(
    doing,
    () => 'the end of --setup',
    () => output,
  );
  const running = shell.run(script, stop.signal, {
    onOutput(printed) {
      output = printed;
    },
  });
  const { end: codeOrSignal } = await within(
    limit,
    () => setupTimeout(limit, output),
    running,
    signal,
  ).finally(() => {
    stop.abort();
    appendFileSync(log, output);
  });
  if (codeOrSignal === 0) return;
  const error = setupFailure(codeOrSignal, output, hint);
  throw error.withHint([error.hint, ...versionAdvice(cluster.serverVersions)].join(' '));
};

const nameOf = (
  script: string | undefined,
  { services = [] }: Partial<StackMigrations> = {},
): string => {
  if (services.length === 0) return '--setup';
  return `the setup by ${list(script === undefined ? services : [...services, '--setup'])}`;
};

/**
 * Wraps the script so that it can be run again when the servers have lost their data. `run` throws
 * a ProgramError with the last line of a command that fails.
 * @param script undefined if only migrations or a dump fill the servers
 */
export const setupOf = (
  script: string | undefined,
  program: UsersProgram,
  context: SetupContext,
): Setup => ({
  limit: context.limit,
  async run() {
    const { cluster, servers, resources, dump, otherState, emptinessTo, migrations } = context;
    const shellWith = (tlsSigns?: Map<string, ReadonlySet<TlsSign>>): Promise<Shell> =>
      openShell(program, resources, '--setup', (open) =>
        withoutLinks(cluster, servers, open, tlsSigns),
      );
    const run = async (): Promise<void> => {
      await migrations?.run(context.signal);
      if (script === undefined) return;
      // The command gets a shell with forwarders of its own, which note signs of TLS to explain a
      // failure. The connections of our stores must not be mixed into those signs.
      const tlsSigns = new Map<string, ReadonlySet<TlsSign>>();
      await using shell = await shellWith(tlsSigns);
      await runCommand(script, shell, context).catch((error: unknown) => {
        throw withTlsCause(error, '--setup', tlsSigns);
      });
    };
    await using shellOfStores = await shellWith();
    await using stores = new Stores(shellOfStores, program.on);
    const end = new AbortController();
    const watching =
      emptinessTo && stores.sql && noteWhileEmpty(emptinessTo, stores.sql, end.signal);
    try {
      const work = { name: nameOf(script, migrations), otherState, run };
      await (dump ? dump.fill(stores, work) : run());
    } finally {
      end.abort();
      await watching;
    }
  },
});
