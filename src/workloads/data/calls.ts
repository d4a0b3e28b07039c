/**
 * Makes calls, and follows each by its requests. A call is over when it has returned and its work
 * has come to rest.
 */

import { withoutBackground } from '../../history/background.ts';
import { signatureOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import { WORK_LIMIT } from '../../model/application.ts';
import type { CallProfile } from '../../model/data.ts';
import { messageOf, TooLateError } from '../../model/errors.ts';
import { duration } from '../../model/phrases.ts';
import type { Millis, Nanos } from '../../model/time.ts';
import type { Caller } from './callers.ts';
import { COPIES, type DataBed } from './data-bed.ts';

/** A call may have to wait for the lease of a dead holder. */
export const CALL_LIMIT: Millis = WORK_LIMIT;
/** Work after the reply is over when no request has come for this long, beside the usual gap. */
const QUIET: Millis = 250;
/** Copies that never come to rest are verified as they are. */
const QUIET_LIMIT: Millis = 5_000;

type Rhythm = Pick<CallProfile, 'background' | 'idleKeys' | 'gap' | 'isAsync'>;

export interface AppCall {
  readonly copy: string;
  readonly from: Nanos;
  /** When it returned, and how. */
  readonly returned: () => { readonly at: Nanos; readonly outcome: string } | undefined;
  /** Without those that idle copies send too. */
  readonly requests: () => Exchange[];
  readonly signatures: () => string[];
  readonly isOver: () => boolean;
  readonly abandon: () => void;
}

export class Calls implements Disposable {
  rhythm: Rhythm;
  readonly caller: Caller;
  readonly #bed: DataBed;
  readonly #open = new Set<AbortController>();

  constructor(bed: DataBed, caller: Caller, rhythm: Rhythm) {
    this.#bed = bed;
    this.caller = caller;
    this.rhythm = rhythm;
  }

  /** `ignored`: a copy whose requests belong to another call. */
  async begin(step: string, copy: string, ignored?: string): Promise<AppCall> {
    const bed = this.#bed;
    const { caller } = this;
    await caller.ready(copy);
    const from = bed.now;
    const first = bed.run.traffic.exchange(caller.restsAt(copy));
    const abandoned = new AbortController();
    let returned: ReturnType<AppCall['returned']>;
    this.#open.add(abandoned);
    bed.write({ type: 'call', step, copy, state: 'begins' });
    void caller
      .call(copy, AbortSignal.any([abandoned.signal, bed.signal]))
      .catch(messageOf)
      .then((outcome) => {
        returned = { at: bed.now, outcome };
        if (this.#open.delete(abandoned)) bed.write({ type: 'call', step, copy, state: 'ends' });
      });
    const requests = (): Exchange[] => {
      const sent = bed.requestsOf(
        this.rhythm.isAsync ? COPIES.filter((one) => one !== ignored) : [copy],
        first?.at ?? from,
      );
      return withoutBackground(
        sent.filter(({ id }) => id !== caller.restsAt(copy)),
        this.rhythm,
      );
    };
    return {
      copy,
      from: first?.at ?? from,
      returned: () => returned,
      requests,
      signatures: () => requests().map(signatureOf),
      isOver: () =>
        returned !== undefined &&
        (!this.rhythm.isAsync || this.#isAtRest(requests().at(-1), returned.at)),
      abandon: () => abandoned.abort(),
    };
  }

  #isAtRest(last: Exchange | undefined, returnedAt: Nanos): boolean {
    const quiet = QUIET + 1.5 * this.rhythm.gap;
    const lastAt = Math.max(returnedAt, last ? (last.reply?.at ?? this.#bed.now) : 0);
    return this.#bed.since(lastAt) > quiet || this.#bed.since(returnedAt) > QUIET_LIMIT + quiet;
  }

  /** @throws TooLateError */
  async finish(...calls: readonly AppCall[]): Promise<void> {
    for (const { copy, isOver } of calls) {
      if (!(await this.#bed.until(isOver, CALL_LIMIT))) {
        throw new TooLateError(`the call of ${copy} did not end within ${duration(CALL_LIMIT)}`);
      }
    }
  }

  /**
   * One whole call.
   * @throws TooLateError
   */
  async make(step: string, copy: string): Promise<AppCall> {
    const call = await this.begin(step, copy);
    await this.finish(call);
    return call;
  }

  /** Abandons the calls that are under way. */
  [Symbol.dispose](): void {
    for (const call of this.#open) call.abort();
    this.#open.clear();
  }
}
