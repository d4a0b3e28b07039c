/** Reads `remedies.yaml` as the programs that are tested with and without each remedy. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { type Row, readRows, subjectOf } from './libraries.ts';

export interface RemedyRow extends Row {
  /** Undefined for the program as it is. */
  readonly remedy?: string;
}

const editsSchema = z.record(z.string(), z.string());

export const subjectOfRemedy = (row: RemedyRow): string =>
  [subjectOf(row), row.remedy ?? 'as-it-is'].join('+');

export const readRemedyRows = (): RemedyRow[] => {
  const text = readFileSync(join(import.meta.dirname, 'remedies.yaml'), 'utf8');
  const byRow = z.record(z.string(), z.record(z.string(), editsSchema)).parse(parse(text));
  const rows = readRows();
  return Object.entries(byRow).flatMap(([name, remedies]) => {
    const row = rows.find((candidate) => candidate.name === name);
    if (!row) throw new Error(`remedies.yaml: libraries.yaml has no row ${name}`);
    const mended = Object.entries(remedies).map(([remedy, edits]) => ({
      ...row,
      remedy,
      worker: { ...row.worker, edits },
    }));
    return [row, ...mended];
  });
};
