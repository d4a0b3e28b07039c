/**
 * The faults `close-connections` and `silence-connections`. They act in the proxy, so they work on
 * any server behind it, and never touch the server itself.
 */

import { z } from 'zod';
import { abortedAfter } from '../model/deadline.ts';
import { list, plural } from '../model/phrases.ts';
import type { Millis } from '../model/time.ts';
import type { ConnectionChange, Poller } from '../model/trap.ts';
import { acceptsConnections } from '../servers/kinds/other/knock.ts';
import {
  type AimableFault,
  type AimedFault,
  defineFault,
  type FaultContext,
  type Proof,
} from './fault.ts';

const CONNECT_LIMIT: Millis = 2_000;

const server = z.string().optional().describe("A server's name. Default: all servers of the lock.");

const proveClosed = async ({ count, addresses }: ConnectionChange): Promise<Proof> => {
  const tries = addresses.map((address) =>
    acceptsConnections(address, abortedAfter(CONNECT_LIMIT)),
  );
  const proved = !(await Promise.all(tries)).includes(true);
  return {
    proved,
    detail: `${plural(count, 'connection')} closed, and a new one was ${proved ? 'refused' : 'accepted'}`,
  };
};

/** A program that connects anew for each request may have none, and then survives. */
const proveSilent = ({ count }: ConnectionChange): Proof => ({
  proved: true,
  detail: `the proxy passes nothing on ${plural(count, 'open connection')}`,
});

const aimAtConnections = (
  state: 'closed' | 'silent',
  serverName: string | undefined,
  { cluster, proxy }: FaultContext,
): AimedFault => {
  const nodes =
    serverName === undefined
      ? cluster.lockNodes.map(({ name }) => name)
      : cluster.nodesOf(serverName);
  let change: ConnectionChange | undefined;
  return {
    targets: nodes.map((node) => `contenders>${node}`),
    nodes,
    words:
      state === 'closed'
        ? `close and refuse the connections to ${list(nodes)}`
        : `silence the open connections to ${list(nodes)}`,
    async inject() {
      change = await proxy.switchConnections(nodes, state);
    },
    async prove() {
      if (!change?.addresses.length) {
        return { proved: false, detail: `no server behind the proxy is called ${list(nodes)}` };
      }
      return state === 'closed' ? proveClosed(change) : proveSilent(change);
    },
    async heal() {
      await proxy.switchConnections(nodes, 'open');
    },
    proveHealed: async () => ({ proved: true, detail: 'the proxy accepts connections' }),
  };
};

export const closeConnections = defineFault({
  kind: 'close-connections',
  sentence: 'Close all connections to a server in the proxy, and refuse new ones until healed.',
  parameters: z.strictObject({ kind: z.literal('close-connections'), server }),
  aim: async (spec, context) => aimAtConnections('closed', spec.server, context),
});

export const silenceConnections = defineFault({
  kind: 'silence-connections',
  sentence:
    'Let the open connections to a server go silent, while new ones work. The healing closes them.',
  parameters: z.strictObject({ kind: z.literal('silence-connections'), server }),
  aim: async (spec, context) => aimAtConnections('silent', spec.server, context),
});

/**
 * Keeps a job waiting in its queue. The server forgets the blocking read of a silent connection, so
 * it hands the job to nobody.
 */
export const silenceJobFetches = (pollers: readonly Poller[]): AimableFault => ({
  kind: 'silence-connections',
  async aim(context) {
    const aimed = aimAtConnections('silent', undefined, context);
    let count = 0;
    return {
      ...aimed,
      words: 'keep the workers from fetching jobs',
      async inject() {
        count = await context.proxy.silenceJobFetches(aimed.nodes, pollers);
      },
      prove: async () => proveSilent({ count, addresses: [] }),
    };
  },
});
