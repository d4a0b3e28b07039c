/**
 * Decides when each run of a command starts. A command has one scheduler, and a run holds one of
 * its places for as long as its servers and processes exist. `--jobs` fixes the number of places.
 *
 * By default that number follows the load of the machine. A run waits for most of its time, so more
 * runs at once end sooner. But this one process injects the faults of all of them. Once it has to
 * wait for a processor, faults land late, and the runs are inconclusive.
 */
import type { Millis } from '../../model/time.ts';
import type { Jobs } from '../run-flags.ts';
import { type MachineLoad, measureLoad } from './machine-load.ts';

/** A run that is known beforehand, such as a scenario, with its retries. */
export interface Task {
  /** No other task runs beside it. */
  readonly alone: boolean;
  /** A task starts before all that are less urgent, even if they are longer. Default: 0. */
  readonly urgency?: number;
  /** How long it usually takes. */
  readonly usual: Millis;
  /**
   * Makes the run. Before a retry it may call `goOnAlone`, which gives up the task's place and
   * resolves once the task has the machine to itself.
   */
  readonly work: (goOnAlone: () => Promise<void>) => Promise<void>;
}

type Limits = Pick<Jobs, 'least' | 'most' | 'whileIdle'>;

/** Holds a place, or waits for one. */
interface Occupant {
  readonly alone: boolean;
  /** Set for a run that has asked through `admit`, as opposed to a `Task`. */
  readonly isUnplanned?: true;
}

interface Waiter {
  readonly occupant: Occupant;
  readonly start: () => void;
}

export class Scheduler {
  #jobs: Limits;
  readonly #measure: typeof measureLoad;
  readonly #waiting: Waiter[] = [];
  readonly #running = new Set<Occupant>();
  #lastStarted: Occupant | undefined;
  /** Cancels the measurement of the load that is under way. */
  #measurement = new AbortController();

  constructor(jobs: Limits, measure = measureLoad) {
    this.#jobs = jobs;
    this.#measure = measure;
  }

  /**
   * The command `test` calls this once it knows the lock. Runs that wait out a long lease are
   * mostly idle, so more of them may run at once.
   */
  setLimits(jobs: Limits): void {
    this.#jobs = jobs;
    this.#startNext();
  }

  /**
   * Starts the longest tasks first, so that no long one is still running when all others have
   * ended. Tasks that run alone come last. With one job, the tasks keep their given order.
   * @param failure is aborted with the error of a task that fails. None of these tasks starts
   *   after that, but other users of the scheduler are not affected.
   * @throws the first error, once the running tasks have cleaned up
   */
  async runAll(tasks: readonly Task[], failure: AbortController): Promise<void> {
    const byPriority = (first: Task, second: Task): number =>
      Number(first.alone) - Number(second.alone) ||
      (second.urgency ?? 0) - (first.urgency ?? 0) ||
      second.usual - first.usual;
    const ordered = this.#jobs.most === 1 ? tasks : tasks.toSorted(byPriority);
    const ends = ordered.map((task) => this.#run(task, failure));
    this.#startNext();
    await Promise.all(ends);
    failure.signal.throwIfAborted();
  }

  /**
   * Waits for a place for a run that was not known beforehand, such as a run that a search for bugs
   * has made up. Such runs share the places with the tasks, since both can be long. Whoever
   * holds a place must not wait for a second one, since there may be only one.
   */
  readonly admit = async (): Promise<Disposable> => {
    const occupant: Occupant = { alone: false, isUnplanned: true };
    await new Promise<void>((start) => {
      this.#waiting.push({ occupant, start });
      this.#startNext();
    });
    return {
      [Symbol.dispose]: () => {
        this.#running.delete(occupant);
        this.#startNext();
      },
    };
  };

  /**
   * Tasks and unplanned runs each get half of the places, and take turns at the last one. Otherwise
   * the unplanned runs would end up with all of them, since they last longer. A task that must run
   * alone waits for all others.
   */
  #nextInQueue(): Waiter | undefined {
    const task = this.#waiting.find(({ occupant }) => !occupant.isUnplanned);
    const unplanned = this.#waiting.find(({ occupant }) => occupant.isUnplanned);
    if (!task || !unplanned || task.occupant.alone) return unplanned ?? task;
    const unplannedCount = [...this.#running].filter(({ isUnplanned }) => isUnplanned).length;
    const lead = 2 * unplannedCount - this.#running.size;
    const isTurnOfTask = lead === 0 ? this.#lastStarted?.isUnplanned : lead > 0;
    return isTurnOfTask ? task : unplanned;
  }

  async #run(task: Task, failure: AbortController): Promise<void> {
    const aloneTask = { ...task, alone: true };
    const goOnAlone = async (): Promise<void> => {
      if (this.#jobs.most === 1) return;
      await new Promise<void>((start) => {
        this.#waiting.push({ occupant: aloneTask, start });
        this.#running.delete(task);
        this.#startNext();
      });
    };
    await new Promise<void>((start) => this.#waiting.push({ occupant: task, start }));
    if (!failure.signal.aborted) {
      await task.work(goOnAlone).catch((error: unknown) => failure.abort(error));
    }
    this.#running.delete(task);
    this.#running.delete(aloneTask);
    this.#startNext();
  }

  /**
   * Starts what fits under this load. Without a measurement it assumes a busy machine, and it
   * measures the load only if a lighter one would allow another run.
   */
  #startNext(load: MachineLoad = 'busy'): void {
    this.#measurement.abort();
    const nextInQueue = this.#nextInQueue();
    if (!nextInQueue || [...this.#running].some(({ alone }) => alone)) return;
    const { least, most, whileIdle } = nextInQueue.occupant.alone
      ? { least: 1, most: 1, whileIdle: 1 }
      : this.#jobs;
    const places = { busy: least, responsive: most, idle: whileIdle }[load];
    if (this.#running.size < places) {
      this.#waiting.splice(this.#waiting.indexOf(nextInQueue), 1);
      this.#lastStarted = nextInQueue.occupant;
      this.#running.add(nextInQueue.occupant);
      nextInQueue.start();
      this.#startNext();
    } else if (this.#running.size < whileIdle) {
      this.#measurement = new AbortController();
      this.#measure(this.#measurement.signal).then(
        (answer) => this.#startNext(answer),
        () => {}, // A later call has replaced this measurement.
      );
    }
  }
}
