/**
 * The shape of an expectation in outside input: strict where a person writes it, lenient where a
 * later version may have written more.
 */
import { z } from 'zod';
import { VIOLATION_CLASSES } from './expectation.ts';
import { CHECK_NAMES } from './failures.ts';

type ObjectOf = <Shape extends z.ZodRawShape>(shape: Shape) => z.ZodObject<Shape>;

/** `object`: z.strictObject or z.object. */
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

/** The expectation for our own lock of the same kind. */
export const referenceSchema = z.object({
  lock: z.string(),
  expectation: expectationSchema(z.object),
});
