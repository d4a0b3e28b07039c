/** Passes each sighting after a failover on to the instance that owes that part of the work. */

import type { RunSubject } from '../../model/run-subject.ts';
import type { Nanos } from '../../model/time.ts';
import type { Comeback } from './comeback.ts';
import { arePeers, strayIdOf } from './routine.ts';
import type { Sighting } from './sightings.ts';

export class Comebacks {
  /** The instances that were connected before the fault. Empty until the roll call begins. */
  readonly survivors = new Map<string, Comeback>();
  /** The latest fresh instance of each name, which the roll call has started for a comparison. */
  readonly fresh = new Map<string, Comeback>();
  /** The instances that the test has killed, until it starts them again. */
  readonly killed = new Set<string>();
  /** The instances that have a new process since the fault. */
  readonly restarted = new Set<string>();
  readonly #subject: RunSubject;
  /** The ids of all that each process has shown. */
  readonly #shown = new Map<Comeback, Set<string>>();

  constructor(subject: RunSubject) {
    this.#subject = subject;
  }

  of(instance: string): Comeback | undefined {
    return this.fresh.get(instance) ?? this.survivors.get(instance);
  }

  peersOf(instance: string): string[] {
    return [...this.survivors.keys()].filter(
      (other) => other !== instance && arePeers(instance, other, this.#subject),
    );
  }

  show(instance: string, sighting: Sighting, at: Nanos): void {
    const comeback = this.of(instance);
    if (!comeback) return;
    const peers = this.peersOf(instance);
    for (const id of this.#idsOf(sighting, instance, comeback)) {
      for (const peer of peers) this.#share(id, comeback, peer, at);
      comeback.show(id, at);
      this.#shown.set(comeback, (this.#shown.get(comeback) ?? new Set<string>()).add(id));
    }
  }

  /** A new process may have a new name, and so other keys for the same work. */
  #idsOf(sighting: Sighting, instance: string, { routine, parts }: Comeback): string[] {
    const { id, group } = sighting;
    if (routine.knownIds.has(id)) return [id];
    const renamed = this.restarted.has(instance)
      ? parts.filter((part) => part.group === group)
      : [];
    return [...new Set([id, strayIdOf(sighting), ...renamed.map((part) => part.id)])];
  }

  /**
   * An instance that begins with its peer's share has taken over from it, as a standby does from a
   * leader. The peer then owes what this instance did before, such as asking for the lease.
   */
  #share(id: string, comeback: Comeback, peerName: string, at: Nanos): void {
    const peer = this.of(peerName);
    if (!peer?.roleParts.some((part) => part.id === id)) return;
    const hasShown = (one: Comeback): boolean => this.#shown.get(one)?.has(id) ?? false;
    const takesOver = !hasShown(comeback) && (!hasShown(peer) || this.killed.has(peerName));
    if (takesOver) [comeback.roleParts, peer.roleParts] = [peer.roleParts, comeback.roleParts];
    else peer.show(id, at);
  }
}
