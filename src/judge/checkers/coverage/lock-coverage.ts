/**
 * Decides whether a run has really tested a lock whose every attempt is recorded. It demands:
 * - The lock was granted, and others tried to acquire it during a hold.
 * - Each required fault hit a lock that was in use, while another contender could have got in.
 * - No holder lost its lock and worked on, with only luck preventing an overlap.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import type { Grant } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import { lossOf } from '../../../history/loss.ts';
import type { InvokedOperation } from '../../../history/pending-operations.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { EventOf, Outcome } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { endedIncarnation, holderIncarnation, processOf } from '../../../model/incarnation.ts';
import { list, plural } from '../../../model/phrases.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';
import { Contention } from './contention.ts';
import { ContractUse } from './contract-use.ts';
import {
  type Assessment,
  type CoverageRule,
  type FaultCoverage,
  type FaultOutcome,
  gapAt,
  hasCheckFailed,
  mustMeet,
  remedyForIdleFault,
} from './coverage-rule.ts';
import { endedWithConnection } from './ended-with-connection.ts';
import { FaultOnLock } from './fault-on-lock.ts';
import { OutlivedLeases } from './outlived-leases.ts';
import { SharedReads } from './shared-reads.ts';
import { SpoiledRenewals } from './spoiled-renewals.ts';
import { unmetLossesOfGrants } from './unmet-losses.ts';
import { UnreadyServers } from './unready-servers.ts';

export class LockCoverage implements CoverageRule {
  readonly target = 'a live lock';
  readonly #run: RunState;
  /** The latest grant of each contender and key. */
  readonly #latestGrants = new Map<string, Grant>();
  /** The faults that must hit a live lock. */
  readonly #faults = new Map<FaultSpan, FaultOnLock>();
  /** The faults for which it is still open whether they test the lock. */
  #unsettledFaults: readonly FaultOnLock[] = [];
  readonly #contention: Contention;
  readonly #contractUse: ContractUse;
  readonly #sharedReads = new SharedReads();
  readonly #outlivedLeases: OutlivedLeases;
  readonly #spoiledRenewals: SpoiledRenewals;
  readonly #unreadyServers = new UnreadyServers();
  /**
   * Steps before which the lock refused every acquire, so that nobody held it when their faults
   * came.
   */
  readonly #refusedSteps = new Set<string>();
  #attemptCount = 0;
  #contendedCount = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#contention = new Contention(run);
    this.#contractUse = new ContractUse(run);
    this.#outlivedLeases = new OutlivedLeases(run);
    this.#spoiledRenewals = new SpoiledRenewals(run);
  }

  readonly on: Handlers = {
    closed: (hold, line) => {
      this.#contention.closed(hold);
      for (const fault of this.#unsettledFaults) fault.noteExit(hold);
      this.#outlivedLeases.closed(hold, line);
      this.#spoiledRenewals.closed(hold, line);
    },
    opened: (hold) => this.#opened(hold),
    granted: (grant) => this.#granted(grant),
    'invoke acquire': ({ writer, at }) => {
      for (const fault of this.#unsettledFaults) fault.noteUse(writer, at);
    },
    'ok acquire': (event) => this.#answered(event),
    'fail acquire': (event) => {
      this.#unreadyServers.failed(event);
      this.#answered(event);
    },
    'info acquire': (event) => this.#answered(event),
    'ok extend': (event) => this.#spoiledRenewals.answered(event),
    'fail extend': (event) => this.#spoiledRenewals.answered(event),
    'info extend': (event) => this.#spoiledRenewals.answered(event),
    // An optimistic lock keeps nobody out. Two contenders that read the same value contend for it.
    'ok read': (event) => {
      if (this.#isOptimistic && this.#sharedReads.isShared(event)) this.#contendedCount += 1;
    },
    unanswered: (invoked) => this.#countAttempt(invoked),
    kill: (event) => this.#contention.killed(event),
    death: (event) => {
      this.#contention.died(event);
      this.#died(endedIncarnation(event));
    },
    fault: (event) => this.#fault(event),
    milestone: ({ what, step }) => {
      if (what === 'refused') this.#refusedSteps.add(step);
    },
  };

  get #hasRefusedStep(): boolean {
    return this.#refusedSteps.size > 0;
  }

  get #isOptimistic(): boolean {
    return this.#run.begin.stores === 'compare';
  }

  #granted(grant: Grant): void {
    this.#latestGrants.set(`${holderIncarnation(grant)} ${grant.key}`, grant);
    for (const fault of this.#unsettledFaults) fault.noteGrant(grant);
  }

  /** Forgets the dead process's grants that have no ttl, since those end with its session. */
  #died(incarnation: string): void {
    for (const [name, grant] of this.#latestGrants.entries()) {
      if (holderIncarnation(grant) === incarnation && grant.leaseEnd === Number.POSITIVE_INFINITY) {
        this.#latestGrants.delete(name);
      }
    }
  }

  #opened(hold: Hold): void {
    this.#contractUse.opened(hold);
    this.#unreadyServers.opened(hold);
    for (const fault of this.#unsettledFaults) fault.noteHold(hold);
  }

  #answered(event: Outcome): void {
    const { endedOperation } = this.#run.grants;
    const isContended = this.#countAttempt(endedOperation);
    if (this.#unsettledFaults.length === 0) return;
    // A semaphore or a read-write lock that grants a place while it has room has not been tested.
    if (event.type === 'ok' && !isContended && !hasOneHolder(this.#run.contract)) return;
    const since = endedOperation?.event.at ?? event.at;
    for (const fault of this.#unsettledFaults) {
      fault.noteAttempt(this.#withRefusedStatement(event, since), since);
    }
    this.#unsettledFaults = this.#unsettledFaults.filter(({ settled }) => !settled);
  }

  /**
   * For a lease that is stored in a PostgreSQL row: adds the refusal that the reply to a SQL
   * statement shows. The test records no answer if the row looks free by the server's clock. But a
   * lock that uses its clients' clocks may still be refused then.
   */
  #withRefusedStatement(event: Outcome, since: Nanos): Outcome {
    if (
      event.type !== 'fail' ||
      event.answers?.length !== 0 ||
      lockNameOf(event.key)?.form !== 'lease-row'
    ) {
      return event;
    }
    const reply = this.#run.traffic
      .lockQueriesOf(processOf(event.writer), since, event.at)
      .findLast((sent) => sent.reply?.refused)?.reply;
    return reply
      ? { ...event, answers: [{ node: reply.node, said: 'refused', at: reply.at }] }
      : event;
  }

  /** @returns whether holders left no room for the attempt */
  #countAttempt(invoked: InvokedOperation | undefined): boolean {
    if (invoked?.event.f !== 'acquire') return false;
    const isContended = this.#contention.wasContended(invoked);
    this.#attemptCount += 1;
    if (isContended) this.#contendedCount += 1;
    return isContended;
  }

  #fault(event: EventOf<'fault'>): void {
    const { begin, lock, faults, servers, holds, grants } = this.#run;
    this.#unreadyServers.serversChanged();
    const span = faults.of(event.step);
    if (!span || event.phase !== 'inject' || !mustMeet(begin.coverage, event.step)) return;
    const fault = new FaultOnLock(span, servers);
    for (const grant of this.#latestGrants.values()) {
      if (isLive(grant, event.at, this.#run)) fault.noteGrant(grant);
    }
    for (const hold of holds.unfinished) fault.noteHold(hold);
    for (const { event: invocation } of grants.unanswered) {
      fault.noteUse(invocation.writer, invocation.at);
    }
    this.#faults.set(span, fault);
    // An unseen holder does not mean that the servers hide the lock. A key with several holders
    // stays visible, unless the servers' protocol is unknown (`other`).
    const isInvisibleOnServers =
      lock.isHolderUnseen && (hasOneHolder(begin.contract) || begin.topology === 'other');
    if (isInvisibleOnServers) {
      // Nothing shows which server granted a later lock. So if the lock was refused before the
      // fault, later holds say nothing about that fault, and it is not followed any further.
      if (this.#refusedSteps.has(event.step)) return;
      this.#unreadyServers.injected(span, holds.unfinished);
    }
    this.#unsettledFaults = [...this.#unsettledFaults, fault];
  }

  outcomeOf(span: FaultSpan, before: readonly CheckResult[]): FaultOutcome {
    const fault = this.#faults.get(span);
    const text = fault && this.#whyUntested(fault, before);
    return { met: fault?.met === true, gap: text && gapAt([span.injectLine], text) };
  }

  #whyUntested(
    { fault, met, bystanders, tested, unchallengedHolders, hitHolds }: FaultOnLock,
    before: readonly CheckResult[],
  ): string | undefined {
    // A fault cannot meet a lock that refuses everybody, so that is no gap.
    if (!met)
      return this.#hasRefusedStep ? undefined : unmetInWords(fault.words, bystanders, this.#run);
    // A lock that lets nobody in, and an unproved fault, are reported elsewhere.
    if (hasCheckFailed(before, 'liveness') || !Number.isFinite(fault.provedAt)) return undefined;
    // After a SIGTERM, a holder may die at once, before any rival has asked.
    if (effectsOf(fault.kind).terminates) return undefined;
    const hasEnded = (hold: Hold): boolean => endedWithConnection(hold, fault.injectAt, this.#run);
    // If the first holder's process ended with its connection, no rival could meet it. Later holds
    // need no test: its successor may merely have entered while the fault still lasted.
    if (hitHolds[0] && hasEnded(hitHolds[0])) return undefined;
    const earlyLeaver = this.#unreadyServers.releasedEarly(fault);
    if (earlyLeaver !== undefined) return unreadyInWords(fault.words, earlyLeaver);
    const during =
      unchallengedHolders.length > 0
        ? `while ${list(unchallengedHolders)} held the lock`
        : 'during a hold';
    return tested
      ? undefined
      : `After "${fault.words}" no other instance reached a server ${during}, so the fault tested nothing. Try a longer --ttl, or \`detain\` in a scenario file.`;
  }

  #whyUncontended(): string | undefined {
    const { all } = this.#run.holds;
    // Without recorded attempts, a key that two contenders held is the only sign of contention.
    if (this.#attemptCount === 0 && all.length > 0) {
      const lastHolders = new Map(all.map(({ key, contender }) => [key, contender]));
      const isShared = all.some(({ key, contender }) => lastHolders.get(key) !== contender);
      return isShared
        ? undefined
        : 'No two instances ever had the same lock, so nothing was tested. Let them use one key.';
    }
    if (this.#run.grants.all.length === 0) {
      return "Nobody was ever granted the lock, so nothing was tested. Run the scenario `baseline`, and read `logs` in the run's folder.";
    }
    // A holder that left when a fault threatened its lock has passed the test without any rival.
    if (
      this.#contendedCount > 0 ||
      [...this.#faults.values()].some(({ leftInTime }) => leftInTime)
    ) {
      return undefined;
    }
    const reason = this.#isOptimistic
      ? 'No two ever changed the same'
      : 'Nobody ever wanted the lock while another was inside';
    return `${reason}, so nothing was tested. Try more --contenders, or a longer \`hold\` in a scenario file.`;
  }

  assess(faults: FaultCoverage, before: readonly CheckResult[]): Assessment {
    const losses = [
      ...unmetLossesOfGrants(this.#run, before),
      ...this.#outlivedLeases.findings(before),
    ];
    // Holders that have overlapped were rivals, even if all of them asked before any was inside.
    const uncontended = !hasCheckFailed(before, 'mutual-exclusion') && this.#whyUncontended();
    // A lock that lets nobody in cannot get through its scenario, which is then no gap.
    const isAvailable = !hasCheckFailed(before, 'liveness');
    const grants = this.#run.grants.all.length;
    return {
      measured: this.#measured(faults, grants),
      values: {
        grants,
        attempts: this.#attemptCount,
        contended: this.#contendedCount,
        lostUnmet: losses.length,
      },
      gaps: [
        ...losses,
        ...this.#spoiledRenewals.gaps,
        ...(isAvailable ? this.#contractUse.missing : []),
        ...(uncontended ? [uncontended] : []),
        ...faults.gaps,
        ...(isAvailable ? faults.neverInjected : []),
      ],
    };
  }

  #measured({ required, met }: FaultCoverage, grants: number): CheckResult['measured'] {
    if (required > 0) {
      return {
        what: 'faults while the lock was in use',
        value: this.#hasRefusedStep && met === 0 ? 'none: it was refused' : `${met} of ${required}`,
      };
    }
    if (this.#attemptCount === 0) return { what: 'attempts', value: 'not recorded' };
    const what = this.#isOptimistic
      ? 'attempts on what another was changing'
      : 'attempts while another was inside';
    return { what, value: `${this.#contendedCount} for ${plural(grants, 'grant')}` };
  }
}

const unmetInWords = (fault: string, bystanders: readonly string[], run: RunState): string =>
  `"${fault}" came while the lock was not in use${bystanders.length > 0 ? `: ${list(bystanders)} neither held nor asked for it` : ''}. ${remedyForIdleFault(run)}`;

const unreadyInWords = (fault: string, holder: string): string =>
  `After "${fault}" nothing showed that the servers were ready before ${holder} had to leave. Give the lock a longer lease with --ttl, and let it print \`refused\` when another has it.`;

/**
 * Whether the holder still relies on this grant. It does so while its lease runs, even after a
 * fault has removed its key. A lock without a lease ends with its key.
 */
const isLive = (
  { releasedAt, firstLeaseEnd, leaseEnd, hold }: Grant,
  at: Nanos,
  run: RunState,
): boolean => {
  const isRunning = releasedAt === undefined && leaseEnd > at;
  if (!isRunning) return false;
  const hasLease = firstLeaseEnd !== NEVER;
  if (hasLease || !hold) return true;
  const isKeyGone = (lossOf(hold, run)?.at ?? NEVER) <= at;
  return !isKeyGone;
};
