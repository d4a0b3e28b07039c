/**
 * Gives a finding the id by which a baseline knows it. Baselines are kept in version control, so
 * what goes into an id must never change.
 */

import { hash } from 'node:crypto';
import { targetOf } from '../../history/call-effects.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { withoutIds } from '../../model/occurrence.ts';
import type { FindingLabel } from '../../model/stored/breach.ts';
import type { RaceLine } from '../../model/stored/data-lines.ts';
import { keyFamilyOf } from '../../model/trap.ts';

const idOf = (needsFault: boolean, parts: readonly unknown[]): string => {
  const digest = hash('sha256', JSON.stringify(parts));
  return `${needsFault ? 'fault' : 'race'}-${digest.slice(0, 4)}`;
};

/**
 * Keeps the method and the path, since the default name of a request also has the query string and
 * some of the body.
 */
const routeOf = (name: string): string => withoutIds(/^[A-Z]+ \/[^\s?]*/.exec(name)?.[0] ?? name);

/**
 * The id of a finding for which no experiment has singled out a query.
 * @param kind the name of its bug, or the kind of its warning
 */
export const idByRoutes = (kind: string, needsFault: boolean, race: RaceLine | undefined): string =>
  idOf(needsFault, [
    kind,
    (race?.names ?? []).map(routeOf).sort(),
    needsFault && race?.home !== undefined,
  ]);

/** A stale cache shows in many pairs of requests, so the family of its keys identifies its warning. */
export const idOfWarning = (
  { kind, needsFault, family }: { kind: string; needsFault: boolean; family?: string },
  race: RaceLine | undefined,
): string =>
  family === undefined ? idByRoutes(kind, needsFault, race) : idOf(needsFault, [kind, family]);

/** The stale read and its write, or else the queries between which the other request does harm. */
export const causeQueriesOf = ({ cause }: RaceLine, { traffic }: RunState) => {
  if (typeof cause !== 'object') return {};
  return {
    read: traffic.exchange(cause.read ?? cause.opensWith),
    write: traffic.exchange(cause.write ?? cause.closesWith),
  };
};

/** The query's table, or the pattern of its key. */
export const dataOf = (query: Exchange | undefined): string | undefined =>
  query && (keyFamilyOf(query) || targetOf(query));

/**
 * A race with a known cause is identified by the verbs and tables of its two queries, and by the
 * subject of its write. Their texts would not do, because a new column changes the text of an ORM's
 * query. The alias lacks the subject, so it stays the same if the write changes a further column.
 */
export const idsOfBug = (
  name: string,
  race: RaceLine,
  run: RunState,
): Pick<FindingLabel, 'id' | 'alias'> => {
  const { read, write } = causeQueriesOf(race, run);
  if (name !== 'data:race' || !read) return { id: idByRoutes(name, name !== 'data:race', race) };
  const partsOf = (queries: readonly (Exchange | undefined)[]) => [
    name,
    ...queries.map((query) => [query?.traits.verb, dataOf(query)]),
  ];
  const { subject, window } = typeof race.cause === 'object' ? race.cause : {};
  const id = idOf(false, [...partsOf([read, write]), ...(subject ? [subject] : [])]);
  const outerQueries = window
    ? [window.opensWith, window.closesWith].map((query) => run.traffic.exchange(query))
    : [read, write];
  const alias = idOf(false, partsOf(outerQueries));
  return alias === id ? { id } : { id, alias };
};
