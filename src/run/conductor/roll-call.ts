/**
 * The roll call at the end of a run: every instance that has survived the faults must be seen to
 * work again. That the lock is granted again is not enough, because one worker may hang for ever
 * while the others hide it.
 *
 * An instance "answers" by doing a piece of work, and is "idle" until then. Most answer by
 * themselves. An instance that stays idle may be a standby, or may just have got no job, so it gets
 * an experiment:
 *
 * 1. The other instances are killed, and the idle one, the "survivor", has the lock and all work to
 *    itself.
 * 2. If it stays idle for long, a fresh instance is started, does one piece of work, and is killed.
 *    This shows that there is work. It also restores what instances set up at their start, such as
 *    a schedule that a server has lost. The survivor then gets a second chance.
 * 3. If it is still idle, it is replaced by a fresh instance of the same name. The successor must
 *    do more work than the survivor ever did, since jobs that each instance submits at its start
 *    would prove nothing.
 *
 * This file only makes things happen. judge/duties/hung-instance.ts decides what they prove.
 */

import {
  periodLengthOf,
  type SeenWork,
  showsOnlyElections,
  takeoverTimeOf,
} from '../../history/roll-call.ts';
import type { RunState } from '../../history/run-state.ts';
import { type Turn, wasHeld } from '../../history/turns.ts';
import { RARE_WORK, USUAL_WORK } from '../../model/application.ts';
import { pause } from '../../model/deadline.ts';
import type { RollCallLine } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import { list } from '../../model/phrases.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import type { Recovery } from '../../model/scenario.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import { BACKOFF, OVERTIME, ROUND_TRIP } from '../../model/tolerances.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { Watch } from '../../testbed/watch.ts';
import type { NemesisLog } from '../nemesis/nemesis-log.ts';

/**
 * The bounds of the wait for instances to answer by themselves. The other instances may be kept
 * from asking meanwhile, so it must be too short to look like a stall of the lock.
 */
const SHORTEST_WAIT: Millis = 1_000;
const LONGEST_WAIT: Millis = nanosToMillis(BACKOFF) - 1_000;
/** A fresh instance may take this long to start, on a busy machine. */
const START_LIMIT: Millis = 30_000;

export interface RollCallOptions {
  readonly recovery: Recovery;
  /** Why this workload cannot be made to work again, if so. The roll call is then left out. */
  readonly whyNoRollCall: string | undefined;
  readonly contenders: Pick<ContenderControl, 'alive' | 'gate' | 'kill' | 'restart'>;
  readonly watch: Watch;
  readonly log: Pick<NemesisLog, 'rollCall'>;
  readonly progress: RunProgress['doing'];
  readonly signal: AbortSignal;
}

/**
 * Whether a fault still lasts that may keep a healthy instance from working, such as a partition.
 * The effects below do not, since the instances can recover while they last, as from a dead server.
 */
const isHindered = ({ faults }: RunState): boolean =>
  faults.lasting.some(({ kind }) => {
    const { killsContender, losesKeys, cutsReplication, movesNodeClock, handsOver } =
      effectsOf(kind);
    return !(killsContender || losesKeys || cutsReplication || movesNodeClock || handsOver);
  });

export class RollCall {
  readonly #options: RollCallOptions;
  readonly #run: RunState;
  /** By instance: when its present process was started. */
  readonly #startedAt = new Map<string, Nanos>();
  readonly #killed: string[] = [];

  /**
   * Create it before the story begins, so that it sees every start. recovery-phase.ts then calls
   * `begin`, `awaitAnswers` if the lock has recovered, and `experiment` if an instance is still
   * idle.
   */
  constructor(options: RollCallOptions) {
    this.#options = options;
    this.#run = options.watch.run;
    options.watch.onEvent(({ type, writer, at }) => {
      if (type === 'started') this.#startedAt.set(processOf(writer), at);
    });
  }

  /**
   * Work from now on counts as an answer. If the roll call is left out, no instance is idle, so the
   * later calls do nothing.
   */
  begin(): void {
    this.#options.watch.look();
    if (isHindered(this.#run)) return;
    const why =
      this.#options.whyNoRollCall ??
      (periodLengthOf(this.#run) > RARE_WORK ? 'its work is too rare' : undefined);
    if (why === undefined)
      this.#record({ step: 'begin', instances: this.#instancesThatMustWork() });
    else this.#record({ step: 'skipped', instances: [], why });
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
      const isLeading = showsOnlyElections(this.#run) && this.#isInside(name);
      return !isFresh && !hasWrongClock && !isLeading;
    });
  }

  get #idle(): string[] {
    return [...this.#run.rollCall.idle];
  }

  /**
   * Gives the idle instances a short time to answer, and keeps the others out of their way where
   * the test decides who asks for the lock.
   * @returns whether all have answered
   */
  async awaitAnswers(): Promise<boolean> {
    const { contenders, watch, progress } = this.#options;
    const { begin, contract } = this.#run;
    watch.look();
    if (this.#idle.length === 0) return true;
    progress(`waiting for ${list(this.#idle)} to work again`);
    const letOnlyIdleAsk = (): Promise<unknown> =>
      Promise.all(
        contenders.alive.map((name) => {
          // Keeping an instance from work that is due once in a period could skip that period.
          const mayAsk = this.#idle.includes(name) || contract.oncePer !== undefined;
          return this.#setGates(name, mayAsk ? 'open' : 'closed');
        }),
      );
    const { interval = LONGEST_WAIT, backOff = interval } = begin.application ?? {};
    const limit = Math.min(LONGEST_WAIT, Math.max(SHORTEST_WAIT, 2 * backOff));
    for (let count = this.#idle.length; count > 0; count = this.#idle.length) {
      await letOnlyIdleAsk();
      if (!(await this.#until(() => this.#idle.length < count, limit))) return false;
    }
    return true;
  }

  /**
   * Makes the experiment on the instances that are still idle.
   * @param hasRecovered some instance has worked again. If none has, the idle ones have already
   *   been given a long time.
   */
  async experiment(hasRecovered: boolean): Promise<void> {
    const { contenders, recovery, progress } = this.#options;
    if (this.#idle.length === 0 || contenders.alive.length < 2) return;
    await this.#awaitOverlappedWork();
    if (this.#idle.length === 0) return;
    this.#record({ step: 'experiment', instances: this.#idle });
    const pastTakeover = takeoverTimeOf(this.#run) + OVERTIME;
    const longWait = hasRecovered ? Math.max(recovery.within, pastTakeover) : pastTakeover;
    for (let [survivor] = this.#idle; survivor !== undefined; [survivor] = this.#idle) {
      // If some instance has worked, all idle ones may be standbys, so they are spared and take
      // over one by one. If nobody has worked, any of them may be what blocks the others, so only
      // one is spared.
      const spared = hasRecovered ? this.#idle : [survivor];
      progress(`waiting for ${list(spared)} to work without the others`);
      if (!(await this.#killOthersAndAwaitAnswer(spared, longWait))) {
        await this.#compareWithFresh(survivor);
        break;
      }
    }
    this.#record({ step: 'end', instances: this.#idle });
  }

  /**
   * Waits for work that a second instance has begun too. For example, c1 is still in job 7 when c2
   * begins that job. If the program reports its own work, only c1's later `exit` proves the
   * overlap, and the judge reads no line after the start of the experiment.
   */
  async #awaitOverlappedWork(): Promise<void> {
    const { turns, lock } = this.#run;
    if (lock.evidence !== 'self-driven' || showsOnlyElections(this.#run)) return;
    const { held } = turns;
    const overlapped: Turn[] = turns.inside
      .filter(wasHeld)
      .filter(({ key, entered }) =>
        held.some((other) => other.key === key && other.entered.line > entered.line),
      );
    if (overlapped.length === 0) return;
    this.#options.progress('waiting for work to end that another instance has begun too');
    await this.#until(() => !turns.inside.some((turn) => overlapped.includes(turn)), OVERTIME);
  }

  /** @returns whether one of the spared instances has answered within the limit */
  async #killOthersAndAwaitAnswer(spared: readonly string[], limit: Millis): Promise<boolean> {
    for (const name of spared) await this.#setGates(name, 'open');
    const others = this.#options.contenders.alive.filter((name) => !spared.includes(name));
    for (const name of others) await this.#kill(name);
    this.#record({ step: 'alone', instances: spared });
    return this.#until(() => spared.some((name) => !this.#idle.includes(name)), limit);
  }

  /**
   * Steps 2 and 3 of the experiment. The fresh instance is a restart of one that step 1 has killed.
   * The comparison ends as soon as the survivor answers.
   */
  async #compareWithFresh(survivor: string): Promise<void> {
    const { progress } = this.#options;
    const takeoverTime = takeoverTimeOf(this.#run);
    const [freshName] = this.#killed;
    if (freshName === undefined) return;
    progress(`comparing ${survivor} with a fresh instance`);
    const hasAnswered = (): boolean => !this.#idle.includes(survivor);
    const workOfFresh = await this.#startFresh(freshName);
    await this.#until(() => hasAnswered() || workOfFresh().length > 0, takeoverTime + START_LIMIT);
    if (hasAnswered() || workOfFresh().length === 0) return;
    if (await this.#killOthersAndAwaitAnswer([survivor], takeoverTime)) return;

    await this.#kill(survivor);
    const workOfSuccessor = await this.#startFresh(survivor);
    const hasWorked = (): boolean => workOfSuccessor().length > 0;
    if (!(await this.#until(hasWorked, takeoverTime + START_LIMIT))) return;
    // A leader's log shows nothing after the election, so there is no further work to wait for.
    if (showsOnlyElections(this.#run)) return;
    while (!this.#run.rollCall.outworks(survivor, workOfSuccessor())) {
      const count = workOfSuccessor().length;
      if (!(await this.#until(() => workOfSuccessor().length > count, takeoverTime))) return;
    }
  }

  /** @returns a function that gives the work that the new instance has done so far */
  async #startFresh(name: string): Promise<() => SeenWork[]> {
    const { work } = this.#run.rollCall;
    this.#record({ step: 'fresh', instances: [name] });
    const earlierWorkCount = work.length;
    await this.#setGates(name, 'open');
    await this.#options.contenders.restart(name);
    return () => work.slice(earlierWorkCount).filter(({ instance }) => instance === name);
  }

  /**
   * Kills the instance, if possible between two pieces of work. It then leaves no lock behind that
   * the survivor would have to wait for.
   */
  async #kill(name: string): Promise<void> {
    const { contenders, signal } = this.#options;
    await this.#setGates(name, 'closed');
    if (this.#isInside(name) && !showsOnlyElections(this.#run)) {
      await this.#until(() => !this.#isInside(name), SHORTEST_WAIT + USUAL_WORK);
    }
    // Let the release arrive, which the instance sends only after its work has ended.
    await pause(nanosToMillis(ROUND_TRIP), signal);
    await contenders.kill(name, 'an idle instance is to work alone');
    if (!this.#killed.includes(name)) this.#killed.push(name);
  }

  /**
   * An instance whose gates are closed neither asks for the lock nor gets requests from `--load`.
   */
  async #setGates(name: string, state: 'open' | 'closed'): Promise<void> {
    const askers = this.#run.begin.contenders.filter((asker) => processOf(asker) === name);
    await Promise.all(
      askers.map((asker) => this.#options.contenders.gate(asker, 'acquire', state)),
    );
  }

  #isInside(name: string): boolean {
    return this.#run.turns.inside.some(({ process }) => process === name);
  }

  /** @returns whether the condition has come true within the limit */
  async #until(condition: () => boolean, limit: Millis): Promise<boolean> {
    const { watch, signal } = this.#options;
    watch.mark();
    if (condition()) return true;
    return (
      (await unlessLate(watch.next(condition, limit, signal), undefined, signal)) !== undefined
    );
  }

  #record(line: Omit<RollCallLine, 'type'>): void {
    this.#options.log.rollCall(line);
  }
}
