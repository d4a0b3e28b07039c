/**
 * Lists the parts of a PostgreSQL database that the test saves and restores, and computes their
 * checksums. A *part* is a table, a materialized view, or all large objects together. Each kind is
 * described by the SQL that reads and writes its rows, so that the store can treat them alike.
 */

import type { Client, QueryResult } from 'pg';
import { STATEMENT_LIMIT, UnrestorableData } from '../../store.ts';
import { type Relation, relationsOf } from './relations.ts';

/**
 * With `row_security` off, a query fails if a policy would hide rows from it. Otherwise such a
 * table would look empty, and most invariants would hold.
 */
export const TRANSACTION_SETTINGS = `set local statement_timeout = ${STATEMENT_LIMIT}; set local row_security = off`;

export const OTHER_DATABASES =
  "select from pg_database where not datistemplate and datname not in ('postgres', current_database())";

export interface Part {
  /** The name with its schema, as SQL. */
  readonly id: string;
  /** The name that the application's statements use, in lower case. A partition has its root's. */
  readonly name: string;
  /** Whether the server can lock it against writers. */
  readonly isLockable: boolean;
  /** Whether its rows are computed, so that writing them may give others than the saved ones. */
  readonly isView: boolean;
  /** A SELECT that gives each row as one text. */
  readonly read: string;
  /** Replaces the current rows with the rows that the query `read` returned earlier. */
  write(client: Client, rows: readonly string[]): Promise<unknown>;
}

const tablePart = ({ id, name, mayLock, columns: all }: Relation): Part => ({
  id,
  name,
  isLockable: mayLock,
  isView: false,
  read: `select (t.*)::text from only ${id} t`,
  async write(client, rows) {
    const columns = all
      .filter(({ isGenerated }) => !isGenerated)
      .map((column) => client.escapeIdentifier(column.name))
      .join();
    await client.query(`delete from only ${id}`);
    await client.query(
      `insert into ${id} (${columns}) overriding system value select ${columns} from unnest($1::text[]::${id}[])`,
      [rows],
    );
  },
});

/** Stands for the rows of a view that was never filled. A real row is in parentheses. */
const NO_DATA = 'no data';

/** A materialized view cannot be written, but only computed again from its tables. */
const viewPart = ({ id, name, isPopulated }: Relation): Part => ({
  id,
  name,
  isLockable: false,
  isView: true,
  read: isPopulated ? `select (t.*)::text from ${id} t` : `select '${NO_DATA}'::text`,
  write: (client, rows) =>
    client.query(
      `refresh materialized view ${id} with ${rows[0] === NO_DATA ? 'no data' : 'data'}`,
    ),
});

const LARGE_OBJECTS: Part = {
  id: 'pg_largeobject',
  name: 'pg_largeobject',
  isLockable: false,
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
 * The views come last, as they are computed from the other parts.
 * @throws UnrestorableData if some of the data may be in another database
 */
export const partsOf = async (client: Client): Promise<Part[]> => {
  if ((await client.query(OTHER_DATABASES)).rows.length > 0) {
    throw new UnrestorableData('a second PostgreSQL database');
  }
  const rows = await relationsOf(client);
  return [
    ...rows.filter(({ isView }) => !isView).map(tablePart),
    LARGE_OBJECTS,
    ...rows.filter(({ isView }) => isView).map(viewPart),
  ];
};

/**
 * Runs several queries in one round trip, and returns the rows of each. For hundreds of tables,
 * this takes half as long as one UNION, which is slow to plan.
 */
export const queryEach = async (
  client: Client,
  queries: readonly string[],
): Promise<string[][][]> => {
  if (queries.length === 0) return [];
  // The client gives a list of results only if there are several.
  const results: QueryResult | QueryResult[] = await client.query({
    text: queries.join(';\n'),
    rowMode: 'array',
  });
  return [results].flat().map(({ rows }) => rows);
};

interface Checksums {
  /** By the id of the part. A checksum ignores the order of the rows. */
  readonly byPart: ReadonlyMap<string, string>;
  readonly rowCount: number;
}

export const checksumsOf = async (client: Client, parts: readonly Part[]): Promise<Checksums> => {
  const results = await queryEach(
    client,
    parts.map(
      ({ read }) => `select count(*), sum(hashtextextended(line, 0)) from (${read}) lines (line)`,
    ),
  );
  return {
    byPart: new Map(parts.map(({ id }, index) => [id, String(results[index])])),
    rowCount: results.reduce((sum, [row]) => sum + Number(row?.[0]), 0),
  };
};
