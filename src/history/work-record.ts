/**
 * Records each attempt of an application to do a job, and how it ended. The judge uses this to find
 * jobs that were lost or done twice. A job is identified by the key that the work has, such as an
 * order number. This file is about the work, while turns.ts is about the lock that protects it.
 */

import type { EventOf, HistoryEvent } from '../model/event.ts';
import { effectsOf } from '../model/fault-kinds.ts';
import { grouped } from '../model/grouped.ts';
import { processOf } from '../model/incarnation.ts';
import type { FaultSpans } from './fault-spans.ts';
import type { Moment } from './time-span.ts';

/** One attempt of one instance to do a job, from its `enter` line to its `exit`. */
export interface JobAttempt {
  readonly key: string;
  readonly instance: string;
  readonly began: Moment;
  /** A digest of the work's `Idempotency-Key` header, if it sent one. */
  readonly idempotency: string | undefined;
  /** The work's fencing token, if it sent one. */
  readonly fencing: bigint | undefined;
  ended?: Moment;
  /**
   * `failed`: the test made the work fail. `fenced`: its fencing token was too old. `interrupted`:
   * its instance hung up, or died.
   */
  outcome: 'open' | 'done' | 'failed' | 'fenced' | 'interrupted';
  /**
   * The attempt is `done`, but its instance cannot know that, because a fault has kept the answer
   * from it.
   */
  isUnanswered?: true;
}

/** An error that the test injected into an instance's work. A failed SQL statement has no key. */
export interface WorkFailure extends Moment {
  readonly instance: string;
  readonly key?: string;
}

/** One run of `--load` with a new job. */
export interface JobOffer {
  readonly job: string;
  readonly instance: string;
  readonly began: Moment;
  ended?: Moment;
  outcome: 'open' | 'confirmed' | 'failed';
}

export class WorkRecord {
  /** All attempts, in the order of their `enter` lines. */
  readonly attempts: JobAttempt[] = [];
  readonly submissions: (Moment & { readonly job: string })[] = [];
  readonly offers: JobOffer[] = [];
  readonly failures: WorkFailure[] = [];
  /** When the test stopped waiting for jobs. */
  drained: Moment | undefined;
  readonly #faults: FaultSpans;
  /**
   * The attempts that have not ended, by `op`, the number that an `enter` shares with its `exit`.
   */
  readonly #open = new Map<number, JobAttempt>();
  readonly #byLine = new Map<number, JobAttempt>();

  constructor(faults: FaultSpans) {
    this.#faults = faults;
  }

  of({ enterLine }: { readonly enterLine: number }): JobAttempt | undefined {
    return this.#byLine.get(enterLine);
  }

  /**
   * The first attempt of another instance after this failure. If the failure has a key, the attempt
   * must have the same one.
   */
  successorOf({ instance, key, at }: WorkFailure): JobAttempt | undefined {
    return this.attempts.find(
      (attempt) =>
        attempt.began.at > at &&
        attempt.instance !== instance &&
        attempt.key === (key ?? attempt.key),
    );
  }

  see(event: HistoryEvent, line: number): void {
    const moment = { at: event.at, line };
    if (event.type === 'enter') {
      this.#begin(event, moment);
    } else if (event.type === 'exit') {
      this.#exit(event, moment);
    } else if (event.type === 'submit') {
      this.submissions.push({ ...moment, job: event.job });
      this.#endOffer(event.job, 'confirmed', moment);
    } else if (event.type === 'offer') {
      this.#seeOffer(event, moment);
    } else if (event.type === 'milestone' && event.what === 'drained') {
      this.drained = moment;
    } else if (event.type === 'reply' && event.injected && this.#isWorkBeingFailed()) {
      // The proxy has answered an SQL statement of the instance with an error.
      this.failures.push({ ...moment, instance: event.by });
    } else if (event.type === 'death') {
      this.#interruptAllOf(event.contender, moment);
    }
  }

  #seeOffer({ job, state, writer }: EventOf<'offer'>, moment: Moment): void {
    if (state === 'failed') this.#endOffer(job, 'failed', moment);
    else this.offers.push({ job, instance: processOf(writer), began: moment, outcome: 'open' });
  }

  #endOffer(job: string, outcome: JobOffer['outcome'], ended: Moment): void {
    const offer = this.offers.findLast((candidate) => candidate.job === job);
    if (offer) Object.assign(offer, { outcome, ended });
  }

  /**
   * Whether a fault that fails the work is active. Other faults inject errors too, but into the
   * lock's queries.
   */
  #isWorkBeingFailed(): boolean {
    return this.#faults.lasting.some(({ kind }) => effectsOf(kind).failsWork);
  }

  #interruptAllOf(deadInstance: string, moment: Moment): void {
    for (const [op, { instance }] of this.#open) {
      if (instance === deadInstance) this.#end(op, 'interrupted', moment);
    }
  }

  #begin({ op, key, writer, idempotency, fencing }: EventOf<'enter'>, began: Moment): void {
    const attempt: JobAttempt = {
      key,
      instance: processOf(writer),
      began,
      idempotency,
      fencing: fencing === undefined ? undefined : BigInt(fencing),
      outcome: 'open',
    };
    this.attempts.push(attempt);
    this.#open.set(op, attempt);
    this.#byLine.set(began.line, attempt);
  }

  /** `left` means that the instance hung up before the work was done. */
  #exit({ op, rejected, left, unanswered }: EventOf<'exit'>, ended: Moment): void {
    const attempt = this.#open.get(op);
    if (attempt && unanswered) attempt.isUnanswered = true;
    this.#end(op, rejected ?? (left ? 'interrupted' : 'done'), ended);
  }

  #end(op: number, outcome: JobAttempt['outcome'], ended: Moment): void {
    const attempt = this.#open.get(op);
    if (!attempt) return;
    this.#open.delete(op);
    Object.assign(attempt, { outcome, ended });
    // If the test fails the work by dropping its answer, the instance sees that as any other
    // failure.
    if (outcome === 'failed' || (attempt.isUnanswered && this.#isWorkBeingFailed())) {
      this.failures.push({ ...ended, instance: attempt.instance, key: attempt.key });
    }
  }
}

/**
 * The finished attempts that took effect. Of those with one idempotency key, only the first does.
 */
export const withEffect = (attempts: readonly JobAttempt[]): JobAttempt[] => {
  const finished = attempts.filter(({ outcome }) => outcome === 'done');
  // An attempt without an idempotency key forms a group of its own.
  const groups = grouped(finished, (attempt) => attempt.idempotency ?? attempt);
  return [...groups.values()].map(([first]) => first);
};
