/**
 * Validity of the run: the lock was granted, and others tried to acquire it during a hold. Every fault hit a live lock while another contender
 * could have got in. And no holder lost its lock unnoticed.
 */

import type { Grant, Hold, InvokedOperation } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { TidyMap } from '../../../history/tidy-map.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { EventOf, Outcome } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation } from '../../../model/life.ts';
import { list, plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CheckVerdict, Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { Contention } from './contention.ts';
import { ContractUse } from './contract-use.ts';
import { FaultOnLock } from './fault-on-lock.ts';
import { OutlivedLeases } from './outlived-leases.ts';
import { mustMeet, neverInjected } from './required-faults.ts';
import { SharedReads } from './shared-reads.ts';
import { UnmetLosses } from './unmet-losses.ts';
import { UnreadyServers } from './unready-servers.ts';

export class Coverage implements Checker {
  readonly name = 'coverage';
  readonly #run: RunState;
  /** The latest grant of each contender and key. */
  readonly #live = new TidyMap<string, Grant>((grant) => !isLive(grant, this.#grantedAt));
  #grantedAt: Nanos = 0;
  /** The faults that must hit a live lock. */
  readonly #faults: FaultOnLock[] = [];
  /** The faults that are not settled yet. */
  #open: readonly FaultOnLock[] = [];
  readonly #contention: Contention;
  readonly #contractUse: ContractUse;
  readonly #sharedReads = new SharedReads();
  readonly #unmetLosses: UnmetLosses;
  readonly #outlivedLeases: OutlivedLeases;
  readonly #unreadyServers = new UnreadyServers();
  /** Steps before which the lock refused every acquire, so that their faults could hit no live lock. */
  readonly #refusedSteps = new Set<string>();
  #grants = 0;
  #attempts = 0;
  #contended = 0;
  #entered = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#contention = new Contention(run);
    this.#contractUse = new ContractUse(run);
    this.#unmetLosses = new UnmetLosses(run);
    this.#outlivedLeases = new OutlivedLeases(run);
  }

  readonly on: Handlers = {
    closed: (hold, line) => {
      this.#contention.closed(hold);
      for (const fault of this.#open) fault.left(hold);
      this.#unmetLosses.closed(hold);
      this.#outlivedLeases.closed(hold, line);
    },
    lost: (lock, line) => this.#unmetLosses.lost(lock, line),
    opened: (hold) => this.#opened(hold),
    granted: (grant) => this.#granted(grant),
    'invoke acquire': ({ writer, at }) => {
      for (const fault of this.#open) fault.checkUse(writer, at);
    },
    'ok acquire': (event) => this.#answered(event),
    'fail acquire': (event) => {
      this.#unreadyServers.failed(event);
      this.#answered(event);
    },
    'info acquire': (event) => this.#answered(event),
    // An optimistic lock keeps nobody out. Two contenders that read the same value contend for it.
    'ok read': (event) => {
      if (this.#compares && this.#sharedReads.isShared(event)) this.#contended += 1;
    },
    unanswered: (invoked) => this.#attempted(invoked),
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

  get #refused(): boolean {
    return this.#refusedSteps.size > 0;
  }

  get #compares(): boolean {
    return this.#run.begin.stores === 'compare';
  }

  #granted(grant: Grant): void {
    this.#grants += 1;
    this.#grantedAt = grant.okAt;
    this.#live.set(`${holderIncarnation(grant)} ${grant.key}`, grant);
    for (const fault of this.#open) fault.checkGrant(grant);
  }

  /** A lock without a ttl ends with its holder's session. */
  #died(life: string): void {
    for (const [name, grant] of this.#live.entries())
      if (holderIncarnation(grant) === life && grant.leaseEnd === Number.POSITIVE_INFINITY) this.#live.delete(name);
  }

  #opened(hold: Hold): void {
    this.#entered += 1;
    this.#contractUse.opened(hold);
    this.#unreadyServers.opened(hold);
    for (const fault of this.#open) fault.checkHold(hold);
  }

  #answered(event: Outcome): void {
    const { endedOperation } = this.#run.holds;
    const isContended = this.#attempted(endedOperation);
    // A grant beside other holders tests nothing while the contract has room for it.
    if (this.#open.length === 0 || (event.type === 'ok' && !isContended && !hasOneHolder(this.#run.contract))) return;
    for (const fault of this.#open) fault.attempted(event, endedOperation?.event.at ?? event.at);
    this.#open = this.#open.filter(({ settled }) => !settled);
  }

  /** @returns whether holders left no room for the attempt */
  #attempted(invoked: InvokedOperation | undefined): boolean {
    if (invoked?.event.f !== 'acquire') return false;
    const isContended = this.#contention.during(invoked);
    this.#attempts += 1;
    if (isContended) this.#contended += 1;
    return isContended;
  }

  #fault(event: EventOf<'fault'>): void {
    const { begin, faults, servers, holds } = this.#run;
    this.#unreadyServers.serversChanged();
    const span = faults.of(event.step);
    if (!span || event.phase !== 'inject' || !mustMeet(begin.coverage, event.step)) return;
    const fault = new FaultOnLock(span, servers);
    for (const grant of this.#live.values()) if (isLive(grant, event.at)) fault.checkGrant(grant);
    const unfinished = holds.unfinished();
    for (const hold of unfinished.holds) fault.checkHold(hold);
    for (const { event: request } of unfinished.operations) fault.checkUse(request.writer, request.at);
    this.#faults.push(fault);
    if (begin.unseen && (hasOneHolder(begin.contract) || begin.topology === 'other')) {
      // Nothing shows which server granted a later lock, so later holds say nothing about this fault.
      if (this.#refusedSteps.has(event.step)) return;
      this.#unreadyServers.injected(span, unfinished.holds);
    }
    this.#open = [...this.#open, fault];
  }

  /** `available`: false if the lock failed the check of liveness. Then nobody could get in, and that is reported already. */
  #missing(available: boolean): Finding[] {
    const finding = (text: string, lines: readonly number[] = []): Finding => ({
      check: this.name,
      text,
      contenders: [],
      lines,
      counts: true,
    });
    const missing = available ? this.#contractUse.missing.map((text) => finding(text)) : [];
    // Without recorded attempts, a key that two contenders held is the only sign of contention.
    if (this.#attempts === 0 && this.#entered > 0) {
      const { all } = this.#run.holds;
      const lastHolders = new Map(all.map(({ key, contender }) => [key, contender]));
      if (all.every(({ key, contender }) => lastHolders.get(key) === contender))
        missing.push(finding('No two contenders ever had the same lock, so nothing was tested.'));
    } else if (this.#grants === 0) missing.push(finding('Nobody was ever granted the lock, so nothing was tested.'));
    else if (this.#contended === 0 && !this.#faults.some(({ leftInTime }) => leftInTime))
      missing.push(
        finding(
          `${this.#compares ? 'No two ever changed the same' : 'Nobody ever wanted the lock while another was inside'}, so nothing was tested.`,
        ),
      );
    for (const { fault, met, bystanders } of this.#faults)
      if (!met && !this.#refused) missing.push(finding(unmetInWords(fault.words, bystanders), [fault.injectLine]));
    if (!available) return missing;
    for (const { fault, met, tested, unchallenged } of this.#faults) {
      // An unproved fault is reported elsewhere.
      if (!met || !Number.isFinite(fault.provedAt)) continue;
      const early = this.#unreadyServers.releasedEarly(fault);
      if (early !== undefined) missing.push(finding(unreadyInWords(fault.words, early), [fault.injectLine]));
      if (tested || early !== undefined) continue;
      const during = unchallenged.length > 0 ? `while ${list(unchallenged)} held the lock` : 'during a hold';
      missing.push(
        finding(`After "${fault.words}" no other contender reached a server ${during}, so the fault tested nothing.`, [fault.injectLine]),
      );
    }
    const injected = this.#faults.map(({ fault }) => fault.step);
    for (const step of neverInjected(this.#run.begin.coverage, injected))
      missing.push(finding(`The fault of step "${step}" never came, and it was to meet a live lock.`));
    return missing;
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
    const unmet = [...this.#unmetLosses.findings(before), ...this.#outlivedLeases.findings(before)];
    const missing = [...unmet, ...this.#missing(!before.some(({ name, verdict }) => name === 'liveness' && verdict === 'fail'))];
    const met = this.#faults.filter((fault) => fault.met).length;
    const verdict: CheckVerdict = missing.length > 0 ? 'inconclusive' : 'pass';
    const withFaults = this.#faults.length > 0;
    return {
      name: this.name,
      verdict,
      measured: withFaults
        ? {
            what: 'faults that met a live lock',
            value: this.#refused && met === 0 ? 'none: it was refused' : `${met} of ${this.#faults.length}`,
          }
        : this.#attempts === 0
          ? { what: 'attempts', value: 'not told' }
          : {
              what: this.#compares ? 'attempts on what another was changing' : 'attempts while another was inside',
              value: `${this.#contended} for ${plural(this.#grants, 'grant')}`,
            },
      values: {
        grants: this.#grants,
        attempts: this.#attempts,
        contended: this.#contended,
        faults: this.#faults.length,
        met,
        injected: this.#run.faults.all.length,
        lostUnmet: unmet.length,
      },
      findings: missing,
    } as const;
  }
}

const unmetInWords = (fault: string, bystanders: readonly string[]): string =>
  `"${fault}" met no live lock${bystanders.length > 0 ? `: ${list(bystanders)} neither held nor asked for it` : ''}.`;

const unreadyInWords = (fault: string, holder: string): string =>
  `After "${fault}" nothing showed that the servers were ready before ${holder} had to leave. Give the lock a longer lease with --ttl, and let it print \`refused\` when another has it.`;

/** A holder relies on its running lease even after a fault has removed its key. */
const isLive = ({ releasedAt, keySeenAt, keyGoneAt, leaseEnd }: Grant, at: Nanos): boolean =>
  releasedAt === undefined && (keySeenAt === undefined || keyGoneAt === undefined) && leaseEnd > at;
