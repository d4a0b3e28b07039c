/** Brings the state of one PostgreSQL table up to date, and fetches as few rows as it can. */

import type { Client } from 'pg';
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
const versionsSql = (tableId: string, condition: string): string =>
  `select ctid, xmin, text, (hashtextextended(text, 0) >> 11)::float8 as hash
  from (select ctid, xmin, (t.*)::text from only ${tableId} t where ${condition} offset 0) versions (ctid, xmin, text)`;

/** For each chunk that has fewer rows than expected, lists the `ctid` of the rows that remain. */
const shrunkChunksSql = (tableId: string): string => {
  const rowsOfChunk = `from only ${tableId} t where t.ctid >= chunk.first and t.ctid < chunk.next`;
  return `select chunk.index, (select string_agg(ctid::text, ' ') ${rowsOfChunk}) as places
    from unnest($1::int[], $2::tid[], $3::tid[], $4::int[]) chunk (index, first, next, size)
    where (select count(*) ${rowsOfChunk}) <> chunk.size`;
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

const markChangedAsBusy = (earlier: Chunks, chunks: Chunks): void => {
  for (const [index, chunk] of chunks) {
    if (chunk !== earlier.get(index)) busyChunks.add(chunk);
  }
};

export class TableReader {
  readonly #client: Client;
  readonly #pagesPerChunk: number;

  /**
   * `serverVersion` is the setting `server_version_num`. Without range scans, each chunk would cost
   * a scan of the whole table, so all pages then form one chunk.
   */
  constructor(client: Client, serverVersion: number) {
    this.#client = client;
    this.#pagesPerChunk =
      serverVersion >= FIRST_VERSION_WITH_RANGE_SCANS ? PAGES_PER_CHUNK : MOST_PAGES;
  }

  /** Fetches every row. The result shares the chunks of `earlier` that turn out to be the same. */
  async readAll(tableId: string, earlier: Chunks | undefined): Promise<Chunks> {
    const { rows } = await this.#client.query<RowVersion>(versionsSql(tableId, 'true'));
    const chunks = this.#withVersions(new Map(), rows);
    for (const [index, chunk] of earlier ?? []) {
      if (hasSameVersions(chunk, chunks.get(index) ?? new Map())) chunks.set(index, chunk);
    }
    return chunks;
  }

  /**
   * Adds the new versions to the earlier ones, and then drops the versions that have gone. Only a
   * surplus over the server's row count shows that some have gone.
   *
   * For example, after an UPDATE of one of 100 rows we have 101 versions, so we look for the chunk
   * that has shrunk. After an INSERT, both counts are 101, and no search is needed.
   */
  async readChanges(tableId: string, earlier: Chunks, { rowCount, recent }: Scan): Promise<Chunks> {
    const places = recent
      .filter(({ ctid, xmin }) => earlier.get(this.#chunkOf(ctid))?.get(ctid)?.xmin !== xmin)
      .map(({ ctid }) => ctid);
    let chunks = earlier;
    if (places.length > 0) {
      const sql = versionsSql(tableId, 'ctid = any ($1::tid[])');
      const { rows } = await this.#client.query<RowVersion>(sql, [places]);
      chunks = this.#withVersions(earlier, rows);
    }
    markChangedAsBusy(earlier, chunks);
    // If the busy chunks explain the whole surplus, the rest of the table need not be scanned.
    for (const isBusy of [true, false]) {
      if (rowCountOf({ chunks }) === rowCount) break;
      const chunksToSearch = new Map(
        [...chunks].filter(([, chunk]) => busyChunks.has(chunk) === isBusy),
      );
      if (chunksToSearch.size > 0)
        chunks = await this.#withoutDeleted(tableId, chunks, chunksToSearch);
    }
    markChangedAsBusy(earlier, chunks);
    return chunks;
  }

  #chunkOf(ctid: string): number {
    return Math.floor(pageOf(ctid) / this.#pagesPerChunk);
  }

  #withVersions(chunks: Chunks, versions: readonly RowVersion[]): Map<number, Chunk> {
    const changed = new Map<number, Map<string, RowVersion>>();
    for (const version of versions) {
      const index = this.#chunkOf(version.ctid);
      const chunk = changed.get(index) ?? new Map(chunks.get(index));
      changed.set(index, chunk.set(version.ctid, version));
    }
    return new Map([...chunks, ...changed]);
  }

  async #withoutDeleted(tableId: string, chunks: Chunks, chunksToSearch: Chunks): Promise<Chunks> {
    const indexes = [...chunksToSearch.keys()];
    const startOf = (index: number): string => `(${index * this.#pagesPerChunk},0)`;
    const { rows } = await this.#client.query<{ index: number; places: string | null }>(
      shrunkChunksSql(tableId),
      [
        indexes,
        indexes.map(startOf),
        indexes.map((index) => startOf(index + 1)),
        [...chunksToSearch.values()].map(({ size }) => size),
      ],
    );
    const remaining = new Map(chunks);
    for (const { index, places } of rows) {
      const remainingCtids = new Set(places?.split(' '));
      const versions = [...(chunks.get(index) ?? [])].filter(([ctid]) => remainingCtids.has(ctid));
      if (versions.length > 0) remaining.set(index, new Map(versions));
      else remaining.delete(index);
    }
    return remaining;
  }
}
