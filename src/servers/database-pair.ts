/**
 * What PostgreSQL and MySQL share when they get a replica. The replica starts on a copy of its
 * primary's files. So the image needs no tool for backups, and its entrypoint finds a finished
 * database, on which it does not run the user's first scripts again.
 */

import type { Millis } from '../model/time.ts';
import type { Address } from '../model/topology.ts';
import { announcedPortOf } from './announced-port.ts';
import type { Node } from './cluster.ts';
import type { StartContext } from './kind.ts';
import type { NodePlan } from './runtime/plan.ts';
import type { FolderCopy } from './runtime/runtime.ts';
import { LINKS_HOST } from './runtime/stack/replica.ts';
import { leadHostNamesTo } from './use-stack.ts';
import { STACK_READY_LIMIT, waitForAnswer } from './wait-for-answer.ts';

export const planOf = ({ name }: Node, { plan }: StartContext): NodePlan =>
  plan.nodes.find((node) => node.name === name) as NodePlan;

export const isInStack = (node: Node, context: StartContext): boolean =>
  planOf(node, context).stack !== undefined;

/** The link through which the other server of a pair reaches this one, and which a fault can cut. */
export const replicationLinkOf = (node: Node, context: StartContext): Address => {
  const { runtime } = context;
  const { stack, namespace } = planOf(node, context);
  const ownHost = runtime.mode === 'docker' ? '127.0.0.1' : runtime.listenAddress(namespace);
  return { host: stack ? LINKS_HOST : ownHost, port: announcedPortOf(node.name, context) };
};

/**
 * Starts the user's stack, in which the replica's container is only created. The primary's host
 * names accept connections only once it answers, since a migration may just wait for an open port.
 */
export const startStackPrimary = async (
  primary: Node,
  replica: Node,
  context: StartContext,
): Promise<void> => {
  const { runtime, setupLimit, signal } = context;
  const limit: Millis = STACK_READY_LIMIT + setupLimit;
  await Promise.all([
    context.start([planOf(primary, context)]),
    primary.server.answered(limit, signal).then(() => leadHostNamesTo(primary.name, context)),
  ]);
  await runtime.startNodes([planOf(replica, context)], signal);
};

/** The primary is frozen meanwhile, so the copy has what a crash would have left. */
export const copyData = async (
  primary: Node,
  replica: Node,
  folders: Pick<FolderCopy, 'source' | 'target'>,
  { runtime }: StartContext,
): Promise<void> => {
  if (await replica.runs()) await runtime.kill(replica.name);
  await runtime.pause(primary.name, 'freeze');
  try {
    await runtime.copyFolder({ from: primary.name, to: replica.name, ...folders });
  } finally {
    await runtime.resume(primary.name, 'freeze');
  }
};

export const startOnCopy = async (node: Node, { runtime, signal }: StartContext): Promise<void> => {
  await runtime.start(node.name);
  await waitForAnswer(node, runtime, STACK_READY_LIMIT, signal);
};
