/**
 * Ends nodes. Healing starts them again, with what they have on disk. Contenders reach an
 * independent node again only after we have counted its keys.
 */
import { z } from 'zod';
import { pause } from '../model/deadline.ts';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { type DiskLoss, LOSSES, type ServerProcess } from '../servers/server.ts';
import {
  type AimedFault,
  defineFault,
  type FaultActions,
  type FaultContext,
  type Proof,
} from './fault.ts';
import { aimAtNodes, mustPersist } from './node-fault.ts';
import { closeLink } from './refuse.ts';
import { selector } from './target.ts';

const STATE_INTERVAL: Millis = 1_000;
const SILENCE: Millis = 100;
/** As for a first start: a server on Java takes long on a busy machine. */
const RESTART_LIMIT: Millis = 30_000;

const parameters = z.strictObject({
  kind: z.literal('kill'),
  nodes: selector,
  how: z
    .enum(['kill', 'stop'])
    .default('kill')
    .describe('kill: SIGKILL. stop: SIGTERM, so that the server shuts down in order.'),
  lose: z
    .enum(LOSSES)
    .optional()
    .describe('What power loss takes from its disk while it is dead. Default: nothing.'),
});

/**
 * Keeps contenders out during `work`, if the node is independent. A replica gets its keys from the
 * primary, so counting them proves nothing.
 */
const behindClosedLinks = async (
  context: FaultContext,
  node: Node,
  work: () => Promise<void>,
): Promise<void> => {
  const ofNode = context.cluster.links.filter(
    ({ to, ofContenders }) => node.role === 'independent' && to === node.name && ofContenders,
  );
  const links = ofNode.map((link) => closeLink(context, link));
  await Promise.all(links.map((link) => link.inject()));
  try {
    await work();
  } finally {
    await Promise.all(links.map((link) => link.heal()));
  }
};

const isVolatile = async ({ server, role }: Node): Promise<boolean> =>
  role === 'independent' &&
  server.persistence !== undefined &&
  !(await server.persistence.isEnabled());

/**
 * @throws InfrastructureError with the last line of its log, within a second if the server has
 *   ended again. UsageError for a server of the user's
 */
const awaitRestart = async ({ name, server, role }: Node, runtime: Runtime): Promise<void> => {
  const settled = new AbortController();
  const failure = async (): Promise<never> => {
    do await pause(STATE_INTERVAL, settled.signal);
    while ((await runtime.state(name)) !== 'exited');
    const line = (await runtime.logs()).get(name)?.trimEnd().split('\n').at(-1);
    if (role === 'other') {
      throw new UsageError(
        `${name} does not start again on the data that it left. The last line of its log: ${line ?? 'none'}`,
        {
          hint: 'Let its command prepare its folder as an installation does.',
        },
      );
    }
    throw new InfrastructureError(
      `${name} does not answer: it ended after its restart. The last line of its log: ${line ?? 'none'}`,
    );
  };
  await Promise.race([server.answered(RESTART_LIMIT, settled.signal), failure()]).finally(() =>
    settled.abort(),
  );
};

const endNode = async (
  node: Node,
  how: 'kill' | 'stop',
  lose: DiskLoss | undefined,
  context: FaultContext,
): Promise<FaultActions> => {
  const { runtime } = context.cluster;
  if (lose && !node.server.loseData) {
    throw new UsageError(`kill: nothing can be taken from what ${node.name} keeps on its disk`);
  }
  if (lose) await mustPersist(node, 'kill with `lose`');
  const before = await node.server.process();
  const mustBeEmpty = await isVolatile(node);
  let after: ServerProcess = before;
  let lost = '';
  /** The node already ran when it was to be healed. */
  let early = false;
  let started = false;
  return {
    inject: () => runtime.kill(node.name, how === 'kill' ? 'SIGKILL' : 'SIGTERM'),
    async prove(): Promise<Proof> {
      const state = await runtime.state(node.name);
      const answers = await node.server.answers(SILENCE);
      return {
        proved: state === 'exited' && !answers,
        detail: `${node.name}: process ${state}, ${answers ? 'still answers' : 'silent on its admin link'}`,
      };
    },
    async heal(): Promise<void> {
      early = !started && ['running', 'stopped'].includes(await runtime.state(node.name));
      if (early) return;
      if (lose && !started) lost = `, ${await node.server.loseData?.(runtime, lose)}`;
      await behindClosedLinks(context, node, async () => {
        if (!started) await runtime.start(node.name);
        started = true;
        await awaitRestart(node, runtime);
        after = await node.server.process();
      });
    },
    healLimit: RESTART_LIMIT + 5_000,
    async proveHealed(): Promise<Proof> {
      if (early) {
        return {
          proved: false,
          detail: `${node.name} ran before it was healed: it had not ended, or somebody has started it again`,
        };
      }
      const again = after.id !== before.id;
      return {
        proved: again && (!mustBeEmpty || after.keys === 0),
        detail: `${node.name}: ${again ? 'another' : 'the same'} process${after.keys === undefined ? '' : `, ${after.keys} keys`}${lost}`,
      };
    },
  };
};

/**
 * Servers that have all lost their data are set up again. Otherwise the remaining ones know the
 * setup.
 */
const withSetup = (
  fault: AimedFault,
  { cluster: { setup, lockNodes } }: FaultContext,
): AimedFault => {
  if (!setup || fault.nodes.length < lockNodes.length) return fault;
  return {
    ...fault,
    heal: () => fault.heal().then(setup.run),
    healLimit: (fault.healLimit ?? 0) + setup.limit,
  };
};

export const killFault = defineFault({
  kind: 'kill',
  sentence:
    'End nodes (SIGKILL, or asked to stop); they start again when healed, empty unless they persist, and then without what `lose` takes.',
  parameters,
  needs: ({ lose }) => ({
    processes: true,
    keyServers: lose !== undefined,
    abilities: lose === undefined ? [] : [lose === 'everything' ? 'erasure' : 'redis'],
  }),
  async aim({ nodes, how, lose }, context) {
    const fault = await aimAtNodes(
      context,
      nodes,
      (names) => `${how} ${names}`,
      (node) => endNode(node, how, lose, context),
    );
    return lose === 'everything' ? withSetup(fault, context) : fault;
  },
});
