/** The part of the JSON report that is about a recorded client. */

import { z } from 'zod';

const count = (meaning: string) => z.number().int().nonnegative().describe(meaning);
const routes = (meaning: string) => z.array(z.string()).readonly().describe(meaning);

const routeLeftOut = z.object({
  route: z.string().describe('such as `POST /orders/{id}/pay`'),
  why: z.string().describe('the reason, in words'),
  isBroken: z.exactOptional(
    z.literal(true).describe('it could not be replayed, which keeps the test from passing'),
  ),
});

export const recordingSchema = z
  .object({
    requests: count('the requests that the client sent'),
    writing: count('those of them that changed data'),
    routes: routes('the routes whose requests could be replayed, and so are raced'),
    sticky: routes('those of them that are raced within one instance, and get no faults'),
    leftOut: z.array(routeLeftOut).readonly().describe('the requests that were not raced'),
    working: z.exactOptional(
      z.record(z.string(), count('how many requests to this raced route changed data')),
    ),
    hosts: z.exactOptional(
      z.record(z.string(), routes('the routes on whose data this one was raced with itself')),
    ),
    pairs: z
      .object({
        unrelated: count('neither request affects the other'),
        withoutData: count('there is no recorded data on which both requests work'),
        overLimit: count('they are beyond the limit of one test'),
        left: count('the test ended before it had looked at them'),
      })
      .describe('the pairs of two different requests that were not raced'),
  })
  .describe('present with `--client` or `--record`');
