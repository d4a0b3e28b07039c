/** Collects the facts that the cause of an overlap depends on, and that the run's state does not keep. */

import { type FaultSpan, sourceOf } from '../../history/fault-spans.ts';
import type { Grant, Hold, Theft } from '../../history/holds.ts';
import type { RunState } from '../../history/run-state.ts';
import type { EventOf } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/life.ts';
import { isContenderName } from '../../model/scenario.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from '../checkers/checker.ts';
import type { Evidence } from '../duties/evidence.ts';
import { Reconnections } from './reconnections.ts';
import { UngrantedEntries } from './ungranted-entries.ts';

/** A release or an extension that hit another contender's key: the `Theft`s of one request, joined over its nodes. */
export interface KeyTheft {
  readonly thief: string;
  readonly extended: boolean;
  readonly victim: Grant;
  readonly nodes: string[];
  readonly at: Nanos;
  readonly line: number;
}

export class Facts {
  readonly run: RunState;
  readonly ungrantedEntries: UngrantedEntries;
  readonly reconnections: Reconnections;
  readonly promotions: EventOf<'milestone'>[] = [];
  readonly observations: EventOf<'observed'>[] = [];
  readonly keyThefts: KeyTheft[] = [];
  /** The moments at which the test began to keep a holder in the critical section. */
  readonly detentions: EventOf<'gate'>[] = [];
  /** Holds that the test prolonged until another contender had entered. */
  readonly prolonged = new WeakSet<Hold>();
  /** What the tap has recorded. It is set after the last line, if the history is whole. */
  evidence: Evidence | undefined;
  /** Contenders that the test keeps in the critical section now. */
  readonly #detained = new Set<string>();
  #hasRenewed = false;

  constructor(run: RunState) {
    this.run = run;
    this.ungrantedEntries = new UngrantedEntries(run);
    this.reconnections = new Reconnections(run);
  }

  readonly on: Handlers = {
    opened: (entering) => {
      for (const hold of this.run.holds.rivalsOf(entering)) if (this.#detained.has(hold.contender)) this.prolonged.add(hold);
    },
    closed: ({ grant }) => {
      if (grant) this.#hasRenewed ||= grant.extensions.length > 0 || (grant.keyLiveAt ?? 0) > grant.firstLeaseEnd;
    },
    change: ({ what, by, key }) => {
      this.#hasRenewed ||= what === 'renewed' && this.run.holds.open(key).some(({ contender }) => processOf(contender) === by);
    },
    gate: (event) => {
      if (event.gate === 'exit') this.#exitGate(event);
    },
    death: ({ contender }) => this.#detained.delete(contender),
    stolen: (theft, line) => this.#stolen(theft, line),
    milestone: (event) => {
      if (event.what === 'promoted') this.promotions.push(event);
    },
    observed: (event) => void this.observations.push(event),
  };

  #exitGate(event: EventOf<'gate'>): void {
    if (event.state === 'passed') this.#detained.delete(event.writer);
    else {
      this.#detained.add(event.writer);
      this.detentions.push(event);
    }
  }

  #stolen({ owner: victim, node, at }: Theft, line: number): void {
    const request = this.run.holds.endedOperation?.event;
    const last = this.keyThefts.at(-1);
    if (last?.line === line && last.victim === victim) last.nodes.push(node);
    else if (request) this.keyThefts.push({ thief: request.writer, extended: request.f === 'extend', victim, nodes: [node], at, line });
  }

  get faults(): readonly FaultSpan[] {
    return this.run.faults.all;
  }

  /** Whether the lock renews during a hold, as far as this run or the preflight has shown. */
  get renews(): boolean {
    return this.#hasRenewed || this.run.lock.renews;
  }

  /** The faults of this contender, its links or the servers that acted between `from` and `to`. Faults of other contenders do not delay it. */
  faultsAround(contender: string, from: Nanos, to: Nanos): readonly FaultSpan[] {
    const concernsIt = (source: string): boolean => source === processOf(contender) || !isContenderName(source);
    return this.faults.filter(
      ({ targets, injectAt, healedAt }) => targets.map(sourceOf).some(concernsIt) && injectAt <= to && healedAt >= from,
    );
  }

  /** A fault of servers that began or ended between `from` and `to`. In a handover, the old primary stops at a moment that no line records. */
  changeOfServers(from: Nanos, to: Nanos): FaultSpan | undefined {
    const isWithin = (at: Nanos): boolean => at >= from && at <= to;
    return this.faults.find(
      ({ kind, nodes, injectAt, provedAt, healAt, healedAt }) =>
        nodes.length > 0 &&
        (effectsOf(kind).handsOver ? injectAt <= to && healedAt >= from : [injectAt, provedAt, healAt, healedAt].some(isWithin)),
    );
  }
}
