/** Finds attempts that stayed pending for several leases while the lock was free. */
import { type Grant, type InvokedOperation, possibleLeaseEnd } from '../../../history/holds.ts';
import { RecentMap } from '../../../history/recent-map.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Outcome } from '../../../model/event.ts';
import { span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { Handlers } from '../checker.ts';
import type { FirstFindings } from '../first-findings.ts';

export const PENDING_TTLS = 3;

const KEYS_REMEMBERED = 1_000;

export class HangingAttempts {
  readonly #run: RunState;
  readonly #limit: Nanos;
  readonly #findings: FirstFindings;
  /** By key: the end of the last hold or lease. */
  readonly #heldAt = new RecentMap<string, Nanos>(KEYS_REMEMBERED);
  /** By key: the latest grant, whose lease may still run. */
  readonly #grants = new RecentMap<string, Grant>(KEYS_REMEMBERED);
  readonly #unanswered: InvokedOperation[] = [];
  #count = 0;

  constructor(run: RunState, findings: FirstFindings) {
    this.#run = run;
    this.#findings = findings;
    this.#limit = PENDING_TTLS * (run.lock.lease ?? Number.POSITIVE_INFINITY);
  }

  readonly on: Handlers = {
    closed: ({ key, certainAt }) => this.#held(key, certainAt),
    granted: (grant) => {
      const before = this.#grants.get(grant.key);
      if (before) this.#held(grant.key, leasedUntil(before, grant.okAt));
      this.#grants.set(grant.key, grant);
    },
    'ok acquire': (event, line) => this.#answered(event, line),
    'fail acquire': (event, line) => this.#answered(event, line),
    'info acquire': (event, line) => this.#answered(event, line),
    unanswered: (invoked) => {
      if (invoked.event.f === 'acquire') this.#unanswered.push(invoked);
    },
  };

  #held(key: string, at: Nanos): void {
    this.#heldAt.set(key, Math.max(at, this.#heldAt.get(key) ?? at));
  }

  #answered({ key, at }: Outcome, line: number): void {
    const { holds } = this.#run;
    const answered = holds.endedOperation;
    if (answered && holds.isFree(key)) this.#check(answered, at, line);
  }

  /** Since when the key of this attempt has been free. */
  #freeSince({ event: { key, at }, line }: InvokedOperation, until: Nanos): Nanos {
    const since = Math.max(at, this.#heldAt.get(key) ?? at);
    const grant = this.#grants.get(key);
    // Short waits need no exact answer. The latest grant may be this attempt's own.
    return until - since <= this.#limit || !grant || grant.invokeLine === line ? since : Math.max(since, leasedUntil(grant, until));
  }

  #check(invoked: InvokedOperation, until: Nanos, lastLine: number): void {
    const { writer, key, at } = invoked.event;
    const freeSince = this.#freeSince(invoked, until);
    if (until - freeSince <= this.#limit || until - freeSince - this.#run.pauses.total(writer, freeSince, until) <= this.#limit) return;
    this.#count += 1;
    this.#findings.add({
      check: 'liveness',
      text: `${writer}'s attempt on ${key} took ${span(at, until)}, ${span(freeSince, until)} of it while nobody else held it.`,
      key,
      contenders: [writer],
      from: at,
      to: until,
      lines: [invoked.line, lastLine],
      counts: true,
    });
  }

  /** Call it after the last line. @returns the number of attempts that hung */
  conclude(lastAt: Nanos): number {
    for (const invoked of this.#unanswered) this.#check(invoked, lastAt, invoked.line);
    return this.#count;
  }
}

/** The possible end of the lease, as of `moment`. An unanswered extension may have been applied. */
const leasedUntil = (grant: Grant, moment: Nanos): Nanos => Math.min(moment, grant.releasedAt ?? moment, possibleLeaseEnd(grant, moment));
