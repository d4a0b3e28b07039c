/**
 * Finds the connections that an instance still has to a former primary. That server answers reads,
 * so a client that seldom writes may look healthy for a long time, and fail with its next write.
 */

import { grouped } from '../../model/grouped.ts';
import type { RunSubject } from '../../model/run-subject.ts';
import type { Nanos } from '../../model/time.ts';
import type { RunSettings } from '../run-description.ts';
import type { Exchange } from '../traffic.ts';
import { failoverErrorOf } from './commands.ts';
import { arePeers } from './routine.ts';
import { sightingOfKey } from './sightings.ts';

/** What these functions need of a `FailoverRecord`. */
interface Watched {
  readonly begin: Pick<RunSettings, 'failover'>;
  readonly subject: RunSubject;
  readonly comebacks: ReadonlyMap<string, unknown>;
  readonly servers: { readonly formerPrimaries: readonly string[] };
  readonly traffic: { staysConnected(command: Exchange, until: Nanos): boolean };
  commandsOf(instance: string, from: Nanos, to: Nanos): Exchange[];
}

export const isRejectedWrite = (command: Exchange): boolean =>
  failoverErrorOf(command) === 'READONLY';

const hasSucceededSince = (
  write: Exchange,
  instance: string,
  record: Watched,
  at: Nanos,
): boolean => {
  const { id } = sightingOfKey(write);
  return record
    .commandsOf(instance, write.at, at)
    .some((later) => later.reply && !later.reply.error && sightingOfKey(later).id === id);
};

/**
 * The writes whose rejection has made a client of this process close its connection, and succeed on
 * another one. Which instance fills a cache next is chance, so one of them stands for its peers.
 */
const writesThatMoveOn = (instance: string, record: Watched, at: Nanos): string[] =>
  [...record.comebacks.keys()]
    .filter((name) => arePeers(name, instance, record.subject))
    .flatMap((name) =>
      record
        .commandsOf(name, 0, at)
        .filter((write) => isRejectedWrite(write) && !record.traffic.staysConnected(write, at))
        .filter((write) => hasSucceededSince(write, name, record, at)),
    )
    .map((write) => sightingOfKey(write).id);

/**
 * The commands of each open connection to a former primary on which a write may fail next. A write
 * does not count if its rejection is known to make the client connect to the new primary.
 */
export const oldWritersOf = (instance: string, record: Watched, at: Nanos): Exchange[][] => {
  const { begin, servers, traffic } = record;
  // In the other kinds, the former primary closes its connections, redirects them, or is silent.
  if (begin.failover !== 'demoted') return [];
  const commands = record
    .commandsOf(instance, 0, at)
    .filter(({ node }) => servers.formerPrimaries.includes(node));
  const open = [...grouped(commands, ({ connection }) => connection).values()].filter(([first]) =>
    traffic.staysConnected(first, at),
  );
  const moveOn = new Set(open.length > 0 ? writesThatMoveOn(instance, record, at) : []);
  const mayFail = (command: Exchange): boolean =>
    isRejectedWrite(command) ||
    (command.traits.use !== 'read' && !command.listens && !moveOn.has(sightingOfKey(command).id));
  return open.filter((ofConnection) => ofConnection.some(mayFail));
};

/** The last write of each such connection, if that was rejected and has not succeeded elsewhere. */
export const rejectedWritesOf = (instance: string, record: Watched, at: Nanos): Exchange[] =>
  oldWritersOf(instance, record, at).flatMap((commands) => {
    const write = commands.findLast(isRejectedWrite);
    return !write || hasSucceededSince(write, instance, record, at) ? [] : write;
  });
