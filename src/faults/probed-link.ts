/**
 * Measures a link with a probe, to prove that a network fault has taken effect or is healed. The
 * probe is opened before the fault. It shows how long answers take, and whether commands arrive.
 */

import { until } from '../model/deadline.ts';
import { InfrastructureError } from '../model/errors.ts';
import { type Clock, type Millis, nanosToMillis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import type { Link } from '../servers/links/links.ts';
import type { Arrival, Probe } from '../servers/server.ts';
import type { FaultContext, Proof } from './fault.ts';
import { usualTimes } from './slower.ts';

const CONNECT_LIMIT: Millis = 5_000;
/**
 * The minimum wait for an answer. One takes a millisecond on loopback, and longer on a busy
 * machine.
 */
const MIN_SILENCE: Millis = 150;
/**
 * The maximum wait. The fault lasts while we wait, and a short fault must stay shorter than a
 * lease.
 */
const MAX_SILENCE: Millis = 1_000;

/**
 * How long to wait before an answer counts as missing, given how long answers took before the
 * fault.
 */
export const silenceAfter = (usual: readonly Millis[]): Millis =>
  Math.min(MAX_SILENCE, MIN_SILENCE + 3 * Math.max(...usual));

/**
 * If another fault already delays the link, this share of the fastest measured answer is taken as
 * that fault's delay (`floor`). It is below 1 because later answers may be a little quicker than
 * the few that were measured.
 */
const FLOOR_FACTOR = 0.9;

export interface ProbedLink {
  readonly link: Link;
  readonly node: Node;
  readonly probe: Probe;
  /** How long answers took just before the fault. */
  readonly usual: readonly Millis[];
  /** An answer that has not come by then counts as missing. */
  readonly silence: Millis;
  /** The least time that an answer takes because of other faults. */
  readonly floor: Millis;
}

/**
 * Measures one answer over the link.
 * @throws InfrastructureError if none comes
 */
export const timeAnswer = async (
  { link, probe }: Pick<ProbedLink, 'link' | 'probe'>,
  clock: Clock,
  limit: Millis,
): Promise<Millis> => {
  const sent = clock.now();
  if (!(await probe.answers(limit))) {
    throw new InfrastructureError(`a probe over ${link.name} was not answered`);
  }
  return nanosToMillis(clock.now() - sent);
};

/**
 * Probes again and again, until an answer comes or `limit` is over. Another fault may delay the
 * answer.
 */
const isAnsweredWithin = async (
  probe: Probe,
  limit: Millis,
  signal?: AbortSignal,
): Promise<boolean> =>
  until(limit, 'an answer', async () => (await probe.answers(limit)) || undefined, signal).catch(
    () => {
      signal?.throwIfAborted();
      return false;
    },
  );

/**
 * The names of the faults that are on the link now. Most are toxics, while `refuse` closes the
 * link.
 */
const otherFaultsOn = async (link: Link): Promise<string[]> => [
  ...(await link.toxics()),
  ...((await link.isClosed()) ? ['refuse'] : []),
];

/**
 * Opens a probe over the link, and measures its usual round trips.
 * @throws InfrastructureError if the link is blocked already, since a further fault would show no
 *   effect
 */
export const probeLink = async (
  { cluster, clock, signal }: FaultContext,
  link: Link,
  node: Node,
): Promise<ProbedLink> => {
  if (!(await node.runs())) throw new InfrastructureError(`${node.name} does not run`);
  const probe = cluster.probe(link);
  if (!(await isAnsweredWithin(probe, CONNECT_LIMIT, signal))) {
    await probe[Symbol.asyncDispose]();
    const blockers = (await otherFaultsOn(link)).join(', ');
    throw new InfrastructureError(
      `nothing comes through ${link.name}${blockers && `: other faults are on it (${blockers})`}`,
    );
  }
  const usual = await usualTimes(clock, () => timeAnswer({ link, probe }, clock, CONNECT_LIMIT));
  const floor = (await otherFaultsOn(link)).length === 0 ? 0 : FLOOR_FACTOR * Math.min(...usual);
  return { link, node, probe, usual, floor, silence: silenceAfter(usual) };
};

/**
 * Proves that the link works again, and closes the probe. The link also counts as healed if its
 * server is down, or if other faults are still on it, since no answer can be expected then.
 */
export const proveLinkHealed = async ({ link, node, probe }: ProbedLink): Promise<Proof> => {
  const otherFaults = await otherFaultsOn(link);
  // Another fault may block the link, so the wait for an answer is short then.
  const isAnswered =
    (await node.runs()) &&
    (await isAnsweredWithin(probe, otherFaults.length > 0 ? MIN_SILENCE : CONNECT_LIMIT));
  await probe[Symbol.asyncDispose]();
  // Ask again: the server may have ended while we waited.
  const isNodeRunning = isAnswered || (await node.runs());
  const seen = isNodeRunning
    ? `a probe over ${link.name} is ${isAnswered ? 'answered' : 'not answered'}`
    : `${node.name} does not run`;
  return {
    proved: isAnswered || !isNodeRunning || otherFaults.length > 0,
    detail:
      otherFaults.length > 0 ? `${seen}, other faults are on it: ${otherFaults.join(', ')}` : seen,
  };
};

interface ObservedArrival extends Arrival {
  /**
   * The connection is still the one from before the fault. A missing answer proves nothing on a
   * connection that was closed.
   */
  readonly isSameConnection: boolean;
}

/**
 * The returned function sends a command over the link, and sees whether it is answered and whether
 * it arrives. Call this before the fault: the less its proof has to do, the sooner a short fault
 * can end.
 */
export const prepareArrival = async ({
  probe,
  silence,
}: ProbedLink): Promise<() => Promise<ObservedArrival>> => {
  const arrival = await probe.prepareArrival();
  return async () => {
    const connection = probe.connection;
    const seen = await arrival(silence);
    return {
      isSameConnection: connection !== undefined && probe.connection === connection,
      ...seen,
    };
  };
};

export const arrivalInWords = ({ link }: ProbedLink, seen: ObservedArrival): string => {
  let words = `a probe over ${link.name} was ${seen.answered ? 'answered' : 'not answered'}`;
  if (seen.arrived !== undefined) {
    words += ` and its command ${seen.arrived ? 'arrived' : 'did not arrive'}`;
  }
  if (!seen.isSameConnection) words += ', but its connection had been closed';
  return words;
};
