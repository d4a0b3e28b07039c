/**
 * Finds a job that a queue handed to a worker again, although no failure was logged. It is used for
 * programs such as Celery, which log when a job is delivered and when it has succeeded, but not
 * when it runs. A second delivery is only a warning: the results alone show whether the job ran
 * twice.
 */
import type { LogEventType } from '../events/event-columns.ts';
import type { LogLine } from '../time/chronology.ts';

export class Deliveries {
  /** For each job, the lines of its deliveries and the number of its failures. */
  readonly #jobs = new Map<string, { readonly lines: LogLine[]; failures: number }>();
  /** A failure whose line names no known job is counted for the worker's last job. */
  readonly #lastJobByWorker = new Map<string, string>();

  /**
   * Notes an event of the job `key`. Deliveries have no event type of their own. They arrive as
   * `refused`, since that type does not count as the start of any work.
   */
  see(type: LogEventType, who: string, key: string, line: LogLine): void {
    if (type === 'refused') {
      const job = this.#jobs.getOrInsert(key, { lines: [], failures: 0 });
      job.lines.push(line);
      this.#lastJobByWorker.set(who, key);
    } else if (type === 'failed') {
      const job = this.#jobs.get(key) ?? this.#jobs.get(this.#lastJobByWorker.get(who) ?? '');
      if (job) job.failures += 1;
    }
  }

  /**
   * The last two deliveries of the first job that was delivered more often than its failures
   * explain. Undefined if there is none.
   */
  get repeated(): readonly LogLine[] | undefined {
    for (const { lines, failures } of this.#jobs.values()) {
      if (lines.length > failures + 1) return lines.slice(-2);
    }
    return undefined;
  }
}
