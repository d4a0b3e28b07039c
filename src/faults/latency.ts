/**
 * The `latency` fault delays the traffic between contenders and servers, by a fixed time or with
 * jitter. As proof, the round trips of a probe connection must be slower than before.
 *
 * The jitter does not follow the run's seed. Toxiproxy picks it for each chunk of data, and takes
 * no seed. We cannot pick it ourselves either, because each change of the latency would release the
 * data that is delayed at that moment.
 */

import { z } from 'zod';
import type { Millis } from '../model/time.ts';
import { timeSchema } from '../model/time-schema.ts';
import { defineFault, type FaultContext } from './fault.ts';
import {
  aimAtLinks,
  direction,
  type LinkFaultActions,
  linkNeeds,
  linkParameters,
} from './link-fault.ts';
import { type ProbedLink, timeAnswer } from './probed-link.ts';
import { proveSlower } from './slower.ts';
import { delay, eachWay, wholeMillis, withToxics } from './toxics.ts';

/** How much longer than expected a probe may take before it counts as unanswered. */
const SLACK: Millis = 2_000;

const parameters = z.strictObject({
  kind: z.literal('latency'),
  ...linkParameters,
  direction: direction.default('downstream'),
  latency: delay.describe('The delay in each direction that is delayed.'),
  jitter: timeSchema(wholeMillis).prefault(0).describe('The delay varies by up to this much.'),
});

type LatencyParameters = z.infer<typeof parameters>;

/**
 * What the proof should expect. `late` is the delay, for each direction, from which an answer
 * counts as slowed. `percent` is the share of answers that will be that slow, since jitter lets
 * some through early. It stays below 100, or one quick answer would rule the fault out.
 */
const lateness = (
  { latency, jitter }: LatencyParameters,
  delayedDirections: 1 | 2,
): { readonly late: Millis; readonly percent: number } => {
  // With little jitter, every answer is clearly late: 100 ± 20 ms gives at least 80 ms. One more
  // millisecond allows for the rounding of Toxiproxy's timers.
  if (jitter <= latency / 2) return { late: latency - jitter - 1, percent: 99 };
  // Otherwise half of the latency counts as late, and some answers are quicker. The delay is evenly
  // distributed: 100 ± 100 ms is below 50 ms for a quarter of them.
  const earlyOneWay = (jitter - latency / 2) / (2 * jitter);
  // The sum of two such delays has a triangular distribution, and is early less often.
  const earlyShare = delayedDirections === 1 ? earlyOneWay : 2 * earlyOneWay ** 2;
  return {
    late: latency / 2,
    percent: Math.min(99, 100 * (1 - earlyShare)),
  };
};

const slowDown = (
  probed: ProbedLink,
  spec: LatencyParameters,
  { clock }: FaultContext,
): LinkFaultActions => {
  const { direction: way, latency, jitter } = spec;
  const delayedDirections = way === 'both' ? 2 : 1;
  const { link, usual, floor } = probed;
  const limit = Math.max(...usual) + delayedDirections * (latency + jitter) + SLACK;
  const { late, percent } = lateness(spec, delayedDirections);
  const slowing = { usual, slow: floor + delayedDirections * late, percent };
  const toxics = eachWay(way, (stream) => ({
    name: `latency-${stream}`,
    type: 'latency',
    direction: stream,
    attributes: { latency, jitter },
  }));
  return withToxics([link], toxics, () =>
    proveSlower(clock, `a probe over ${link.name}`, slowing, () =>
      timeAnswer(probed, clock, limit),
    ),
  );
};

export const latency = defineFault({
  kind: 'latency',
  sentence:
    "Delay contenders' links to nodes by a fixed time, or with jitter by one that Toxiproxy draws for each chunk of data.",
  parameters,
  needs: linkNeeds,
  aim: (spec, context) =>
    aimAtLinks(
      context,
      spec,
      `add ${spec.latency} ms${spec.jitter > 0 ? ` ± ${spec.jitter} ms` : ''} of delay to`,
      (probed) => slowDown(probed, spec, context),
    ),
});
