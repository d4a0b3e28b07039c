/**
 * Validity of a run of self-driven programs. A key is contended if another copy waited for it. A queue also prefers released jobs to new ones, so a copy
 * that took a new job would have taken another copy's job if that had been free.
 */

import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { list } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CompleteCheckResult, Finding } from '../../../model/verdict.ts';
import { type Checker, type Handlers, inOrder } from '../checker.ts';
import { ContractUse } from './contract-use.ts';
import { FaultOnWork } from './fault-on-work.ts';
import { Handovers } from './handovers.ts';
import { LateGrants } from './late-grants.ts';
import { LostJobLocks } from './lost-job-locks.ts';
import { NewWork } from './new-work.ts';
import { mustMeet, neverInjected } from './required-faults.ts';
import { hasOverlap, ServiceKeys } from './service-keys.ts';

/** This many keys take some hundred MB of memory. Later keys do not count as new work. */
const MOST_KEYS = 1_000_000;
const LOSSES_SHOWN = 3;

export class WorkCoverage implements Checker {
  readonly name = 'coverage' as const;
  readonly on: Handlers;
  readonly #run: RunState;
  /** The faults that must hit a program at work. */
  readonly #faults: FaultOnWork[] = [];
  readonly #newWork = new NewWork();
  /** Contenders that wait at their gate, before the start of their program. */
  readonly #unstarted = new Set<string>();
  readonly #keys = new Set<string>();
  readonly #handovers = new Handovers();
  readonly #lostLocks: LostJobLocks;
  readonly #serviceKeys: ServiceKeys | undefined;
  readonly #lateGrants: LateGrants | undefined;
  readonly #contractUse: ContractUse;
  #holds = 0;
  #contended = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#serviceKeys = run.begin.witness && new ServiceKeys(run);
    this.#contractUse = new ContractUse(run);
    this.#lostLocks = new LostJobLocks(run);
    this.#lateGrants = run.begin.witness && new LateGrants(run);
    this.on = inOrder(this.#on, this.#lateGrants?.on ?? {});
  }

  readonly #on: Handlers = {
    opened: (hold) => this.#opened(hold),
    closed: (hold) => this.#closed(hold),
    enter: (event) => {
      if (this.#handovers.entered(event)) for (const fault of this.#faults) fault.waitedFor(event.key);
    },
    exit: (event) => this.#handovers.exited(event),
    observed: (event, line) => this.#lostLocks.observed(event, line),
    request: (event) => this.#serviceKeys?.requested(event),
    reply: (event) => {
      const rival = this.#serviceKeys?.answered(event);
      if (rival) for (const fault of this.#faults) fault.askedDuring(rival);
    },
    change: (event) => this.#serviceKeys?.changed(event),
    fault: (event) => this.#fault(event),
    gate: ({ writer, state, at }) => {
      if (state === 'waiting') this.#unstarted.add(writer);
      else this.#started(writer, at);
    },
  };

  #started(contender: string, at: Nanos): void {
    this.#unstarted.delete(contender);
    for (const fault of this.#faults) fault.started(contender, at);
  }

  #opened(hold: Hold): void {
    this.#serviceKeys?.opened(hold);
    this.#contractUse.opened(hold);
    // Where copies choose their keys, new work is no evidence, and no key needs to be remembered.
    const isNew = this.#run.begin.lockPer !== 'key' && !this.#keys.has(hold.key) && this.#keys.size < MOST_KEYS;
    if (isNew) {
      this.#keys.add(hold.key);
      this.#newWork.taken(hold);
    }
    // A copy that takes over work under way has tested its lock too. Where copies choose their keys, any grant shows that the servers answer.
    const isTakeover = this.#run.holds.rivalsOf(hold).length > 0;
    if (isNew || isTakeover || this.#run.begin.lockPer === 'key') for (const fault of this.#faults) fault.tookNewWork(hold);
  }

  #closed(hold: Hold): void {
    this.#lostLocks.closed(hold);
    this.#serviceKeys?.closed(hold);
    for (const fault of this.#faults) fault.closed(hold, this.#run.servers.enough, this.#run.leases.of(hold) !== undefined);
    if (hold.end !== 'exit') return;
    this.#holds += 1;
    if (this.#newWork.wasTakenDuring(hold)) this.#contended += 1;
  }

  #fault(event: EventOf<'fault'>): void {
    const fault = this.#run.faults.of(event.step);
    if (!fault || event.phase !== 'inject' || !mustMeet(this.#run.begin.coverage, event.step)) return;
    const { servers, begin } = this.#run;
    const isUnwatched = begin.unwatched === true;
    this.#faults.push(
      new FaultOnWork(fault, {
        isOutage: begin.expectation.kind === 'unavailable',
        needsRival: begin.witness !== undefined && begin.lockPer === 'key',
        hasEnoughServers: servers.enough,
        unstarted: this.#unstarted,
        isUnwatched,
      }),
    );
  }

  #missing(overlapped: boolean): string[] {
    if (this.#holds === 0) return ['Nobody finished any work, so nothing was tested.'];
    if (this.#contention === 0) return [this.#uncontendedInWords()];
    const lateGrant = overlapped ? undefined : this.#lateGrants?.whyUntested;
    const injected = this.#faults.map(({ fault }) => fault.step);
    return [
      ...this.#contractUse.missing,
      ...this.#faults.flatMap(({ whyUntested }) => whyUntested ?? []),
      ...(lateGrant === undefined ? [] : [lateGrant]),
      ...neverInjected(this.#run.begin.coverage, injected).map(
        (step) => `The fault of step "${step}" never came, and it was to meet somebody at work.`,
      ),
    ];
  }

  /** Taking new work is no contention where each copy chooses its own keys. */
  get #contention(): number {
    return Math.max(this.#handovers.contended, this.#serviceKeys?.contended ?? 0, this.#run.begin.lockPer === 'key' ? 0 : this.#contended);
  }

  #uncontendedInWords(): string {
    const shared = this.#handovers.mostShared;
    if (shared)
      return `${shared.key} was done ${shared.holds} times, by ${list([...shared.copies].toSorted())} in turn. No copy was waiting for a key while another had it, so nothing was tested. If it is to be done once in each period, give that period, such as --once-per 2s.`;
    const { ownKeys } = this.#handovers;
    if (this.#run.begin.witness && ownKeys.length > 1 && ownKeys.length <= this.#run.begin.contenders.length)
      return `Each copy took a key of its own, again and again: ${list(ownKeys)}. If they got the same request, that is probably a bug: the key must not depend on the process.`;
    return this.#run.begin.lockPer === 'key'
      ? 'No two copies ever wanted the same key, so nothing was tested. Let them work on fewer keys.'
      : 'Only one copy was at work at a time, and no two had the same lock, so nothing was tested.';
  }

  conclude(_: Nanos, before: readonly CheckResult[]): CompleteCheckResult {
    const overlapped = hasOverlap(before);
    for (const fault of this.#faults) fault.weighRivals((rival) => overlapped || this.#serviceKeys?.wasKeptOut(rival) === true);
    const lost = (this.#serviceKeys ?? this.#lostLocks).findings(before);
    const finding = (text: string): Finding => ({ check: this.name, text, contenders: [], lines: [], counts: true });
    const findings = [...lost.slice(0, LOSSES_SHOWN), ...this.#missing(overlapped).map(finding)];
    const what = this.#run.begin.lockPer === 'key' ? 'holds that another copy waited for' : 'holds while another copy took new work';
    return {
      name: this.name,
      verdict: findings.length > 0 ? 'inconclusive' : 'pass',
      measured: { what, value: `${Math.min(this.#contention, this.#holds)} of ${this.#holds}` },
      values: {
        grants: this.#holds,
        attempts: null,
        contended: this.#contention,
        faults: this.#faults.length,
        met: this.#faults.filter(({ met }) => met).length,
        injected: this.#faults.length,
        lostUnmet: lost.length,
        ...this.#serviceKeys?.values,
      },
      findings,
    };
  }
}
