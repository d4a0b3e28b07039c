/** Which failovers the command `test` has planned, and what became of those without a result. */

import { z } from 'zod';
import type { FailoverName } from '../failovers.ts';
import { UNTRIED_REASONS } from '../recovery.ts';
import { nameOf, names, type Stored } from './stored.ts';

const failoverName = nameOf<FailoverName>('a failover, and perhaps its server: closed-db');

export interface UnconfirmedFailover extends Stored<typeof unconfirmedFailover> {}
const unconfirmedFailover = z.object({
  failover: failoverName,
  why: z.string(),
  isOutOfTime: z.exactOptional(z.literal(true)),
});

export interface TroubleInChain extends Stored<typeof troubleInChain> {}
const troubleInChain = z.object({
  failover: failoverName,
  text: z.string(),
  isOnlySlow: z.exactOptional(
    z
      .literal(true)
      .describe('an instance had not recovered in the short wait of a chain, which proves no harm'),
  ),
  folder: z.exactOptional(z.string()),
});

export interface StreamedRoutes extends Stored<typeof streamedRoutes> {}
const streamedRoutes = z.object({
  routes: names('the routes of a recorded client that were repeated during the failovers'),
  leftOut: z
    .array(z.object({ route: z.string(), why: z.string() }))
    .describe('the other routes that have changed data'),
});

/** A failover that was not planned, or was left out later. */
export interface UntriedFailover extends Stored<typeof untriedFailover> {}
const untriedFailover = z.object({
  failover: failoverName,
  why: z.string(),
  reason: z.enum(UNTRIED_REASONS).describe('failed and out-of-time leave a question open'),
});

/** What `test` knows about the recovery beside its runs. */
export interface RecoveryFacts extends Stored<typeof recoveryFacts> {}
export const recoveryFacts = z.object({
  planned: z.array(failoverName).describe('the failovers to run; one without a run is unfinished'),
  ofAllParts: z.exactOptional(
    z.array(failoverName).describe('the failovers of all parts of --shard'),
  ),
  vanishing: z.exactOptional(
    z.array(failoverName).describe('the failovers that can let the host of a server vanish'),
  ),
  unconfirmed: z.exactOptional(
    z
      .array(unconfirmedFailover)
      .describe('why an invariant that was false after a failover proves no bug'),
  ),
  troubleInChains: z.exactOptional(
    z
      .array(troubleInChain)
      .describe('what went wrong after other failovers on the same processes, but not alone'),
  ),
  recorded: z.exactOptional(streamedRoutes),
  untried: z.array(untriedFailover),
});
