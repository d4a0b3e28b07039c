/** Validates a length of time in a scenario: a number of milliseconds, or a text such as `2s`. */

import { z } from 'zod';
import { millisIn, timeJsonSchema } from './length-of-time.ts';

const EXPECTED = 'a length of time, such as 500ms or 2s';

/** A text may begin with a sign, because a clock can be stepped either way. */
const toMillis = (value: unknown, context: z.RefinementCtx): unknown => {
  if (typeof value !== 'string') return value;
  const length = millisIn(value.replace(/^[+-]/, ''));
  if (length === undefined) {
    context.addIssue({ code: 'invalid_type', expected: EXPECTED, input: value });
    return z.NEVER;
  }
  return Math.round(length) * (value.startsWith('-') ? -1 : 1);
};

/**
 * `millis` has the limits, which then hold for a text too. Give the result a default with
 * `prefault`, since zod leaves the `default` of a converted value out of the JSON Schema.
 */
export const timeSchema = (millis: z.ZodNumber): z.ZodType<number> =>
  z.preprocess(toMillis, millis).meta({
    type: [millis.format === 'safeint' ? 'integer' : 'number', 'string'],
    pattern: timeJsonSchema({ isSigned: true }).pattern,
  });
