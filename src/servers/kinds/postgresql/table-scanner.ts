/** Counts the rows of all PostgreSQL tables, and lists their recent versions, in one statement. */

import type { Catalog } from './catalog.ts';
import { type Moment, oldestOpenXidAt } from './moment.ts';
import type { Relation } from './relations.ts';
import { quoted } from './schema.ts';
import { type Prepared, prepared, type Session } from './session.ts';
import type { Scan } from './table-reader.ts';
import type { TableState } from './table-state.ts';

/**
 * For a small table, setting an aggregate up takes longer than the scan, so they all share one.
 * Grouping costs time for each row, so a table with more rows than this gets its own.
 */
const LARGE_TABLE = 1_000;

/** `$1` is the oldest transaction whose versions are listed. */
const SUMMARY = `count(*)::float8 as count,
  string_agg(ctid::text || xmin::text, ' ') filter (where age(xmin) <= age($1::xid)) as versions`;

/** An empty table may have none. */
interface Summary {
  readonly index: number;
  readonly count: number;
  readonly versions: string | null;
}

const summariesSql = (tables: readonly Relation[], largeIndexes: ReadonlySet<number>): string => {
  const summaries: string[] = [];
  const smallTables: string[] = [];
  for (const [index, { id }] of tables.entries()) {
    if (largeIndexes.has(index))
      summaries.push(`select ${index} as index, ${SUMMARY} from only ${id}`);
    else smallTables.push(`select ${index} as index, ctid, xmin from only ${id}`);
  }
  if (smallTables.length > 0) {
    summaries.push(
      `select index, ${SUMMARY} from (${smallTables.join(' union all ')}) small group by index`,
    );
  }
  return summaries.join(' union all ');
};

/** Unlike `pg_class`, the function also shows a TRUNCATE that is newer than the snapshot. */
const filesSql = (tables: readonly Relation[]): string =>
  `select to_json(array(select pg_relation_filenode(oid)
    from unnest('{${tables.map(({ oid }) => oid).join()}}'::oid[]) oid)) as files`;

type TableScan = Scan & Pick<TableState, 'relation' | 'layout'>;

export class TableScanner {
  readonly catalog: Catalog;
  readonly #tables: readonly Relation[];
  readonly #largeIndexes = new Set<number>();
  readonly #files: Prepared;
  #summaries: Prepared | undefined;

  constructor(catalog: Catalog) {
    this.catalog = catalog;
    this.#tables = catalog.relations.filter(({ isView }) => !isView);
    this.#files = prepared(filesSql(this.#tables));
  }

  /** Lists the versions that may be newer than `since`, and none if that is undefined. */
  async scan(session: Session, since: Moment | undefined): Promise<TableScan[]> {
    if (this.#tables.length === 0) return [];
    this.#summaries ??= prepared(summariesSql(this.#tables, this.#largeIndexes));
    // The scan comes first, because its locks keep the tables in their files.
    const [summaries, [row]] = await Promise.all([
      session.execute<Summary>(this.#summaries, since ? quoted(oldestOpenXidAt(since)) : 'null'),
      session.execute<{ files: string[] }>(this.#files),
    ]);
    this.#noteLargeTables(summaries);
    const byIndex = new Map(summaries.map((summary) => [summary.index, summary]));
    return this.#tables.map((relation, index) => {
      const { count = 0, versions } = byIndex.get(index) ?? {};
      const recent = [...(versions?.matchAll(/(\(.*?\))(\d+)/g) ?? [])].map(
        ([, ctid = '', xmin = '']) => ({ ctid, xmin }),
      );
      const layout = `${row?.files[index]} ${relation.columnsVersion} ${this.catalog.typesVersion}`;
      return { relation, layout, rowCount: count, recent };
    });
  }

  #noteLargeTables(summaries: readonly Summary[]): void {
    for (const { index, count } of summaries) {
      if (count <= LARGE_TABLE || this.#largeIndexes.has(index)) continue;
      this.#largeIndexes.add(index);
      this.#summaries = undefined;
    }
  }
}
