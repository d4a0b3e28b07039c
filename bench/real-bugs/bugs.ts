/** Reads the bugs: `<group>/<name>/bug.yaml`. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { BREACHES, PRECAUTIONS, VIOLATIONS } from '../../src/model/failures.ts';
import { recipeSchema } from '../harness/build-worker.ts';

/** `known` bugs guided the work on the product. The other sets were chosen apart from it. */
export const GROUPS = ['known', 'unseen', 'unseen-2'] as const;

const schema = z.strictObject({
  library: z.string(),
  report: z.url().optional(),
  bug: z.string(),
  /**
   * The names under which the bug counts as found. They follow from the library's source, never
   * from a run. On a server whose requests cannot be read, they include the behaviour that the
   * cause produces.
   */
  causes: z.array(z.enum([BREACHES, VIOLATIONS, PRECAUTIONS].flatMap(Object.keys))).min(1),
  /** A value of `--on`, or a server of `harness/servers.ts`. */
  on: z.string(),
  /** What the lock promises or needs, such as `--permits 2`. */
  options: z.array(z.string()).default([]),
  buggy: z.string(),
  fixed: z.string().optional(),
  /** The worker's arguments. */
  variants: z.array(z.string()).default([]),
  /**
   * The control's arguments, if they differ. Without a fix, they select a workaround in the buggy
   * version.
   */
  controlVariants: z.array(z.string()).optional(),
  worker: recipeSchema,
  /** Only if the fixed version needs other sources or packages. */
  fixedWorker: recipeSchema.optional(),
});

export interface Bug extends z.output<typeof schema> {
  readonly name: string;
  readonly group: (typeof GROUPS)[number];
}

export const readBugs = (): Bug[] =>
  GROUPS.flatMap((group) =>
    readdirSync(join(import.meta.dirname, group)).map((name) => {
      const { data, error } = schema.safeParse(
        parse(readFileSync(join(import.meta.dirname, group, name, 'bug.yaml'), 'utf8')),
      );
      if (error) throw new Error(`${group}/${name}/bug.yaml: ${z.prettifyError(error)}`);
      return { ...data, name, group };
    }),
  );

/** A missing precaution is listed, and does not count. */
export const counts = ({ causes }: Pick<Bug, 'causes'>): boolean =>
  causes.some((cause) => !(cause in PRECAUTIONS));
