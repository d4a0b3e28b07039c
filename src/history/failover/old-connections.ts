/**
 * Finds the connections that an instance still has to a former primary. That server answers reads,
 * so a client that seldom writes may look healthy for a long time, and fail with its next write.
 */

import { grouped } from '../../model/grouped.ts';
import type { Nanos } from '../../model/time.ts';
import type { RunSettings } from '../run-description.ts';
import type { Exchange } from '../traffic.ts';
import { failoverErrorOf } from './commands.ts';
import { sightingOfKey } from './sightings.ts';

/** What these functions need of a `FailoverRecord`. */
interface Watched {
  readonly begin: Pick<RunSettings, 'failover'>;
  readonly servers: { readonly formerPrimaries: readonly string[] };
  readonly traffic: { staysConnected(command: Exchange, until: Nanos): boolean };
  commandsOf(instance: string, from: Nanos, to: Nanos): Exchange[];
}

export const isRejectedWrite = (command: Exchange): boolean =>
  failoverErrorOf(command) === 'READONLY';

/** The commands of each connection to a former primary that is still open, and has had a write. */
export const oldWritersOf = (instance: string, record: Watched, at: Nanos): Exchange[][] => {
  const { begin, servers, traffic } = record;
  // In the other kinds, the former primary closes its connections, redirects them, or is silent.
  if (begin.failover !== 'demoted') return [];
  const commands = record
    .commandsOf(instance, 0, at)
    .filter(({ node }) => servers.formerPrimaries.includes(node));
  const mayWrite = (command: Exchange): boolean =>
    (command.traits.use !== 'read' && !command.listens) || isRejectedWrite(command);
  return [...grouped(commands, ({ connection }) => connection).values()].filter(
    (ofConnection) => ofConnection.some(mayWrite) && traffic.staysConnected(ofConnection[0], at),
  );
};

/** The last write of each such connection, if that was rejected and has not succeeded elsewhere. */
export const rejectedWritesOf = (instance: string, record: Watched, at: Nanos): Exchange[] =>
  oldWritersOf(instance, record, at).flatMap((commands) => {
    const write = commands.findLast(isRejectedWrite);
    if (!write) return [];
    const { id } = sightingOfKey(write);
    const hasSucceededSince = record
      .commandsOf(instance, write.at, at)
      .some((later) => later.reply && !later.reply.error && sightingOfKey(later).id === id);
    return hasSucceededSince ? [] : write;
  });
