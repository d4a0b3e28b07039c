/**
 * A *moment* of a PostgreSQL server says which of its writing transactions have ended. As long as
 * it stays the same, so do the rows and the catalogs of all its databases.
 */

export interface Moment {
  /**
   * Changes with a crash or a promotion, after which the numbers of lost transactions are used
   * again. A crash of one backend leaves the server's start time as it is, but resets its
   * statistics.
   */
  readonly life: string;
  /**
   * Such as `740:745:740,742`: all transactions before 740 have ended, none from 745 on has, and
   * between them 740 and 742 are open.
   */
  readonly snapshot: string;
}

const LIFE = "concat(pg_postmaster_start_time(), ' ', pg_stat_get_bgwriter_stat_reset_time())";

export const MOMENT = `select ${LIFE} as life, txid_current_snapshot()::text as snapshot`;

export const isSameMoment = (one: Moment | undefined, other: Moment | undefined): boolean =>
  one !== undefined && one.life === other?.life && one.snapshot === other.snapshot;

/** A snapshot has 64-bit transaction ids, and the type `xid` has only their lower 32 bits. */
export const oldestOpenXidAt = ({ snapshot }: Moment): string =>
  String(Number.parseInt(snapshot, 10) % 2 ** 32);

const endedCountAt = ({ snapshot }: Moment): number => {
  const [, next, open] = snapshot.split(':');
  return Number(next) - (open ? open.split(',').length : 0);
};

/** Whether exactly one writing transaction has ended between the two moments. */
export const isNextMoment = (earlier: Moment, later: Moment): boolean =>
  earlier.life === later.life && endedCountAt(later) === endedCountAt(earlier) + 1;
