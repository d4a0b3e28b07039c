/**
 * A contenders' link with a connection of ours over it, the probe. It shows how long answers take,
 * and whether commands arrive.
 */

import { until } from '../model/deadline.ts';
import { InfrastructureError } from '../model/errors.ts';
import { type Clock, type Millis, millis } from '../model/time.ts';
import type { Node } from '../servers/cluster.ts';
import type { Link } from '../servers/links/links.ts';
import type { Arrival, Probe } from '../servers/server.ts';
import type { FaultContext, Proof } from './fault.ts';
import { usualTimes } from './slower.ts';

const CONNECT_LIMIT: Millis = 5_000;
/** An answer on loopback takes a millisecond, and on a busy machine some more. */
const SILENCE: Millis = 150;
/** The fault lasts while we wait, and a short one must stay shorter than a lease. */
const LONGEST_SILENCE: Millis = 1_000;

/**
 * How long to wait before an answer counts as missing, given how long answers took before the
 * fault.
 */
export const silenceAfter = (usual: readonly Millis[]): Millis =>
  Math.min(LONGEST_SILENCE, SILENCE + 3 * Math.max(...usual));

/**
 * Few answers can be measured under another fault. On a busy machine later ones may be quicker, by
 * this factor at most.
 */
const LEAST_SHARE = 0.9;

export interface ProbedLink {
  readonly link: Link;
  readonly node: Node;
  /** A connection over the link from before the fault. */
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
  return millis(clock.now() - sent);
};

/** Whether an answer comes within `limit`, a late one included: another fault may delay it. */
const answered = async (probe: Probe, limit: Millis, signal?: AbortSignal): Promise<boolean> =>
  until(limit, 'an answer', async () => (await probe.answers(limit)) || undefined, signal).catch(
    () => {
      signal?.throwIfAborted();
      return false;
    },
  );

const otherFaultsOn = async (link: Link): Promise<string[]> => [
  ...(await link.toxics()),
  ...((await link.isClosed()) ? ['refuse'] : []),
];

/**
 * @throws InfrastructureError if the link is blocked already: then a further fault would show no
 *   effect
 */
export const probeLink = async (
  { cluster, clock, signal }: FaultContext,
  link: Link,
  node: Node,
): Promise<ProbedLink> => {
  if (!(await node.runs())) throw new InfrastructureError(`${node.name} does not run`);
  const probe = cluster.probe(link);
  if (!(await answered(probe, CONNECT_LIMIT, signal))) {
    await probe[Symbol.asyncDispose]();
    const inTheWay = (await otherFaultsOn(link)).join(', ');
    throw new InfrastructureError(
      `nothing comes through ${link.name}${inTheWay && `: other faults are on it (${inTheWay})`}`,
    );
  }
  const usual = await usualTimes(clock, () => timeAnswer({ link, probe }, clock, CONNECT_LIMIT));
  const floor = (await otherFaultsOn(link)).length === 0 ? 0 : LEAST_SHARE * Math.min(...usual);
  return { link, node, probe, usual, floor, silence: silenceAfter(usual) };
};

/**
 * Proves that the link works again, and closes the probe. A link that other faults still block
 * counts as healed of this one.
 */
export const proveWhole = async ({ link, node, probe }: ProbedLink): Promise<Proof> => {
  const left = await otherFaultsOn(link);
  const whole =
    (await node.runs()) && (await answered(probe, left.length > 0 ? SILENCE : CONNECT_LIMIT));
  await probe[Symbol.asyncDispose]();
  const runs = whole || (await node.runs());
  const seen = whole
    ? `a probe over ${link.name} is answered`
    : runs
      ? `a probe over ${link.name} is not answered`
      : `${node.name} does not run`;
  return {
    proved: whole || !runs || left.length > 0,
    detail: left.length > 0 ? `${seen}, other faults are on it: ${left.join(', ')}` : seen,
  };
};

interface ObservedArrival extends Arrival {
  /**
   * The connection is still the one from before the fault. A missing answer proves nothing on a
   * connection that was closed.
   */
  readonly stood: boolean;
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
    return { stood: connection !== undefined && probe.connection === connection, ...seen };
  };
};

/** In words, for the proof. */
export const arrivalInWords = ({ link }: ProbedLink, seen: ObservedArrival): string =>
  `a probe over ${link.name} was ${seen.answered ? 'answered' : 'not answered'}${seen.arrived === undefined ? '' : ` and its command ${seen.arrived ? 'arrived' : 'did not arrive'}`}${seen.stood ? '' : ', but its connection had been closed'}`;
