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

import { BulkTables } from '../../bulk-tables.ts';
import { checkSize } from '../../store.ts';
import { CATALOG_STAMP, type Catalog, readCatalog } from './catalog.ts';
import { isNextMoment, isSameMoment, MOMENT, type Moment } from './moment.ts';
import { prepared, type Session } from './session.ts';
import { TableReader } from './table-reader.ts';
import { TableScanner } from './table-scanner.ts';
import { type DatabaseState, type TableState, totalRowCountOf } from './table-state.ts';

/** A database at one moment. */
export interface Reading {
  readonly moment: Moment;
  readonly catalog: Catalog;
  readonly tables: DatabaseState;
}

const STAMPED_MOMENT = prepared(`select *, ${CATALOG_STAMP} as stamp from (${MOMENT}) moment`);

export class Mirror {
  readonly bulk = new BulkTables();
  #scanner: TableScanner | undefined;
  #latest: Reading | undefined;
  /** The tables as a transaction of ours has left them, which has ended after `#latest`. */
  #ownWrite: DatabaseState | undefined;

  get moment(): Moment | undefined {
    return this.#latest?.moment;
  }

  /**
   * The database at the current moment, if that is known without asking the server.
   * @throws UnrestorableData if there are too many rows, unless `anySize` is set
   */
  at(moment: Moment | undefined, { anySize = false } = {}): Reading | undefined {
    this.bulk.checkUnwritten();
    if (!this.#latest || !moment) return undefined;
    // If only one transaction has ended, it was ours.
    if (this.#ownWrite && isNextMoment(this.#latest.moment, moment)) {
      this.#latest = { ...this.#latest, moment, tables: this.#ownWrite };
    }
    this.#ownWrite = undefined;
    const latest = this.#latest;
    if (!isSameMoment(latest.moment, moment)) return undefined;
    if (!anySize) checkSize(totalRowCountOf(latest.tables), 'rows');
    return latest;
  }

  /** Call it when a transaction that saw the latest reading has committed its writes. */
  noteOwnWrite(tables: DatabaseState): void {
    this.#ownWrite = tables;
  }

  /**
   * `session` must be in a transaction at the level REPEATABLE READ that has not written anything.
   * @throws UnrestorableData if there are too many rows, unless `anySize` is set
   */
  async read(session: Session, { anySize = false } = {}): Promise<Reading> {
    const [row] = await session.execute(STAMPED_MOMENT);
    const { stamp, ...moment } = row as Moment & { stamp: string };
    const unchanged = this.at(moment, { anySize });
    if (unchanged) return unchanged;

    const latest = this.#latest;
    const previous = latest?.moment.life === moment.life ? latest : undefined;
    const catalog =
      previous?.catalog.stamp === stamp
        ? previous.catalog
        : await this.#readCatalog(session, stamp);
    if (this.#scanner?.catalog !== catalog) this.#scanner = new TableScanner(catalog);
    const scans = await this.#scanner.scan(session, previous?.moment);
    const sizes = scans.map(({ relation, rowCount }) => [relation.name, rowCount] as const);
    if (this.bulk.choose(sizes)) return this.read(session, { anySize });
    const rowCount = scans.reduce((sum, scan) => sum + scan.rowCount, 0);
    if (!anySize) checkSize(rowCount, 'rows');

    const reader = new TableReader(session, catalog.serverVersion);
    const tables = scans.map(async (scan): Promise<[string, TableState]> => {
      const { relation, layout } = scan;
      const earlier = latest?.tables.get(relation.id);
      const chunks =
        previous && earlier?.layout === layout
          ? await reader.readChanges(relation.id, earlier.chunks, scan)
          : await reader.readAll(relation.id, earlier?.chunks);
      return [relation.id, { relation, layout, chunks }];
    });
    this.#latest = { moment, catalog, tables: new Map(await Promise.all(tables)) };
    return this.#latest;
  }

  async #readCatalog(session: Session, stamp: string): Promise<Catalog> {
    const catalog = await readCatalog(session, stamp);
    return { ...catalog, relations: catalog.relations.filter(({ name }) => !this.bulk.has(name)) };
  }

  /** Like `read`, but cheaper if nothing has changed, and one round trip dearer otherwise. */
  async confirm(session: Session, { anySize = false } = {}): Promise<Reading> {
    const [moment] = await session.query<Moment>(MOMENT);
    return this.at(moment, { anySize }) ?? this.read(session, { anySize });
  }
}
