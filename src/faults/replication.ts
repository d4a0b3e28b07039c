/**
 * Proves that replication is cut, for the faults that separate a primary from its replicas. The
 * test writes a marker on the primary, notes the primary's position in its log, and checks that no
 * replica reaches that position. Before the fault it writes a marker too, and measures how soon the
 * replicas usually get it.
 */

import { pause, until } from '../model/deadline.ts';
import { UsageError } from '../model/errors.ts';
import { list } from '../model/phrases.ts';
import { type Millis, nanosToMillis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import type { Replication } from '../servers/server.ts';
import type { FaultContext, Proof } from './fault.ts';

const IN_SYNC_LIMIT: Millis = 5_000;
const ANSWER_LIMIT: Millis = 5_000;
/**
 * The minimum wait for a marker. One that is on its way arrives within a few milliseconds, and
 * later on a busy machine.
 */
const MIN_WAIT: Millis = 100;

/**
 * Repeats the question until it is answered: a replica closes its connections when it is made to
 * follow another primary.
 */
const askReplication = async <T>(
  { name, server }: Node,
  question: (replication: Replication) => Promise<T>,
  signal: AbortSignal,
): Promise<T> => {
  const { replication } = server;
  if (!replication) {
    throw new UsageError(`${name} sends nothing to replicas, so that cannot be cut`);
  }
  // The value is wrapped, since `until` takes undefined to mean that it must try again.
  const answer = async (): Promise<{ readonly value: T } | undefined> =>
    question(replication).then(
      (value) => ({ value }),
      () => undefined,
    );
  return (await until(ANSWER_LIMIT, `the replication of ${name}`, answer, signal)).value;
};

/**
 * Writes a marker on the primary.
 * @returns the position in its log
 */
const writeMarker = async (primary: Node, signal: AbortSignal): Promise<string> => {
  await askReplication(primary, (replication) => replication.writeMarker(), signal);
  return askReplication(primary, (replication) => replication.position(), signal);
};

const replicasThatReached = async (
  replicas: readonly Node[],
  position: string,
  signal: AbortSignal,
): Promise<readonly string[]> => {
  const haveReached = await Promise.all(
    replicas.map((node) =>
      askReplication(node, (replication) => replication.hasReached(position), signal),
    ),
  );
  return replicas.filter((_, index) => haveReached[index]).map(({ name }) => name);
};

/**
 * Waits until the replicas have everything. Otherwise a lock that was released just before the cut
 * would stay on the replicas.
 * @returns how long a marker takes to arrive
 * @throws InfrastructureError if one does not arrive
 */
export const awaitReplicas = async (
  primary: Node,
  replicas: readonly Node[],
  { clock, signal }: FaultContext,
): Promise<Millis> => {
  const began = clock.now();
  const position = await writeMarker(primary, signal);
  const allInSync = async (): Promise<true | undefined> =>
    (await replicasThatReached(replicas, position, signal)).length === replicas.length || undefined;
  await until(IN_SYNC_LIMIT, 'replicas in sync before the cut', allInSync, signal);
  return nanosToMillis(clock.now() - began);
};

/**
 * `usual` is how long a marker took before the cut. Redis's own `lag` and `state` would prove
 * nothing, because they look healthy while acknowledgements arrive.
 */
export const proveReplicationCut = async (
  primary: Node,
  replicas: readonly Node[],
  usual: Millis,
  { signal }: FaultContext,
): Promise<Proof> => {
  const position = await writeMarker(primary, signal);
  await pause(MIN_WAIT + 3 * usual, signal);
  const names = await replicasThatReached(replicas, position, signal);
  return {
    proved: names.length === 0,
    detail: `a marker written on ${primary.name} reached ${list(names) || 'no replica'}`,
  };
};
