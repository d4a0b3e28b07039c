/** The roll call after a failover, in which each instance must get through to the new primary. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { laggardsIn } from '../../../history/failover/laggards.ts';
import { isRejectedWrite } from '../../../history/failover/old-connections.ts';
import {
  rarestPauseIn,
  usualRoundOf,
  waitUnderLimit,
  waitUntilStuck,
} from '../../../history/failover/recovery-limit.ts';
import { type Routine, routineOf } from '../../../history/failover/routine.ts';
import {
  keepsStaleConnection,
  mayBeKeptOut,
  needsNoComparison,
  symptomOf,
} from '../../../history/failover/symptom.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { every } from '../../../model/ticks.ts';
import { type Millis, millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../../model/tolerances.ts';
import type { ProxyControl } from '../../../model/trap.ts';
import type { InjectedFault } from '../../nemesis/nemesis-log.ts';
import { type CalmOptions, watchCalmWork } from './calm-work.ts';
import { lateInstancesAt } from './early-result.ts';
import { missesSecondChance, watchSuccessor } from './fresh-instances.ts';
import { awaitHangingWork } from './hanging-work.ts';
import { type LeftLockOptions, removeLeftLocks } from './left-locks.ts';
import { Meeting } from './meeting.ts';
import { MissingReplica, type ReplicaOptions } from './missing-replica.ts';
import { RefusalChecks } from './refusal-checks.ts';
import { awaitRelapse, noteRelapses, outlastSessions } from './relapses.ts';
import {
  asExperiment,
  awaitEachAnswer,
  LONGEST_WAIT,
  pastTakeover,
  type RollCall,
  skipsFor,
  whyImpossible,
} from './roll-call.ts';
import { Roster, type RosterOptions } from './roster.ts';

const LOOK_INTERVAL: Millis = 500;
const RECENT_ERROR: Nanos = millisToNanos(10_000);
/** After these steps and each `unlock`, an idle instance needs the time to show its work anew. */
const NEW_STARTS = ['relapse', 'control', 'replica'] as const;

export interface FailoverRollCallOptions
  extends RosterOptions,
    CalmOptions,
    LeftLockOptions,
    ReplicaOptions {
  /** Whether this server works for the test itself, as it should for this instance. */
  readonly serves: (node: string, instance: string) => Promise<boolean>;
  readonly proxy: Pick<ProxyControl, 'setTrap'>;
  /** A kill of an instance would end the chain, and so cost a start. */
  readonly isInChain: boolean;
  readonly stuckAfter: Millis;
  readonly onLate: ((instances: string) => void) | undefined;
}

const hasWork = ({ parts, roleParts }: Routine): boolean => parts.length + roleParts.length > 0;

export class FailoverRollCall implements RollCall {
  readonly #options: FailoverRollCallOptions;
  readonly #record: FailoverRecord;
  readonly #run: RunState;
  readonly #roster: Roster;
  readonly #refusalChecks: RefusalChecks;
  readonly #replica: MissingReplica;
  #hasShownLate = false;

  constructor(options: FailoverRollCallOptions, record: FailoverRecord) {
    this.#options = options;
    this.#record = record;
    this.#run = options.watch.run;
    this.#roster = new Roster(options);
    this.#refusalChecks = new RefusalChecks(this.#roster, record, options.stage);
    this.#replica = new MissingReplica(this.#roster, record, options);
  }

  /** Until the result is disposed of, it deals with what keeps even a correct instance from work. */
  attend(): Disposable {
    const timer = every(LOOK_INTERVAL, () => {
      this.#refusalChecks.look();
      this.#replica.look();
      this.#showLate();
    });
    return {
      [Symbol.dispose]: () => {
        timer[Symbol.dispose]();
        this.#refusalChecks[Symbol.dispose]();
      },
    };
  }

  #showLate(): void {
    const { onLate, now } = this.#options;
    const late = onLate && !this.#hasShownLate ? lateInstancesAt(now(), this.#run) : [];
    if (late.length === 0) return;
    this.#hasShownLate = true;
    onLate?.(this.#roster.inWords(late));
  }

  /** @returns whether the instances work, so that a failover can show something */
  async beforeFailover(): Promise<boolean> {
    if (skipsFor(this.#roster, whyImpossible(this.#options))) return false;
    const obstacle = await watchCalmWork(this.#roster, this.#record, this.#options);
    if (obstacle) this.#roster.record({ step: 'skipped', instances: [], ...obstacle });
    return !obstacle;
  }

  /** Keeps the instances in the states in which the fault is to meet them, until it is disposed of. */
  async meet({ kind, fault }: InjectedFault): Promise<AsyncDisposable | undefined> {
    const nodes = fault.nodes.filter((node) => this.#run.begin.nodes.includes(node));
    // A handover after a failure is only how the test promotes the replica.
    const hasFailed = this.#run.faults.lasting.some((lasting) =>
      lasting.nodes.some((node) => nodes.includes(node)),
    );
    const { handsOver } = effectsOf(kind);
    if (nodes.length === 0 || (handsOver && hasFailed)) return undefined;
    const meeting = new Meeting(
      { ...this.#options, roster: this.#roster, record: this.#record },
      nodes,
    );
    await meeting.arrange(handsOver === true);
    return meeting;
  }

  async begin(): Promise<void> {
    const record = this.#record;
    this.#options.watch.look();
    if (skipsFor(this.#roster, whyImpossible(this.#options))) return;
    const instances = [...new Set(this.#run.begin.contenders.map(processOf))].filter(
      (name) => record.wasConnected(name) && hasWork(routineOf(name, record.calm)),
    );
    if (skipsFor(this.#roster, await this.#whyServersFail(instances))) return;
    this.#roster.record({ step: 'begin', instances, afterFailover: true });
  }

  /** No instance may be blamed unless it could have used the servers. */
  async #whyServersFail(instances: readonly string[]): Promise<string | undefined> {
    for (const node of this.#record.servers.workingNodes) {
      const answers = instances.map((name) => this.#options.serves(node, name));
      if ((await Promise.all(answers)).includes(false)) {
        return `${node} did not accept the test's own query after the fault`;
      }
    }
    return undefined;
  }

  /**
   * Waits for as long as a kill of their rivals would not help the idle instances. It would end the
   * commands with which they compete, and a chain of failovers needs all its instances.
   */
  async awaitAnswers(): Promise<boolean> {
    const { watch, now } = this.#options;
    watch.look();
    await outlastSessions(this.#roster, this.#record, now);
    do {
      while (!(await awaitEachAnswer(this.#roster, LOOK_INTERVAL))) {
        noteRelapses(this.#roster, this.#record, now());
        const isBusy = this.#refusalChecks.isBusy || this.#replica.isBusy;
        if (!isBusy && now() > this.#endOfPatience) return false;
      }
      await outlastSessions(this.#roster, this.#record, now);
    } while (await awaitRelapse(this.#roster, this.#record, now));
    return true;
  }

  /**
   * An idle instance gets the time to show its work once it can: from its reconnection or its last
   * failed request, but within `TIME_TO_FOLLOW`. Each answer of another instance renews that time.
   */
  get #endOfPatience(): Nanos {
    const record = this.#record;
    const { readyAt, comebacks } = record;
    const lastStart = Math.max(
      readyAt,
      ...NEW_STARTS.map((step) => this.#run.rollCall.step(step)?.at ?? 0),
      ...this.#run.rollCall.unlocks.map(({ at }) => at),
    );
    // A slow service needs a round of requests to meet its dead connections, and two to show its work.
    const rounds = 3 * usualRoundOf(record);
    const timeToShow = millisToNanos(LONGEST_WAIT) + Math.max(2 * rarestPauseIn(record), rounds);
    const limit = waitUnderLimit(record);
    const latest = readyAt + (limit === undefined ? TIME_TO_FOLLOW + rounds : millisToNanos(limit));
    const readyTimes = this.#roster.idle.map((name) => {
      if (this.#options.isInChain) return NEVER;
      const failedLoad = record.failedLoads.findLast(({ instance }) => instance === name);
      return Math.max(comebacks.get(name)?.reconnectedAt ?? NEVER, failedLoad?.at ?? 0);
    });
    const provedTimes = [...comebacks.values()].map(({ provedAt = 0 }) =>
      Math.min(provedAt, readyAt + millisToNanos(this.#options.stuckAfter)),
    );
    const lastProgress = Math.max(lastStart, ...provedTimes);
    return Math.max(
      lastProgress + timeToShow,
      Math.min(Math.max(...readyTimes) + timeToShow, latest),
    );
  }

  /**
   * Whether the instances are held up by something that the test can take away: a connection that
   * is silent or leads to a former primary, or a lock that refuses their requests.
   */
  get hasRemovableObstacle(): boolean {
    const to = this.#options.now();
    const blockades = this.#record.locks.blockadesIn({ from: to - RECENT_ERROR, to });
    return blockades.length > 0 || laggardsIn(this.#run).some(keepsStaleConnection);
  }

  /** Records that the rest of the history shows the test's own doing. */
  cutShort(): void {
    if (this.#run.rollCall.step('begin')) {
      this.#roster.record({ step: 'cut-short', instances: this.#roster.idle });
    }
  }

  /** Ends the roll call without an experiment. */
  end(): void {
    this.#roster.record({ step: 'end', instances: this.#roster.idle });
  }

  experiment(): Promise<void> {
    return asExperiment(this.#roster, async () => {
      const roster = this.#roster;
      await this.#awaitComebacks();
      await this.#giveChanceAfter(() => this.#replica.settle());
      // Requests reach an inner lock only once the outer one is gone.
      let hasUnlocked = true;
      while (hasUnlocked) {
        hasUnlocked = await this.#giveChanceAfter(() =>
          removeLeftLocks(roster, this.#record, this.#options),
        );
      }
      await this.#giveChanceAfter(() =>
        this.#refusalChecks.settle({ isStuck: laggardsIn(this.#run).some(needsNoComparison) }),
      );
      if (roster.idle.length > 0) await this.#examineLaggard();
    });
  }

  /**
   * Lets the idle instances show their work once more, if `tryExcuse` has changed something for them.
   * @returns whether it has
   */
  async #giveChanceAfter(tryExcuse: () => Promise<boolean>): Promise<boolean> {
    const hasNewChance = this.#roster.idle.length > 0 && (await tryExcuse());
    if (hasNewChance && !(await this.awaitAnswers())) await this.#awaitComebacks();
    return hasNewChance;
  }

  /** An instance whose new work succeeds has not recovered while its earlier work hangs. */
  async awaitEarlierWork(): Promise<void> {
    const { rollCall } = this.#run;
    const hasFailed = rollCall.step('overdue') ?? rollCall.step('unlock');
    if (!rollCall.afterFailover || hasFailed || this.#roster.idle.length > 0) return;
    await this.#replica.settle();
    await this.#options.stage.awaitReplies?.();
    await awaitHangingWork(this.#roster, this.#record, this.#options.now);
    await this.#refusalChecks.settle();
  }

  /**
   * All instances share one long wait after a failover. Slow ones tend to come back together, so
   * each answer is followed by a short wait before the next kill.
   */
  async #awaitComebacks(): Promise<void> {
    while (await this.#awaitComeback()) {
      if (await this.awaitAnswers()) break;
    }
  }

  /** A kill of its rivals would not help it, and would hide that they fail later too. */
  #isFailing(name: string): boolean {
    const now = this.#options.now();
    return this.#record.commandsOf(name, now - RECENT_ERROR, now).some(isRejectedWrite);
  }

  /** @returns whether an idle instance has answered */
  async #awaitComeback(): Promise<boolean> {
    const roster = this.#roster;
    const wait = waitUntilStuck(this.#record, this.#options.stuckAfter);
    const timeLeft = (): Millis => wait - nanosToMillis(this.#options.now() - this.#record.readyAt);
    while (roster.idle.length > 0 && roster.idle.every((name) => this.#isFailing(name))) {
      if (timeLeft() <= 0) return false;
      await awaitEachAnswer(roster, LOOK_INTERVAL);
      noteRelapses(roster, this.#record, this.#options.now());
    }
    const { idle } = roster;
    if (idle.length === 0) return true;
    return roster.leaveAlone(idle, Math.max(timeLeft(), pastTakeover(this.#run)));
  }

  /**
   * A fresh instance is a poor control after a failover. It may load the script that the others
   * lack, or fail on the dead server as they do. So it is started only if the proxy has not shown
   * the instance trying, and the servers are healed for it.
   */
  async #examineLaggard(): Promise<void> {
    const roster = this.#roster;
    if (skipsFor(this.#roster, await this.#whyServersFail(roster.idle))) return;
    roster.record({ step: 'overdue', instances: roster.idle });
    const laggards = laggardsIn(this.#run);
    const suspects = laggards.filter(
      (laggard) => symptomOf(laggard).kind !== 'works-without-server',
    );
    const survivor = suspects.find((laggard) => !mayBeKeptOut(laggard)) ?? suspects[0];
    if (!survivor) return;
    if (laggards.some(needsNoComparison)) {
      return roster.checkHealth(suspects.map(({ name }) => name));
    }
    const { name } = survivor;
    const rivals = roster.rivalsOf([name]);
    if (mayBeKeptOut(survivor)) {
      if (rivals.length > 0 && (await roster.leaveAlone([name], pastTakeover(this.#run)))) return;
      if (!(await missesSecondChance(name, roster))) return;
    }
    const replaced = [name, ...roster.rivalsOf([name])];
    await roster.checkHealth(replaced);
    for (const instance of replaced) await roster.kill(instance);
    await this.#options.healFaults();
    await watchSuccessor(name, roster);
  }
}
