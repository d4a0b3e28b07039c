/**
 * Says what has become of confirmed work that is missing after the full wait. It is *not done* if
 * something of it is still stored, from which a periodic task may yet do it. It was *dropped* if
 * nothing is, and if no server can have lost it. Anything else is only known to be missing.
 */

import type { Count } from './count-work.ts';
import { type Counted, sharesRequest, totalOf } from './measures.ts';
import { isOfKeys, movedBetween } from './quantities.ts';

/** Its reading has the keys too. */
export interface ShortfallEvidence extends Count {
  /** Whether the test can read every server on which the application may keep a job. */
  readonly seesAllData: boolean;
  /** Whether the failing server cannot have lost a write, or a job on its way to a worker. */
  readonly losesNothing: boolean;
  /** The confirmed requests during which the failing server has accepted no write. */
  readonly unwritten: number;
  readonly isWrittenByWorker: (table: string) => boolean;
  /** The number of instances. The fault may have interrupted one request or job in each. */
  readonly instances: number;
}

export type Shortfall = 'not-done' | 'dropped' | 'missing';

/**
 * Whether some rows or keys have grown by this many more than the requests explain. A queue keeps
 * its waiting, failed and unacknowledged jobs in such a place.
 */
const hasSurplusOf = (count: number, { all, reading }: ShortfallEvidence): boolean =>
  [...reading.after].some(([id, { kind }]) => {
    if (kind !== 'rows' && kind !== 'keys') return false;
    // A table that several requests fill has a gauge for the share of each.
    const surpluses = all
      .filter((gauge) => gauge.id === id)
      .map((gauge) => (gauge.stored - totalOf(reading.requests, gauge.requests).sent) * gauge.step);
    return surpluses.length > 0
      ? surpluses.some((surplus) => surplus >= count)
      : movedBetween(id, reading.before, reading.after) >= count;
  });

/** Undefined unless rows, or their states, are missing. */
export const shortfallOf = (evidence: ShortfallEvidence): Shortfall | undefined => {
  const { work, all, instances } = evidence;
  const missingOf = ({ missing }: Counted): number => missing;
  const short = work.find((gauge) => gauge.kind !== 'sum' && !isOfKeys(gauge) && missingOf(gauge));
  if (!short) return undefined;
  const ofRequest = all.filter((gauge) => sharesRequest(gauge, short));
  const rows = ofRequest.filter(({ kind }) => kind === 'rows');
  if (rows.length === 0) return 'missing';
  const rowless = Math.min(...rows.map(missingOf));
  if (rowless === 0 || hasSurplusOf(rowless, evidence)) return 'not-done';

  // The request's real work may be in keys, beside a row that it only tries to log. But the keys of
  // a request whose rows come from a worker are those of its queue.
  const hasJob = rows.every(({ table = '' }) => evidence.isWrittenByWorker(table));
  const traceless = Math.min(
    ...ofRequest.filter((one) => !hasJob || !isOfKeys(one)).map(missingOf),
  );
  const isOwnDoing = hasJob && evidence.losesNothing;
  const dropped = isOwnDoing ? traceless : Math.min(traceless, evidence.unwritten);
  return evidence.seesAllData && dropped > instances ? 'dropped' : 'missing';
};
