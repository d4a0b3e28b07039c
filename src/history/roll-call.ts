/**
 * Follows the roll call of a run through its history, to learn which instances are still idle.
 *
 * An instance that stays idle may be a standby, or may just have got no job. So the test makes an
 * experiment, in which it kills the other instances. Those kills are no part of the scenario, so
 * the judge's other checks stop reading at the line `experiment`.
 */

import type { EventOf, HistoryEvent } from '../model/event.ts';
import { processOf } from '../model/incarnation.ts';
import type { RunSubject } from '../model/run-subject.ts';
import { patienceOf } from '../model/takeover-waits.ts';
import { type Millis, type Nanos, nanosToMillis } from '../model/time.ts';
import { BACKOFF, BUSY_DELAY, SERVER_DELAY } from '../model/tolerances.ts';
import { arrangementOf, hasAbility, TOPOLOGY_KINDS } from '../model/topology.ts';
import { ageAtChangeOf } from './failover/age-at-change.ts';
import { FailoverRecord } from './failover/failover-record.ts';
import { longestSessionIn } from './failover/sessions.ts';
import { isGrant } from './is-grant.ts';
import type { RunDescription, RunSettings } from './run-description.ts';
import type { RunPeriods } from './run-periods.ts';
import type { Moment } from './time-span.ts';
import { NEVER } from './time-span.ts';
import { Traffic } from './traffic.ts';

/** The parts of a run's state that say what can be expected of its instances. */
interface RollCallRun extends RunDescription {
  readonly holds: { readonly periods?: RunPeriods | undefined };
}

export type RollCallStep = EventOf<'roll-call'> & Moment;

/** An instance has got the lock, or has begun a job. */
export interface SeenWork extends Moment {
  readonly instance: string;
}

/** The length of the period in which the work is due once. It is 0 for other work. */
export const periodLengthOf = ({ holds: { periods } }: RollCallRun): Millis =>
  periods?.period.length ?? 0;

/** How soon a healthy instance gets to work after the others were killed. */
export const takeoverTimeOf = (run: RollCallRun): Millis => {
  const { subject } = run;
  const waitForLock =
    subject.kind === 'measured-application'
      ? patienceOf(subject.timing)
      : nanosToMillis(run.lock.longestWait + BUSY_DELAY);
  return waitForLock + periodLengthOf(run);
};

/** The same, but after a failover also for a session that the preflight has not measured. */
export const timeForLockOf = (
  run: RollCallRun & { readonly rollCall: Pick<RollCallRecord, 'failover'> },
): Millis => {
  const session = run.rollCall.failover ? longestSessionIn(run.rollCall.failover.traffic) : 0;
  const { lockDelay = 0 } = arrangementOf(run.begin.topology) ?? {};
  const untilFree = session > 0 ? session + lockDelay + nanosToMillis(SERVER_DELAY) : 0;
  return Math.max(takeoverTimeOf(run), untilFree);
};

const hasRedisFailover = ({ topology }: RunSettings): boolean =>
  TOPOLOGY_KINDS.some(
    (kind) => kind === topology && hasAbility(kind, 'redis') && hasAbility(kind, 'succession'),
  );

export class RollCallRecord {
  /**
   * The instances that the roll call named at its start, and that have neither worked nor ended
   * since.
   */
  readonly idle = new Set<string>();
  /** The instances that the test has killed while they were idle. */
  readonly killedIdle = new Set<string>();
  readonly steps: RollCallStep[] = [];
  /** The work of all instances since the roll call began. */
  readonly work: SeenWork[] = [];
  /** The queries since the experiment began. The rest of the run's state ends before them. */
  readonly traffic = new Traffic();
  /** Kept only in a run that may judge the recovery from a failover. */
  readonly failover: FailoverRecord | undefined;
  readonly #subject: RunSubject;
  /** By instance: how many pieces of work its present process did before the experiment. */
  readonly #workCounts = new Map<string, number>();
  /** By instance: when it last began a job although the failover had left it idle. */
  readonly #lastIdleJobs = new Map<string, Nanos>();

  constructor(description: RunDescription) {
    const { begin, subject } = description;
    this.#subject = subject;
    const mayJudgeFailover = begin.failover || (begin.isOwnScenario && hasRedisFailover(begin));
    if (mayJudgeFailover) this.failover = new FailoverRecord(description);
  }

  /** The record of the failover, if the roll call follows one. It then decides who has answered. */
  get afterFailover(): FailoverRecord | undefined {
    return this.step('begin')?.afterFailover && this.failover;
  }

  /** When the wait after a failover ended, or else the last moment of the history. */
  get waitedUntil(): Nanos {
    const lastStep =
      this.step('unlock') ?? this.step('overdue') ?? this.step('end') ?? this.step('cut-short');
    return lastStep?.at ?? this.failover?.lastAt ?? 0;
  }

  /** Whether the experiment has begun. That stays true after its end. */
  get isExperimenting(): boolean {
    return this.step('experiment') !== undefined;
  }

  /** One lock may hide another, so the test may delete locks several times. */
  get unlocks(): RollCallStep[] {
    return this.steps.filter(({ step }) => step === 'unlock');
  }

  step(name: RollCallStep['step']): RollCallStep | undefined {
    return this.steps.find(({ step }) => step === name);
  }

  /**
   * Whether the idle `instance` had work to do, to judge by the `work` of the fresh instance that
   * has replaced it. That work must go on for at least `BACKOFF`. An application may also give
   * itself some jobs at each start, which the idle instance may simply have finished. So the fresh
   * instance must do more jobs than the idle one ever did. A web service gets its work from the test,
   * so there its age counts instead.
   */
  outworks(instance: string, work: readonly Moment[]): boolean {
    const workTime = (work.at(-1)?.at ?? 0) - (work[0]?.at ?? 0);
    if (this.failover && this.#subject.kind === 'data') {
      const overdueAt = this.step('overdue')?.at ?? 0;
      return workTime >= ageAtChangeOf(instance, this.failover, overdueAt) + BACKOFF;
    }
    // After a failover, an instance may go on with its jobs, and only leave its server out.
    const overdueAt = this.step('overdue')?.at ?? NEVER;
    const hasJobsLeft = (this.#lastIdleJobs.get(instance) ?? 0) > overdueAt - BACKOFF;
    const mayHaveFinished = this.#subject.kind === 'measured-application' && !hasJobsLeft;
    const possibleStartupJobs = mayHaveFinished ? (this.#workCounts.get(instance) ?? 0) : 0;
    // One more job may have been left over by the kill.
    return work.length > possibleStartupJobs + 1 && workTime >= BACKOFF;
  }

  /** Must be called with every event of the history. */
  see(event: HistoryEvent, line: number): void {
    if (!this.isExperimenting) this.#countWork(event);
    const instanceWithRound = this.failover?.see(event, line);
    if (event.type === 'roll-call') {
      this.steps.push({ ...event, line });
      const namesIdle = event.step === 'begin' || event.step === 'relapse';
      if (namesIdle) for (const name of event.instances) this.idle.add(name);
    } else if (this.afterFailover) {
      this.#trackComebacks(event, line, instanceWithRound);
    } else if (this.steps.length > 0) {
      this.#trackIdleInstances(event, line);
      if (this.isExperimenting) this.traffic.see(event, line);
    }
  }

  #countWork(event: HistoryEvent): void {
    if (event.type === 'death') this.#workCounts.delete(event.contender);
    if (!isGrant(event, this.#subject)) return;
    const instance = processOf(event.writer);
    this.#workCounts.set(instance, (this.#workCounts.get(instance) ?? 0) + 1);
  }

  /** An instance that exits after a failover stays idle, since it must work after its restart. */
  #trackComebacks(event: HistoryEvent, line: number, instance: string | undefined): void {
    if (event.type === 'kill' && this.idle.delete(event.contender)) {
      this.killedIdle.add(event.contender);
    }
    if (instance !== undefined) this.work.push({ instance, at: event.at, line });
    if (isGrant(event, this.#subject) && this.idle.has(processOf(event.writer))) {
      this.#lastIdleJobs.set(processOf(event.writer), event.at);
    }
    for (const name of this.idle) {
      if (this.failover?.comebacks.get(name)?.workedAt !== undefined) this.idle.delete(name);
    }
  }

  #trackIdleInstances(event: HistoryEvent, line: number): void {
    const { at } = event;
    if (isGrant(event, this.#subject)) {
      this.work.push({ instance: processOf(event.writer), at, line });
      this.idle.delete(processOf(event.writer));
    } else if (event.type === 'enter' || event.type === 'rerun') {
      // The instance has entered without a grant, or is a command that has ended. Neither is a
      // hang.
      this.idle.delete(processOf(event.writer));
    } else if (event.type === 'kill') {
      if (this.idle.delete(event.contender)) this.killedIdle.add(event.contender);
    } else if (event.type === 'death') {
      // An instance that exits is not hung, since a supervisor can replace it.
      this.idle.delete(event.contender);
    }
  }
}
