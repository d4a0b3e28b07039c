/**
 * The rows of a PostgreSQL table at one moment, in memory. They are grouped into *chunks* by the
 * pages on which the server stores them. A state never changes, and a later state shares every
 * chunk that has stayed the same. So keeping a state is free, and comparing two of them takes only
 * as long as there are changed chunks.
 */

import { memoized } from '../../../model/memoized.ts';
import type { TableChanges, TableColumns } from '../../../model/table-changes.ts';
import { nameInDatabase } from '../../other-databases.ts';
import {
  differenceOf,
  netChanges,
  type RowDifference,
  referencesField,
} from '../../row-changes.ts';
import type { Relation, TableName } from './relations.ts';
import { parseRow } from './row-text.ts';

/** An UPDATE never changes a version, but makes a new one. */
export interface RowVersion {
  /** Its page and its slot there, such as `(0,7)`. A later version may get the same place. */
  readonly ctid: string;
  /** The transaction that wrote it. */
  readonly xmin: string;
  readonly text: string;
  readonly hash: number;
}

/** By `ctid`. */
export type Chunk = ReadonlyMap<string, RowVersion>;

export interface TableState {
  readonly relation: Relation;
  /** Changes if the rows have moved or have other texts, as after VACUUM FULL or ALTER TABLE. */
  readonly layout: string;
  readonly chunks: ReadonlyMap<number, Chunk>;
}

/** By the id of the table. */
export type DatabaseState = ReadonlyMap<string, TableState>;

export const pageOf = (ctid: string): number => Number.parseInt(ctid.slice(1), 10);
const slotOf = (ctid: string): number => Number.parseInt(ctid.slice(ctid.indexOf(',') + 1), 10);

export const rowCountOf = ({ chunks }: Pick<TableState, 'chunks'>): number => {
  let count = 0;
  for (const { size } of chunks.values()) count += size;
  return count;
};

export const totalRowCountOf = memoized((tables: DatabaseState): number =>
  [...tables.values()].reduce((sum, table) => sum + rowCountOf(table), 0),
);

/** All rows, in the order in which a scan of the table finds them. */
export const rowsOf = ({ chunks }: TableState): RowVersion[] =>
  [...chunks.values()]
    .flatMap((chunk) => [...chunk.values()])
    .sort((a, b) => pageOf(a.ctid) - pageOf(b.ctid) || slotOf(a.ctid) - slotOf(b.ctid));

/** A checksum of the values, which ignores the order of the rows. */
export const checksumOf = (table: TableState): string => {
  let sum = 0n;
  for (const chunk of table.chunks.values()) {
    for (const { hash } of chunk.values()) sum += BigInt(hash);
  }
  return `${rowCountOf(table)},${sum}`;
};

/** The rows of `table` for which `other` has no equal row in the same place. */
const displacedRows = (
  table: TableState | undefined,
  other: TableState | undefined,
): RowVersion[] =>
  [...(table?.chunks ?? [])].flatMap(([index, chunk]) => {
    const otherChunk = other?.chunks.get(index);
    if (chunk === otherChunk) return [];
    return [...chunk.values()].filter(({ ctid, text }) => otherChunk?.get(ctid)?.text !== text);
  });

/** A table without a state counts as empty. */
export const changedRows = (
  before: TableState | undefined,
  after: TableState | undefined,
): RowDifference<RowVersion> =>
  before?.chunks === after?.chunks
    ? { added: [], removed: [] }
    : differenceOf(displacedRows(before, after), displacedRows(after, before), ({ text }) => text);

/** A count looks at the same new rows again and again. */
const parserOf = memoized(({ columns }: Relation) =>
  memoized(({ text }: RowVersion) => parseRow(text, columns)),
);

const namedValues = (rows: readonly RowVersion[], table: TableState | undefined) =>
  table ? rows.map(parserOf(table.relation)) : [];

/** `otherDatabase` is the name of the table's database, or undefined for the main one. */
const tableNameOf = (
  { name, schema }: TableName,
  all: readonly Relation[],
  otherDatabase: string | undefined,
): string => {
  const isAmbiguous = all.some((other) => other.name === name && other.schema !== schema);
  const table = isAmbiguous ? `${schema}.${name}` : name;
  return otherDatabase === undefined ? table : nameInDatabase(otherDatabase, table);
};

export const columnsIn = (state: DatabaseState, otherDatabase?: string): TableColumns[] =>
  [...state.values()]
    .map(({ relation }) => relation)
    .map((relation, _, all) => ({
      table: tableNameOf(relation, all, otherDatabase),
      columns: relation.columns.map(({ name }) => name),
    }));

export const changesBetween = (
  before: DatabaseState,
  after: DatabaseState,
  otherDatabase?: string,
): TableChanges[] => {
  const relations = [...new Map([...before, ...after]).values()].map(({ relation }) => relation);
  const nameOf = (table: TableName): string => tableNameOf(table, relations, otherDatabase);
  return netChanges(
    relations.flatMap((relation) => {
      const { id, key, references } = relation;
      const { added, removed } = changedRows(before.get(id), after.get(id));
      if (added.length === 0 && removed.length === 0) return [];
      return {
        table: nameOf(relation),
        key,
        ...referencesField(references.map((target) => [target.column, nameOf(target)])),
        added: namedValues(added, after.get(id)),
        removed: namedValues(removed, before.get(id)),
      };
    }),
  );
};
