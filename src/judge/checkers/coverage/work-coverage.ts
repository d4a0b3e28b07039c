/**
 * Decides whether a run has really tested the lock of self-driven programs.
 *
 * Without recorded attempts, contention between the instances has to be inferred:
 * - An instance took a key right after another had left it, so it had been waiting.
 * - An instance's query for a held key was recorded.
 * - An instance took a new job from a queue. A queue prefers released jobs to new ones, so it would
 *   have taken another instance's job if that had been free.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { list } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import { ContractUse } from './contract-use.ts';
import {
  type Assessment,
  type CoverageGap,
  type CoverageRule,
  type FaultCoverage,
  type FaultOutcome,
  mustMeet,
  remedyForIdleFault,
} from './coverage-rule.ts';
import { FaultOnWork } from './fault-on-work.ts';
import { Handovers } from './handovers.ts';
import { whyLateGrantIsUntested } from './late-grants.ts';
import { NewWork } from './new-work.ts';
import { ServiceKeys } from './service-keys.ts';
import { unmetLossesOfWork } from './unmet-losses.ts';

const LOSSES_SHOWN = 3;

export class WorkCoverage implements CoverageRule {
  readonly target = 'somebody at work';
  readonly #run: RunState;
  /** The faults that must hit a program at work. */
  readonly #faults: FaultOnWork[] = [];
  readonly #newWork = new NewWork();
  /** Contenders whose programs the test has not started yet. */
  readonly #unstarted = new Set<string>();
  readonly #seenKeys = new Set<string>();
  readonly #handovers = new Handovers();
  /** Undefined unless the run tests a service. */
  readonly #serviceKeys: ServiceKeys | undefined;
  readonly #contractUse: ContractUse;
  #finishedHoldCount = 0;
  /** Holds during which another instance took new work. */
  #holdsBesideNewWork = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#serviceKeys = run.subject.witness && new ServiceKeys(run);
    this.#contractUse = new ContractUse(run);
  }

  readonly on: Handlers = {
    opened: (hold) => this.#opened(hold),
    closed: (hold) => this.#closed(hold),
    enter: (event) => {
      const hadWaited = this.#handovers.entered(event);
      if (hadWaited) {
        for (const fault of this.#faults) fault.waitedFor(event.key);
      }
    },
    exit: (event) => this.#handovers.exited(event),
    request: (event) => this.#serviceKeys?.queried(event),
    reply: (event) => {
      const rival = this.#serviceKeys?.answered(event);
      if (rival) {
        for (const fault of this.#faults) fault.askedDuring(rival);
      }
    },
    change: (event) => this.#serviceKeys?.changed(event),
    fault: (event) => this.#fault(event),
    // A program is started when the test lets its contender pass the gate.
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
    this.#contractUse.opened(hold);
    for (const fault of this.#faults) fault.opened(hold);
    // A new key shows contention only if a queue has handed it out.
    const isNew = !this.#run.subject.choosesKeys && !this.#seenKeys.has(hold.key);
    if (isNew) {
      this.#seenKeys.add(hold.key);
      this.#newWork.taken(hold);
    }
    // A fault needs evidence that the servers were granting locks. Besides a new job, that is the
    // takeover of a job that another instance is still doing, or any grant where instances choose
    // their keys.
    const isTakeover = this.#run.holds.rivalsOf(hold).length > 0;
    if (isNew || isTakeover || this.#run.subject.choosesKeys) {
      for (const fault of this.#faults) fault.tookNewWork(hold);
    }
  }

  #closed(hold: Hold): void {
    for (const fault of this.#faults) {
      // If the servers showed the hold's lease, the queries of rivals for its key are known too.
      const showsRivals = this.#serviceKeys !== undefined && leaseOf(hold, this.#run) !== undefined;
      fault.closed(hold, this.#run.servers.enough, showsRivals);
    }
    if (hold.end !== 'exit') return;
    this.#finishedHoldCount += 1;
    if (this.#newWork.wasTakenDuring(hold)) this.#holdsBesideNewWork += 1;
  }

  #fault(event: EventOf<'fault'>): void {
    const fault = this.#run.faults.of(event.step);
    if (!fault || event.phase !== 'inject' || !mustMeet(this.#run.begin.coverage, event.step)) {
      return;
    }
    const { servers, begin, subject, lock } = this.#run;
    const { isUnwatched } = lock;
    this.#faults.push(
      new FaultOnWork(fault, {
        isOutage: begin.expectation.kind === 'unavailable',
        needsRival: subject.witness !== undefined && subject.choosesKeys,
        hasEnoughServers: servers.enough,
        unstarted: this.#unstarted,
        isUnwatched,
      }),
    );
  }

  /**
   * A lower bound for the number of holds that another instance wanted. Each source sees only some
   * of them: a queue shows no rival's query, and an instance that polls shows no prompt handover.
   * One hold may be seen by several, so they are not added up.
   */
  get #contendedHoldCount(): number {
    const besideNewWork = this.#run.subject.choosesKeys ? 0 : this.#holdsBesideNewWork;
    return Math.max(this.#handovers.contended, this.#serviceKeys?.contended ?? 0, besideNewWork);
  }

  #uncontendedInWords(): string {
    const shared = this.#handovers.mostShared;
    if (shared) {
      return `${shared.key} was done ${shared.holds} times, by ${list([...shared.instances].toSorted())} in turn. No instance was waiting for a key while another had it, so nothing was tested. If it is to be done once in each period, give that period, such as --once-per 2s.`;
    }
    const { ownKeys } = this.#handovers;
    const hasKeyPerInstance =
      ownKeys.length > 1 && ownKeys.length <= this.#run.begin.contenders.length;
    if (this.#run.subject.witness && hasKeyPerInstance) {
      return `Each instance took a key of its own, again and again: ${list(ownKeys)}. If they got the same request, that is probably a bug: the key must not depend on the process.`;
    }
    return this.#run.subject.choosesKeys
      ? 'No two instances ever wanted the same key, so nothing was tested. Let them work on fewer keys.'
      : 'Only one instance was at work at a time, and no two had the same lock, so nothing was tested.';
  }

  outcomeOf(span: FaultSpan, before: readonly CheckResult[]): FaultOutcome {
    const fault = this.#faults.find((candidate) => candidate.fault === span);
    // A rival's query has tested the fault if the held key refused it, or if the run found an
    // overlap.
    fault?.judgeRivalQueries(
      (rival) => hasCountingOverlap(before) || this.#serviceKeys?.wasKeptOut(rival) === true,
    );
    return { met: fault?.met === true, gap: fault?.whyUntested(remedyForIdleFault(this.#run)) };
  }

  #gaps(faults: FaultCoverage, before: readonly CheckResult[]): readonly CoverageGap[] {
    if (this.#finishedHoldCount === 0) return ['Nobody finished any work, so nothing was tested.'];
    if (this.#contendedHoldCount === 0) return [this.#uncontendedInWords()];
    const lateGrantGap =
      this.#run.subject.witness && !hasCountingOverlap(before) && whyLateGrantIsUntested(this.#run);
    return [
      ...this.#contractUse.missing,
      ...faults.gaps,
      ...(lateGrantGap ? [lateGrantGap] : []),
      ...faults.neverInjected,
    ];
  }

  assess(faults: FaultCoverage, before: readonly CheckResult[]): Assessment {
    const losses = unmetLossesOfWork(this.#run, before);
    const what = this.#run.subject.choosesKeys
      ? 'holds that another instance waited for'
      : 'holds while another instance took new work';
    return {
      measured: {
        what,
        value: `${Math.min(this.#contendedHoldCount, this.#finishedHoldCount)} of ${this.#finishedHoldCount}`,
      },
      values: {
        grants: this.#finishedHoldCount,
        attempts: null,
        contended: this.#contendedHoldCount,
        injected: faults.required,
        lostUnmet: losses.length,
        ...this.#serviceKeys?.values,
      },
      gaps: [...losses.slice(0, LOSSES_SHOWN), ...this.#gaps(faults, before)],
    };
  }
}
