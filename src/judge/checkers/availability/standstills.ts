/** Finds standstills: times in which contenders kept asking for a free lock, enough servers were running, and nothing was granted. */

import type { PendingAcquire } from '../../../history/pending-acquires.ts';
import { RecentMap } from '../../../history/recent-map.ts';
import { missedRecovery } from '../../../history/recovery.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { list, span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { Finding } from '../../../model/verdict.ts';
import { type Handlers, inOrder } from '../checker.ts';
import type { StallFinding } from '../hold-findings.ts';
import type { BlockingKeys } from './blocking-keys.ts';
import { DeadWaiters } from './dead-waiters.ts';
import type { SilentServers } from './silent-servers.ts';
import { UnusedPrimary } from './unused-primary.ts';

const KEYS_REMEMBERED = 1_000;

const STANDSTILLS_REPORTED = 100;

const SERVERS_NEEDED = { majority: 'a majority of servers was up', primary: 'a primary was up', one: 'the server was up' } as const;

interface Standstill {
  readonly from: Nanos;
  to: Nanos;
  readonly contenders: Set<string>;
  /** The lines of the first and the last failed attempt. */
  readonly line: number;
  lastLine: number;
}

interface EndedStandstill {
  readonly key: string;
  readonly from: Nanos;
  readonly to: Nanos;
  readonly contenders: readonly string[];
  readonly lines: readonly number[];
  /** Sentences about queue entries and missed steps, for the finding. */
  readonly details: string;
  /** Why it does not count: servers without a fault were not heard. */
  readonly silence: string | undefined;
  /** No grant ended it. */
  readonly lasts: boolean;
}

export interface StandstillSummary {
  readonly count: number;
  readonly longest: Nanos;
  /** Some standstills may be due to a slow machine. */
  readonly isUncertain: boolean;
  readonly findings: readonly Finding[];
}

export class Standstills {
  readonly #limit: Nanos;
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #silent: SilentServers;
  readonly #blockingKeys: BlockingKeys;
  /** By key: when a lease last began or may have been extended. That also matters after a release, which may not have reached every node. */
  readonly #leasedAt = new RecentMap<string, Nanos>(KEYS_REMEMBERED);
  /** By key: since when every attempt found the key on no server. */
  readonly #unheldSince = new RecentMap<string, Nanos>(KEYS_REMEMBERED);
  /** Current standstills by key. */
  readonly #current = new Map<string, Standstill>();
  readonly #ended: EndedStandstill[] = [];
  readonly #deadWaiters: DeadWaiters;
  readonly #unusedPrimary: UnusedPrimary;
  /** Missed steps of the scenario. `step` is undefined for the recovery. */
  readonly #missed: { readonly step: string | undefined; readonly at: Nanos; readonly line: number }[] = [];
  #count = 0;
  #isUncertain = false;
  #longest: Nanos = 0;

  constructor(run: RunState, silent: SilentServers, blockingKeys: BlockingKeys) {
    this.#run = run;
    this.#silent = silent;
    this.#blockingKeys = blockingKeys;
    // Without a lease, nothing shows when a released lock is free.
    this.#limit = run.lock.lease === undefined ? Number.POSITIVE_INFINITY : run.lock.longestWait;
    this.#deadWaiters = new DeadWaiters(run);
    this.#unusedPrimary = new UnusedPrimary(run);
    this.on = inOrder(this.#unusedPrimary.on, {
      observed: (event) => this.#deadWaiters.observed(event),
      milestone: (event, line) => this.#milestone(event, line),
      'fail acquire': (event, line) => this.#refused(event, line),
      'info acquire': (event, line) => this.#refused(event, line),
      // Until its grant, the contender had waited in vain.
      waited: (wait, line) => {
        if (wait.granted) this.#notGranted(wait, wait.to, line);
      },
      'ok acquire': ({ key, at }) => {
        this.#unheldSince.delete(key);
        this.#leasedAt.set(key, at);
        this.#end(key);
      },
      // Locks may extend a lease without reporting that, as long as their holder is inside.
      closed: ({ key, certainAt }) => this.#leasedAt.set(key, certainAt),
      'invoke extend': ({ key, at }) => this.#leasedAt.set(key, at),
      'ok extend': ({ key, at }) => this.#leasedAt.set(key, at),
      'info extend': ({ key, at }) => this.#leasedAt.set(key, at),
    });
  }

  #milestone(event: EventOf<'milestone'>, line: number): void {
    if (event.what !== 'missed') return;
    this.#missed.push({ step: missedRecovery(event) ? undefined : event.step, at: event.at, line });
    for (const pending of this.#run.acquires.all) this.#notGranted(pending, pending.answeredAt ?? event.at, line);
  }

  #refused(event: EventOf<'fail' | 'info'>, line: number): void {
    const { key, at, answers } = event;
    if (answers?.length !== 0) this.#unheldSince.delete(key);
    else if (!this.#unheldSince.has(key)) this.#unheldSince.set(key, at);
    const pending = this.#run.acquires.of(event);
    if (pending) this.#notGranted(pending, at, line);
  }

  /** Begins or continues a standstill if a contender has waited too long. */
  #notGranted({ contender, key, since }: PendingAcquire, at: Nanos, line: number): void {
    if (at - since <= this.#limit) return;
    const { enoughSince } = this.#run.servers;
    if (enoughSince === undefined) return;
    // A holder keeps others out, unless its lease has ended and no server has its key.
    const unheldSince = this.#run.holds.open(key).length > 0 ? (this.#unheldSince.get(key) ?? Number.POSITIVE_INFINITY) : 0;
    const leaseEnd = this.#blockedAfter(this.#leasedAt.get(key) ?? Number.NEGATIVE_INFINITY);
    const from = Math.max(since, enoughSince, unheldSince, this.#blockingKeys.until, leaseEnd);
    if (at - from <= this.#limit) return;
    const earlier = this.#current.get(key);
    if (earlier && earlier.to < from) this.#end(key);
    const standstill = this.#current.get(key) ?? { from, to: at, contenders: new Set(), line, lastLine: line };
    standstill.contenders.add(contender);
    standstill.to = at;
    standstill.lastLine = line;
    this.#current.set(key, standstill);
  }

  /** Work that is due once in each period keeps the lock for the rest of that period, and timers fire only in the course of the next. */
  #blockedAfter(leasedAt: Nanos): Nanos {
    const { periods } = this.#run.holds;
    const leaseEnd = this.#blockingKeys.endAfter(leasedAt);
    return periods ? periods.startOf(periods.numberAt(leaseEnd) + 2) : leaseEnd;
  }

  #end(key: string, lasts = false): void {
    const standstill = this.#current.get(key);
    if (!standstill) return;
    this.#current.delete(key);
    const { from, to, line, lastLine } = standstill;
    const missed = this.#missed.filter(({ at }) => at >= from && at <= to);
    const missedSteps = missed
      .map(({ step }) => (step === undefined ? '' : ` The moment of step "${step}" did not come because of that.`))
      .join('');
    const { inWords } = this.#deadWaiters;
    const queueEntries = inWords && ` ${inWords}`;
    const silence = this.#silent.excuse(from, to);
    if (silence) this.#isUncertain = true;
    else {
      this.#count += 1;
      this.#longest = Math.max(this.#longest, to - from);
    }
    const lines = [...new Set([line, ...missed.map((moment) => moment.line), lastLine])].sort((one, other) => one - other);
    if (this.#ended.length < STANDSTILLS_REPORTED)
      this.#ended.push({
        key,
        from,
        to,
        contenders: [...standstill.contenders].sort(),
        lines,
        details: `${queueEntries}${missedSteps}`,
        silence,
        lasts,
      });
  }

  /** Call it after the last line. */
  conclude(): StandstillSummary {
    for (const key of [...this.#current.keys()]) this.#end(key, true);
    const unused = this.#unusedPrimary.conclude();
    // It explains the standstills of that time.
    const otherStandstills = this.#ended.filter(({ to }) => !unused?.from || to < unused.from);
    const findings = otherStandstills.map(({ details, silence, ...standstill }): StallFinding => {
      const { key, from, to, contenders } = standstill;
      const text = `Nobody was granted ${key} for ${span(from, to)}, though ${list(contenders)} wanted it and ${SERVERS_NEEDED[this.#run.servers.needs]}.${details}`;
      return { check: 'liveness', text, ...standstill, counts: !silence, ...(silence && { why: silence }) };
    });
    return {
      count: this.#count - (this.#ended.length - otherStandstills.length) + (unused ? 1 : 0),
      isUncertain: this.#isUncertain,
      longest: Math.max(this.#longest, unused ? (unused.to ?? 0) - (unused.from ?? 0) : 0),
      findings: [...(unused ? [unused] : []), ...findings],
    };
  }
}
