/** How much of the confirmed work is stored after a failover. It has none of the user's values. */

import { z } from 'zod';
import { millis, type Stored } from './stored.ts';

const sentAndConfirmed = {
  sent: z.number().describe('the requests or jobs that the test has sent'),
  confirmed: z.number().describe('how many of them were accepted'),
};

/** Something that each piece of work moves by the same step, such as the rows of a table. */
export interface Measure extends Stored<typeof measure> {}
const measure = z.object({
  name: z.string().describe('such as "rows of orders"'),
  stored: z.number().describe('how many pieces of work it shows'),
  missing: z.exactOptional(
    z
      .number()
      .describe(
        'how many confirmed requests lack it; absent, like repeated, if only the total is known',
      ),
  ),
  repeated: z.exactOptional(z.number().describe('how often it was repeated')),
  of: z.exactOptional(
    z
      .object({ request: z.string(), ...sentAndConfirmed })
      .describe('present if only one of several requests moves it'),
  ),
  isOnlySum: z.exactOptional(z.literal(true).describe("a sum beside the request's own rows")),
});

/** The rows that a request has in a table, or those in which a column has its usual value. */
export interface AccountPart extends Stored<typeof accountPart> {}
const accountPart = z.object({
  table: z.string(),
  column: z.exactOptional(z.string().describe('only rows with its usual value are counted')),
  stored: z.number(),
  usual: z.number().describe('what each request before the fault has'),
});

export interface RequestAccount extends Stored<typeof requestAccount> {}
const requestAccount = z
  .object({
    request: z.string(),
    instance: z.exactOptional(
      z.string().describe('absent, like number, if the rows may be those of another request'),
    ),
    number: z.exactOptional(z.number().describe('its place among the requests to that instance')),
    parts: z.array(accountPart),
  })
  .describe('the rows of one confirmed request for which the first measure is off');

export interface CountedWork extends Stored<typeof countedWork> {}
const countedWork = z.object({
  kind: z.literal('counted'),
  ...sentAndConfirmed,
  measures: z
    .array(measure)
    .describe('at least one; the furthest from the confirmed work comes first'),
  example: z.exactOptional(requestAccount),
  overlapping: z.exactOptional(z.number().describe('the requests that the fault has made overlap')),
  retried: z.exactOptional(z.number().describe('the confirmed retries of failed requests')),
  waitedMillis: z.exactOptional(
    millis.describe('the wait for missing work, which may still be done later'),
  ),
  tables: z.exactOptional(z.array(z.string()).describe('the tables that were counted')),
  isNamed: z.exactOptional(z.literal(true).describe('--count has named them')),
  isPartlyStored: z.exactOptional(
    z.literal(true).describe('something of the missing work is stored, so it may yet be done'),
  ),
});

/** Only with `nothing-to-count` does the question stay closed. */
export const UNCOUNTED_REASONS = ['nothing-to-count', 'failed', 'out-of-time'] as const;
export type UncountedReason = (typeof UNCOUNTED_REASONS)[number];

export type WorkCount = Stored<typeof workCount>;
export const workCount = z
  .union([
    countedWork,
    z.object({ kind: z.literal('uncounted'), why: z.string(), reason: z.enum(UNCOUNTED_REASONS) }),
  ])
  .describe('how much of the confirmed work is stored after the failover');
