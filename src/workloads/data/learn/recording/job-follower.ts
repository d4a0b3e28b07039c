/**
 * Waits for the jobs of a request that is being recorded. A saved state should have no job waiting,
 * because that job would run again after every restore.
 */

import { type Background, withoutBackground } from '../../../../history/background.ts';
import { lastingWrites } from '../../../../history/call-effects.ts';
import { signatureOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { VICTIM } from '../../../../model/trial.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { areIdle } from '../../service/calls/readiness.ts';
import { namesIn } from '../../service/rows/data-access.ts';

/** A frequent poll shows within this time. */
const IDLE_WATCH: Millis = 1_200;
/** How long the servers must get no query after a reply, and after the query of a job. */
const QUIET: Millis = 20;
const QUIET_AFTER_JOB: Millis = 250;
const WORKER_SAMPLE: Millis = 100;
/**
 * How long a job may keep the client's next request waiting. A worker's first job may have much
 * code to load.
 */
const LONGEST_JOB: Millis = 10_000;

export const jobLimitIn = ({ invariants, workers }: DataBed): Millis =>
  Math.max(invariants.settle, workers.length > 0 ? LONGEST_JOB : 0);

/** A query is a job's if it comes after the reply, or from another instance than the client's. */
export const isOfJob = ({ by, at }: Exchange, repliedAt: Nanos): boolean =>
  by !== VICTIM || at > repliedAt;

export class JobFollower {
  /** A first idea of the background, which the replays later improve on. */
  readonly background: Background;
  readonly #bed: DataBed;
  /** The tables and keys in which idle instances may look for jobs. */
  readonly #polled: ReadonlySet<string>;

  private constructor(bed: DataBed, idleQueries: readonly Exchange[]) {
    this.#bed = bed;
    const emptyPolls = idleQueries.filter(({ reply }) => reply?.refused);
    this.#polled = new Set(emptyPolls.flatMap(namesIn));
    this.background = {
      background: [...new Set(idleQueries.map(signatureOf))],
      idleKeys: [...new Set(idleQueries.map(keyFamilyOf))],
    };
  }

  /** Watches the idle instances for a while, to learn their background. */
  static async start(bed: DataBed): Promise<JobFollower> {
    const from = bed.now;
    await pause(
      Math.max(IDLE_WATCH, bed.workers.length > 0 ? bed.invariants.settle : 0),
      bed.signal,
    );
    return new JobFollower(bed, bed.queriesOf(bed.instances, from));
  }

  #isQuiet(from: Nanos, repliedAt: Nanos): boolean {
    const bed = this.#bed;
    const sent = bed
      .queriesOf(bed.instances, from)
      .filter(({ at, listens }) => at >= from && !listens);
    const own = withoutBackground(sent, this.background);
    if (own.some((query) => bed.isPending(query))) return false;
    const lastAt = own.reduce((last, { at, reply }) => Math.max(last, reply?.at ?? at), repliedAt);
    // A write to something that idle instances poll may have enqueued a job. So the wait goes on
    // until that has been polled again, after the last query of the request and its jobs.
    const polledSince = sent.filter(({ at }) => at > lastAt).flatMap(namesIn);
    const mayHaveJob = (name: string): boolean =>
      this.#polled.has(name) && !polledSince.includes(name);
    if (lastingWrites(own).flatMap(namesIn).some(mayHaveJob)) return false;
    return (
      bed.since(lastAt) > (own.some((query) => isOfJob(query, repliedAt)) ? QUIET_AFTER_JOB : QUIET)
    );
  }

  async awaitJobs(from: Nanos, repliedAt: Nanos): Promise<void> {
    const bed = this.#bed;
    const isOver = async (): Promise<boolean> =>
      (await areIdle(bed, bed.workers, WORKER_SAMPLE)) && this.#isQuiet(from, repliedAt);
    await bed.until(isOver, jobLimitIn(bed));
  }
}
