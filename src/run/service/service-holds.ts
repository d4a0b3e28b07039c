/** The open holds of a service's copies. A witness opens and closes them, and each gets its `enter` and `exit` in the history. */
import type { WorkLog } from '../../history/work-log.ts';
import type { Nanos } from '../../model/time.ts';

export interface ServiceHold {
  readonly copy: string;
  readonly key: string;
  /** Tells holds of one key in one copy apart: the thread that a log names. */
  readonly owner: string | undefined;
  readonly since: Nanos;
  /** The lowest number that no other open hold of its copy had. The history calls the holder `c1/2`. */
  readonly lane: number;
}

export class ServiceHolds {
  readonly #workLog: Pick<WorkLog, 'record'>;
  /** By copy, the latest last. */
  readonly #open = new Map<string, Set<ServiceHold>>();

  constructor(workLog: Pick<WorkLog, 'record'>) {
    this.#workLog = workLog;
  }

  of(copy: string): ServiceHold[] {
    return [...(this.#open.get(copy) ?? [])];
  }

  enter(copy: string, key: string, owner: string | undefined, at: Nanos): void {
    const holds = this.#open.get(copy) ?? new Set();
    this.#open.set(copy, holds);
    const lanes = new Set([...holds].map(({ lane }) => lane));
    let lane = 1;
    while (lanes.has(lane)) lane += 1;
    holds.add({ copy, key, owner, since: at, lane });
    this.#workLog.record({ who: `${copy}/${lane}`, type: 'enter', key }, { at });
  }

  exit(hold: ServiceHold, at: Nanos): void {
    this.#close(hold, { at });
  }

  /** The hold has ended at an unknown time, so it proves no overlap. */
  abandon(hold: ServiceHold): void {
    this.#close(hold, { left: true });
  }

  #close(hold: ServiceHold, details: Parameters<WorkLog['record']>[1]): void {
    const { copy, key, lane } = hold;
    if (this.#open.get(copy)?.delete(hold)) this.#workLog.record({ who: `${copy}/${lane}`, type: 'exit', key }, details);
  }

  /** The work log writes the `death` lines. */
  died(copy: string): void {
    this.#open.delete(copy);
  }
}
