/** The instances of a run, and what the roll call can do to them. */

import { rarestPauseIn } from '../../../history/failover/recovery-limit.ts';
import { arePeers } from '../../../history/failover/routine.ts';
import { type SeenWork, timeForLockOf } from '../../../history/roll-call.ts';
import type { RunState } from '../../../history/run-state.ts';
import { USUAL_WORK } from '../../../model/application.ts';
import { pause } from '../../../model/deadline.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import type { RunProgress } from '../../../model/run-progress.ts';
import type { RollCallLine } from '../../../model/stored/recovery-lines.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { ROUND_TRIP } from '../../../model/tolerances.ts';
import { instanceInWords } from '../../../model/workers.ts';
import type { ContenderControl } from '../../../testbed/contender-control.ts';
import type { Watch } from '../../../testbed/watch.ts';
import type { NemesisLog } from '../../nemesis/nemesis-log.ts';
import type { Stage } from '../../stage.ts';

/** How long an instance may finish its piece of work before it is killed. */
const TIME_TO_FINISH: Millis = 1_000 + USUAL_WORK;

export interface RosterOptions {
  readonly stage: Pick<
    Stage,
    'askToWork' | 'whileAtRest' | 'whyNoRollCall' | 'tryWithoutFault' | 'awaitReplies' | 'health'
  >;
  readonly contenders: Pick<ContenderControl, 'alive' | 'gate' | 'kill' | 'restart'>;
  readonly watch: Watch;
  readonly log: Pick<NemesisLog, 'rollCall'>;
  readonly progress: RunProgress['doing'];
  readonly signal: AbortSignal;
}

export class Roster {
  readonly run: RunState;
  readonly progress: RunProgress['doing'];
  readonly #options: RosterOptions;
  readonly #killed = new Set<string>();

  constructor(options: RosterOptions) {
    this.#options = options;
    this.run = options.watch.run;
    this.progress = options.progress;
  }

  get alive(): readonly string[] {
    return this.#options.contenders.alive;
  }

  get idle(): string[] {
    return [...this.run.rollCall.idle];
  }

  /** Such as `web-1 and worker-2`. */
  inWords(names: readonly string[]): string {
    return list(names.map((name) => instanceInWords(this.run.subject.roles, name)));
  }

  /** How soon a healthy instance shows all of its work after the others were killed. */
  get takeoverTime(): Millis {
    const record = this.run.rollCall.afterFailover;
    return timeForLockOf(this.run) + (record ? 2 * nanosToMillis(rarestPauseIn(record)) : 0);
  }

  /** The other living instances that could take work away from these. */
  rivalsOf(names: readonly string[]): string[] {
    return this.alive.filter(
      (other) =>
        !names.includes(other) && names.some((name) => arePeers(name, other, this.run.subject)),
    );
  }

  killedPeerOf(name: string): string | undefined {
    return [...this.#killed].find((other) => arePeers(name, other, this.run.subject));
  }

  isInside(name: string): boolean {
    return this.run.turns.inside.some(({ process }) => process === name);
  }

  /** By default, an instance asks for the lock and gets `--load` while its gates are open. */
  async askToWork(name: string, isAsked: boolean): Promise<void> {
    const { stage, contenders } = this.#options;
    if (stage.askToWork) return stage.askToWork(name, isAsked);
    const askers = this.run.begin.contenders.filter((asker) => processOf(asker) === name);
    await Promise.all(
      askers.map((asker) => contenders.gate(asker, 'acquire', isAsked ? 'open' : 'closed')),
    );
  }

  /**
   * Kills their rivals, so that these instances have the lock and all work to themselves.
   * @returns whether one of them has answered within the limit
   */
  async leaveAlone(names: readonly string[], limit: Millis): Promise<boolean> {
    const hasAnswer = (): boolean => names.some((name) => !this.idle.includes(name));
    for (const name of names) await this.askToWork(name, true);
    for (const rival of this.rivalsOf(names)) await this.kill(rival);
    this.record({ step: 'alone', instances: names });
    return this.until(hasAnswer, limit);
  }

  /**
   * Kills the instance, if possible between two pieces of work. It then leaves no lock behind that
   * another would have to wait for.
   */
  async kill(name: string): Promise<void> {
    const { stage, contenders, signal } = this.#options;
    await this.askToWork(name, false);
    if (this.isInside(name) && !this.run.subject.leadership.showsOnlyElections) {
      await this.until(() => !this.isInside(name), TIME_TO_FINISH);
    }
    // Let the release arrive, which the instance sends only after its work has ended.
    await pause(nanosToMillis(ROUND_TRIP), signal);
    const kill = () => contenders.kill(name, 'an idle instance is to work alone');
    await (stage.whileAtRest?.(kill) ?? kill());
    this.#killed.add(name);
  }

  /** It may heal them, so call it only when nothing more is to be learned from these processes. */
  async checkHealth(names: readonly string[]): Promise<void> {
    const { health } = this.#options.stage;
    const instances = this.idle.filter((name) => names.includes(name) && health?.has(name));
    if (instances.length === 0) return;
    this.progress(`running the health check of ${this.inWords(instances)}`);
    this.record({ step: 'health', instances });
    await health?.run(instances);
  }

  /** @returns a function that gives the work that the new instance has done so far */
  async startFresh(name: string): Promise<() => SeenWork[]> {
    const { work } = this.run.rollCall;
    this.record({ step: 'fresh', instances: [name] });
    const earlierWorkCount = work.length;
    await this.askToWork(name, true);
    await this.#options.contenders.restart(name);
    return () => work.slice(earlierWorkCount).filter(({ instance }) => instance === name);
  }

  /** @returns whether the condition has come true within the limit */
  until(condition: () => boolean, limit: Millis): Promise<boolean> {
    return this.#options.watch.until(condition, limit, this.#options.signal);
  }

  /** Lets this time pass, and keeps reading the history meanwhile. */
  async wait(time: Millis): Promise<void> {
    await this.until(() => false, time);
  }

  record(line: Omit<RollCallLine, 'type'>): void {
    this.#options.log.rollCall(line);
  }
}
