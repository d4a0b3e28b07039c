/** Collects the facts that the cause of an overlap depends on, and that the run's state does not keep. */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { leaseOf } from '../../history/held-key.ts';
import type { Grant, Hold, Theft } from '../../history/holds.ts';
import { lastSeenAlive } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Promotion } from '../../history/server-state.ts';
import type { EventOf } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from '../checkers/checker.ts';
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
  readonly keyThefts: KeyTheft[] = [];
  /** The moments at which the test began to keep a holder in the critical section. */
  readonly detentions: EventOf<'gate'>[] = [];
  /** Holds that the test prolonged until another contender had entered. */
  readonly prolonged = new WeakSet<Hold>();
  /** Contenders that the test keeps in the critical section now. */
  readonly #detained = new Set<string>();
  #renews: boolean | undefined;

  constructor(run: RunState) {
    this.run = run;
    this.ungrantedEntries = new UngrantedEntries(run);
  }

  readonly on: Handlers = {
    opened: (entering) => {
      for (const hold of this.run.holds.rivalsOf(entering)) if (this.#detained.has(hold.contender)) this.prolonged.add(hold);
    },
    gate: (event) => {
      if (event.gate === 'exit') this.#exitGate(event);
    },
    death: ({ contender }) => this.#detained.delete(contender),
    stolen: (theft, line) => this.#stolen(theft, line),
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

  get promotions(): readonly Promotion[] {
    return this.run.servers.promotions;
  }

  /** Whether the lock renews during a hold, as far as this run or the preflight has shown. */
  get renews(): boolean {
    const { run } = this;
    const wasRenewed = (hold: Hold): boolean =>
      (hold.grant !== undefined && (hold.grant.extensions.length > 0 || lastSeenAlive(hold, run) > hold.grant.firstLeaseEnd)) ||
      (leaseOf(hold, run)?.renewals.length ?? 0) > 0;
    this.#renews ??= run.lock.renews || run.holds.all.some(wasRenewed);
    return this.#renews;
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
