/**
 * The data of a PostgreSQL database that is not in its tables. A *part* is a materialized view, or
 * all large objects together. Each kind is described by the SQL that reads and writes its rows, so
 * that the store can treat them alike. A part is compared by a checksum, and written whole.
 */

import type { Client } from 'pg';
import type { Catalog } from './catalog.ts';
import type { Relation } from './relations.ts';
import type { Session } from './session.ts';

export interface Part {
  /** The name with its schema, as SQL. */
  readonly id: string;
  /** The name that the application's statements use, in lower case. */
  readonly name: string;
  /** A view's rows are computed again by `write`, so they may differ from the saved ones. */
  readonly isView: boolean;
  /** A SELECT that gives each row as one text. */
  readonly read: string;
  /** Replaces the current rows with the rows that the query `read` returned earlier. */
  write(client: Client, rows: readonly string[]): Promise<unknown>;
}

/** Stands for the rows of a view that was never filled. A real row is in parentheses. */
const NO_DATA = 'no data';

/** A materialized view cannot be written, but only computed again from its tables. */
const viewPart = ({ id, name, isPopulated }: Relation): Part => ({
  id,
  name,
  isView: true,
  read: isPopulated ? `select (t.*)::text from ${id} t` : `select '${NO_DATA}'::text`,
  write: (client, rows) =>
    client.query(
      `refresh materialized view ${id} with ${rows[0] === NO_DATA ? 'no data' : 'data'}`,
    ),
});

export const LARGE_OBJECTS: Part = {
  id: 'pg_largeobject',
  name: 'pg_largeobject',
  isView: false,
  read: "select oid || ' ' || encode(lo_get(oid), 'hex') from pg_largeobject_metadata",
  async write(client, rows) {
    await client.query('select lo_unlink(oid) from pg_largeobject_metadata');
    await client.query(
      "select lo_from_bytea(split_part(saved, ' ', 1)::oid, decode(split_part(saved, ' ', 2), 'hex')) from unnest($1::text[]) saved",
      [rows],
    );
  },
};

/**
 * The views come last, as they are computed from the other data. A view is usually newer than the
 * views that it reads, so they are refreshed in the order of their creation.
 */
export const partsOf = ({
  relations,
  hasLargeObjects,
}: Pick<Catalog, 'relations' | 'hasLargeObjects'>): Part[] => [
  ...(hasLargeObjects ? [LARGE_OBJECTS] : []),
  ...relations.filter(({ isView }) => isView).map(viewPart),
];

export const rowsOfPart = async (session: Session, { read }: Part): Promise<string[]> => {
  const rows = await session.query<{ line: string }>(`select line from (${read}) lines (line)`);
  return rows.map(({ line }) => line);
};

interface Checksums {
  /** By the id of the part. A checksum ignores the order of the rows. */
  readonly byPart: ReadonlyMap<string, string>;
  readonly rowCount: number;
}

export const checksumsOf = async (session: Session, parts: readonly Part[]): Promise<Checksums> => {
  const sums = await Promise.all(
    parts.map(async ({ id, read }) => {
      const [row] = await session.query<{ count: string; sum: string | null }>(
        `select count(*), sum(hashtextextended(line, 0)) from (${read}) lines (line)`,
      );
      return { id, ...row };
    }),
  );
  return {
    byPart: new Map(sums.map(({ id, count, sum }) => [id, `${count},${sum}`])),
    rowCount: sums.reduce((total, { count }) => total + Number(count), 0),
  };
};
