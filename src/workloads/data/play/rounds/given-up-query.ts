/**
 * Notices that the test's own hold has outlasted a timeout of the service. The job then fails as it
 * would on a slow database, and its queue or an outbox may run it again much later. Such a round has
 * injected a fault, and says nothing about a race. These signs only raise the suspicion, and a round
 * with the same hold and no rival then decides.
 */

import { shareTransaction } from '../../../../history/call-effects.ts';
import { hasSucceeded } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';

/** A rollback after a shorter hold is more likely the service's answer to the result. */
const SHORTEST_TIMEOUT: Millis = 1_000;

interface ReleasedQuery {
  readonly query: Exchange;
  readonly releasedAt: Nanos;
  /** Its sender had closed the connection by then. */
  readonly wasClosed: boolean;
}

/**
 * Some drivers close the connection at a timeout. Others leave the query running, and roll its
 * transaction back as soon as it has ended.
 * @param later what its instance has sent after it
 */
export const wasGivenUp = (
  { query, releasedAt, wasClosed }: ReleasedQuery,
  later: readonly Exchange[],
): boolean => {
  if (wasClosed) return true;
  const next = later.find((other) => other !== query && shareTransaction(other, query));
  const isLongHold = nanosToMillis(releasedAt - query.at) >= SHORTEST_TIMEOUT;
  return isLongHold && hasSucceeded(query) && next?.traits.verb === 'ROLLBACK';
};
