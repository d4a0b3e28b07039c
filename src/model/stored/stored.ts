/** The schemas of the simple values that stored files have, and the type of what a schema accepts. */

import { z } from 'zod';
import type { Millis, Nanos } from '../time.ts';

/** A schema may allow unknown fields, but its type must not, or a misspelt name would compile. */
type KnownKey<T, Key extends keyof T> = unknown extends T[Key] ? never : Key;

type DeepReadonly<T> = T extends string | number | boolean | null | undefined
  ? T
  : T extends readonly unknown[]
    ? { readonly [Index in keyof T]: DeepReadonly<T[Index]> }
    : { readonly [Key in keyof T as KnownKey<T, Key>]: DeepReadonly<T[Key]> };

/**
 * The type that a schema describes. Declare it as `interface X extends Stored<typeof x> {}`, since
 * the compiler's messages show the name of an interface, and spell out an alias.
 */
export type Stored<Schema extends z.ZodType> = DeepReadonly<z.output<Schema>>;

export const count = z.int().nonnegative();
export const millis: z.ZodType<Millis> = z.number();
export const positiveMillis: z.ZodType<Millis> = z.number().positive();
export const elapsed: z.ZodType<Millis> = z.number().nonnegative();
export const nanos: z.ZodType<Nanos> = z.number().describe('nanoseconds since the run began');

export const names = (description: string) => z.array(z.string()).readonly().describe(description);

/**
 * The schema of a name from a fixed list. It accepts any string, because later versions may add
 * names.
 */
export const nameOf = <T extends string>(description: string): z.ZodType<T> =>
  z.string().describe(description) as unknown as z.ZodType<T>;
