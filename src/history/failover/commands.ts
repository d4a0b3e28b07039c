/** Tells what a recorded command and its reply show about a client during a failover. */

import type { Begin } from '../../model/event.ts';
import type { Exchange } from '../traffic.ts';

/**
 * The errors with which Redis tells a client that it has missed a failover. Any other error may be
 * the application's own, such as that of a script which refuses an order.
 */
const FAILOVER_ERRORS = ['READONLY', 'NOSCRIPT', 'MOVED'] as const;
export type FailoverError = (typeof FAILOVER_ERRORS)[number];

export const failoverErrorOf = ({ reply }: Exchange): FailoverError | undefined =>
  reply?.error ? FAILOVER_ERRORS.find((code) => reply.text.includes(code)) : undefined;

/** Whether it works with the data on Redis. A handshake, a PING or a question to a sentinel do not. */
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
