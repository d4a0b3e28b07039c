/**
 * Validates an expectation that is read from a file. The schema comes in two forms. The strict one
 * rejects unknown fields, for files that a person writes. The lenient one ignores them, for files
 * that a later version may have written.
 */

import { z } from 'zod';
import { VIOLATION_CLASSES } from './expectation.ts';
import { CHECK_NAMES } from './failures.ts';

type ObjectOf = <Shape extends z.ZodRawShape>(shape: Shape) => z.ZodObject<Shape>;

/** Pass `z.strictObject` for the strict form, or `z.object` for the lenient one. */
export const expectationSchema = (object: ObjectOf) => {
  const violation = object({
    check: z.enum(CHECK_NAMES),
    class: z.enum(VIOLATION_CLASSES).optional(),
  });
  return z.discriminatedUnion('kind', [
    object({
      kind: z.literal('violations'),
      required: z.array(violation),
      allowed: z.array(violation),
      anyOf: z.boolean().optional(),
      orUnavailable: z.boolean().optional(),
      avoidable: z.boolean().optional(),
      accepted: object({
        violations: z.array(violation),
        unavailable: z.boolean().optional(),
      }).optional(),
      why: z.string().optional(),
    }),
    object({ kind: z.literal('unavailable'), why: z.string().optional() }),
    object({ kind: z.literal('any'), why: z.string().optional() }),
  ]);
};

export const referenceSchema = z.object({
  lock: z.string(),
  expectation: expectationSchema(z.object),
});
