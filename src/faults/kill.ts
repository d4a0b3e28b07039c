/**
 * The `kill` fault ends the processes of servers. Healing starts them again with what they have on
 * disk, optionally after removing some of that, as a power loss would.
 *
 * An independent Redis that has no persistence must be empty after its restart. So the contenders
 * are kept away from it until its keys have been counted.
 */

import { z } from 'zod';
import { pause } from '../model/deadline.ts';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import type { Millis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { LOSSES, type ServerProcess } from '../servers/server.ts';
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

const STATE_POLL_INTERVAL: Millis = 1_000;
const HANG_TIME: Millis = 1_000;
const ANSWER_LIMIT: Millis = 100;
/**
 * A restart gets as much time as a first start, because a Java server starts slowly on a busy
 * machine.
 */
const RESTART_LIMIT: Millis = 30_000;

const parameters = z.strictObject({
  kind: z.literal('kill'),
  nodes: selector,
  how: z
    .enum(['kill', 'stop', 'hang'])
    .default('kill')
    .describe(
      'kill: SIGKILL. stop: SIGTERM, so that the server shuts down in order. hang: SIGSTOP for a second and then SIGKILL, so that it dies with unanswered queries.',
    ),
  lose: z
    .enum(LOSSES)
    .optional()
    .describe('What power loss takes from its disk while it is dead. Default: nothing.'),
  returns: z
    .literal('read-only')
    .optional()
    .describe('read-only: PostgreSQL starts again as a standby, which refuses writes.'),
});

/**
 * Keeps the contenders away from an independent node during `restart`, so that they write no key
 * before its keys are counted. The links of any other node stay open: a replica gets its keys from
 * the primary, so counting them would prove nothing.
 */
const behindClosedLinks = async (
  context: FaultContext,
  node: Node,
  restart: () => Promise<void>,
): Promise<void> => {
  const linksToClose = context.cluster.links.filter(
    ({ to, ofContenders }) => node.role === 'independent' && to === node.name && ofContenders,
  );
  const links = linksToClose.map((link) => closeLink(context, link));
  await Promise.all(links.map((link) => link.inject()));
  try {
    await restart();
  } finally {
    await Promise.all(links.map((link) => link.heal()));
  }
};

/** Whether the node must be empty after a restart. */
const isVolatile = async ({ server, role }: Node): Promise<boolean> =>
  role === 'independent' &&
  server.persistence !== undefined &&
  !(await server.persistence.isEnabled());

/**
 * Waits until the restarted server answers. If it exits again, that is noticed within a second.
 * @throws InfrastructureError with the last line of its log, or UsageError if the user has defined
 *   the server
 */
const awaitRestart = async ({ name, server, role }: Node, runtime: Runtime): Promise<void> => {
  const settled = new AbortController();
  const throwOnExit = async (): Promise<never> => {
    do {
      await pause(STATE_POLL_INTERVAL, settled.signal);
    } while ((await runtime.state(name)) !== 'exited');
    const line = (await runtime.logs()).get(name)?.trimEnd().split('\n').at(-1);
    const isUsersOwnServer = role === 'other';
    if (isUsersOwnServer) {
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
  await Promise.race([server.answered(RESTART_LIMIT, settled.signal), throwOnExit()]).finally(() =>
    settled.abort(),
  );
};

const proveReadOnly = async ({ name, server }: Node): Promise<Proof> => {
  const proved = (await server.follows?.()) === true;
  return { proved, detail: `${name} is back, and ${proved ? 'is read-only' : 'takes writes'}` };
};

const killActionsFor = async (
  node: Node,
  { how, lose, returns }: z.output<typeof parameters>,
  context: FaultContext,
): Promise<FaultActions> => {
  const { runtime } = context.cluster;
  if (lose && !node.server.loseData) {
    throw new UsageError(`kill: nothing can be taken from what ${node.name} keeps on its disk`);
  }
  if (returns && !node.server.makeReadOnly) {
    throw new UsageError(
      `kill: only PostgreSQL can start again read-only, and ${node.name} is another kind of server`,
    );
  }
  if (lose) await mustPersist(node, 'kill with `lose`');
  const processBefore = await node.server.process();
  const mustBeEmpty = await isVolatile(node);
  let processAfter: ServerProcess = processBefore;
  let lossInWords = '';
  let wasAlreadyRunning = false;
  // `heal` may be called again after a failure, and must not start the node twice.
  let started = false;
  const links = context.cluster.links.filter(({ to }) => to === node.name);
  const tellLinks = (state: 'dead' | 'alive') =>
    Promise.all(links.map((link) => link.setServerState(state)));
  return {
    async inject(): Promise<void> {
      if (how === 'hang') {
        await runtime.pause(node.name, 'stop');
        await pause(HANG_TIME);
      }
      // This comes before the kill, because a client reconnects as soon as its connection breaks.
      await tellLinks('dead');
      await runtime.kill(node.name, how === 'stop' ? 'SIGTERM' : 'SIGKILL');
    },
    async prove(): Promise<Proof> {
      const state = await runtime.state(node.name);
      const answers = await node.server.answers(ANSWER_LIMIT);
      return {
        proved: state === 'exited' && !answers,
        detail: `${node.name}: process ${state}, ${answers ? 'still answers' : 'silent on its admin link'}`,
      };
    },
    async heal(): Promise<void> {
      // The state `stopped` means paused, so that process is alive too.
      wasAlreadyRunning =
        !started && ['running', 'stopped'].includes(await runtime.state(node.name));
      // There is nothing to restart, and `proveHealed` reports that as a failed proof.
      if (wasAlreadyRunning) return;
      if (lose && !started) lossInWords = `, ${await node.server.loseData?.(runtime, lose)}`;
      if (returns && !started) await node.server.makeReadOnly?.(runtime, node.name);
      await behindClosedLinks(context, node, async () => {
        if (!started) await runtime.start(node.name);
        started = true;
        await awaitRestart(node, runtime);
        await tellLinks('alive');
        await context.cluster.succession?.rejoin?.(node.name);
        processAfter = await node.server.process();
      });
    },
    healLimit: RESTART_LIMIT + 5_000,
    async proveHealed(): Promise<Proof> {
      if (wasAlreadyRunning) {
        return {
          proved: false,
          detail: `${node.name} ran before it was healed: it had not ended, or somebody has started it again`,
        };
      }
      if (returns) return proveReadOnly(node);
      const isNewProcess = processAfter.id !== processBefore.id;
      return {
        proved: isNewProcess && (!mustBeEmpty || processAfter.keys === 0),
        detail: `${node.name}: ${isNewProcess ? 'another' : 'the same'} process${processAfter.keys === undefined ? '' : `, ${processAfter.keys} keys`}${lossInWords}`,
      };
    },
  };
};

/**
 * If all servers lose all their data, the user's setup command runs again after the healing.
 * Otherwise the remaining servers still have what it set up.
 */
const withSetup = (
  fault: AimedFault,
  { cluster: { setup, lockNodes } }: FaultContext,
): AimedFault => {
  const hitsAllServers = fault.nodes.length >= lockNodes.length;
  if (!setup || !hitsAllServers) return fault;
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
    // Any server with `erasure` can lose its whole disk. Only a Redis can lose a part of it.
    abilities: lose === undefined ? [] : [lose === 'everything' ? 'erasure' : 'redis'],
  }),
  async aim(spec, context) {
    const { nodes, how, lose, returns } = spec;
    const fault = await aimAtNodes(
      context,
      nodes,
      (names) =>
        `${how === 'hang' ? 'freeze and then kill' : how} ${names}${returns ? ', which returns read-only' : ''}`,
      (node) => killActionsFor(node, spec, context),
    );
    return lose === 'everything' ? withSetup(fault, context) : fault;
  },
});
