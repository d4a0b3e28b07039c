/**
 * Decides whether a run has really tested the lock of scheduled work, which is due once in each
 * period. A second instance of the scheduler must have asked for work that another had begun, and
 * every required fault must have met such work.
 */
import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunPeriods } from '../../../history/run-periods.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { plural } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { type Handlers, inOrder } from '../checker.ts';
import {
  type Assessment,
  type CoverageGap,
  type CoverageRule,
  type FaultCoverage,
  type FaultOutcome,
  hasCheckFailed,
} from './coverage-rule.ts';
import { LateInstances } from './late-instances.ts';
import { LostPeriod } from './lost-period.ts';

export class PeriodCoverage implements CoverageRule {
  readonly target = 'a job';
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #lateInstances: LateInstances;
  readonly #lostPeriod: LostPeriod;
  readonly #periods: RunPeriods;
  #attempts = 0;

  constructor(run: RunState, periods: RunPeriods) {
    this.#run = run;
    this.#periods = periods;
    this.#lateInstances = new LateInstances(periods, run.subject.isSelfDriven);
    this.#lostPeriod = new LostPeriod(run, periods);
    this.on = inOrder(this.#lostPeriod.on, {
      enter: (event) => this.#lateInstances.see(event),
      'invoke acquire': () => {
        this.#attempts += 1;
      },
      'fail acquire': (event) => this.#lateInstances.see(event),
      request: (event) => this.#lateInstances.see(event),
    });
  }

  /**
   * Whether a job began while the fault acted, or earlier in the period in which the fault came.
   * Each job is one of the run's `holds`.
   */
  #hasMetWork({ injectAt, healAt }: FaultSpan): boolean {
    const from = Math.min(
      this.#periods.startOf(this.#periods.numberAt(injectAt)),
      this.#scheduledSince(injectAt),
    );
    return this.#run.holds.all.some(({ enterAt }) => enterAt >= from && enterAt < healAt);
  }

  /**
   * The earliest time at which the job of the period around `at` can have begun. The timer of a
   * user's application need not follow the calendar, so its period may have begun a whole period
   * earlier. That timer also stands still while a fault holds its instance back. Other programs
   * follow the calendar, which the caller allows for, so `at` is returned for them.
   */
  #scheduledSince(at: Nanos): Nanos {
    const { subject, faults } = this.#run;
    if (subject.kind !== 'measured-application') return at;
    const holdUp = faults.all.find(
      ({ kind, injectAt, healAt }) => effectsOf(kind).stallsHolder && injectAt <= at && at < healAt,
    );
    return (holdUp?.injectAt ?? at) - millisToNanos(this.#periods.period.length);
  }

  outcomeOf(fault: FaultSpan): FaultOutcome {
    if (!this.#hasMetWork(fault)) {
      return { met: false, gap: `"${fault.words}" came in a period without work.` };
    }
    // The test may see a killed instance abandon its work before it sees the death.
    const wasKilled = ({ end, abandoned }: Hold): boolean =>
      end === 'death' || abandoned === 'killed';
    const killedNoWorker =
      effectsOf(fault.kind).killsContender && !this.#run.holds.all.some(wasKilled);
    if (killedNoWorker) {
      return {
        met: true,
        gap: `"${fault.words}" came while no instance was working: is the work too short?`,
      };
    }
    return {
      met: true,
      gap: this.#lacksRival(fault)
        ? `No instance was answered after "${fault.words}", so none could repeat the job.`
        : undefined,
    };
  }

  /**
   * Whether no server answered any instance after a fault that loses keys, so that none could
   * repeat the job. An application's delayed query may die with its server, and its paused timer
   * may skip the period.
   */
  #lacksRival({ kind, provedAt }: FaultSpan): boolean {
    const { begin, subject, traffic, servers } = this.#run;
    if (subject.kind !== 'measured-application' || !effectsOf(kind).losesKeys) return false;
    const queries = begin.contenders.flatMap((instance) => traffic.sentBy(instance, 0, NEVER));
    return !queries.some(
      ({ reply }) => reply && !reply.error && reply.at > (servers.promotion?.at ?? provedAt),
    );
  }

  assess(faults: FaultCoverage, before: readonly CheckResult[]): Assessment {
    const { subject, holds } = this.#run;
    const { contendedPeriods } = this.#lateInstances;
    const hasFinished = holds.all.some(({ end }) => end === 'exit');
    // A lock that has failed needs no further proof that it was tested.
    const needsRival = !hasCheckFailed(before, 'liveness') && !hasCheckFailed(before, 'once-per');
    const gaps: CoverageGap[] = [];
    if (!hasFinished) {
      gaps.push('No job was finished, so nothing was tested.');
    } else if (needsRival && contendedPeriods === 0) {
      gaps.push(
        'No second instance was seen to ask for work that had begun, so nothing was tested. Check that every instance has the timer.',
      );
    }
    if (needsRival && this.#lostPeriod.isUntested) {
      gaps.push(
        'The period ended before an instance asked the new primary for its work, so the failover tested nothing. Give --once-per a longer period, and delay your timer by TIMER_OFFSET_MS.',
      );
    }
    return {
      measured: {
        what: 'periods in which a second instance asked',
        value: `${contendedPeriods}, with ${plural(holds.all.length, 'job')}`,
      },
      values: {
        grants: holds.all.length,
        attempts: subject.isSelfDriven ? null : this.#attempts,
        contended: contendedPeriods,
      },
      gaps: [...gaps, ...faults.gaps, ...faults.neverInjected],
    };
  }
}
