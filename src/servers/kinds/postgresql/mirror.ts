/**
 * Keeps the rows of all tables of a PostgreSQL database in memory. Fingerprints, restores and
 * watches all read this mirror, so a trial fetches only the rows that it has changed.
 *
 * PostgreSQL marks each version of a row with the transaction that wrote it. An update of the
 * mirror has the server count each table's rows, and list the versions whose transactions had not
 * ended at the previous update. The list shows what was written, and the count whether rows have
 * vanished. That scan looks at no values. If no transaction has ended since, even the scan is left
 * out.
 */

import { createHash } from 'node:crypto';
import type { Client } from 'pg';
import { checkSize } from '../../store.ts';
import { type Relation, relationsOf } from './relations.ts';
import { type Scan, TableReader } from './table-reader.ts';
import type { DatabaseState, TableState } from './table-state.ts';

/** The user's objects have oids from this one on. */
const FIRST_USER_OID = 16_384;

/**
 * SQL for a text that changes whenever one of these rows of the catalog does, since each write
 * gives a row a new `xmin`.
 */
const stampOf = (rows: string): string =>
  `(select count(*) || ':' || coalesce(sum(xmin::text::bigint), 0) from ${rows})`;

const CATALOG_STAMP = `concat_ws(' ', pg_postmaster_start_time(),
  ${stampOf('pg_namespace')},
  ${stampOf(`pg_class where oid >= ${FIRST_USER_OID}`)},
  ${stampOf(`pg_constraint where oid >= ${FIRST_USER_OID}`)},
  ${stampOf(`pg_attribute where attrelid >= ${FIRST_USER_OID} and attnum > 0`)})`;

/**
 * A text that changes whenever the mirror must be read again from scratch:
 * - After a crash or a promotion, the numbers of lost transactions are used again. A crash of one
 *   backend leaves the server's start time as it is, but resets its statistics.
 * - A changed enum or composite type changes the texts of rows without new versions.
 */
const EPOCH = `concat_ws(' ', pg_postmaster_start_time(), pg_stat_get_bgwriter_stat_reset_time(),
  ${stampOf('pg_enum')},
  ${stampOf("pg_attribute where attrelid = any (array(select oid from pg_class where relkind = 'c'))")})`;

const MOMENT = `select txid_current_snapshot()::text as snapshot, ${EPOCH} as epoch,
  current_setting('server_version_num')::int as "serverVersion"`;

interface Moment {
  /** Such as `740:745:742`. It begins with the oldest transaction that has not ended. */
  readonly snapshot: string;
  readonly epoch: string;
  readonly serverVersion: number;
}

/**
 * `$1` is the age of the oldest transaction that was open at the previous update. Without a
 * previous update it is null, and no version is listed.
 */
const scanSql = ({ id }: Relation, index: number): string =>
  `select ${index}, pg_relation_filenode('${id.replaceAll("'", "''")}'), count(*)::float8,
    string_agg(ctid::text || xmin::text, ' ') filter (where age(xmin) <= $1) from only ${id}`;

interface TableScan extends Scan {
  readonly relation: Relation;
  /** Changes if the rows have moved or have other columns, as after VACUUM FULL or ALTER TABLE. */
  readonly layout: string;
}

/**
 * Planning the scan takes longer than running it, so it is prepared. Behind PgBouncer, each
 * transaction may get another session, so the server is asked whether it has the statement.
 */
const scanTables = async (
  client: Client,
  tables: readonly Relation[],
  previousMoment: Moment | undefined,
): Promise<TableScan[]> => {
  if (tables.length === 0) return [];
  const sql = tables.map(scanSql).join(' union all ');
  const name = `redlock_chaos_${createHash('sha256').update(sql).digest('hex').slice(0, 32)}`;
  // A snapshot has 64-bit transaction ids, and the type `xid` has only their lower 32 bits.
  const oldestOpenXid =
    previousMoment && String(Number.parseInt(previousMoment.snapshot, 10) % 2 ** 32);
  const { rows: found } = await client.query<{ age: number | null; isPrepared: boolean }>(
    'select age($1::xid), exists (select from pg_prepared_statements where name = $2) as "isPrepared"',
    [oldestOpenXid, name],
  );
  if (!found[0]?.isPrepared) await client.query(`prepare ${name} (int) as ${sql}`);
  const { rows } = await client.query<[number, number, number, string | null]>({
    text: `execute ${name} (${found[0]?.age ?? 'null'})`,
    rowMode: 'array',
  });
  return rows.map(([index, file, rowCount, versions]) => {
    const relation = tables[index] as Relation;
    const recent = [...(versions ?? '').matchAll(/(\(.*?\))(\d+)/g)].map(
      ([, ctid = '', xmin = '']) => ({ ctid, xmin }),
    );
    return { relation, layout: `${file} ${relation.columnsVersion}`, rowCount, recent };
  });
};

type MirroredTables = ReadonlyMap<string, TableState & Pick<TableScan, 'layout'>>;

export class Mirror {
  #catalog: { readonly stamp: unknown; readonly relations: readonly Relation[] } | undefined;
  #latest: { moment: Moment; tables: MirroredTables; rowCount: number } | undefined;

  /** The tables and materialized views. They are listed again only if the catalog has changed. */
  async relations(client: Client): Promise<readonly Relation[]> {
    const stamp: unknown = (await client.query(`select ${CATALOG_STAMP} as stamp`)).rows[0]?.stamp;
    if (!this.#catalog || this.#catalog.stamp !== stamp) {
      this.#catalog = { stamp, relations: await relationsOf(client) };
    }
    return this.#catalog.relations;
  }

  /**
   * The rows of all tables. `client` must be in a transaction at the level REPEATABLE READ that has
   * not written anything.
   * @throws UnrestorableData if there are too many rows, unless `anySize` is set
   */
  async read(client: Client, { anySize = false } = {}): Promise<DatabaseState> {
    const moment = (await client.query<Moment>(MOMENT)).rows[0] as Moment;
    const latest = this.#latest;
    const previousMoment = latest?.moment.epoch === moment.epoch ? latest.moment : undefined;
    if (latest && previousMoment?.snapshot === moment.snapshot) {
      if (!anySize) checkSize(latest.rowCount, 'rows');
      return latest.tables;
    }
    const relations = (await this.relations(client)).filter(({ isView }) => !isView);
    const scans = await scanTables(client, relations, previousMoment);
    const rowCount = scans.reduce((sum, scan) => sum + scan.rowCount, 0);
    if (!anySize) checkSize(rowCount, 'rows');

    const reader = new TableReader(client, moment.serverVersion);
    const tables = new Map<string, TableState & Pick<TableScan, 'layout'>>();
    for (const scan of scans) {
      const { relation, layout } = scan;
      const earlier = latest?.tables.get(relation.id);
      const chunks =
        previousMoment && earlier?.layout === layout
          ? await reader.readChanges(relation.id, earlier.chunks, scan)
          : await reader.readAll(relation.id, earlier?.chunks);
      tables.set(relation.id, { relation, layout, chunks });
    }
    this.#latest = { moment, tables, rowCount };
    return tables;
  }
}
