/** Tells what a recorded command and its reply show about a client during a failover. */

import type { Begin } from '../../model/event.ts';
import type { Exchange } from '../traffic.ts';

/**
 * The errors with which a server tells a client that it has missed a failover. Any other error may
 * be the application's own, such as that of a script which refuses an order.
 */
const FAILOVER_ERRORS = ['READONLY', 'NOSCRIPT', 'MOVED'] as const;
export type FailoverError = (typeof FAILOVER_ERRORS)[number];

/** PostgreSQL's code for what Redis calls READONLY. */
const READ_ONLY_TRANSACTION = '25006 ';

export const failoverErrorOf = ({ reply }: Exchange): FailoverError | undefined => {
  if (!reply?.error) return undefined;
  if (reply.text.startsWith(READ_ONLY_TRANSACTION)) return 'READONLY';
  return FAILOVER_ERRORS.find((code) => reply.text.includes(code));
};

/**
 * Whether it works with the data on the failing servers. A handshake, a PING or a question to a
 * sentinel do not.
 */
export const isDataCommand = (
  { node, topic, traits }: Exchange,
  { nodes }: Pick<Begin, 'nodes'>,
): boolean =>
  nodes.includes(node) && topic !== 'heartbeat' && !['chatter', 'control'].includes(traits.use);

/** Whether the server has carried the command out, whatever its result. */
export const wasServed = (command: Exchange): boolean =>
  command.reply !== undefined &&
  command.reply.errorKind === undefined &&
  failoverErrorOf(command) === undefined;

/** A lock that belongs to a session needs nothing but heartbeats. Redis has no such locks. */
export const keepsSession = (command: Exchange, { nodes }: Pick<Begin, 'nodes'>): boolean =>
  nodes.includes(command.node) &&
  command.topic === 'heartbeat' &&
  command.shape !== 'PING' &&
  !command.reply?.error;
