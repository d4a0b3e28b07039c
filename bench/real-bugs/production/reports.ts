/** Reads `reports.yaml`: public bug reports, each with a worker that has the bug, and its control. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { FAILOVER_IDS } from '../../../src/model/failovers.ts';
import { recipeSchema } from '../../harness/build-worker.ts';

/** The library's version, and the worker's arguments. */
const sideSchema = z.tuple([z.string()], z.string());

const reportSchema = z.strictObject({
  name: z.string(),
  /** Undefined if the report guided the work on the product, and so counts in no list. */
  list: z.int().positive().optional(),
  report: z.url(),
  /** The reported symptom in a sentence, for the page. Only the lists on it need one. */
  summary: z.string().optional(),
  symptom: z.union([
    /** A failure whose name begins with one of `names`. Without `scenario`, any run may show it. */
    z.strictObject({ names: z.array(z.string()), scenario: z.string().optional() }),
    /** An instance does not work again after this kind of failover. */
    z.strictObject({ failover: z.enum(FAILOVER_IDS) }),
  ]),
  options: z.array(z.string()),
  buggy: sideSchema,
  control: sideSchema,
  worker: recipeSchema,
});

export type Report = z.output<typeof reportSchema>;

export const SIDES = ['buggy', 'control'] as const;
export type Side = (typeof SIDES)[number];

export const subjectOf = ({ name }: Report, side: Side): string => `${name}.${side}`;

export const readReports = (): Report[] =>
  z
    .array(reportSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'reports.yaml'), 'utf8')));
