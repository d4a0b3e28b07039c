/**
 * Marks on the nemesis' lane: a span from injection to healing for each fault, and moments such as
 * a kill.
 */

import { type FaultSpan, FaultSpans } from '../../history/fault-spans.ts';
import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import type { Nanos } from '../../model/time.ts';

/** A span (`<-- cut … -->`), or a moment: then `to` equals `from`. */
export interface NemesisMark {
  readonly kind: 'span' | 'kill' | 'back' | 'promoted';
  readonly label: string;
  readonly from: Nanos;
  readonly to: Nanos;
}

export class NemesisMarks {
  readonly #marks: NemesisMark[] = [];
  readonly #faults = new FaultSpans();
  /** Each node's first grant. */
  readonly #granted = new Map<string, Nanos>();
  /** Nodes that were the primary before. They may still grant. */
  readonly #former = new Set<string>();

  observe(event: HistoryEvent, line: number): void {
    if (event.type === 'fault') this.#fault(event, line);
    if (event.type === 'ok' && event.f === 'acquire') this.#grants(event);
    if (event.type === 'milestone' && event.what === 'promoted') this.#promoted(event);
    if (
      event.type === 'kill' &&
      !this.#faults.lasting.some(({ targets }) => targets.includes(processOf(event.contender)))
    ) {
      this.#moment('kill', `kill ${event.contender}`, event.at);
    }
  }

  /** All marks in order of time. Faults without healing last until `end`. */
  conclude(end: Nanos): readonly NemesisMark[] {
    for (const fault of this.#faults.lasting) this.#ended(fault, end);
    return this.#marks.toSorted((one, other) => one.from - other.from);
  }

  #grants({ at, answers = [] }: EventOf<'ok'>): void {
    for (const { node, said } of answers) {
      if (said === 'granted' && !this.#granted.has(node)) this.#granted.set(node, at);
    }
  }

  /**
   * Replicas do not grant. So a grant shows that the node was promoted, even before we saw the
   * promotion.
   */
  #promoted({ node = '', at }: EventOf<'milestone'>): void {
    const by = this.#former.has(node) ? at : Math.min(at, this.#granted.get(node) ?? at);
    this.#moment('promoted', `promoted ${node}`.trim(), by);
    for (const other of [node, ...this.#granted.keys()]) this.#former.add(other);
  }

  #fault(event: EventOf<'fault'>, line: number): void {
    const fault = this.#faults.see(event, line);
    if (!fault || event.phase !== 'healed') return;
    this.#ended(fault, event.at);
    if (isKill(fault)) this.#moment('back', `${fault.targets.join(', ')} back`, event.at);
  }

  #ended(fault: FaultSpan, at: Nanos): void {
    const { words, judged, provedAt, injectAt: from } = fault;
    const label = judged && !Number.isFinite(provedAt) ? `${words} (not proved)` : words;
    if (isKill(fault)) this.#moment('kill', label, from);
    else this.#marks.push({ kind: 'span', label, from, to: Math.max(from, at) });
  }

  #moment(kind: NemesisMark['kind'], label: string, at: Nanos): void {
    this.#marks.push({ kind, label, from: at, to: at });
  }
}

/** A kill is drawn as a moment, any other fault as a span. */
const isKill = ({ kind }: FaultSpan): boolean => {
  const { losesKeys, killsContender } = effectsOf(kind);
  return losesKeys === true || killsContender === true;
};
