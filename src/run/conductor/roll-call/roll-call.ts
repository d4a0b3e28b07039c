/**
 * The roll call at the end of a run: every instance that has survived the faults must be seen to
 * work again. That the lock is granted again is not enough, because one worker may hang for ever
 * while the others hide it. It serves all workloads, which only say how an instance gets work.
 *
 * An instance "answers" by working, and is "idle" until then. Most answer by themselves. An
 * instance that stays idle may be a standby, or may just have got no job, so it gets an experiment:
 *
 * 1. Its rivals are killed, and the idle one, the "survivor", has the lock and all work to itself.
 * 2. If it stays idle for long, it gets a second chance after a fresh instance has worked.
 * 3. If it is still idle, it is replaced by a fresh instance of the same name.
 *
 * This file only makes things happen. judge/duties/hung-instance.ts decides what they prove, and
 * judge/recovery does so after a failover.
 */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { laggardsIn } from '../../../history/failover/laggards.ts';
import { waitUnderLimit } from '../../../history/failover/recovery-limit.ts';
import { routineOf } from '../../../history/failover/routine.ts';
import {
  frozenNodesAt,
  isSeenTrying,
  mayBeKeptOut,
  symptomOf,
} from '../../../history/failover/symptom.ts';
import { periodLengthOf, takeoverTimeOf } from '../../../history/roll-call.ts';
import type { RunState } from '../../../history/run-state.ts';
import { type Turn, wasHeld } from '../../../history/turns.ts';
import { RARE_WORK } from '../../../model/application.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import type { Recovery } from '../../../model/scenario.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BACKOFF, OVERTIME, STUCK_AFTER } from '../../../model/tolerances.ts';
import { watchCalmWork } from './calm-work.ts';
import { missesSecondChance, watchSuccessor } from './fresh-instances.ts';
import { Roster, type RosterOptions } from './roster.ts';

/**
 * The bounds of the wait for instances to answer by themselves. The other instances may be kept
 * from asking meanwhile, so it must be too short to look like a stall of the lock.
 */
const SHORTEST_WAIT: Millis = 1_000;
const LONGEST_WAIT: Millis = nanosToMillis(BACKOFF) - 1_000;

export interface RollCallOptions extends RosterOptions {
  readonly recovery: Recovery;
  readonly now: () => Nanos;
  /** Whether this server works for the test itself, as it should for this instance. */
  readonly serves: (node: string, instance: string) => Promise<boolean>;
  readonly healFaults: () => Promise<unknown>;
}

/**
 * The lasting faults that may keep a healthy instance from working, such as a partition.
 * The effects below do not, since the instances can recover while they last, as from a dead server.
 */
const hindrancesIn = ({ faults }: RunState) =>
  faults.lasting.filter(({ kind }) => {
    const { killsContender, losesKeys, cutsReplication, movesNodeClock, handsOver } =
      effectsOf(kind);
    return !(killsContender || losesKeys || cutsReplication || movesNodeClock || handsOver);
  });

/**
 * The record of the run's failover, if its recovery is to be judged. That includes a scenario of the
 * user in which only a frozen primary is in the way, and has been replaced.
 */
const failoverIn = (run: RunState): FailoverRecord | undefined => {
  const { failover } = run.rollCall;
  if (!failover || run.begin.failover) return failover;
  const hindrances = hindrancesIn(run);
  const areReplacedPrimaries = hindrances.every((fault) =>
    frozenNodesAt(0, [fault]).some((node) => failover.formerPrimaries.includes(node)),
  );
  return hindrances.length > 0 && areReplacedPrimaries ? failover : undefined;
};

export class RollCall {
  readonly #options: RollCallOptions;
  readonly #run: RunState;
  readonly #roster: Roster;
  /** By instance: when its present process was started. */
  readonly #startedAt = new Map<string, Nanos>();

  /**
   * Create it before the story begins, so that it sees every start. recovery-phase.ts then calls
   * `begin`, `awaitAnswers` if the lock has recovered, and `experiment` if an instance is still
   * idle.
   */
  constructor(options: RollCallOptions) {
    this.#options = options;
    this.#run = options.watch.run;
    this.#roster = new Roster(options);
    options.watch.onEvent(({ type, writer, at }) => {
      if (type === 'started') this.#startedAt.set(processOf(writer), at);
    });
  }

  /** Why the instances cannot be made to work again, if so. */
  get #whyImpossible(): string | undefined {
    const isRare = periodLengthOf(this.#run) > RARE_WORK;
    return this.#options.stage.whyNoRollCall ?? (isRare ? 'its work is too rare' : undefined);
  }

  /** @returns whether there is a reason to leave the roll call out, which is then recorded */
  #skipsFor(why: string | undefined): boolean {
    if (why !== undefined) this.#roster.record({ step: 'skipped', instances: [], why });
    return why !== undefined;
  }

  /** @returns whether the instances work, so that a failover can show something */
  async beforeFailover(record: FailoverRecord): Promise<boolean> {
    if (this.#skipsFor(this.#whyImpossible)) return false;
    const obstacle = await watchCalmWork(this.#roster, record);
    if (obstacle) this.#roster.record({ step: 'skipped', instances: [], ...obstacle });
    return !obstacle;
  }

  /**
   * Work from now on counts as an answer. If the roll call is left out, no instance is idle, so the
   * later calls do nothing.
   */
  async begin(): Promise<void> {
    this.#options.watch.look();
    const failover = failoverIn(this.#run);
    if (!failover && hindrancesIn(this.#run).length > 0) return;
    if (this.#skipsFor(this.#whyImpossible)) return;
    if (!failover) {
      this.#roster.record({ step: 'begin', instances: this.#instancesThatMustWork() });
      return;
    }
    const instances = [...new Set(this.#run.begin.contenders.map(processOf))].filter(
      (name) => failover.wasConnected(name) && routineOf(name, failover.calm).signs.size > 0,
    );
    if (this.#skipsFor(await this.#whyServersFail(failover, instances))) return;
    this.#roster.record({ step: 'begin', instances, afterFailover: true });
  }

  /** No instance may be blamed unless it could have used the servers. */
  async #whyServersFail(
    { workingNodes }: FailoverRecord,
    instances: readonly string[],
  ): Promise<string | undefined> {
    for (const node of workingNodes) {
      const answers = instances.map((name) => this.#options.serves(node, name));
      if ((await Promise.all(answers)).includes(false)) {
        return `${node} did not accept the test's own query after the fault`;
      }
    }
    return undefined;
  }

  #instancesThatMustWork(): string[] {
    const { faults, turns } = this.#run;
    const faultsEndedAt = faults.all.at(-1)?.healAt ?? 0;
    return this.#options.contenders.alive.filter((name) => {
      const diedAt = turns.deaths.findLast(({ contender }) => contender === name)?.at;
      const startedAt = this.#startedAt.get(name) ?? 0;
      // An instance that was restarted after the last fault, or is just starting, is a fresh one.
      const isFresh = diedAt !== undefined && (startedAt < diedAt || startedAt > faultsEndedAt);
      // A scheduler whose clock has gone back rightly waits until its time comes again.
      const hasWrongClock = faults
        .disturbing(name, 'process')
        .some(({ kind }) => effectsOf(kind).movesContenderClock);
      // The log of a leader shows nothing more for as long as it leads.
      const isLeading =
        this.#run.subject.leadership.showsOnlyElections && this.#roster.isInside(name);
      return !isFresh && !hasWrongClock && !isLeading;
    });
  }

  /**
   * Gives the idle instances a short time to answer, and keeps their rivals out of their way where
   * the test decides who works.
   * @returns whether all have answered
   */
  async awaitAnswers(): Promise<boolean> {
    const roster = this.#roster;
    const { subject, contract, rollCall } = this.#run;
    this.#options.watch.look();
    if (roster.idle.length === 0) return true;
    roster.progress(`waiting for ${list(roster.idle)} to work again`);
    const holdRivalsBack = (): Promise<unknown> => {
      // Keeping an instance from work that is due once in a period could skip that period.
      const rivals = contract.oncePer ? [] : roster.rivalsOf(roster.idle);
      return Promise.all(
        roster.alive.map((name) => roster.askToWork(name, !rivals.includes(name))),
      );
    };
    const { interval = LONGEST_WAIT, backOff = interval } = subject.timing ?? {};
    const limit = rollCall.afterFailover
      ? LONGEST_WAIT
      : Math.min(LONGEST_WAIT, Math.max(SHORTEST_WAIT, 2 * backOff));
    for (let count = roster.idle.length; count > 0; count = roster.idle.length) {
      await holdRivalsBack();
      if (!(await roster.until(() => roster.idle.length < count, limit))) return false;
    }
    return true;
  }

  /**
   * Makes the experiment on the instances that are still idle.
   * @param hasRecovered some instance has worked again. If none has, the idle ones have already
   *   been given a long time, unless this is a failover.
   */
  async experiment(hasRecovered: boolean): Promise<void> {
    const roster = this.#roster;
    const failover = this.#run.rollCall.afterFailover;
    if (roster.idle.length === 0 || (roster.alive.length < 2 && !failover)) return;
    await this.#awaitOverlappedWork();
    if (roster.idle.length === 0) return;
    roster.record({ step: 'experiment', instances: roster.idle });
    const survivor = await (failover
      ? this.#awaitComebacks(failover)
      : this.#awaitStandbys(hasRecovered));
    if (survivor !== undefined) {
      await (failover ? this.#examineLaggard(failover) : this.#compareWithFresh(survivor));
    }
    roster.record({ step: 'end', instances: roster.idle });
  }

  get #pastTakeover(): Millis {
    return takeoverTimeOf(this.#run) + OVERTIME;
  }

  /** @returns an instance that has stayed idle without its rivals */
  async #awaitStandbys(hasRecovered: boolean): Promise<string | undefined> {
    const roster = this.#roster;
    const limit = Math.max(hasRecovered ? this.#options.recovery.within : 0, this.#pastTakeover);
    for (let [survivor] = roster.idle; survivor !== undefined; [survivor] = roster.idle) {
      // If some instance has worked, all idle ones may be standbys, so they are spared and take
      // over one by one. If nobody has worked, any of them may be what blocks the others, so only
      // one is spared.
      const spared = hasRecovered ? roster.idle : [survivor];
      roster.progress(`waiting for ${list(spared)} to work without the others`);
      if (!(await roster.leaveAlone(spared, limit))) return survivor;
    }
    return undefined;
  }

  /**
   * All instances share one long wait after a failover. Slow ones tend to come back together, so
   * each answer is followed by a short wait before the next kill.
   * @returns an instance that has stayed idle
   */
  async #awaitComebacks(failover: FailoverRecord): Promise<string | undefined> {
    while (await this.#awaitComeback(failover)) {
      if (await this.awaitAnswers()) break;
    }
    return this.#roster.idle[0];
  }

  /**
   * The user's limit shortens the wait, except for an instance that may only be waiting for the
   * lock of a rival that the test has killed.
   * @returns whether an idle instance has answered
   */
  async #awaitComeback(failover: FailoverRecord): Promise<boolean> {
    const roster = this.#roster;
    const { idle } = roster;
    const waited = nanosToMillis(this.#options.now() - failover.readyAt);
    const wait = waitUnderLimit(failover);
    if (wait === undefined) {
      return roster.leaveAlone(idle, Math.max(STUCK_AFTER - waited, this.#pastTakeover));
    }
    if (await roster.leaveAlone(idle, Math.max(wait - waited, LONGEST_WAIT))) return true;
    const laggards = laggardsIn(this.#run);
    if (laggards.some(isSeenTrying) || !laggards.some(mayBeKeptOut)) return false;
    return roster.until(() => roster.idle.length < idle.length, this.#pastTakeover);
  }

  async #compareWithFresh(survivor: string): Promise<void> {
    if (!(await missesSecondChance(survivor, this.#roster))) return;
    await this.#roster.kill(survivor);
    await watchSuccessor(survivor, this.#roster);
  }

  /**
   * A fresh instance is a poor control after a failover. It may load the script that the others
   * lack, or fail on the dead server as they do. So it is started only if the proxy has not shown
   * the instance trying, and the servers are healed for it.
   */
  async #examineLaggard(failover: FailoverRecord): Promise<void> {
    const roster = this.#roster;
    if (this.#skipsFor(await this.#whyServersFail(failover, roster.idle))) return;
    roster.record({ step: 'overdue', instances: roster.idle });
    const laggards = laggardsIn(this.#run);
    const suspects = laggards.filter(
      (laggard) => symptomOf(laggard).kind !== 'works-without-server',
    );
    const survivor = suspects.find((laggard) => !mayBeKeptOut(laggard)) ?? suspects[0];
    if (!survivor || laggards.some(isSeenTrying)) return;
    const { name } = survivor;
    const rivals = roster.rivalsOf([name]);
    if (mayBeKeptOut(survivor)) {
      if (rivals.length > 0 && (await roster.leaveAlone([name], this.#pastTakeover))) return;
      if (!(await missesSecondChance(name, roster))) return;
    }
    for (const instance of [name, ...roster.rivalsOf([name])]) await roster.kill(instance);
    await this.#options.healFaults();
    await watchSuccessor(name, roster);
  }

  /**
   * Waits for work that a second instance has begun too. For example, c1 is still in job 7 when c2
   * begins that job. If the program reports its own work, only c1's later `exit` proves the
   * overlap, and the judge reads no line after the start of the experiment.
   */
  async #awaitOverlappedWork(): Promise<void> {
    const { turns, subject } = this.#run;
    if (!subject.isSelfDriven || subject.leadership.showsOnlyElections) return;
    const { held } = turns;
    const overlapped: Turn[] = turns.inside
      .filter(wasHeld)
      .filter(({ key, entered }) =>
        held.some((other) => other.key === key && other.entered.line > entered.line),
      );
    if (overlapped.length === 0) return;
    this.#options.progress('waiting for work to end that another instance has begun too');
    await this.#roster.until(
      () => !turns.inside.some((turn) => overlapped.includes(turn)),
      OVERTIME,
    );
  }
}
