/**
 * Says what each query about the lock was for: it asks, renews, releases, or cleans up after a
 * failed attempt. The form of a query and of its reply differs from library to library, so neither
 * decides. Redisson refuses with the time that its key has left, such as `737`, and node-redlock
 * undoes a failed attempt with the same script that releases a lock.
 *
 * What decides is the query's effect on its sender's entry, and the phase of the sender's turn. A
 * query that has changed nothing was meant to do what queries of its shape have done elsewhere in
 * the run.
 */

import { namesKey } from '../model/conversation.ts';
import type { Nanos } from '../model/time.ts';
import type { Entries, Entry } from './entries.ts';
import { NEVER } from './time-span.ts';
import type { Timeline } from './timeline.ts';
import type { Exchange, Meaning, Purpose, Traffic } from './traffic.ts';
import { reportsItsAttempt, type Turn } from './turn.ts';
import type { Turns } from './turns.ts';

export const isFor = (purpose: Purpose, query: Exchange | undefined): boolean =>
  query?.meaning?.purpose === purpose;

type Effect = 'sets' | 'prolongs' | 'removes';

type Phase = 'asking' | 'holding' | 'releasing';

const phaseAt = ({ entered, exited }: Turn, at: Nanos): Phase => {
  if (!entered || at < entered.at) return 'asking';
  return at < (exited?.at ?? NEVER) ? 'holding' : 'releasing';
};

interface LockQuery {
  readonly query: Exchange;
  readonly key: string;
  /** A process with several threads can be in several phases, and a query does not name its own. */
  readonly phases: ReadonlySet<Phase>;
  /** Its sender has said that it is releasing the lock, and does nothing else. */
  readonly isInRelease: boolean;
  /** What it did to an entry of its sender. */
  readonly did: { readonly effect: Effect; readonly entry: Entry } | undefined;
}

const isOnly = (phase: Phase, { phases }: LockQuery): boolean =>
  phases.size === 1 && phases.has(phase);

/** A query that does several things, such as a script, counts for the last one that is listed. */
const effectsOnOwnEntries = ({ all }: Entries): Map<Exchange, LockQuery['did']> => {
  const effects = new Map<Exchange, LockQuery['did']>();
  const changesBy = {
    prolongs: ({ updates }: Entry) => updates,
    removes: ({ ended }: Entry) => (ended?.what === 'deleted' ? [ended] : []),
    sets: ({ created }: Entry) => [created],
  };
  for (const effect of ['prolongs', 'removes', 'sets'] as const) {
    for (const entry of all) {
      for (const { exchange, by } of changesBy[effect](entry)) {
        if (exchange && by === entry.owner) effects.set(exchange, { effect, entry });
      }
    }
  }
  return effects;
};

const lockQueriesIn = (traffic: Traffic, entries: Entries, turns: Turns): LockQuery[] => {
  const effects = effectsOnOwnEntries(entries);
  return traffic.all.flatMap((query) => {
    const did = effects.get(query);
    if (query.topic !== 'lock' && !did) return [];
    const underWay = turns.ofProcess(query.by, query.at, query.at);
    const named = underWay.filter(({ key }) => key === did?.entry.key || namesKey(query, key));
    const own = named.length > 0 ? named : underWay;
    const key = did?.entry.key ?? own[0]?.key ?? query.keys?.[0];
    const phases = new Set(own.map((turn) => phaseAt(turn, query.at)));
    const isInRelease =
      phases.size === 1 && phases.has('releasing') && own.every(reportsItsAttempt);
    return key === undefined ? [] : [{ query, key, phases, isInRelease, did }];
  });
};

/** What a run shows about the ways of its lock. */
class Habits {
  readonly #effectsByShape = new Map<string, Set<Effect>>();
  /** The shapes that have written an entry during its hold. */
  readonly #renewing = new Set<string>();
  /** The shapes that have written an entry before its hold. */
  readonly #asking = new Set<string>();
  /** The shapes with which the first run has seen an application take its lock. */
  readonly #acquires: readonly string[] | undefined;
  /** Whether a failed attempt sends a release even to the servers that have refused it. */
  readonly cleansUpAfterRefusal: boolean;

  constructor(queries: readonly LockQuery[], acquires: readonly string[] | undefined) {
    this.#acquires = acquires;
    for (const sent of queries) {
      if (!sent.did) continue;
      const { shape } = sent.query;
      this.#effectsByShape.getOrInsertComputed(shape, () => new Set()).add(sent.did.effect);
      if (sent.did.effect === 'prolongs' && sent.phases.has('holding')) this.#renewing.add(shape);
      if (isOnly('asking', sent)) this.#asking.add(shape);
    }
    this.cleansUpAfterRefusal = queries.some(
      (sent) => !sent.did && isOnly('asking', sent) && this.intendedEffectOf(sent) === 'removes',
    );
  }

  #hasDone(effect: Effect, shape: string): boolean {
    return this.#effectsByShape.get(shape)?.has(effect) === true;
  }

  renews(shape: string): boolean {
    return this.#renewing.has(shape);
  }

  /** Whether queries of this shape belong to an attempt, as the PEXPIRE after a SETNX does. */
  onlyAsks(shape: string): boolean {
    return this.#asking.has(shape) && !this.renews(shape);
  }

  /** Whether queries of this shape renew, and never take the lock. */
  onlyRenews(shape: string): boolean {
    return this.renews(shape) && !(this.#acquires?.includes(shape) ?? this.#hasDone('sets', shape));
  }

  /** Undefined for a query that only reads or listens. */
  intendedEffectOf({ query, phases }: LockQuery): Effect | undefined {
    const { shape, unlocks, setsExpiry, listens, traits } = query;
    const preferred: readonly Effect[] = phases.has('asking')
      ? ['sets', 'removes', 'prolongs']
      : ['removes', 'prolongs', 'sets'];
    const usual = preferred.find((effect) => this.#hasDone(effect, shape));
    if (usual || listens) return usual;
    // No query of this shape has had an effect, so only its verb or its source can tell.
    if (unlocks || traits.releasesLock) return 'removes';
    if (traits.takesLock) return 'sets';
    if (!setsExpiry || phases.size !== 1) return undefined;
    return phases.has('holding') ? 'prolongs' : undefined;
  }
}

const purposeOfWrite = (sent: LockQuery, effect: Effect, habits: Habits): Purpose => {
  const { query, phases } = sent;
  if (habits.onlyRenews(query.shape)) return 'renew';
  if (phases.has('asking') && !(effect === 'prolongs' && phases.has('holding'))) return 'ask';
  if (phases.has('holding')) return 'renew';
  // Some locks release by writing, for example by lowering a count.
  if (phases.has('releasing') && (sent.did || effect === 'prolongs'))
    return habits.renews(query.shape) ? 'renew' : 'release';
  // One script may do everything, and its release may never have worked.
  if (sent.isInRelease && query.traits.verb === 'script') return 'release';
  return effect === 'sets' || habits.onlyAsks(query.shape) ? 'ask' : 'renew';
};

/** @param previous the last query with a meaning that the process has sent to the same server */
const purposeOfRemoval = (
  { query, phases, did }: LockQuery,
  previous: Meaning | undefined,
  habits: Habits,
  turns: Turns,
): Purpose => {
  if (did) {
    const { entry } = did;
    const wasHeld = turns
      .ofOwner(entry, entry.created.earliestAt, query.at)
      .some(({ entered }) => entered && entered.at <= query.at);
    return wasHeld || phases.size === 0 ? 'release' : 'clean-up';
  }
  if (!phases.has('asking')) return 'release';
  if (phases.size === 1) return 'clean-up';
  // One thread asks while another has the lock. Each failed attempt accounts for one clean-up.
  const followsFailure = previous?.purpose === 'ask' && previous.outcome !== 'done';
  return followsFailure && habits.cleansUpAfterRefusal ? 'clean-up' : 'release';
};

const outcomeOf = (
  { reply, changes, node, at }: Exchange,
  entries: Entries,
): Meaning['outcome'] => {
  if (changes.length > 0) return 'done';
  if (!reply || reply.error) return 'unknown';
  return reply.refused || entries.isWatched(node, at) ? 'refused' : 'unknown';
};

/** Gives the queries their `meaning`. Call it after the last line, since changes come late. */
export const addMeanings = ({ traffic, entries, turns, subject }: Timeline): void => {
  if (turns.all.length === 0) return;
  const queries = lockQueriesIn(traffic, entries, turns);
  const habits = new Habits(queries, subject.foundLock?.acquires);
  const latest = new Map<string, Meaning>();
  for (const sent of queries) {
    const { query, key, did } = sent;
    const effect = did?.effect ?? habits.intendedEffectOf(sent);
    if (!effect) continue;
    const link = `${query.by}>${query.node}`;
    const purpose =
      effect === 'removes'
        ? purposeOfRemoval(sent, latest.get(link), habits, turns)
        : purposeOfWrite(sent, effect, habits);
    query.meaning = { purpose, key, outcome: outcomeOf(query, entries) };
    latest.set(link, query.meaning);
  }
};
