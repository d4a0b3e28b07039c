/** The roll call after a failover, in which each instance must get through to the new primary. */

import type { FailoverRecord } from '../../../history/failover/failover-record.ts';
import { laggardsIn } from '../../../history/failover/laggards.ts';
import { waitUnderLimit } from '../../../history/failover/recovery-limit.ts';
import { routineOf } from '../../../history/failover/routine.ts';
import { isSeenTrying, mayBeKeptOut, symptomOf } from '../../../history/failover/symptom.ts';
import type { RunState } from '../../../history/run-state.ts';
import { processOf } from '../../../model/incarnation.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import { STUCK_AFTER } from '../../../model/tolerances.ts';
import { watchCalmWork } from './calm-work.ts';
import { missesSecondChance, watchSuccessor } from './fresh-instances.ts';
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

export interface FailoverRollCallOptions extends RosterOptions {
  readonly now: () => Nanos;
  /** Whether this server works for the test itself, as it should for this instance. */
  readonly serves: (node: string, instance: string) => Promise<boolean>;
  readonly healFaults: () => Promise<unknown>;
}

export class FailoverRollCall implements RollCall {
  readonly #options: FailoverRollCallOptions;
  readonly #record: FailoverRecord;
  readonly #run: RunState;
  readonly #roster: Roster;

  constructor(options: FailoverRollCallOptions, record: FailoverRecord) {
    this.#options = options;
    this.#record = record;
    this.#run = options.watch.run;
    this.#roster = new Roster(options);
  }

  /** @returns whether the instances work, so that a failover can show something */
  async beforeFailover(): Promise<boolean> {
    if (skipsFor(this.#roster, whyImpossible(this.#options))) return false;
    const obstacle = await watchCalmWork(this.#roster, this.#record);
    if (obstacle) this.#roster.record({ step: 'skipped', instances: [], ...obstacle });
    return !obstacle;
  }

  async begin(): Promise<void> {
    const record = this.#record;
    this.#options.watch.look();
    if (skipsFor(this.#roster, whyImpossible(this.#options))) return;
    const instances = [...new Set(this.#run.begin.contenders.map(processOf))].filter(
      (name) => record.wasConnected(name) && routineOf(name, record.calm).signs.size > 0,
    );
    if (skipsFor(this.#roster, await this.#whyServersFail(instances))) return;
    this.#roster.record({ step: 'begin', instances, afterFailover: true });
  }

  /** No instance may be blamed unless it could have used the servers. */
  async #whyServersFail(instances: readonly string[]): Promise<string | undefined> {
    for (const node of this.#record.workingNodes) {
      const answers = instances.map((name) => this.#options.serves(node, name));
      if ((await Promise.all(answers)).includes(false)) {
        return `${node} did not accept the test's own query after the fault`;
      }
    }
    return undefined;
  }

  awaitAnswers(): Promise<boolean> {
    this.#options.watch.look();
    return awaitEachAnswer(this.#roster, LONGEST_WAIT);
  }

  experiment(): Promise<void> {
    return asExperiment(this.#roster, async () => {
      await this.#awaitComebacks();
      if (this.#roster.idle.length > 0) await this.#examineLaggard();
    });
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

  /**
   * The user's limit shortens the wait, except for an instance that may only be waiting for the
   * lock of a rival that the test has killed.
   * @returns whether an idle instance has answered
   */
  async #awaitComeback(): Promise<boolean> {
    const roster = this.#roster;
    const { idle } = roster;
    const waited = nanosToMillis(this.#options.now() - this.#record.readyAt);
    const wait = waitUnderLimit(this.#record);
    if (wait === undefined) {
      return roster.leaveAlone(idle, Math.max(STUCK_AFTER - waited, pastTakeover(this.#run)));
    }
    if (await roster.leaveAlone(idle, Math.max(wait - waited, LONGEST_WAIT))) return true;
    const laggards = laggardsIn(this.#run);
    if (laggards.some(isSeenTrying) || !laggards.some(mayBeKeptOut)) return false;
    return roster.until(() => roster.idle.length < idle.length, pastTakeover(this.#run));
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
    if (!survivor || laggards.some(isSeenTrying)) return;
    const { name } = survivor;
    const rivals = roster.rivalsOf([name]);
    if (mayBeKeptOut(survivor)) {
      if (rivals.length > 0 && (await roster.leaveAlone([name], pastTakeover(this.#run)))) return;
      if (!(await missesSecondChance(name, roster))) return;
    }
    for (const instance of [name, ...roster.rivalsOf([name])]) await roster.kill(instance);
    await this.#options.healFaults();
    await watchSuccessor(name, roster);
  }
}
