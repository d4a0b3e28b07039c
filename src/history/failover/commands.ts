/** Tells what a recorded command and its reply show about a client during a failover. */

import type { FailoverError } from '../../model/layout.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import { arrangementOf, FAILOVER_ERRORS } from '../../model/topology.ts';
import type { RunSettings } from '../run-description.ts';
import type { Exchange } from '../traffic.ts';

export const failoverErrorOf = ({ text, reply }: Exchange): FailoverError | undefined => {
  if (!reply?.error) return undefined;
  return FAILOVER_ERRORS.find(
    ({ pattern, query }) => pattern.test(reply.text) && (query?.test(text) ?? true),
  )?.error;
};

/**
 * Whether it works with the data on the failing servers. A handshake, a PING or a question to a
 * sentinel do not. A BEGIN that a former primary rejects stands for the writes that would follow.
 */
export const isDataCommand = (command: Exchange, { nodes }: Pick<Begin, 'nodes'>): boolean => {
  const { node, topic, traits } = command;
  const isAside = topic === 'heartbeat' || ['chatter', 'control'].includes(traits.use);
  return nodes.includes(node) && (!isAside || failoverErrorOf(command) === 'READONLY');
};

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

/**
 * Whether its reply shows that the client works with the failing servers. On servers with sessions,
 * a leader that stays in office sends nothing but heartbeats.
 */
export const usesServers = (command: Exchange, begin: RunSettings): boolean =>
  (isDataCommand(command, begin) && wasServed(command)) ||
  (hasSessions(begin) && command.reply !== undefined && keepsSession(command, begin));

export const hasSessions = ({ topology, failingServer }: RunSettings): boolean =>
  failingServer === undefined && arrangementOf(topology)?.abilities.includes('sessions') === true;
