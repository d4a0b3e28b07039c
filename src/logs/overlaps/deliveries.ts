/**
 * Finds a job that was handed out again without having failed. Only its results show whether it
 * also ran twice.
 */
import type { LogEventType } from '../events/event-columns.ts';
import type { LogLine } from '../time/chronology.ts';

export class Deliveries {
  readonly #jobs = new Map<string, { readonly lines: LogLine[]; failures: number }>();
  /** By worker: its latest job. A failure may name the job in other words. */
  readonly #latest = new Map<string, string>();

  see(type: LogEventType, who: string, key: string, line: LogLine): void {
    if (type === 'refused') {
      const job = this.#jobs.get(key) ?? { lines: [], failures: 0 };
      job.lines.push(line);
      this.#jobs.set(key, job);
      this.#latest.set(who, key);
    } else if (type === 'failed') {
      const job = this.#jobs.get(key) ?? this.#jobs.get(this.#latest.get(who) ?? '');
      if (job) job.failures += 1;
    }
  }

  /** The last two deliveries of the first such job. */
  get repeated(): readonly LogLine[] | undefined {
    for (const { lines, failures } of this.#jobs.values()) {
      if (lines.length > failures + 1) return lines.slice(-2);
    }
    return undefined;
  }
}
