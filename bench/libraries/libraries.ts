/** Reads `libraries.yaml` as rows: one library on one kind of servers, with one setting. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { LIBRARIES, programOf } from '../../src/cli/init/locks/libraries.ts';
import { type Recipe, recipeSchema } from '../harness/build-worker.ts';

/** What the library's source and documentation say of a find. */
const examinationSchema = z.strictObject({
  /** `limit`: the library's documentation allows it. */
  is: z.enum(['bug', 'limit']),
  /** The anchor of its section in `bench/libraries/README.md`. */
  section: z.string(),
});

const rowSchema = z.strictObject({
  on: z.string(),
  /** The worker's argument. */
  variant: z.string().optional(),
  /** A program of `bench/workers/` for a use that `init` has none for. It may use the usual sources. */
  program: z.string().optional(),
  setting: z.string().optional(),
  /** By cause. The page names only these finds. */
  examined: z.record(z.string(), examinationSchema).default({}),
});

const librarySchema = recipeSchema.omit({ sources: true }).extend({
  name: z.string(),
  version: z.string(),
  usage: z.string(),
  rows: z.array(rowSchema),
});

export type Library = Readonly<Record<'name' | 'title' | 'language' | 'version' | 'usage', string>>;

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

const rowsOf = ({ name, version, usage, rows, ...packages }: z.output<typeof librarySchema>) => {
  const known = LIBRARIES.find((library) => library.name === name);
  if (!known) throw new Error(`libraries.yaml: \`init\` knows no library ${name}`);
  const { title, language, variants } = known;
  return rows.map(({ program, ...row }): Row => {
    const { files } = programOf(
      known,
      variants?.find((variant) => variant.name === row.variant),
    );
    return {
      ...row,
      name: [name, row.on, row.variant].filter(Boolean).join('-'),
      group: groupOf(row.variant),
      library: { name, title, language, version, usage },
      worker: { ...packages, sources: program === undefined ? [...files] : [program, ...files] },
    };
  });
};

export const readRows = (): Row[] =>
  z
    .array(librarySchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'libraries.yaml'), 'utf8')))
    .flatMap(rowsOf);
