/** Finds what kept a holder from renewing its lease or leaving in time. Only a fault, a slow machine or the test itself is an excuse. */
import { type FaultSpan, FaultSpans } from '../history/fault-spans.ts';
import type { Hold } from '../history/holds.ts';
import { overlongInWords } from '../history/overlong-fault.ts';
import type { EventOf } from '../model/event.ts';
import { duration } from '../model/phrases.ts';
import { type Millis, millis, type Nanos, nanos } from '../model/time.ts';
import type { Handlers } from './checker.ts';
import { linksOf } from './overlap-class.ts';

interface DelaySpan {
  readonly from: Nanos;
  readonly to: Nanos;
}

/** Shorter pauses are not recorded. */
const UNRECORDED: Nanos = nanos(50);
/** The heartbeat interval of a session of unknown length. Sessions end after three missed heartbeats. */
const HEARTBEAT: Nanos = nanos(1_000);

/** A lease that ended during its hold. */
export interface Overrun {
  readonly holder: Hold;
  readonly leaseEnd: Nanos;
  /** The last moment at which the holder was certainly in the critical section. */
  readonly until: Nanos;
}

export class Delays {
  readonly #nodes: readonly string[];
  readonly #lease: Nanos | undefined;
  /** How long a session lasts without a sign of its owner. */
  readonly #session: Nanos | undefined;
  readonly #faults = new FaultSpans();
  readonly #gaps: EventOf<'gap'>[] = [];
  /** Times in which the test kept a contender in the critical section. */
  readonly #detained: (DelaySpan & { readonly contender: string })[] = [];
  readonly #exitGateSince = new Map<string, Nanos>();
  /** Contenders that extended a lease on request. */
  readonly #extended = new Set<string>();
  /** Some holder has extended its lease. All contenders use the same lock, so that all of them do. */
  #renews: boolean;

  /** `renews`: the lock is known to renew its lease, even if a fault comes before the first renewal. */
  constructor(nodes: readonly string[], lease: Nanos | undefined, session?: Nanos, renews = false) {
    this.#renews = renews;
    this.#nodes = nodes;
    this.#lease = lease;
    this.#session = session;
  }

  readonly on: Handlers = {
    'invoke extend': ({ writer, seen }) => {
      this.#renews = true;
      if (!seen) this.#extended.add(writer);
    },
    fault: (event, line) => {
      this.#faults.see(event, line);
    },
    gap: (gap) => {
      this.#gaps.push(gap);
    },
    gate: ({ writer, gate, state, at }) => {
      if (gate !== 'exit') return;
      const from = this.#exitGateSince.get(writer);
      if (state === 'waiting') this.#exitGateSince.set(writer, at);
      else if (from !== undefined) this.#detained.push({ contender: writer, from, to: at });
    },
  };

  extends(contender: string): boolean {
    return this.#extended.has(contender);
  }

  /** The longest pause of the contender's process between `from` and `to`. */
  longestPause(contender: string, from: Nanos, to: Nanos): Nanos {
    return longest(
      this.#gaps.filter(({ writer }) => writer === contender),
      from,
      to,
    );
  }

  /** The longest pause in which the process used little CPU time, so that its own work did not cause it. */
  #idle(contender: string, { from, to }: DelaySpan): Nanos {
    return longest(
      this.#gaps.filter((gap) => gap.writer === contender && gap.cpu < (gap.to - gap.from) / 2),
      from,
      to,
    );
  }

  /** The longest fault of the contender or its links between `from` and `to`. `except`: a kind of fault that does not count. */
  longestFault(contender: string, from: Nanos, to: Nanos, except?: string): Nanos {
    // Who was killed has lost its hold, and its next life is not held up.
    const faults = this.#faultsOf(contender).filter(({ kind }) => kind !== except && kind !== 'kill-contender');
    return longestOf(faults, from, to);
  }

  /** The longest time between `from` and `to` in which all servers stood still, so that nobody could renew a lease. */
  longestStandstill(from: Nanos, to: Nanos): Nanos {
    const standstills = this.#faults.all.filter(({ kind, nodes }) => kind === 'pause' && this.#nodes.every((node) => nodes.includes(node)));
    return longestOf(standstills, from, to);
  }

  /** Faults of the contender and of its links. */
  #faultsOf(contender: string): readonly FaultSpan[] {
    const targetsOfContender = [contender, ...linksOf(contender, this.#nodes)];
    return this.#faults.all.filter(({ targets }) => targets.some((target) => targetsOfContender.includes(target)));
  }

  /** In words: a fault of the contender, during its attempt or its hold, that lasted too long to prove anything against its lock. */
  overlongFault({ contender, grant, lateSince, enterAt }: Hold, until: Nanos, timeout: Millis): string | undefined {
    const since = grant?.invokedAt ?? lateSince ?? enterAt;
    return this.#faultsOf(contender)
      .filter(({ healedAt }) => healedAt >= since)
      .map((fault) => overlongInWords(fault, timeout, until))
      .find((text) => text !== undefined);
  }

  /** Whether a fault of this node, link or contender acted between these lines. */
  hadFault(target: string, fromLine: number, toLine: number): boolean {
    return this.#faults.all.some(
      ({ targets, injectLine, healedLine }) => targets.includes(target) && injectLine <= toLine && healedLine >= fromLine,
    );
  }

  /** Whether a fault hit the contender during its attempt or its hold. */
  metFault({ contender, grant, lateSince, enterAt, enterLine, certainLine }: Hold): boolean {
    // A lock without a lease needs its connection.
    const links = grant?.firstLeaseEnd === Number.POSITIVE_INFINITY ? linksOf(contender, this.#nodes) : [];
    if (lateSince === undefined)
      return [contender, ...links].some((target) => this.hadFault(target, grant?.invokeLine ?? enterLine, certainLine));
    // A fault of a link may have delayed the answer that granted the lock.
    return this.#faultsOf(contender).some(({ injectAt, healedAt }) => injectAt <= enterAt && healedAt >= lateSince);
  }

  /** Whether the contender could not extend its lease because the machine did not run it for a third of the lease, without any fault. */
  starved({ contender, grant }: Hold): boolean {
    if (this.#lease === undefined || !grant) return false;
    const during = { from: grant.leaseEnd - this.#lease, to: grant.leaseEnd };
    return this.#idle(contender, during) > this.#lease / 3 && this.longestFault(contender, during.from, during.to) === 0;
  }

  /** The excuse for an overrun, if the history shows one: the holder's process was paused for about as long as it was late. */
  excuseOf({ holder, leaseEnd, until }: Overrun): string | undefined {
    const { contender, grant } = holder;
    const begin = this.#lease === undefined ? (grant?.okAt ?? holder.enterAt) : leaseEnd - this.#lease;
    const late = until - leaseEnd;
    const idle = this.#idle(contender, { from: begin, to: until });
    const enough = this.#lease === undefined ? (this.#session === undefined ? Math.min(late, HEARTBEAT) : this.#session / 3) : late;
    const missedRenewal =
      this.#renews && this.#lease !== undefined && this.#idle(contender, { from: begin, to: leaseEnd }) > this.#lease / 3;
    if (idle > 0 && (idle + UNRECORDED >= enough || missedRenewal))
      return `the machine was too slow: ${contender} did not run for ${duration(millis(idle))}`;
    const detained = longest(
      this.#detained.filter((span) => span.contender === contender),
      begin,
      until,
    );
    return !this.#renews && detained > 0 && detained + UNRECORDED >= late
      ? `the test kept ${contender} inside until its lease was over`
      : undefined;
  }
}

const longestOf = (faults: readonly FaultSpan[], from: Nanos, to: Nanos): Nanos =>
  longest(
    faults.map(({ injectAt, healedAt }) => ({ from: injectAt, to: healedAt })),
    from,
    to,
  );

/** The longest of these spans, cut to the time between `from` and `to`. */
const longest = (spans: readonly DelaySpan[], from: Nanos, to: Nanos): Nanos =>
  Math.max(0, ...spans.map((span) => Math.min(span.to, to) - Math.max(span.from, from)));
