/** The schemas of the simple values in stored files, and the type of what a schema accepts. */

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

export const flag = z.literal(true).exactOptional();
export const texts = z.array(z.string());
export const count = z.int().nonnegative();
export const millis: z.ZodType<Millis> = z.number();
export const positiveMillis: z.ZodType<Millis> = z.number().positive();
export const elapsed: z.ZodType<Millis> = z.number().nonnegative();
export const nanos: z.ZodType<Nanos> = z.number().describe('nanoseconds since the run began');

export const names = (description: string) => texts.readonly().describe(description);

/**
 * The schema of a name from a fixed list. It accepts any string, because later versions may add
 * names.
 */
export const nameOf = <T extends string>(description: string): z.ZodType<T> =>
  z.string().describe(description) as unknown as z.ZodType<T>;

/** A field that readers take on trust. It may even be missing, so that old histories still open. */
export const unchecked = <T>(): z.ZodType<T> => z.any().optional();

/** A field that version 1 of the history may lack. The migration fills it in after the check. */
export const addedLater = <T>(schema: z.ZodType<T>): z.ZodType<T> =>
  unchecked<T>().refine((value) => value === undefined || z.validate(schema, value));

/** A field whose type is declared elsewhere, and is narrower than what `schema` accepts. */
export const checkedBy = <T>(schema: z.ZodType): z.ZodType<T> =>
  z.custom<T>((value) => z.validate(schema, value));
