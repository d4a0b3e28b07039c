/**
 * Remembers the calls that have arrived at the work address in a test of the data, as a payment
 * provider would. Their keys are the user's data, so they are never written to a file.
 */

import { hash } from 'node:crypto';
import { isSelfDriven, type ServiceOptions } from '../../model/service.ts';
import type { Nanos } from '../../model/time.ts';
import { callPatternOf, type WorkRoute, workRouteOf } from '../../model/work-route.ts';
import { idempotencyKeyOf } from './call-headers.ts';
import { type ApiRequest, keyReaderOf } from './call-route.ts';

export interface WorkCall extends WorkRoute {
  readonly instance: string;
  readonly at: Nanos;
  /**
   * Which work it is about, such as an order: the key that `--call` or `--call-key` names, or
   * without `--call` its path or a digest of the whole call. Undefined if it lacks the field of
   * `--call-key`.
   */
  readonly subject: string | undefined;
  readonly idempotencyKey: string | undefined;
}

export class CallLedger {
  readonly #calls: WorkCall[] = [];
  readonly #describe: (request: ApiRequest) => Omit<WorkCall, 'instance' | 'at'>;

  constructor(options: ServiceOptions) {
    const pattern = options.call === undefined ? undefined : callPatternOf(options.call);
    const keyOf = keyReaderOf(options);
    // Without `--call`, the subject must be guessed. In an application that works by itself, the
    // body may be all that tells one job from the next, so it counts. If the test sends the
    // requests, only the path counts: two of them may rightly lead to equal bodies, such as two
    // deposits of one amount.
    const unnamedSubjectOf = ({ path, query, body }: ApiRequest): string =>
      isSelfDriven(options) ? hash('sha256', `${path}?${query} ${body}`) : path;
    this.#describe = (request) => ({
      ...workRouteOf(request, pattern),
      subject: pattern ? keyOf(request) : unnamedSubjectOf(request),
      idempotencyKey: idempotencyKeyOf(request),
    });
  }

  get all(): readonly WorkCall[] {
    return this.#calls;
  }

  add(instance: string, request: ApiRequest, at: Nanos): void {
    this.#calls.push({ ...this.#describe(request), instance, at });
  }

  /**
   * Returns a function that lists the calls from now on. A trial so begins with an API that knows
   * no idempotency key, just as it begins with restored rows.
   */
  watch(): () => WorkCall[] {
    const earlier = this.#calls.length;
    return () => this.#calls.slice(earlier);
  }
}
