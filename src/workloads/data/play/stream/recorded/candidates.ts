/** Says which recorded requests are worth trying for a stream, and in which order. */

import { type Background, withoutBackground } from '../../../../../history/background.ts';
import { lastingWrites } from '../../../../../history/call-effects.ts';
import { usesRows } from '../../../../../history/call-queries.ts';
import { plainName } from '../../../../../history/queries/sql-names.ts';
import type { Exchange } from '../../../../../history/traffic.ts';
import { grouped } from '../../../../../model/grouped.ts';
import type { TableChanges } from '../../../../../model/table-changes.ts';
import type { RecordedRequest, Recording } from '../../../learn/recording/recording.ts';
import {
  essentialAmong,
  namesOfWrites,
  writtenIn,
} from '../../../learn/recording/written-names.ts';

export interface Candidate {
  readonly request: RecordedRequest;
  /** The tables to which it has added rows. */
  readonly inserted: readonly string[];
  /** The tables that it has written, or else its keys. */
  readonly written: readonly string[];
  /** The kinds of server that it uses. */
  readonly stores: ReadonlySet<'database' | 'keys'>;
}

/** The recorded requests to try for one route. */
export type RouteCandidates = readonly [Candidate, ...Candidate[]];

export const tablesWithNewRows = (changes: readonly TableChanges[]): string[] =>
  changes.flatMap(({ table, added, removed }) =>
    added.length > removed.length ? plainName(table) : [],
  );

/** An `UPDATE` that leaves its row as it was counts too, since it still needs the primary. */
export const namesWrittenBy = (sent: readonly Exchange[], background: Background): string[] =>
  namesOfWrites(lastingWrites(withoutBackground(sent, background)));

/**
 * What a repeat lacks of the request's work. Of the rows that it only changes, one is enough, since
 * an application may note the use of a session only once a minute.
 */
export const missingWrites = (
  { inserted, written, request }: Candidate,
  repeated: readonly string[],
): readonly string[] => {
  const lacks = (name: string): boolean => !repeated.includes(name);
  if (inserted.length > 0) return inserted.filter(lacks);
  const isOnlyKeys = !written.some((name) => request.tables.includes(name));
  return isOnlyKeys || written.every(lacks) ? written.filter(lacks) : [];
};

/** A request that adds rows can be counted. A `GET` that writes mostly only renews a session. */
const rankOf = ([{ request, inserted, stores }]: RouteCandidates): number =>
  4 * Number(!request.visit.isSafe) + 2 * Number(stores.size > 1) + Number(inserted.length > 0);

/** The most useful route comes first. Routes whose requests have written nothing are left out. */
export const candidatesIn = (
  { requests, background }: Pick<Recording, 'requests' | 'background'>,
  changesOf: (request: RecordedRequest) => readonly TableChanges[],
): RouteCandidates[] => {
  const candidateOf = (request: RecordedRequest): Candidate => {
    const written = essentialAmong(writtenIn(request, background));
    const queries = withoutBackground(request.sent, background);
    return {
      request,
      written,
      inserted: tablesWithNewRows(changesOf(request)).filter((table) => written.includes(table)),
      stores: new Set(queries.map((query) => (usesRows(query) ? 'database' : 'keys'))),
    };
  };
  const writing = requests.filter(
    (request) => request.status < 400 && writtenIn(request, background).length > 0,
  );
  return [...grouped(writing, ({ route }) => route).values()]
    .map((ofRoute): RouteCandidates => {
      // The last one is the most likely to fit the data at the end of the recording.
      const [first] = ofRoute;
      const last = ofRoute.at(-1) ?? first;
      return last === first ? [candidateOf(last)] : [candidateOf(last), candidateOf(first)];
    })
    .sort((one, other) => rankOf(other) - rankOf(one));
};
