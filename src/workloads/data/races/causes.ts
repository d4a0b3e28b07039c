/**
 * Turns the windows of a pair of requests into its mistakes, each with the race that proves it. A
 * mistake often has a window in both requests, and the clearest one then stands for it.
 */

import { isNamedIn, lastingWrites, mayWrite, targetOf } from '../../../history/call-effects.ts';
import { hasSucceeded, useOf } from '../../../history/call-requests.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { RaceCause } from '../../../model/data.ts';
import type { DataCase } from '../plan/plan-data.ts';
import {
  isPlainRead,
  mayFixSnapshot,
  meets,
  transactionOf,
  visibleWritesIn,
} from './dependence.ts';
import { hasSameAnswer, type RaceTrace } from './trace.ts';
import type { Stop, Walk } from './walk.ts';
import { type HarmWindow, harmIn, windowsOf } from './windows.ts';

export interface RaceMistake {
  /** The race that shows it best. It carries the cause into the history of its run. */
  readonly proof: DataCase;
  /** The race just before its window, which must not show the harm. */
  readonly control: DataCase;
  readonly harm: readonly string[];
  /** The walks of jobs cannot replace it, so it can be reported before they are played. */
  readonly isFinal: boolean;
}

interface Candidate {
  readonly walk: Walk;
  readonly race: DataCase;
  readonly control: DataCase;
  readonly cause: RaceCause;
  readonly harm: readonly string[];
  /** How directly the cause accounts for the harm, from 0. */
  readonly clarity: number;
}

const kindOfOpening = (
  position: number,
  harmless: RaceTrace,
  harmful: RaceTrace,
): RaceCause['kind'] => {
  const query = harmful.queries.get(position);
  // An UPDATE that finds no row is a read too, as in "update, or else insert".
  if (!query || !(useOf(query) === 'read' || query.reply?.refused)) return 'exposure';
  const missed = visibleWritesIn(harmful);
  if (!hasSameAnswer(position, harmless, harmful) && meets(query, missed, harmful)) {
    return 'stale-read';
  }
  const laterReads = transactionOf(query, harmful).filter(
    (read) => isPlainRead(read) && read.line > query.line,
  );
  const hidesWrites = laterReads.some((read) => meets(read, missed, harmful));
  return mayFixSnapshot(query, harmful) && hidesWrites ? 'old-snapshot' : 'exposure';
};

/**
 * The stop of the write that depends on the opening read. If the window closes with a commit, the
 * rival cannot get between the writes of that transaction. Then it is the first of them that changes
 * the table that was read, or else one that depends on the order. Failing that, the commit stands
 * for them all.
 */
const dependentWriteOf = (
  { stops }: Walk,
  { opensWith, closesWith }: HarmWindow,
  trace: RaceTrace,
  dependentTables: readonly string[],
): number | undefined => {
  const closing = stops[closesWith ?? -1];
  if (!closing?.place.writes) return undefined;
  const commit = trace.queries.get(closing.position);
  if (closing.place.role !== 'commit' || !commit) return closesWith;
  const transaction = transactionOf(commit, trace).filter(mayWrite);
  const writes = stops.flatMap(({ position }, stop) => {
    const write = trace.queries.get(position);
    return stop > opensWith && write && transaction.includes(write) ? { stop, write } : [];
  });
  const read = trace.queries.get(stops[opensWith]?.position ?? -1) as Exchange;
  const dependent =
    writes.find(({ write }) => writes.length === 1 || targetOf(write) === targetOf(read)) ??
    writes.find(({ write }) => hasSucceeded(write) && isNamedIn(dependentTables, write));
  return dependent?.stop ?? closesWith;
};

/** With parallel queries, a further read may have changed sides between the two races. */
const hasOtherSuspect = (
  kind: RaceCause['kind'],
  opening: number,
  harmless: RaceTrace,
  harmful: RaceTrace,
): boolean => {
  // After a write, such a read belongs to a job that the write has started.
  const query = harmful.queries.get(opening);
  if (kind === 'exposure' && query && useOf(query) !== 'read') return false;
  return harmful.overtaking.some(
    (position) =>
      !harmless.overtaking.includes(position) &&
      kindOfOpening(position, harmless, harmful) === 'stale-read',
  );
};

const candidateOf = (walk: Walk, window: HarmWindow): Candidate[] => {
  const { opensWith, inside, closesWith, harm } = window;
  const { stops } = walk;
  const showsHarm = (stop: number): boolean =>
    harm.every((name) => harmIn(walk.outcomeAt(stop))?.includes(name));
  const harmless = walk.outcomeAt(opensWith)?.trace;
  const failure = walk.outcomeAt(inside);
  if (!harmless || failure?.result !== 'broken' || !failure.trace) return [];
  const { trace: harmful, dependentTables = harm } = failure;
  const positionOf = (stop: number): number => (stops[stop] as Stop).position;
  const kind = kindOfOpening(positionOf(opensWith), harmless, harmful);
  if (hasOtherSuspect(kind, positionOf(opensWith), harmless, harmful)) return [];
  const write =
    kind === 'exposure' ? undefined : dependentWriteOf(walk, window, harmful, dependentTables);
  const cause = {
    kind,
    opensWith: positionOf(opensWith),
    ...(closesWith !== undefined && { closesWith: positionOf(closesWith) }),
    ...(write !== undefined && { write: positionOf(write) }),
  };
  // A proof that holds the write needs no third query. But the rival must still get through there.
  const last = write ?? closesWith ?? inside;
  const standIn = stops.findLastIndex((_, stop) => stop <= last && walk.outcomeAt(stop));
  const writesAt = (stop: number) => lastingWrites(walk.outcomeAt(stop)?.trace?.meanwhile ?? []);
  const isAlike = showsHarm(standIn) && writesAt(standIn).length === writesAt(inside).length;
  const written = harmful.queries.get(cause.write ?? -1);
  const clarity = [
    kind !== 'exposure',
    written !== undefined,
    written !== undefined && isNamedIn(harm, written),
  ].filter(Boolean).length;
  const raceAt = (stop: number): DataCase => (stops[stop] as Stop).race;
  return [
    {
      walk,
      race: raceAt(isAlike ? last : inside),
      control: raceAt(opensWith),
      cause,
      harm,
      clarity,
    },
  ];
};

/** Two stale reads that feed one write are mended together, and so are two views of one harm. */
const isApartFrom = (one: Candidate, other: Candidate): boolean =>
  one.cause.write !== undefined &&
  (one.walk === other.walk
    ? one.cause.write !== other.cause.write
    : !one.harm.some((name) => other.harm.includes(name)));

const isFinal = ({ race, cause }: Candidate): boolean =>
  cause.write !== undefined && race.trial.data.at?.worker === undefined;

export const mistakesIn = (walks: readonly Walk[]): RaceMistake[] => {
  const chosen: Candidate[] = [];
  const candidates = walks
    .flatMap((walk) => windowsOf(walk).flatMap((window) => candidateOf(walk, window)))
    .toSorted(
      (one, other) => Number(isFinal(other)) - Number(isFinal(one)) || other.clarity - one.clarity,
    );
  for (const candidate of candidates) {
    if (chosen.every((other) => isApartFrom(candidate, other))) chosen.push(candidate);
  }
  return chosen.map((candidate, index) => {
    const { race, control, cause, harm } = candidate;
    const isFurther = index > 0;
    const data = { ...race.trial.data, cause: { ...cause, ...(isFurther && { isFurther }) } };
    return {
      proof: { ...race, trial: { ...race.trial, data } },
      control,
      harm,
      isFinal: isFinal(candidate),
    };
  });
};
