/** Passes each sighting after a failover on to the instance that owes that part of the work. */

import type { RunSubject } from '../../model/run-subject.ts';
import type { Nanos } from '../../model/time.ts';
import type { TimeSpan } from '../time-span.ts';
import type { Comeback } from './comeback.ts';
import { arePeers, type Part, type Routine, strayIdOf } from './routine.ts';
import { isState, mayBeRenamed, type Sighting } from './sightings.ts';

/** The id of the part that stands for all that the idle instances lack. */
const STOPPED_WORK = 'stopped work';

const isMain = ({ kind }: Part): boolean => kind === 'request' || kind === 'hold';

export class Comebacks {
  /** The instances that were connected before the fault. Empty until the roll call begins. */
  readonly survivors = new Map<string, Comeback>();
  /** The latest fresh instance of each name, which the roll call has started for a comparison. */
  readonly fresh = new Map<string, Comeback>();
  /** The instances that the test has killed. */
  readonly killed = new Set<string>();
  /** The survivors whose work does not count for now, since their health check may have healed them. */
  readonly ignored = new Set<string>();
  readonly #subject: RunSubject;
  /** The ids of all that each process has shown. */
  readonly #shown = new Map<Comeback | undefined, Set<string>>();
  /** By the name of a fresh instance: the parts of which it must show at least one. */
  readonly #stoppedWork = new Map<string, readonly Part[]>();
  /** The former leaders that have not yet acted as a standby, each with the parts of a standby. */
  readonly #deposed = new Map<Comeback, readonly Part[]>();

  constructor(subject: RunSubject) {
    this.#subject = subject;
  }

  of(instance: string): Comeback | undefined {
    const survivor = this.ignored.has(instance) ? undefined : this.survivors.get(instance);
    return this.fresh.get(instance) ?? survivor;
  }

  peersOf(instance: string): string[] {
    return [...this.survivors.keys()].filter(
      (other) => other !== instance && arePeers(instance, other, this.#subject),
    );
  }

  /** Whether the fresh instance of this name has done what this part of the old one was. */
  hasFreshShown(instance: string, { id }: Part): boolean {
    return this.fresh.has(instance) && this.#hasShown(this.fresh.get(instance), id);
  }

  /**
   * What a fresh instance must do to prove that an idle one of its role had work. It need not show
   * all that the idle one lacks, since some of that may have ended by itself.
   * @param lately what was last seen before this time has stopped
   */
  routineOfFresh(instance: string, routine: Routine, lately: TimeSpan): Routine {
    // The test first starts a killed peer beside the idle instance, and then replaces that one.
    const idle = this.peersOf(instance).find((peer) => !this.killed.has(peer)) ?? instance;
    const stopped = this.#stoppedWorkOf(idle, lately);
    const events = stopped.filter((part) => !isState(part) && !isMain(part));
    this.#stoppedWork.set(instance, events);
    const pause = Math.max(...events.map((part) => part.pause));
    const anyEvent = events.slice(0, 1).map((part) => ({ ...part, id: STOPPED_WORK, pause }));
    const own = [...routine.parts, ...routine.roleParts];
    const parts = [...own.filter(isMain), ...stopped.filter(isState), ...anyEvent];
    const hasWork = parts.some((part) => !isState(part));
    return { ...routine, parts: hasWork ? parts : [...own, ...parts], roleParts: [] };
  }

  /**
   * The parts that the instance lacks. If it was a standby, they include the leader's work: a fresh
   * instance is alone, so it would lead, and never show the commands of a standby.
   */
  #stoppedWorkOf(instance: string, lately: TimeSpan): Part[] {
    const comeback = this.survivors.get(instance);
    if (!comeback || comeback.workedAt !== undefined) return [];
    const missing = comeback.missingParts(lately.from, lately.to);
    if (!missing.some((part) => comeback.roleParts.includes(part))) return missing;
    const ofPeers = this.peersOf(instance).flatMap(
      (peer) => this.survivors.get(peer)?.roleParts ?? [],
    );
    return [
      ...missing,
      ...ofPeers.filter((part) => !isState(part) && !this.#hasShown(comeback, part.id)),
    ];
  }

  show(instance: string, sighting: Sighting, at: Nanos): void {
    const comeback = this.of(instance);
    if (!comeback) return;
    const isFresh = this.fresh.has(instance);
    const stoppedWork = this.#stoppedWork.get(instance) ?? [];
    for (const id of this.#idsOf(sighting, instance, [...comeback.parts, ...stoppedWork])) {
      this.#followDeposed(comeback, id);
      // What a fresh instance does is no credit to the old ones.
      for (const peer of isFresh ? [] : this.peersOf(instance)) this.#share(id, comeback, peer, at);
      comeback.show(stoppedWork.some((part) => part.id === id) ? STOPPED_WORK : id, at);
      this.#shown.getOrInsert(comeback, new Set()).add(id);
    }
  }

  #hasShown(comeback: Comeback | undefined, id: string): boolean {
    return this.#shown.get(comeback)?.has(id) ?? false;
  }

  /** A new process or a new session may have a new name, and so other keys for the same work. */
  #idsOf(sighting: Sighting, instance: string, parts: readonly Part[]): string[] {
    const { id } = sighting;
    if (this.of(instance)?.routine.knownIds.has(id)) return [id];
    // If this command has always gone to new keys, one more of them says nothing about the others.
    const strayId = strayIdOf(sighting);
    if (parts.some((part) => part.id === strayId)) return [id, strayId];
    const renamed = parts.filter((part) => mayBeRenamed(part, sighting));
    return [...new Set([id, strayId, ...renamed.map((part) => part.id)])];
  }

  /**
   * An instance that begins with its peer's share has taken over from it, as a standby does from a
   * leader. The peer then owes what this instance did before, such as asking for the lease.
   */
  #share(id: string, comeback: Comeback, peerName: string, at: Nanos): void {
    const peer = this.survivors.get(peerName);
    if (!peer?.roleParts.some((part) => part.id === id)) return;
    const isNew = !this.#hasShown(comeback, id);
    if (this.killed.has(peerName)) {
      if (isNew) this.#inherit(comeback, peer);
    } else if (isNew && !this.#hasShown(peer, id)) {
      [comeback.roleParts, peer.roleParts] = [peer.roleParts, comeback.roleParts];
      this.#deposed.delete(comeback);
      if (peer.roleParts.some(({ isAttempt }) => isAttempt))
        this.#deposed.set(peer, peer.roleParts);
    } else {
      peer.show(id, at);
    }
  }

  /**
   * A former leader that goes on with its work is a second leader, and not a standby that is stuck.
   * The data shows whether that does harm. Its last commands may only have been queued, so it is a
   * standby after all once it acts as one.
   */
  #followDeposed(comeback: Comeback, id: string): void {
    const ofStandby = this.#deposed.get(comeback);
    if (!ofStandby) return;
    const role = [ofStandby, comeback.routine.roleParts].find((parts) =>
      parts.some((part) => part.id === id),
    );
    if (role === ofStandby) this.#deposed.delete(comeback);
    if (role && role !== comeback.roleParts) comeback.roleParts = role;
  }

  /** Nobody is left to take over the heir's own share, so it keeps what it has never resumed. */
  #inherit(heir: Comeback, killedPeer: Comeback): void {
    const isOwed = (part: Part): boolean => !isState(part) && !this.#hasShown(heir, part.id);
    heir.roleParts = [...killedPeer.roleParts, ...heir.roleParts.filter(isOwed)];
    killedPeer.roleParts = [];
  }
}
