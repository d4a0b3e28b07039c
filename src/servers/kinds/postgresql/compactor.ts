/**
 * Removes the dead rows that trials and restores leave in PostgreSQL tables, and that would make
 * each scan slower than the one before.
 *
 * It uses VACUUM FULL, which keeps the order of the rows. After a plain VACUUM, new rows would fill
 * the gaps before the old ones, and a query without ORDER BY would differ from trial to trial.
 */

import type { Relation } from './relations.ts';
import type { Session } from './session.ts';
import { inShortTransaction } from './transaction.ts';

const RESTORES_PER_CHECK = 25;
/** A table is compacted when it has grown to twice its size, and by this many bytes more. */
const TOLERATED_GROWTH = 128 * 1_024;

const sizesOf = async (session: Session, ids: readonly string[]) => {
  const names = ids.map((id) => session.client.escapeLiteral(id)).join();
  return inShortTransaction(session, 'read committed', () =>
    session.query<{ id: string; size: number }>(
      `select id, pg_relation_size(id)::float8 as size from unnest(array[${names}]::text[]) id`,
    ),
  );
};

export class Compactor {
  /**
   * The size of each table when it was first seen or last compacted. If an open transaction keeps
   * a table from shrinking, the next attempt therefore waits until it has doubled again.
   */
  readonly #baseSizes = new Map<string, number>();
  #restores = 0;

  /** Call it outside a transaction. It never throws, since a restore also works without it. */
  async beforeRestore(session: Session, relations: readonly Relation[]): Promise<void> {
    const isDue = this.#restores % RESTORES_PER_CHECK === 0;
    this.#restores += 1;
    if (!isDue) return;
    const ids = relations.filter(({ isView }) => !isView).map(({ id }) => id);
    await this.#compact(session, ids).catch(() => {});
  }

  async #compact(session: Session, ids: readonly string[]): Promise<void> {
    const bloated: string[] = [];
    for (const { id, size } of await sizesOf(session, ids)) {
      const baseSize = this.#baseSizes.get(id) ?? size;
      const isBloated = size > 2 * baseSize + TOLERATED_GROWTH;
      this.#baseSizes.set(id, isBloated ? size : baseSize);
      if (isBloated) bloated.push(id);
    }
    if (bloated.length === 0) return;
    // This locks one table at a time, and skips one that is in use, so it causes no deadlock.
    await session.query(`vacuum (full, skip_locked) ${bloated.join()}`);
    for (const { id, size } of await sizesOf(session, bloated)) this.#baseSizes.set(id, size);
  }
}
