/** A recording, as it stays in memory. */

import { createHash } from 'node:crypto';
import type { Background } from '../../../../history/background.ts';
import { lastingWrites } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { RequestLocator, UsualAnswer } from '../../../../model/stored/recorded-call.ts';
import type { RouteLeftOut } from '../../../../model/stored/recording.ts';
import type { Nanos } from '../../../../model/time.ts';
import type { Generators, SavedData } from '../../../../testbed/stores.ts';
import type { RawRequest } from '../../service/clients/raw-request.ts';
import type { Visit } from './visits.ts';

/** What has happened on the servers while a request was handled. */
export interface Activity {
  /** The queries of all instances, including those of background work. */
  readonly sent: readonly Exchange[];
  /** The tables whose rows have changed. */
  readonly tables: readonly string[];
}

export interface RecordedRequest extends RequestLocator, UsualAnswer, Activity {
  readonly message: RawRequest;
  readonly visit: Visit;
  /** Equal for requests with the same route, status and queries. */
  readonly kind: string;
  readonly before: SavedData;
  readonly after: SavedData;
  /** The ids in its path and in the rows that it has changed. */
  readonly ids: ReadonlySet<string>;
  readonly from: Nanos;
  readonly repliedAt: Nanos;
  /** When its jobs had ended too. */
  readonly to: Nanos;
  /** It gave up its turn while it waited, so its activity includes that of other requests. */
  readonly hasWaited: boolean;
}

export interface Recording {
  /** The requests that may have changed data, in the order in which they ended. */
  readonly requests: readonly RecordedRequest[];
  readonly counts: { readonly requests: number; readonly writing: number };
  readonly leftOut: readonly RouteLeftOut[];
  /** The queries that came while no request was under way. */
  readonly strays: readonly Exchange[];
  /** The lasting writes of all turns, even of requests that are left out. */
  readonly writes: readonly Exchange[];
  /** What the instances sent while they were idle, before the client began. */
  readonly background: Background;
  /** The application has workers, or has sent a query that no request was waiting for. */
  readonly hasOtherActivity: boolean;
  /** The data and the id generators at its end. */
  readonly end: SavedData;
  readonly generators: Generators;
}

export const distinctShapesOf = (queries: readonly Exchange[]): string[] =>
  [...new Set(queries.map(({ shape }) => shape))].sort();

/** Reads are left out, because they depend on what an instance has in its caches. */
export const digestOfWrites = (queries: readonly Exchange[]): string =>
  createHash('sha256')
    .update(distinctShapesOf(lastingWrites(queries)).join())
    .digest('hex')
    .slice(0, 8);

export const locatorOf = ({ route, queries, position }: RequestLocator): RequestLocator => ({
  route,
  queries,
  position,
});

/**
 * Finds the request of this route that has the same writes, and the nearest position. A fix may
 * have changed the writes, and then the position decides alone.
 */
export const located = <Request extends RequestLocator>(
  requests: readonly Request[],
  { route, queries, position }: RequestLocator,
): Request | undefined => {
  const ofRoute = requests.filter((request) => request.route === route);
  const alike = ofRoute.filter((request) => request.queries === queries);
  const distanceOf = (request: Request): number => Math.abs(request.position - position);
  return (alike.length > 0 ? alike : ofRoute).toSorted(
    (one, other) => distanceOf(one) - distanceOf(other),
  )[0];
};
