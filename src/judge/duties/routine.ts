/**
 * Sorts out the routine of a self-driven program: holds whose keys only their owner wrote, and deleted when it left. No duty is broken there, so a service
 * with many keys needs memory only for what is open, recent or unusual. A rule may look `MARGIN` beyond the turn or entry that it accuses. If it looks
 * further, its evidence must be among the precedents.
 */
import type { TimeSpan } from '../../history/time-span.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { RECORDING_LAG } from '../../model/tolerances.ts';
import type { Change, Entry, NeededRecord } from './entries.ts';
import { type Evidence, indexBy } from './evidence.ts';
import { keepAlives } from './keep.ts';
import { NEVER, type Turn } from './turns.ts';

const MARGIN: Nanos = nanos(1_000);
/** Lines that are read late, and changes that are reported late, have arrived after this time. */
const RECENT: Nanos = nanos(10_000);

/** The part of the evidence that a duty may still need. */
interface Needed extends NeededRecord {
  hasTurn(turn: Turn): boolean;
}

const changesOf = ({ created, updates, ended }: Entry): Change[] => [created, ...updates, ...(ended ? [ended] : [])];

const isRoutineEntry = (entry: Entry, evidence: Evidence): boolean => {
  const isInTurn = (update: Change): boolean =>
    evidence.turnsAt(entry, evidence.earliest(update), evidence.earliest(update) + RECORDING_LAG).length > 0;
  return entry.ended?.what === 'deleted' && changesOf(entry).every(({ by }) => by === entry.owner) && entry.updates.every(isInTurn);
};

const isRoutineTurn = (turn: Turn, evidence: Evidence): boolean =>
  turn.to !== NEVER &&
  evidence.ownEntries(turn, turn.from, turn.to).every((entry) => entry.to >= turn.to - RECORDING_LAG && isRoutineEntry(entry, evidence));

/** The first release of each shape. They show what a missing release would look like. */
const precedentReleases = ({ entries }: Evidence): Entry[] => {
  const releases = entries.filter(({ ended, owner }) => ended?.what === 'deleted' && ended.by === owner);
  return [...new Map(releases.toReversed().map((entry) => [entry.ended?.exchange?.shape, entry])).values()];
};

/** The holds that sent a renewal sooner than all earlier holds of their process. They show when a missing renewal was due. */
const precedentRenewals = (evidence: Evidence): Turn[] => {
  const soonest = new Map<string, Nanos>();
  return evidence.holds.filter((turn) => {
    const [entry] = evidence.ownEntries(turn, turn.entered.at);
    let isSooner = false;
    for (const [index, { at }] of (entry ? keepAlives(entry, turn, evidence) : []).entries()) {
      const [name, delay] = [`${turn.process} ${index}`, at - turn.entered.at];
      if (delay >= (soonest.get(name) ?? NEVER)) continue;
      soonest.set(name, delay);
      isSooner = true;
    }
    return isSooner;
  });
};

export const neededOf = (evidence: Evidence): Needed => {
  const recentSince = evidence.end - RECENT;
  const [turns, entries] = [new Set<Turn>(), new Set<Entry>()];
  const traffic: (TimeSpan & { readonly process: string })[] = [];

  for (const turn of [...evidence.turns.filter((one) => !isRoutineTurn(one, evidence)), ...precedentRenewals(evidence)]) {
    const [from, to] = [turn.from - MARGIN, turn.to + MARGIN];
    turns.add(turn);
    traffic.push({ process: turn.process, from, to });
    for (const entry of evidence.ownEntries(turn, from, to)) entries.add(entry);
  }
  for (const entry of [...evidence.entries.filter((one) => !isRoutineEntry(one, evidence)), ...precedentReleases(evidence)]) {
    const changes = changesOf(entry);
    const from = changes.reduce((first, change) => Math.min(first, evidence.earliest(change)), entry.from) - MARGIN;
    const to = entry.to + MARGIN;
    for (const other of evidence.entriesOfKey(entry.key, from, to)) entries.add(other);
    for (const process of new Set(changes.flatMap(({ by }) => by ?? []))) {
      traffic.push({ process, from, to });
      for (const turn of evidence.turnsAt({ owner: process, key: entry.key }, from, to)) turns.add(turn);
    }
  }
  const hasEntry = (entry: Entry): boolean => entry.to >= recentSince || entries.has(entry);
  // Without its turns, an entry would seem to be renewed for nobody.
  for (const entry of evidence.entries.filter(hasEntry))
    for (const turn of evidence.turnsAt(entry, evidence.earliest(entry.created), entry.to + RECORDING_LAG)) turns.add(turn);

  const trafficOf = indexBy(traffic, ({ process }) => process);
  return {
    hasTurn: (turn) => turn.to >= recentSince || turns.has(turn),
    hasEntry,
    hasTraffic: (process, at) => at >= recentSince || (trafficOf.get(process)?.touching(at).length ?? 0) > 0,
  };
};
