/**
 * Decides when each run starts. A run waits for most of its time, so more runs at once end sooner.
 * But this process injects and proves the faults of all of them. Once it has to wait for a
 * processor, faults land late, and runs prove nothing.
 */
import type { Millis } from '../../model/time.ts';
import type { Jobs } from '../run-flags.ts';
import { type MachineLoad, measureLoad } from './machine-load.ts';

export interface Task {
  /** No other task runs beside it. */
  readonly alone: boolean;
  /** It starts before longer tasks, since its result may make them needless. */
  readonly isUrgent?: boolean;
  /** How long it usually takes. */
  readonly usual: Millis;
  /** `goOnAlone` resolves when the other tasks have ended. */
  readonly work: (goOnAlone: () => Promise<void>) => Promise<void>;
}

type Limits = Pick<Jobs, 'least' | 'most' | 'whileIdle'>;

/**
 * So many places stay with the known tasks. Long runs would else keep them waiting on a busy
 * machine, which has few places.
 */
const KEPT_PLACES = 2;

export class Scheduler {
  readonly #jobs: Limits;
  readonly #measure: typeof measureLoad;
  readonly #waiting: { readonly task: Pick<Task, 'alone'>; readonly start: () => void }[] = [];
  readonly #running = new Set<Pick<Task, 'alone'>>();
  readonly #failure = new AbortController();
  #probe = new AbortController();
  #admitted = 0;

  constructor(jobs: Limits, measure = measureLoad) {
    this.#jobs = jobs;
    this.#measure = measure;
  }

  /** Aborts when a task fails. */
  get signal(): AbortSignal {
    return this.#failure.signal;
  }

  /**
   * Starts the longest tasks first, so that none is left over at the end. Tasks that run alone come
   * last. With one job, the order stays.
   * @throws the first error, once the running tasks have cleaned up
   */
  async runAll(tasks: readonly Task[]): Promise<void> {
    const byPriority = (one: Task, other: Task): number =>
      Number(one.alone) - Number(other.alone) ||
      Number(!one.isUrgent) - Number(!other.isUrgent) ||
      other.usual - one.usual;
    const ordered = this.#jobs.most === 1 ? tasks : tasks.toSorted(byPriority);
    const ends = ordered.map((task) => this.#run(task));
    this.#startNext();
    await Promise.all(ends);
    this.signal.throwIfAborted();
  }

  /**
   * A place for a run that was not known beforehand. Such runs are long, so they come first, and
   * short tasks fill the end.
   */
  readonly admit = async (): Promise<Disposable> => {
    const task = { alone: false };
    await new Promise<void>((start) => {
      const isNext =
        this.#waiting[0]?.task.alone || this.#running.size - this.#admitted >= KEPT_PLACES;
      this.#waiting.splice(isNext ? 0 : 1, 0, { task, start });
      this.#startNext();
    });
    this.#admitted += 1;
    return {
      [Symbol.dispose]: () => {
        this.#admitted -= 1;
        this.#running.delete(task);
        this.#startNext();
      },
    };
  };

  async #run(task: Task): Promise<void> {
    const aloneTask = { ...task, alone: true };
    const goOnAlone = (): Promise<void> =>
      new Promise((start) => {
        this.#waiting.splice(this.#jobs.most === 1 ? 0 : this.#waiting.length, 0, {
          task: aloneTask,
          start,
        });
        this.#running.delete(task);
        this.#startNext();
      });
    await new Promise<void>((start) => this.#waiting.push({ task, start }));
    if (!this.signal.aborted) {
      await task.work(goOnAlone).catch((error: unknown) => this.#failure.abort(error));
    }
    this.#running.delete(task);
    this.#running.delete(aloneTask);
    this.#startNext();
  }

  #startNext(load: MachineLoad = 'busy'): void {
    this.#probe.abort();
    const [next] = this.#waiting;
    if (!next || [...this.#running].some(({ alone }) => alone)) return;
    const { least, most, whileIdle } = next.task.alone
      ? { least: 1, most: 1, whileIdle: 1 }
      : this.#jobs;
    if (this.#running.size < { busy: least, responsive: most, idle: whileIdle }[load]) {
      this.#waiting.shift();
      this.#running.add(next.task);
      next.start();
      this.#startNext();
    } else if (this.#running.size < whileIdle) {
      this.#probe = new AbortController();
      this.#measure(this.#probe.signal).then(
        (answer) => this.#startNext(answer),
        () => {}, // A later call has replaced this probe.
      );
    }
  }
}
