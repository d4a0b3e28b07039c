/** Opens the tap of a cluster in the tap's thread. */

import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import { DATA_NODE } from '../model/data.ts';
import { InfrastructureError, messageOf } from '../model/errors.ts';
import type { Cluster } from './cluster.ts';
import { Tap, type TapOptions, type TappedLink } from './links/tap/tap.ts';
import { programOf } from './runtime/package-root.ts';
import type { ClusterPlan } from './runtime/plan.ts';

let thread: Worker | undefined;
/** Why the last thread has ended. */
let crash: unknown;

/**
 * The thread starts at the first call, and does not keep the process alive. Undefined from source,
 * where Node.js 20 cannot start one.
 */
export const startTapThread = (): Worker | undefined => {
  const { file, options } = programOf('src/servers/tap-thread');
  if (thread || options.length > 0) return thread;
  thread = new Worker(file).on('error', (error) => {
    [thread, crash] = [undefined, error];
  });
  thread.unref();
  return thread;
};

const portToHost = async (): Promise<MessagePort> => {
  const { port1, port2 } = new MessageChannel();
  const worker = startTapThread();
  if (worker) {
    worker.postMessage(port2, [port2]);
  } else {
    const [{ hostTap }, { KIND_TAPS }] = await Promise.all([
      import('./links/tap/tap-host.ts'),
      import('./tap-kinds.ts'),
    ]);
    hostTap(port2, KIND_TAPS);
  }
  return port1;
};

/**
 * The tap watches only servers that the plan starts from our own compose file.
 * @throws InfrastructureError
 */
export const openTap = async (
  cluster: Cluster,
  plan: ClusterPlan,
  options: Omit<TapOptions, 'links' | 'servers'>,
): Promise<Tap> => {
  const servers = cluster.lockNodes.map(({ name, role }) => {
    const isOurs = role !== 'other' && plan.nodes.some((node) => node.name === name);
    const admin = isOurs ? cluster.addresses.get(name) : undefined;
    return { name, role, ...(admin && { admin }) };
  });
  const onFailure = (error: InfrastructureError): void =>
    options.onFailure(
      thread || crash === undefined
        ? error
        : new InfrastructureError(`the tap: ${messageOf(crash)}`, { cause: crash }),
    );
  const links: TappedLink[] = cluster.links.filter(({ ofContenders }) => ofContenders);
  // The duties of a lock would take the statements on the data for the lock's own.
  const address = options.keys.recordsAll && cluster.serversFor('').data;
  if (address) {
    servers.push({ name: DATA_NODE, role: 'other' });
    links.push({
      name: `contenders>${DATA_NODE}`,
      from: 'contenders',
      to: DATA_NODE,
      address,
      onSwitch() {},
    });
  }
  return Tap.open(await portToHost(), { ...options, onFailure, servers, links });
};
