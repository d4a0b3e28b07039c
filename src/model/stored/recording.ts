/** What a report stores about a recorded client. */

import { z } from 'zod';
import { count, names, type Stored } from './stored.ts';

export interface RouteLeftOut extends Stored<typeof routeLeftOut> {}
const routeLeftOut = z.object({
  route: z.string().describe('such as `POST /orders/{id}/pay`'),
  why: z.string().describe('the reason, in words'),
  isBroken: z.exactOptional(
    z.literal(true).describe('it could not be replayed, which keeps the test from passing'),
  ),
});

export interface PairCounts extends Stored<typeof pairCounts> {}
const pairCounts = z.object({
  unrelated: count.describe('neither request affects the other'),
  withoutData: count.describe('there is no recorded data on which both requests work'),
  overLimit: count.describe('they are beyond the limit of one test'),
  left: count.describe('the test ended before it had looked at them'),
});

export interface RecordingFacts extends Stored<typeof recordingFacts> {}
export const recordingFacts = z
  .object({
    requests: count.describe('the requests that the client sent'),
    writing: count.describe('those of them that changed data'),
    routes: names('the routes whose requests could be replayed, and so are raced'),
    sticky: names('those of them that are raced within one instance, and get no faults'),
    leftOut: z.array(routeLeftOut).readonly().describe('the requests that were not raced'),
    working: z.exactOptional(
      z.record(z.string(), count.describe('how many requests to this raced route changed data')),
    ),
    hosts: z.exactOptional(
      z.record(z.string(), names('the routes on whose data this one was raced with itself')),
    ),
    pairs: pairCounts.describe('the pairs of two different requests that were not raced'),
  })
  .describe('present with `--client` or `--record`');
