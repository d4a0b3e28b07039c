/** Brings the state of one PostgreSQL table up to date, and fetches as few rows as it can. */

import type { RowDifference } from '../../row-changes.ts';
import type { Session } from './session.ts';
import { type Chunk, pageOf, type RowVersion, rowCountOf } from './table-state.ts';

type Chunks = ReadonlyMap<number, Chunk>;

/** What a scan of the table has found, in the snapshot of the current transaction. */
export interface Scan {
  readonly rowCount: number;
  /** Includes every version that is newer than the earlier state. */
  readonly recent: readonly Pick<RowVersion, 'ctid' | 'xmin'>[];
}

/** Since this version, the server reads a range of pages without scanning the whole table. */
const FIRST_VERSION_WITH_RANGE_SCANS = 140_000;
const PAGES_PER_CHUNK = 8;
const MOST_PAGES = 2 ** 32 - 1;

/** The hash has 53 bits, so that it fits a JavaScript number. */
export const hashSql = (text: string): string => `(hashtextextended(${text}, 0) >> 11)::float8`;

/** SQL for whether a row is in one of these places. */
export const isAtAny = (places: readonly Pick<RowVersion, 'ctid'>[]): string =>
  `ctid = any ('{${places.map(({ ctid }) => `"${ctid}"`).join()}}'::tid[])`;

const versionsSql = (tableId: string, condition: string): string =>
  `select ctid, xmin, text, ${hashSql('text')} as hash
  from (select ctid, xmin, (t.*)::text from only ${tableId} t where ${condition} offset 0) versions (ctid, xmin, text)`;

/** Up to this many rows, listing a table's places is cheaper than planning a search for them. */
const FEW_ROWS = 300;

const placesSql = (rows: string): string => `select string_agg(ctid::text, ' ') as places ${rows}`;

/** For each chunk that has fewer rows than expected, lists the `ctid` of the rows that remain. */
const shrunkChunksSql = (tableId: string, chunks: Chunks, pagesPerChunk: number): string => {
  const startOf = (index: number): string => `'(${index * pagesPerChunk},0)'::tid`;
  const expected = [...chunks].map(
    ([index, { size }]) => `(${index}, ${startOf(index)}, ${startOf(index + 1)}, ${size})`,
  );
  const rowsOfChunk = `from only ${tableId} t where t.ctid >= chunk.first and t.ctid < chunk.next`;
  return `select chunk.index, (${placesSql(rowsOfChunk)})
    from (values ${expected.join()}) chunk (index, first, next, size)
    where (select count(*) ${rowsOfChunk}) <> chunk.size`;
};

const versionsOutside = (
  places: string | null | undefined,
  chunks: readonly Chunk[],
): RowVersion[] => {
  const ctids = new Set(places?.split(' '));
  return chunks.flatMap((chunk) => [...chunk.values()].filter(({ ctid }) => !ctids.has(ctid)));
};

const hasSameVersions = (one: Chunk, other: Chunk): boolean =>
  one.size === other.size &&
  [...one.values()].every(({ ctid, xmin, text }) => {
    const version = other.get(ctid);
    return version?.xmin === xmin && version.text === text;
  });

/**
 * The chunks in which rows have come or gone. Trials mostly change the same rows again, so
 * `readChanges` looks there first for versions that have gone.
 */
const busyChunks = new WeakSet<Chunk>();

export class TableReader {
  readonly #session: Session;
  readonly #pagesPerChunk: number;

  /**
   * `serverVersion` is the setting `server_version_num`. Without range scans, each chunk would cost
   * a scan of the whole table, so all pages then form one chunk.
   */
  constructor(session: Session, serverVersion: number) {
    this.#session = session;
    this.#pagesPerChunk =
      serverVersion >= FIRST_VERSION_WITH_RANGE_SCANS ? PAGES_PER_CHUNK : MOST_PAGES;
  }

  /** Fetches every row. The result shares the chunks of `earlier` that turn out to be the same. */
  async readAll(tableId: string, earlier: Chunks | undefined): Promise<Chunks> {
    const added = await this.#session.query<RowVersion>(versionsSql(tableId, 'true'));
    const chunks = this.#editedChunks(new Map(), { added, removed: [] });
    for (const [index, chunk] of earlier ?? []) {
      if (hasSameVersions(chunk, chunks.get(index) ?? new Map())) chunks.set(index, chunk);
    }
    return chunks;
  }

  /**
   * Adds the new versions to the earlier ones, and then drops the versions that have gone. Only a
   * surplus over the server's row count shows that some have gone.
   *
   * For example, after an UPDATE of one of 500 rows we have 501 versions, so we look for the chunk
   * that has shrunk. After an INSERT, both counts are 501, and no search is needed.
   */
  async readChanges(tableId: string, earlier: Chunks, { rowCount, recent }: Scan): Promise<Chunks> {
    const fresh = recent.filter(
      ({ ctid, xmin }) => earlier.get(this.#chunkOf(ctid))?.get(ctid)?.xmin !== xmin,
    );
    const mayHaveLostRows = rowCountOf({ chunks: earlier }) + fresh.length !== rowCount;
    if (fresh.length === 0 && !mayHaveLostRows) return earlier;
    const [added, removed] = await Promise.all([
      fresh.length > 0 ? this.#session.query<RowVersion>(versionsSql(tableId, isAtAny(fresh))) : [],
      mayHaveLostRows && rowCount <= FEW_ROWS ? this.#goneFromTable(tableId, earlier) : [],
    ]);
    let chunks = this.edited(earlier, { added, removed });
    // If the busy chunks explain the whole surplus, the rest of the table need not be scanned.
    for (const isBusy of [true, false]) {
      if (rowCountOf({ chunks }) === rowCount) break;
      const suspects = new Map([...chunks].filter(([, chunk]) => busyChunks.has(chunk) === isBusy));
      const gone = await this.#goneFromChunks(tableId, suspects);
      chunks = this.edited(chunks, { added: [], removed: gone });
    }
    return chunks;
  }

  /** Applies changes that are known, and shares the chunks that they do not touch. */
  edited(earlier: Chunks, difference: RowDifference<RowVersion>): Chunks {
    const chunks = new Map(earlier);
    for (const [index, chunk] of this.#editedChunks(earlier, difference)) {
      busyChunks.add(chunk);
      if (chunk.size > 0) chunks.set(index, chunk);
      else chunks.delete(index);
    }
    return chunks;
  }

  #chunkOf(ctid: string): number {
    return Math.floor(pageOf(ctid) / this.#pagesPerChunk);
  }

  #editedChunks(
    earlier: Chunks,
    { added, removed }: RowDifference<RowVersion>,
  ): Map<number, Chunk> {
    const copies = new Map<number, Map<string, RowVersion>>();
    const copyAt = (ctid: string): Map<string, RowVersion> => {
      const index = this.#chunkOf(ctid);
      return copies.getOrInsertComputed(index, () => new Map(earlier.get(index)));
    };
    for (const { ctid } of removed) copyAt(ctid).delete(ctid);
    for (const version of added) copyAt(version.ctid).set(version.ctid, version);
    return copies;
  }

  async #goneFromTable(tableId: string, chunks: Chunks): Promise<RowVersion[]> {
    const sql = placesSql(`from only ${tableId}`);
    const [row] = await this.#session.query<{ places: string | null }>(sql);
    return versionsOutside(row?.places, [...chunks.values()]);
  }

  async #goneFromChunks(tableId: string, chunks: Chunks): Promise<RowVersion[]> {
    if (chunks.size === 0) return [];
    const sql = shrunkChunksSql(tableId, chunks, this.#pagesPerChunk);
    const rows = await this.#session.query<{ index: number; places: string | null }>(sql);
    return rows.flatMap(({ index, places }) =>
      versionsOutside(places, [chunks.get(index) as Chunk]),
    );
  }
}
