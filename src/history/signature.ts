/**
 * The format of a signature. Signatures are texts because histories store them in that form.
 *
 *     write  data  UPDATE stock 3f2a1b:  done
 *     use    node  shape                 outcome
 */

import type { QueryUse } from '../model/stored/query-traits.ts';
import { plainName } from './queries/sql-names.ts';

/** A `pending` query has no reply yet. An `empty` one has found or changed nothing. */
export type QueryOutcome = 'pending' | 'failed' | 'empty' | 'done';

interface NodeAndShape {
  readonly node: string;
  readonly shape: string;
}

export const formatSignature = (
  use: QueryUse,
  { node, shape }: NodeAndShape,
  outcome: QueryOutcome,
): string => `${use} ${node} ${shape}: ${outcome}`;

export const hasUse = (signature: string, ...uses: readonly QueryUse[]): boolean =>
  uses.some((use) => signature.startsWith(`${use} `));

export const hasNodeAndShape = (signature: string, { node, shape }: NodeAndShape): boolean =>
  signature.includes(` ${node} ${shape}: `);

export const withOutcome = (signature: string, outcome: QueryOutcome): string =>
  signature.replace(/\w+$/, outcome);

/** The shape of an SQL statement consists of its verb, its table, and a digest of its text. */
const SQL_SHAPE_AND_OUTCOME = / [A-Z]+ (?<table>.+) [\da-f]{6}: \w+$/;

/** Undefined if the query is not SQL, or names no table. */
export const tableIn = (signature: string): string | undefined => {
  const { table } = SQL_SHAPE_AND_OUTCOME.exec(signature)?.groups ?? {};
  return table === undefined ? undefined : plainName(table);
};
