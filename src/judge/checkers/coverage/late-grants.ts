/**
 * A fault that holds replies back tests whether a service uses a grant that comes after its lease. The test delivers it when a rival has the key. A
 * client that has timed out by then has passed only if it never waits for as long as a lease.
 */
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { span } from '../../../model/phrases.ts';
import { type Nanos, nanos } from '../../../model/time.ts';
import type { Handlers } from '../checker.ts';

export class LateGrants {
  readonly #run: RunState;
  readonly #unanswered = new Map<number, EventOf<'request'>>();
  /** By connection: the request that has created a key, and still waits for its reply. */
  readonly #withheld = new Map<number, EventOf<'request'> & { readonly grantedAt: Nanos }>();
  #timeout: string | undefined;
  #wasDelivered = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    request: (event) => this.#unanswered.set(event.id, event),
    change: ({ what, ttl, request = -1, at }) => {
      const grant = this.#unanswered.get(request);
      if (!grant || what !== 'created' || ttl === undefined) return;
      const holdsReplies = this.#run.faults.lasting.some(({ kind }) => effectsOf(kind).holdsReplies);
      if (holdsReplies) this.#withheld.set(grant.connection, { ...grant, grantedAt: at });
    },
    reply: ({ connection, request = -1, at }) => {
      this.#unanswered.delete(request);
      const grant = this.#withheld.get(connection);
      if (grant?.id !== request) return;
      this.#withheld.delete(connection);
      // The request itself may have been held back, and its grant is fresh then.
      this.#wasDelivered ||= this.#isLate(grant.grantedAt, at);
    },
    connection: ({ connection, state, by, at }) => {
      const grant = this.#withheld.get(connection);
      if (!grant || state !== 'closed') return;
      this.#withheld.delete(connection);
      if (this.#isLate(grant.at, at)) this.#timeout ??= `${by} gave up waiting for its grant after ${span(grant.at, at)}`;
    },
  };

  #isLate(since: Nanos, at: Nanos): boolean {
    return at - since > nanos(this.#run.begin.ttl ?? Number.POSITIVE_INFINITY);
  }

  /** In words; undefined if nothing is missing. */
  get whyUntested(): string | undefined {
    const wasKilled = this.#run.faults.all.some(({ kind }) => effectsOf(kind).killsContender);
    if (this.#timeout === undefined || this.#wasDelivered || wasKilled) return undefined;
    return `${this.#timeout}, before a rival had the key. That is longer than its lease, so nothing shows whether it would use a late grant.`;
  }
}
