/** The roll call after the faults of a scenario, in which an idle instance may be a standby. */

import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Recovery } from '../../../model/scenario.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import { missesSecondChance, watchSuccessor } from './fresh-instances.ts';
import { hindrancesIn } from './hindrances.ts';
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

const SHORTEST_WAIT: Millis = 1_000;

export class LockRollCall implements RollCall {
  readonly #options: RosterOptions;
  readonly #recovery: Recovery;
  readonly #run: RunState;
  readonly #roster: Roster;
  /** By instance: when its present process was started. */
  readonly #startedAt = new Map<string, Nanos>();

  /** Create it before the story begins, so that it sees every start. */
  constructor(options: RosterOptions, recovery: Recovery) {
    this.#recovery = recovery;
    this.#options = options;
    this.#run = options.watch.run;
    this.#roster = new Roster(options);
    options.watch.onEvent(({ type, writer, at }) => {
      if (type === 'started') this.#startedAt.set(processOf(writer), at);
    });
  }

  async begin(): Promise<void> {
    this.#options.watch.look();
    if (hindrancesIn(this.#run).length > 0) return;
    if (skipsFor(this.#roster, whyImpossible(this.#options))) return;
    this.#roster.record({ step: 'begin', instances: this.#instancesThatMustWork() });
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

  awaitAnswers(): Promise<boolean> {
    this.#options.watch.look();
    const { interval = LONGEST_WAIT, backOff = interval } = this.#run.subject.timing ?? {};
    const limit = Math.min(LONGEST_WAIT, Math.max(SHORTEST_WAIT, 2 * backOff));
    return awaitEachAnswer(this.#roster, limit);
  }

  /** Without `hasRecovered`, the idle instances have already been given a long time. */
  async experiment(hasRecovered: boolean): Promise<void> {
    if (this.#roster.alive.length < 2) return;
    await asExperiment(this.#roster, async () => {
      const survivor = await this.#awaitStandbys(hasRecovered);
      if (survivor !== undefined) await this.#compareWithFresh(survivor);
    });
  }

  /** @returns an instance that has stayed idle without its rivals */
  async #awaitStandbys(hasRecovered: boolean): Promise<string | undefined> {
    const roster = this.#roster;
    const limit = Math.max(hasRecovered ? this.#recovery.within : 0, pastTakeover(this.#run));
    for (let [survivor] = roster.idle; survivor !== undefined; [survivor] = roster.idle) {
      // If some instance has worked, all idle ones may be standbys, so they are spared and take
      // over one by one. If nobody has worked, any of them may be what blocks the others, so only
      // one is spared.
      const spared = hasRecovered ? roster.idle : [survivor];
      roster.progress(`waiting for ${roster.inWords(spared)} to work without the others`);
      if (!(await roster.leaveAlone(spared, limit))) return survivor;
    }
    return undefined;
  }

  async #compareWithFresh(survivor: string): Promise<void> {
    if (!(await missesSecondChance(survivor, this.#roster))) return;
    await this.#roster.kill(survivor);
    await watchSuccessor(survivor, this.#roster);
  }
}
