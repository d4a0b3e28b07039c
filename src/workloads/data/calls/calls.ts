/**
 * Makes *calls* of the user's application, such as one run of `--load`, and follows each by the
 * requests that it sends to the servers. A test of the data needs to know which requests belong to
 * a call, and when the call is over.
 *
 * A call is over when it has returned and its work has come to rest. For example, a web process may
 * reply at once, while a worker does the job a second later. A *copy* is an instance of the
 * application.
 */

import { backgroundBeside, withoutBackground } from '../../../history/background.ts';
import { signatureOf } from '../../../history/call-requests.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { WORK_LIMIT } from '../../../model/application.ts';
import type { CallProfile } from '../../../model/data.ts';
import { messageOf, TooLateError } from '../../../model/errors.ts';
import { duration } from '../../../model/phrases.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import type { Caller } from './callers.ts';
import { COPIES, type DataBed } from './data-bed.ts';

/** How long a call may take. It may have to wait for the lease of a dead lock holder. */
export const CALL_LIMIT: Millis = WORK_LIMIT;
/**
 * Work after the reply is over when no request has come for this long, on top of the usual gap
 * between requests.
 */
const QUIET: Millis = 250;
/** If the instances never come to rest, the call counts as over after this time. */
const QUIET_LIMIT: Millis = 5_000;

/**
 * What tells the requests of a call from background traffic, and its pauses from its end.
 * - `background` and `idleKeys` describe the requests that idle instances send, such as polls.
 * - `gap` is the longest usual time between two requests of a call.
 * - `isAsync`: the work goes on after the call has returned, perhaps in another instance.
 * - `requests` says which of the background's requests a call sends too, once that is known.
 */
export type Rhythm = Pick<CallProfile, 'background' | 'idleKeys' | 'gap' | 'isAsync'> &
  Partial<Pick<CallProfile, 'requests'>>;

/** A call that has begun. Its functions report the current state. */
export interface AppCall {
  readonly copy: string;
  readonly from: Nanos;
  /** When it returned, and how. Undefined until then. */
  readonly returned: () => { readonly at: Nanos; readonly outcome: string } | undefined;
  /** Everything that its instances have sent since it began. */
  readonly sent: () => Exchange[];
  /** Its requests so far, without those that idle instances send too. */
  readonly requests: () => Exchange[];
  /** `requests`, plus the requests that could belong to either this call or a background job. */
  readonly possibleRequests: () => Exchange[];
  /** For each request, a text that stands for its form and its kind of reply. */
  readonly signatures: () => string[];
  readonly isOver: () => boolean;
  readonly abandon: () => void;
}

/** What a call has sent, as it stood when the call was over. */
export interface FinishedCall {
  readonly from: Nanos;
  readonly returnedAt: Nanos;
  /** How it returned, in words. */
  readonly outcome: string;
  /** Everything from its start until it was over, with the background. */
  readonly sent: readonly Exchange[];
  /** The first request with which its own instance began a transaction, if any. */
  readonly begin: Exchange | undefined;
  /** `sent` without the background. */
  readonly requests: readonly Exchange[];
}

interface LaunchOptions {
  readonly ignored?: string | undefined;
  readonly startsWhen?: () => Promise<void>;
}

/** Returns a function that resolves for all its callers once it has been called `count` times. */
const meetingOf = (count: number): (() => Promise<void>) => {
  const waiting: (() => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (waiting.push(resolve) < count) return;
      for (const resume of waiting) resume();
    });
};

export class Calls implements Disposable {
  rhythm: Rhythm;
  readonly caller: Caller;
  readonly #bed: DataBed;
  /** The calls that have not returned, each with its instance. */
  readonly #underWay = new Map<AbortController, string>();

  constructor(bed: DataBed, caller: Caller, rhythm: Rhythm) {
    this.#bed = bed;
    this.caller = caller;
    this.rhythm = rhythm;
  }

  /**
   * Begins a call in `copy`. If work goes on after the reply, any instance may do it, so the
   * requests of all count, except those of the instance `ignored`. `step` labels the call's lines
   * in the run's history.
   */
  async begin(step: string, copy: string, ignored?: string): Promise<AppCall> {
    // An instance that is busy with a call has started, and may not answer a test of that.
    if (![...this.#underWay.values()].includes(copy)) await this.caller.ready(copy);
    return this.#launch(step, copy, { ignored });
  }

  /** Begins a call in each of these instances, as nearly at the same moment as possible. */
  async beginTogether(step: string, copies: readonly string[]): Promise<AppCall[]> {
    for (const copy of copies) await this.caller.ready(copy);
    const startsWhen = meetingOf(copies.length);
    return copies.map((copy) => this.#launch(step, copy, { startsWhen }));
  }

  #launch(step: string, copy: string, { ignored, startsWhen }: LaunchOptions): AppCall {
    const bed = this.#bed;
    const { caller } = this;
    const from = bed.now;
    // For an application that works in a loop, a call is one round. Between rounds, the test holds
    // back the first request of the next one, and `restsAt` is its id. The call begins with that
    // request.
    const heldRequest = bed.run.traffic.exchange(caller.restsAt(copy));
    const abandoned = new AbortController();
    let returned: ReturnType<AppCall['returned']>;
    this.#underWay.set(abandoned, copy);
    bed.write({ type: 'call', step, copy, state: 'begins' });
    void caller
      .call(copy, AbortSignal.any([abandoned.signal, bed.signal]), startsWhen)
      .catch(messageOf)
      .then((outcome) => {
        returned = { at: bed.now, outcome };
        // After disposal the set is empty, and nothing more is written.
        if (this.#underWay.delete(abandoned)) {
          bed.write({ type: 'call', step, copy, state: 'ends' });
        }
      });
    const sent = (): Exchange[] => {
      const helpers = this.rhythm.isAsync ? COPIES.filter((other) => other !== ignored) : [];
      // A request that is held back by now belongs to the next round.
      return bed
        .requestsOf([...new Set([copy, ...helpers])], heldRequest?.at ?? from)
        .filter(({ id }) => id !== caller.restsAt(copy));
    };
    const requests = (): Exchange[] => withoutBackground(sent(), this.rhythm);
    return {
      copy,
      from: heldRequest?.at ?? from,
      returned: () => returned,
      sent,
      requests,
      possibleRequests: () => withoutBackground(sent(), backgroundBeside(this.rhythm)),
      signatures: () => requests().map(signatureOf),
      isOver: () =>
        returned !== undefined &&
        (!this.rhythm.isAsync || this.#isAtRest(requests().at(-1), returned.at)),
      abandon: () => abandoned.abort(),
    };
  }

  #isAtRest(last: Exchange | undefined, returnedAt: Nanos): boolean {
    const quiet = QUIET + 1.5 * this.rhythm.gap;
    // A request that still waits for its reply counts as activity right now.
    const lastAt = Math.max(returnedAt, last ? (last.reply?.at ?? this.#bed.now) : 0);
    return this.#bed.since(lastAt) > quiet || this.#bed.since(returnedAt) > QUIET_LIMIT + quiet;
  }

  /**
   * Waits until these calls are over.
   * @throws TooLateError
   */
  async finish(...calls: readonly AppCall[]): Promise<void> {
    for (const { copy, isOver } of calls) {
      if (!(await this.#bed.until(isOver, CALL_LIMIT))) {
        throw new TooLateError(`the call of ${copy} did not end within ${duration(CALL_LIMIT)}`);
      }
    }
  }

  /**
   * Begins a call, and waits until it is over.
   * @throws TooLateError
   */
  async make(step: string, copy: string): Promise<AppCall> {
    const call = await this.begin(step, copy);
    await this.finish(call);
    return call;
  }

  /** Call it when the call is over. */
  async summaryOf(call: AppCall): Promise<FinishedCall> {
    // Waits until the proxy has recorded what the requests have changed on the servers.
    await this.#bed.testbed.tap.catchUp();
    const { at: returnedAt = 0, outcome = '' } = call.returned() ?? {};
    const begin = this.#bed
      .sentBy(call.copy, call.from)
      .find(({ shape, at }) => /^(?:BEGIN|START)$/.test(shape) && at < returnedAt);
    return {
      from: call.from,
      returnedAt,
      outcome,
      begin,
      sent: call.sent(),
      requests: call.requests(),
    };
  }

  /**
   * Makes a call, and sums it up.
   * @throws TooLateError
   */
  async observe(step: string, copy: string): Promise<FinishedCall> {
    return this.summaryOf(await this.make(step, copy));
  }

  /** Abandons the calls that are under way. */
  [Symbol.dispose](): void {
    for (const call of this.#underWay.keys()) call.abort();
    this.#underWay.clear();
  }
}
