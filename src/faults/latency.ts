/**
 * Delays what passes a link, by a fixed time or with jitter. Toxiproxy draws the jitter for each
 * chunk of data, and takes no seed. We cannot draw it ourselves either: each change of the latency
 * would release what is delayed at that moment.
 */
import { z } from 'zod';
import type { Millis } from '../model/time.ts';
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

const SLACK: Millis = 2_000;

const parameters = z.strictObject({
  kind: z.literal('latency'),
  ...linkParameters,
  direction: direction.default('downstream'),
  latency: delay.describe('Milliseconds, each way that is delayed.'),
  jitter: wholeMillis.default(0).describe('Up to so many milliseconds more or less.'),
});

type LatencyParameters = z.infer<typeof parameters>;

/**
 * `late`: an answer that takes as long counts as delayed, for each direction. `percent`: how many
 * answers are, since jitter makes some early.
 */
const lateness = (
  { latency, jitter }: LatencyParameters,
  ways: 1 | 2,
): { readonly late: Millis; readonly percent: number } => {
  // Every answer is late. Toxiproxy's timers have whole milliseconds.
  if (jitter <= latency / 2) return { late: latency - jitter - 1, percent: 99 };
  // The delay of one direction is evenly distributed. The sum of two is seldom near its minimum.
  const early = (jitter - latency / 2) / (2 * jitter);
  return {
    late: latency / 2,
    percent: Math.min(99, 100 * (1 - (ways === 1 ? early : 2 * early ** 2))),
  };
};

const slowDown = (
  probed: ProbedLink,
  spec: LatencyParameters,
  { clock }: FaultContext,
): LinkFaultActions => {
  const { direction: way, latency, jitter } = spec;
  const ways = way === 'both' ? 2 : 1;
  const { link, usual, floor } = probed;
  const limit = Math.max(...usual) + ways * (latency + jitter) + SLACK;
  const { late, percent } = lateness(spec, ways);
  const slowing = { usual, slow: floor + ways * late, percent };
  const toxics = eachWay(way, (stream) => ({
    name: `latency-${stream}`,
    type: 'latency',
    direction: stream,
    attributes: { latency, jitter },
  }));
  // Over a connection from before the fault, compared with the answers just before it.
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
