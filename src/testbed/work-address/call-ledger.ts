/**
 * Keeps the books of the work address in a test of the data: which calls have arrived there, as a
 * payment provider would know. Their keys are the user's data, so they stay in memory.
 */

import { createHash } from 'node:crypto';
import { isSelfDriven, type ServiceOptions } from '../../model/service.ts';
import type { Nanos } from '../../model/time.ts';
import { callPatternOf, type WorkRoute, workRouteOf } from '../../model/work-route.ts';
import { idempotencyKeyOf } from './call-headers.ts';
import { type ApiRequest, routeOf } from './call-route.ts';

export interface WorkCall extends WorkRoute {
  readonly instance: string;
  readonly at: Nanos;
  /**
   * Which work it is about, such as an order: the key that `--call` or `--call-key` names, or else
   * the request itself. Undefined if it lacks the field of `--call-key`.
   */
  readonly subject: string | undefined;
  readonly idempotencyKey: string | undefined;
}

export class CallLedger {
  readonly #calls: WorkCall[] = [];
  readonly #describe: (request: ApiRequest) => Omit<WorkCall, 'instance' | 'at'>;

  constructor(options: ServiceOptions) {
    const pattern = options.call === undefined ? undefined : callPatternOf(options.call);
    const keyOf = routeOf(options);
    // Two requests of the test may rightly send equal bodies, such as two deposits of one amount.
    // In an application that works by itself, only the body may tell one job from the next.

    const unnamedSubjectOf = ({ path, query, body }: ApiRequest): string =>
      isSelfDriven(options)
        ? createHash('sha256').update(`${path}?${query} ${body}`).digest('hex')
        : path;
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
