/**
 * Collects the marks for the row of faults in a run's timeline. Most faults become a span from
 * injection to healing. A kill, a restart and the promotion of a replica are moments. Feed every
 * event to `observe`, and then call `conclude`.
 */

import { type FaultSpan, FaultSpans } from '../../history/fault-spans.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * A `span` is a lasting fault. The other kinds are moments, whose `to` equals `from`. `back` is the
 * restart after a kill.
 */
export interface NemesisMark {
  readonly kind: 'span' | 'kill' | 'back' | 'promoted';
  readonly label: string;
  readonly from: Nanos;
  readonly to: Nanos;
}

export class NemesisMarks {
  readonly #marks: NemesisMark[] = [];
  readonly #faults = new FaultSpans();
  /** When each server first granted the lock. */
  readonly #firstGrantAt = new Map<string, Nanos>();
  /**
   * Servers that were the primary before. They may still grant, so their grants do not date a
   * promotion.
   */
  readonly #formerPrimaries = new Set<string>();

  observe(event: HistoryEvent, line: number): void {
    if (event.type === 'fault') this.#observeFault(event, line);
    const isSuccessfulAcquire = event.type === 'ok' && event.f === 'acquire';
    if (isSuccessfulAcquire) this.#noteGrants(event);
    if (event.type === 'milestone' && event.what === 'promoted') this.#markPromotion(event);
    // A kill that belongs to an active fault is drawn by that fault.
    if (
      event.type === 'kill' &&
      !this.#faults.lasting.some(({ targets }) => targets.includes(processOf(event.contender)))
    ) {
      this.#addMoment('kill', `kill ${event.contender}`, event.at);
    }
  }

  /** All marks in order of time. Faults without healing last until `end`. */
  conclude(end: Nanos): readonly NemesisMark[] {
    for (const fault of this.#faults.lasting) this.#addMark(fault, end);
    return this.#marks.toSorted((first, second) => first.from - second.from);
  }

  #noteGrants({ at, answers = [] }: EventOf<'ok'>): void {
    for (const { node, said } of answers) {
      if (said === 'granted' && !this.#firstGrantAt.has(node)) this.#firstGrantAt.set(node, at);
    }
  }

  /**
   * Replicas do not grant. So a grant shows that the node was promoted, even before we saw the
   * promotion.
   */
  #markPromotion({ node = '', at }: EventOf<'milestone'>): void {
    const promotedAt = this.#formerPrimaries.has(node)
      ? at
      : Math.min(at, this.#firstGrantAt.get(node) ?? at);
    this.#addMoment('promoted', `promoted ${node}`.trim(), promotedAt);
    for (const primary of [node, ...this.#firstGrantAt.keys()]) this.#formerPrimaries.add(primary);
  }

  #observeFault(event: EventOf<'fault'>, line: number): void {
    // A fault is drawn once it is healed.
    const fault = this.#faults.see(event, line);
    if (!fault || event.phase !== 'healed') return;
    this.#addMark(fault, event.at);
    if (isKill(fault)) this.#addMoment('back', `${fault.targets.join(', ')} back`, event.at);
  }

  #addMark(fault: FaultSpan, at: Nanos): void {
    const { words, judged, provedAt, injectAt: from } = fault;
    // `judged` means that the test has checked whether the fault took effect. If it did not,
    // `provedAt` stays infinite.
    const isUnproved = judged && !Number.isFinite(provedAt);
    const label = isUnproved ? `${words} (not proved)` : words;
    if (isKill(fault)) this.#addMoment('kill', label, from);
    else this.#marks.push({ kind: 'span', label, from, to: Math.max(from, at) });
  }

  #addMoment(kind: NemesisMark['kind'], label: string, at: Nanos): void {
    this.#marks.push({ kind, label, from: at, to: at });
  }
}

/** Whether the fault kills a server, which then loses its keys, or a contender. */
const isKill = ({ kind }: FaultSpan): boolean => {
  const { losesKeys, killsContender } = effectsOf(kind);
  return losesKeys === true || killsContender === true;
};
