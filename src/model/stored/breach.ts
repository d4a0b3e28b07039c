/** A violation of a rule, and the lines of the history that prove it. */

import { z } from 'zod';
import type { BreachName } from '../failures.ts';
import { codeLocation } from './code-location.ts';
import { difference } from './difference.ts';
import { count, nameOf, nanos, type Stored } from './stored.ts';

/** One line of a proof, such as `3.51 s  c1 → redis-1  DEL orders  1, and the key was c2's`. */
export interface ProofLine extends Stored<typeof proofLine> {}
export const proofLine = z.looseObject({
  at: nanos,
  line: count.describe('its line in history.jsonl'),
  actor: z.string().describe('a contender, a server, or test'),
  node: z.exactOptional(z.string().describe('the server to which a request was sent')),
  text: z.string().describe('the request, or the event'),
  outcome: z.exactOptional(z.string().describe('the reply, and what the request did')),
  decides: z.exactOptional(
    z
      .enum(['read', 'write'])
      .describe('marks the write that does the harm, and the read that led to it'),
  ),
  arrivedAt: z.exactOptional(
    nanos.describe('when the query took effect, in nanoseconds since the run began'),
  ),
  answeredAt: z.exactOptional(
    nanos.describe('when its reply was delivered, in nanoseconds since the run began'),
  ),
});

/**
 * The part that a query plays in a bug. The `write` does the harm, and the `read` is the one whose
 * outdated result led to that write.
 */
export type DecidingPart = NonNullable<ProofLine['decides']>;

export const findingId = z
  .string()
  .describe('such as race-7f3a; it stays the same from test to test');

export const alias = z.exactOptional(
  z.string().describe('a second id that also names it, and which other findings may share'),
);

export interface FindingLabel extends Stored<typeof findingLabel> {}
const findingLabel = z.looseObject({
  id: findingId,
  alias,
  title: z.string().describe('what happens to the data'),
  harm: z.exactOptional(z.enum(['lost', 'not-done']).describe('of a warning on confirmed work')),
  isGrave: z.exactOptional(
    z.literal(true).describe('an effect is lost or doubled; such findings come first'),
  ),
  isOnlyTimestamp: z.exactOptional(
    z.literal(true).describe('only a timestamp goes wrong; such bugs come last'),
  ),
});

/** A violated rule, as it is stored in a finding. */
export interface Breach extends Stored<typeof breach> {}
export const breach = z.looseObject({
  title: z.exactOptional(
    z.string().describe('the mistake, where the proof names it more closely than `name`'),
  ),
  name: nameOf<BreachName>('such as release:foreign-delete'),
  summary: z.exactOptional(z.string().describe('what happened, in a sentence')),
  advice: z.string().describe('what to change, or empty if no remedy is known to fit'),
  recursUntil: z.exactOptional(
    z
      .number()
      .describe(
        'the last line of the history that shows the same breach again; only the first has a proof',
      ),
  ),
  difference: z.exactOptional(difference),
  label: z.exactOptional(
    findingLabel.describe('how a finding about the data appears in a list of findings'),
  ),
  code: z.exactOptional(codeLocation),
  proof: z.array(proofLine).describe('in the order of time'),
  zero: z.exactOptional(
    nanos.describe('the start of the workload in nanoseconds, from which reports count the times'),
  ),
});

/** The queries and events that show a finding. */
export interface Proof extends Pick<Breach, 'proof' | 'zero'> {}
