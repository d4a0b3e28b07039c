/** Reads `libraries.yaml` as rows: one library on one kind of servers, with one setting. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { type Recipe, recipeSchema } from '../harness/build-worker.ts';

/** What the library's source and documentation say of a find. */
const examinationSchema = z.strictObject({
  /** `limit`: the library's documentation allows it. */
  is: z.enum(['bug', 'limit']),
  /** The anchor of its section in `docs/results/other-software.md`. */
  section: z.string(),
});

const rowSchema = z.strictObject({
  on: z.string(),
  /** The worker's argument. */
  variant: z.string().optional(),
  /** Replaces the worker's program, whose sources it may use. */
  program: z.string().optional(),
  setting: z.string().optional(),
  /** By cause. The page names only these finds. */
  examined: z.record(z.string(), examinationSchema).default({}),
});

const librarySchema = z.strictObject({
  name: z.string(),
  title: z.string(),
  language: z.string(),
  version: z.string(),
  worker: recipeSchema,
  usage: z.string(),
  rows: z.array(rowSchema),
});

export type Library = Omit<z.output<typeof librarySchema>, 'rows' | 'worker'>;

export interface Row extends Omit<z.output<typeof rowSchema>, 'program'> {
  readonly name: string;
  /**
   * `readme`: the library's first example. `recommended`: with a further precaution. `threads`: two
   * askers in a process.
   */
  readonly group: 'readme' | 'recommended' | 'threads';
  readonly library: Library;
  readonly worker: Recipe;
}

export const subjectOf = ({ name, library }: Row): string => `${name}@${library.version}`;

const groupOf = (variant: string | undefined) => {
  if (variant === undefined) return 'readme';
  return variant === 'threads' ? 'threads' : 'recommended';
};

export const readRows = (): Row[] =>
  z
    .array(librarySchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'libraries.yaml'), 'utf8')))
    .flatMap(({ rows, worker, ...library }) =>
      rows.map(({ program, ...row }) => ({
        ...row,
        name: [library.name, row.on, row.variant].filter(Boolean).join('-'),
        group: groupOf(row.variant),
        library,
        worker:
          program === undefined ? worker : { ...worker, sources: [program, ...worker.sources] },
      })),
    );
