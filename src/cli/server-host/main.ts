/**
 * The entry point of the server host: a child process that owns the servers of a user's own tests,
 * and answers the orders of `protocol.ts`. For `startServers` it lives until the test is over. For
 * `up --on` it outlives its parent, and takes faults over HTTP until `redlock-chaos down`.
 */

import { InterruptedError, UsageError } from '../../model/errors.ts';
import { answerCalls, sayToParent } from '../../servers/runtime/answer-calls.ts';
import { startWatchdog } from '../../servers/runtime/watchdog.ts';
import { startControlServer } from './control-server.ts';
import { type HostedServers, startHostedServers } from './hosted-servers.ts';
import type { HostOrder, ServersDescription, StartOrder } from './protocol.ts';

const shutdown = new AbortController();
let starting: Promise<HostedServers> | undefined;
/** Removes the servers if this process is killed. */
let watchdog: Disposable | undefined;
/** Whether the servers outlive the parent process. */
let stays = false;

const start = async (order: StartOrder['start']): Promise<ServersDescription> => {
  if (!order.stays) watchdog = startWatchdog();
  starting = startHostedServers(order, { say: sayToParent, signal: shutdown.signal });
  const servers = await starting;
  if (!order.stays) return servers.description;
  const control = await startControlServer((fault) => servers.apply(fault));
  // Set only now, so that the servers are removed if the parent goes away while they start.
  stays = true;
  const { name, env } = servers.description;
  return {
    ...servers.description,
    control,
    env: { ...env, REDLOCK_CHAOS_SERVERS: name, REDLOCK_CHAOS_CONTROL: control },
  };
};

const shutDown = async (): Promise<void> => {
  // Ctrl-C in a terminal comes twice: as a signal, and as the end of the parent.
  if (shutdown.signal.aborted) return;
  shutdown.abort(new InterruptedError('SIGTERM'));
  const servers = await starting?.catch(() => undefined);
  await servers?.[Symbol.asyncDispose]();
  watchdog?.[Symbol.dispose]();
  process.exit();
};

answerCalls(async (order: HostOrder) => {
  if ('start' in order) return start(order.start);
  if (!starting) throw new UsageError('no servers were started');
  return (await starting).apply(order);
});
// The channel closes when the parent ends, or when it no longer needs this process.
process.once('disconnect', () => {
  if (!stays) void shutDown();
});
for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => void shutDown());
}
