/**
 * Everything that is known about a run, as far as its history has been read. The judge's rules
 * consult it, mainly for three things:
 * - Who asked for the lock, and who was in the critical section? `turns` has each attempt, with its
 *   grant and its hold.
 * - Who owned which key on which server, and until when? `entries` knows that, and each query in
 *   `traffic` has its `meaning`.
 * - What disturbed a process? `faults.disturbing` and `pauses`.
 */

import { hasOneHolder, MUTEX } from '../model/contract.ts';
import type { EventOf, HistoryEvent } from '../model/event.ts';
import { processOf } from '../model/incarnation.ts';
import type { RunSubject } from '../model/run-subject.ts';
import type { Begin } from '../model/stored/begin-line.ts';
import type { Contract } from '../model/stored/contract.ts';
import type { Nanos } from '../model/time.ts';
import { ControlLines } from './control-lines.ts';
import { Entries } from './entries.ts';
import { FaultSpans } from './fault-spans.ts';
import { TurnFollower } from './follow-turns.ts';
import { Grants } from './grants.ts';
import { watchedLeaseEndOf } from './held-key.ts';
import type { Hold } from './hold.ts';
import { Holds } from './holds.ts';
import { inferTurns } from './inferred/infer-turns.ts';
import { type KeyReading, KeyReadings } from './key-readings.ts';
import { LateStarts } from './late-starts.ts';
import type { LockModel } from './lock-model.ts';
import { addMeanings } from './meaning.ts';
import { Pauses } from './pauses.ts';
import { RollCallRecord } from './roll-call.ts';
import { decodeBegin, type RunDescription, type RunSettings } from './run-description.ts';
import { ServerState } from './server-state.ts';
import { StallWaits } from './stall-waits.ts';
import { type Theft, theftsIn } from './thefts.ts';
import { Traffic } from './traffic.ts';
import { Turns } from './turns.ts';
import { UnwatchedEntries } from './unwatched-entries.ts';
import { WorkRecord } from './work-record.ts';

export class RunState implements RunDescription {
  readonly begin: RunSettings;
  readonly subject: RunSubject;
  readonly lock: LockModel;
  readonly contract: Contract;
  readonly faults: FaultSpans;
  readonly pauses = new Pauses();
  readonly servers: ServerState;
  readonly grants: Grants;
  readonly holds: Holds;
  readonly turns = new Turns();
  /** The jobs of an application. Empty unless the contenders are self-driven. */
  readonly work: WorkRecord;
  readonly lateStarts = new LateStarts();
  readonly controlLines = new ControlLines();
  readonly traffic: Traffic;
  readonly entries: Entries;
  readonly readings = new KeyReadings();
  /** Empty until the last line is read. */
  thefts: readonly Theft[] = [];
  readonly stallWaits: StallWaits;
  readonly rollCall: RollCallRecord;
  /**
   * Contenders that the test killed at the end of the run, with the time of that kill. Their deaths
   * explain no finding.
   */
  readonly killedAtEnd = new Map<string, Nanos>();
  /** When all instances of an application had started. */
  readyAt: Nanos = 0;
  /** The latest time at which the servers held no data yet. Undefined if none is known. */
  emptyAt: Nanos | undefined;
  /**
   * The line from which on the test provoked failures: by a fault, by a trial or a probe, or by
   * work that outlasts the lease. Infinite if it has not done so.
   */
  provokedLine: number;
  /**
   * For each hold of an application: when a server had last answered its process. The lock cannot
   * have been granted later than that.
   */
  readonly answeredBefore = new WeakMap<Hold, Nanos>();
  readonly #lastReplyAtByProcess = new Map<string, Nanos>();
  readonly #mayHaveJobs: boolean;
  readonly #follower = new TurnFollower(this);
  readonly #unwatchedEntries = new UnwatchedEntries(this);

  constructor(firstLine?: Begin) {
    const description = decodeBegin(firstLine);
    const { begin, subject, lock } = description;
    this.begin = begin;
    this.subject = subject;
    this.lock = lock;
    this.#mayHaveJobs = subject.isSelfDriven || firstLine === undefined;
    // With `longWork`, holders work beyond their lease from the start. An application is the
    // exception: it works normally until the test keeps one of its holders inside (a `kept` line).
    this.provokedLine =
      begin.longWork && subject.kind !== 'measured-application' ? 0 : Number.POSITIVE_INFINITY;
    this.contract = begin.contract ?? MUTEX;
    this.faults = new FaultSpans(begin.nodes);
    this.work = new WorkRecord(this.faults);
    this.servers = new ServerState(begin, this.faults);
    this.grants = new Grants(begin.ttl);
    this.traffic = new Traffic(begin);
    this.entries = new Entries(description, this.traffic, this.pauses);
    this.stallWaits = new StallWaits(description);
    this.rollCall = new RollCallRecord(description);
    this.holds = new Holds(begin);
  }

  /** @param line its number, from 1 */
  observe(event: HistoryEvent, line: number): void {
    if (event.type === 'fault') {
      this.faults.see(event, line);
      this.servers.fault(event);
    } else if (event.type === 'milestone') {
      this.#seeMilestone(event, line);
    } else if (event.type === 'gap') {
      this.pauses.add(event);
    } else if (event.type === 'observed') {
      this.#attach(this.readings.add(event, line));
    } else if (event.type === 'kill' && this.#isFinalKill(event)) {
      this.killedAtEnd.set(event.contender, event.at);
    }
    if (this.#provokes(event)) this.provokedLine = Math.min(this.provokedLine, line);
    this.lateStarts.see(event, line);
    this.controlLines.see(event, line);
    this.stallWaits.see(event);
    this.rollCall.see(event, line);
    if (this.#mayHaveJobs) this.work.see(event, line);
    // `entries` looks up the query behind each change, so `traffic` comes first.
    this.traffic.see(event, line);
    this.entries.see(event, line);
    if (event.type === 'change' && event.what !== 'created' && event.ttl)
      this.#followRenewal(event);
    this.#follower.see(event, line);
    if (this.#needsUnwatchedEntries) this.#unwatchedEntries.see(event, line);
    if (this.subject.kind === 'measured-application') this.#followAnswers(event);
  }

  /**
   * If the preflight did not find the lock on the servers, the keys there are other data. A
   * self-driven program is judged by its recorded keys all the same.
   */
  get hasLockInEntries(): boolean {
    return !this.subject.isLockNotFound || this.subject.isSelfDriven;
  }

  /** The answers and readings show an owner only for a lock with one holder that reports its grants. */
  get #needsUnwatchedEntries(): boolean {
    return !this.entries.wereWatched && !this.subject.isSelfDriven && hasOneHolder(this.contract);
  }

  #attach(reading: KeyReading): void {
    const open = this.holds.open(reading.key);
    this.grants.attach(reading, open);
    // A self-driven program has no grants. The key is that of its latest hold, if any.
    const latest = open.at(-1);
    if (this.subject.isSelfDriven && latest && reading.from >= latest.enterAt) {
      latest.readings.push(reading);
    }
  }

  #seeMilestone(event: EventOf<'milestone'>, line: number): void {
    this.servers.milestone(event, line);
    if (event.what === 'ready') this.readyAt = event.at;
    if (event.what === 'empty') this.emptyAt = event.at;
  }

  #provokes(event: HistoryEvent): boolean {
    if (event.type === 'kept') return this.begin.longWork === true;
    if (event.type === 'milestone') return ['entered-phase', 'probing'].includes(event.what);
    return event.type === 'fault';
  }

  /** Call it after the last line. */
  finish(at: Nanos): void {
    const { foundLock } = this.subject;
    this.entries.finish(at);
    if (this.#needsUnwatchedEntries) {
      for (const entry of this.#unwatchedEntries.finish(at)) this.entries.add(entry);
    }
    // An application reports no attempts. If the test has detected its lock on the servers, they
    // are reconstructed from its queries.
    if (foundLock) inferTurns(foundLock, this.begin.contenders, this);
    addMeanings(this);
    if (this.hasLockInEntries) this.thefts = theftsIn(this);
  }

  /** Extends the lease of a holder that has renewed it, whether or not it has reported that. */
  #followRenewal({ key, by, request: queryId, at }: EventOf<'change'>): void {
    for (const hold of this.holds.open(key)) {
      if (!hold.grant || processOf(hold.contender) !== by) continue;
      const end = watchedLeaseEndOf(hold, this);
      if (end !== undefined) {
        this.grants.renewed(hold.grant, {
          sentAt: this.traffic.exchange(queryId)?.at ?? at,
          answeredAt: at,
          end,
        });
      }
    }
  }

  /** Fills in `answeredBefore`. `opened` is the hold that this line began, if any. */
  #followAnswers(event: HistoryEvent): void {
    if (event.type === 'reply') this.#lastReplyAtByProcess.set(event.by, event.at);
    const opened = event.type === 'enter' && this.holds.all.at(-1);
    if (opened) {
      this.answeredBefore.set(
        opened,
        this.#lastReplyAtByProcess.get(processOf(opened.contender)) ?? opened.enterAt,
      );
    }
  }

  /**
   * Whether the kill is part of the clean-up: it comes from the conductor, and no unhealed fault is
   * aimed at that contender.
   */
  #isFinalKill({ writer, contender }: EventOf<'kill'>): boolean {
    return (
      writer === 'conductor' &&
      !this.faults.lasting.some(({ targets }) => targets.includes(processOf(contender)))
    );
  }
}
