/**
 * Plays a story to real contenders inside this process, with a fake clock. Only the channel by
 * which the nemesis controls them is faked.
 */

import { ActiveEffects } from '../../faults/active-effects.ts';
import { Tail } from '../../history/tail.ts';
import type { HistoryWriter } from '../../history/writer.ts';
import { randomFrom } from '../../model/random.ts';
import type { ContenderSettings, Step, Story } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { type Actor, Stage, WORKLOAD } from '../../testbed/contender/stage.fixture.ts';
import type { ContenderControl } from '../../testbed/contender-control.ts';
import { Watch } from '../../testbed/watch.ts';
import { InjectedFaults } from './injected-faults.ts';
import { Nemesis } from './nemesis.ts';
import { NemesisLog } from './nemesis-log.ts';
import { Overtime } from './overtime.ts';
import type { TriggerContext } from './triggers.ts';

const NODE = { name: 'redis-1' };
/** No server runs here, so no key is ever seen. */
const NO_CLUSTER = {
  primary: async () => undefined,
  nodes: new Map(),
  sentinels: [],
  lockNodes: [NODE],
  observe: async () => ({}),
} as unknown as Cluster;

const notHere = (): never => {
  throw new Error('not in this process');
};

/**
 * Stopping and killing only record the state, since the contenders run in this process. The states
 * have the letters of `ps`: `T` is stopped, and `S` is sleeping.
 */
class Channel implements ContenderControl {
  readonly #stage: Stage;
  readonly #actors: ReadonlyMap<string, Actor>;
  readonly #conductor: HistoryWriter;
  readonly #states = new Map<string, 'T' | 'dead'>();

  constructor(stage: Stage, actors: ReadonlyMap<string, Actor>) {
    this.#stage = stage;
    this.#actors = actors;
    this.#conductor = stage.writer('conductor');
  }

  get alive(): string[] {
    return [...this.#actors.keys()].filter((name) => this.#states.get(name) !== 'dead');
  }

  get askers(): string[] {
    return this.alive;
  }

  gate: ContenderControl['gate'] = async (name, gate, state, atMost) => {
    if (state === 'closed') this.#actors.get(name)?.gates.close(gate, atMost);
    else this.#actors.get(name)?.gates.open(gate);
  };

  states(name: string): string[] {
    const state = this.#states.get(name);
    return state === 'dead' ? [] : [state ?? 'S'];
  }

  stop(name: string): void {
    this.#states.set(name, 'T');
  }

  resume(name: string): void {
    this.#states.delete(name);
  }

  async kill(name: string): Promise<void> {
    this.#states.set(name, 'dead');
    this.#actors.get(name)?.stop.abort();
    this.#conductor.append(
      { type: 'death', contender: name, of: 1, code: null, signal: 'SIGKILL' },
      this.#stage.clock.now(),
    );
  }

  cancel = notHere;
  recover = notHere;
  restart = notHere;
  block = notHere;
  wall = notHere;
  setVanished = notHere;
  setClock = notHere;
  checkClock = notHere;
}

export class Play implements AsyncDisposable {
  readonly stage = new Stage();
  readonly abort = new AbortController();
  readonly contenders: ContenderControl;
  readonly watch: Watch;
  readonly log: NemesisLog;
  readonly injectedFaults: InjectedFaults;
  readonly #workload: ContenderSettings;
  readonly #tail: Tail;
  readonly #actors = new Map<string, Actor>();

  constructor(workload: Partial<ContenderSettings> = {}) {
    const { stage } = this;
    this.#workload = { ...WORKLOAD, ...workload };
    const { contenders, waiting } = this.#workload;
    const nemesis = stage.writer('nemesis');
    this.#tail = new Tail(stage.file);
    this.watch = new Watch(() => this.#tail.read());
    const wrote = (): void => this.watch.look();
    this.log = new NemesisLog(nemesis, stage.clock, wrote);
    this.injectedFaults = new InjectedFaults(this.log);
    for (const name of Array.from({ length: contenders }, (_, index) => `c${index + 1}`)) {
      const actor = stage.actor(name, { workload: this.#workload, wrote });
      if (waiting?.includes(name)) actor.gates.close('acquire');
      this.#actors.set(name, actor);
    }
    this.contenders = new Channel(stage, this.#actors);
  }

  /** For tests that call `waitFor` themselves. */
  get context(): TriggerContext {
    const { watch, contenders, abort, stage } = this;
    const { clock } = stage;
    const next: TriggerContext['next'] = (wanted, limit) => watch.next(wanted, limit, abort.signal);
    return {
      proxy: {
        setTrap: withoutProxy,
        switchConnections: withoutProxy,
        silenceJobFetches: withoutProxy,
      },
      cluster: NO_CLUSTER,
      contenders,
      clock,
      watch,
      next,
      random: randomFrom('play'),
      signal: abort.signal,
      holder: undefined,
      votesOf: () => [],
      activeEffects: new ActiveEffects(),
      ttl: this.#workload.ttl,
      key: 'lock:orders',
      start: clock.now(),
      heldKey: undefined,
      atGate: new Set(),
    };
  }

  /** All contenders begin to ask for the lock. */
  begin(): void {
    for (const actor of this.#actors.values()) void actor.live();
  }

  /**
   * Runs the steps for at most so long.
   * @returns whether all were triggered and proved; undefined if they have not ended by then
   */
  async runSteps(atMost: Millis, ...steps: readonly Step[]): Promise<boolean | undefined> {
    const { log, injectedFaults } = this;
    const story = { workload: this.#workload, steps } as unknown as Story;
    const nemesis = new Nemesis({
      ...this.context,
      story,
      begin: {} as never,
      log,
      injectedFaults,
      overtime: new Overtime({ begin: {}, isStallProved: async () => false, log, progress() {} }),
      progress: () => {},
      onWait: () => {},
      trialsOf: () => {
        throw new Error('these stories have no trials');
      },
      observationsWritten: async () => {},
    });
    await nemesis.prepare();
    this.begin();
    let ended = false;
    const outcome = nemesis.run(this.stage.clock.now()).finally(() => {
      ended = true;
    });
    outcome.catch(() => {}); // awaited below
    for (let waited = 0; waited < atMost && !ended; waited += 1) await this.stage.wait(1);
    return ended ? outcome : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stage[Symbol.asyncDispose]();
    this.#tail[Symbol.dispose]();
  }
}

const withoutProxy = () => Promise.reject(new Error('a play has no proxy'));
