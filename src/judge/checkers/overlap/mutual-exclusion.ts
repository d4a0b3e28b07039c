/**
 * The check `mutual-exclusion`: two holds of one key must not overlap, unless the lock's contract
 * allows it, as a semaphore's does.
 *
 * The order of the lines in the history proves an overlap without any clock: c2's `enter` stands
 * between c1's `enter` and `exit`. Times only decide its class, such as `overrun` (see
 * overlap-class.ts). An overlap is `indeterminate` if it is not certain that both were inside, as
 * when one holder was dying. An excused overlap is reported, but does not fail the lock.
 */

import type { Hold } from '../../../history/hold.ts';
import { overlongInWords } from '../../../history/overlong-fault.ts';
import { resentInWords, resentQueryBefore } from '../../../history/resent-query.ts';
import type { RunState } from '../../../history/run-state.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { OVERLAP_CLASSES, type OverlapClass } from '../../../model/failures.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';
import { SAMPLING_DELAY } from '../../../model/tolerances.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { MOST_FINDINGS } from '../checker.ts';
import { endedWithConnection } from '../coverage/ended-with-connection.ts';
import type { OverlapFinding } from '../hold-findings.ts';
import { metFault } from '../hold-ups.ts';
import { absorptionOf } from '../safety/safeguards.ts';
import { isOfSlowStart } from './application-overlaps.ts';
import { CLASSIFIERS, inGrantOrder } from './overlap-class.ts';
import { countInWords, crowdInWords, forSpan, hasDied, pairInWords } from './overlap-in-words.ts';
import {
  type Crowd,
  decidingPair,
  type HoldPair,
  type OverlapKind,
  overlapsAmong,
} from './overlapping-holds.ts';
import { excuseOfOverrun } from './overrun-excuses.ts';
import { isCertainOverlap, isWitnessed } from './service-overlaps.ts';

/** The findings to report for one kind and key: the first hundred, and the longest. */
interface ReportedOverlaps {
  readonly first: OverlapFinding[];
  longest: OverlapFinding | undefined;
}

export class MutualExclusion implements Checker {
  readonly name = 'mutual-exclusion';
  readonly #run: RunState;
  /**
   * The scenario expects a holder to outlive its lease, so such an overlap always counts, and no
   * excuse is sought.
   */
  readonly #overrunExpected: boolean;
  readonly #countsByKind: Record<OverlapKind, number> = {
    undetermined: 0,
    'expired-grant': 0,
    overrun: 0,
    chained: 0,
    'split-brain': 0,
    indeterminate: 0,
  };
  readonly #reported = new Map<string, ReportedOverlaps>();
  #longestNanos: Nanos = 0;
  /** Excused overlaps that leave it open whether the lock is correct. */
  #inconclusiveCount = 0;
  #failingCount = 0;
  /** Overlaps that did no harm, thanks to an idempotency key or a fencing token. */
  #absorbedCount = 0;
  /** Overlaps of a job that may have been queued twice. The check `delivery` judges those. */
  #queuedTwiceCount = 0;

  constructor(run: RunState) {
    const { expectation } = run.begin;
    this.#run = run;
    this.#overrunExpected =
      expectation.kind === 'violations' &&
      [...expectation.required, ...expectation.allowed].some(
        (violation) => violation.class === 'overrun',
      );
  }

  /** One pair of the holders is judged for the whole crowd. */
  #judgeCrowd(crowd: Crowd): void {
    const pair = decidingPair(crowd, (candidate) => this.#kindOf(candidate));
    if (pair) this.#judge(pair, crowd);
  }

  /**
   * Counts one overlap, and keeps its finding. `crowd`: the semaphore's holders that this pair
   * stands for.
   */
  #judge(pair: HoldPair, crowd?: Crowd): void {
    // The holds of a service may be read from its log, where a late line can feign an overlap. Such
    // pairs are dropped.
    if (!isWitnessed(pair, this.#run)) return;
    const { inside, entering } = pair;
    const [earlier, later] = inGrantOrder(inside, entering, this.#run);
    const kind = this.#kindOf(pair);
    const certain = kind !== 'indeterminate';
    const from = entering.enterAt;
    const to = Math.max(from, Math.min(inside.certainAt, entering.certainAt));
    const holds = [earlier, later] as const;
    const unfinished = this.#unfinishedHoldOf(holds);
    const absorption = absorptionOf(holds, this.#run);
    const queuedTwice = kind === 'split-brain' ? this.#queuedTwiceExcuse(pair) : undefined;
    const excuse =
      absorption ??
      queuedTwice ??
      (this.#clockMovedDuring(holds, from)
        ? "the host's wall clock moved before it"
        : this.#excuseOf(kind, holds));
    this.#countsByKind[kind] += 1;
    if (excuse === undefined) {
      this.#failingCount += 1;
      this.#longestNanos = Math.max(this.#longestNanos, to - from);
    } else if (absorption !== undefined) {
      this.#absorbedCount += 1;
    } else if (queuedTwice !== undefined) {
      this.#queuedTwiceCount += 1;
    } else if (this.#leavesDoubt(kind, holds)) {
      this.#inconclusiveCount += 1;
    }
    this.#report(kind, inside.key, to - from, () => ({
      check: this.name,
      ...(kind !== 'indeterminate' && { class: kind }),
      text: crowd
        ? crowdInWords(crowd, entering)
        : pairInWords(
            kind === 'indeterminate' && unfinished ? 'unfinished' : kind,
            earlier,
            later,
            from,
            to,
            this.#run,
          ),
      key: inside.key,
      contenders: [earlier.contender, later.contender],
      from,
      to,
      lines: [
        inside.enterLine,
        entering.enterLine,
        ...(certain ? [Math.min(inside.certainLine, entering.certainLine)] : []),
      ],
      counts: excuse === undefined,
      ...(excuse !== undefined && { why: excuse }),
      overlap: { ...pair, earlier, later, ...(crowd && { crowd }) },
    }));
  }

  /**
   * The excuse, if a query that was sent again may have queued the job twice. Each of the two jobs
   * then has its own lock.
   */
  #queuedTwiceExcuse({ inside, entering }: HoldPair): string | undefined {
    const resent = resentQueryBefore(inside.enterAt, entering.enterAt, this.#run);
    return resent && resentInWords(resent);
  }

  /**
   * Whether the host's wall clock moved while these holds had their keys. That shortens the keys
   * that exist at that moment, and no later ones.
   */
  #clockMovedDuring(holds: readonly Hold[], until: Nanos): boolean {
    // When the holder asked for the lock. If that is not recorded, its key may be as old as a key
    // can get without renewal.
    const askedAt = ({ grant, keylessSince, enterAt }: Hold): Nanos =>
      grant?.askedAt ?? keylessSince ?? enterAt - this.#run.lock.outlivesOwner;
    const since = Math.min(...holds.map(askedAt));
    return this.#run.controlLines
      .of('clock')
      .some(({ at }) => at >= since && at - SAMPLING_DELAY <= until);
  }

  /** The excuse, if a busy machine had made a brief fault long enough to end the lease. */
  #overlongFaultAt(at: Nanos): string | undefined {
    const { faults, lock } = this.#run;
    return faults.all.map((fault) => overlongInWords(fault, lock.timeout ?? 0, at)).find(Boolean);
  }

  #kindOf(pair: HoldPair): OverlapKind {
    const isCertain = isCertainOverlap(pair, this.#run);
    return isCertain ? this.#classOf(pair) : 'indeterminate';
  }

  #classOf({ inside, entering }: HoldPair): OverlapClass {
    return CLASSIFIERS[this.#run.lock.evidence](
      ...inGrantOrder(inside, entering, this.#run),
      this.#run,
    );
  }

  /**
   * Whether an excused overlap makes the run inconclusive. It does not if even a correct lock would
   * show that overlap in this scenario.
   */
  #leavesDoubt(kind: OverlapKind, holds: readonly Hold[]): boolean {
    // Leases may run out while an application starts, and the scenario begins only afterwards
    // (`readyAt`).
    if (
      holds.every((hold) => hold.enterAt < this.#run.readyAt) &&
      holds.some((hold) => isOfSlowStart(hold, this.#run))
    ) {
      return false;
    }
    // The test records a death late, when the lock may already have its next holder. So that
    // apparent overlap is normal, unless the end of a hold is missing as well.
    if (kind === 'indeterminate' && holds.some(hasDied)) {
      return this.#unfinishedHoldOf(holds) !== undefined;
    }
    // The end of a process that exits when its connection breaks is recorded late too.
    if (kind === 'indeterminate' && this.#hasEndedWithConnection(holds)) return false;
    // The end of an instance that exits at SIGTERM is recorded late too.
    if (
      kind === 'indeterminate' &&
      holds.some(({ contender, endAt }) => this.#run.faults.shutdownOf(processOf(contender), endAt))
    ) {
      return false;
    }
    // A contender that a fault stopped inside its acquire cannot know when it was granted the lock.
    const wasStopped = (hold: Hold): boolean =>
      hold.grant?.pausedInAcquire === true && metFault(hold, this.#run);
    return !(kind === 'undetermined' && holds.some(wasStopped));
  }

  #hasEndedWithConnection(holds: readonly Hold[]): boolean {
    return holds.some((hold) => endedWithConnection(hold, hold.enterAt, this.#run));
  }

  /**
   * The hold without a recorded end, if it may explain the overlap. Only the first to enter can do
   * so, unless the programs are self-driven.
   */
  #unfinishedHoldOf(holds: readonly Hold[]): Hold | undefined {
    const firstLine = Math.min(...holds.map(({ enterLine }) => enterLine));
    return holds.find(
      ({ end, enterLine }) =>
        end === 'open' && (this.#run.subject.isSelfDriven || enterLine === firstLine),
    );
  }

  /** Why an overlap does not count; undefined if it counts. */
  #excuseOf(kind: OverlapKind, holds: readonly [Hold, Hold]): string | undefined {
    switch (kind) {
      case 'indeterminate':
        return this.#excuseOfIndeterminate(holds);
      case 'undetermined':
        return 'the history does not show exactly when the lock was granted, or when its lease ended. If no fault explains that, check that the lock takes no error for a grant';
      case 'overrun':
        return this.#overrunExpected ? undefined : excuseOfOverrun(...holds, this.#run);
      default:
        return undefined;
    }
  }

  /** Why it is not certain that both were inside at once. */
  #excuseOfIndeterminate(holds: readonly [Hold, Hold]): string {
    const { witness, isSelfDriven } = this.#run.subject;
    const unfinished = this.#unfinishedHoldOf(holds);
    if (unfinished) {
      return isSelfDriven
        ? `${unfinished.contender} never reported that it had finished`
        : `${unfinished.contender} entered in line ${unfinished.enterLine}, and no line says that it left or died: add that line if it was lost`;
    }
    const areBothEndsKnown = holds.every(({ certainLine, endLine }) => certainLine === endLine);
    if (witness && areBothEndsKnown) {
      return 'it is so short that a late line could explain it';
    }
    if (holds.some(hasDied) || this.#hasEndedWithConnection(holds)) {
      return 'it lies between the last certain moment of a dead holder and its recorded death';
    }
    if (witness === 'work') {
      return (
        this.#overlongFaultAt(holds[1].enterAt) ??
        'one of them hung up so soon that it may have stopped its work in time'
      );
    }
    return isSelfDriven
      ? 'one of them had left by itself at an unknown time. Let the work call $WORK_URL/KEY, which shows its end'
      : 'one of them had left by itself at an unknown time. Let the program print `lost` and wait for its line';
  }

  /** Keeps a finding if it is among the first or the longest. `describe` is called only then. */
  #report(kind: OverlapKind, key: string, length: Nanos, describe: () => OverlapFinding): void {
    const name = `${kind} ${key}`;
    const reported = this.#reported.getOrInsert(name, { first: [], longest: undefined });
    const isLongest = !reported.longest || length > lengthOf(reported.longest);
    if (reported.first.length >= MOST_FINDINGS && !isLongest) return;
    const finding = describe();
    if (reported.first.length < MOST_FINDINGS) reported.first.push(finding);
    if (isLongest) reported.longest = finding;
  }

  #verdict(): CheckVerdict {
    if (this.#failingCount > 0) return 'fail';
    if (this.#inconclusiveCount > 0) return 'inconclusive';
    return this.#run.holds.all.length > 0 ? 'pass' : 'info';
  }

  #summary(): string {
    const { holds, contract } = this.#run;
    const { permits } = contract;
    if (this.#failingCount > 0) {
      return `${permits ? `over ${permits}` : 'two'} holders${forSpan(0, this.#longestNanos)}`;
    }
    const excusedCount = this.#inconclusiveCount + this.#absorbedCount + this.#queuedTwiceCount;
    if (excusedCount > 0) return 'none that counts';
    if (holds.all.length === 0) return 'nobody was inside';
    if (permits) return `${holds.all.length}, never over ${permits} at once`;
    return `${holds.all.length}, ${hasOneHolder(contract) ? 'none overlap' : 'none conflict'}`;
  }

  conclude() {
    const { holds, contract } = this.#run;
    for (const overlap of overlapsAmong(holds.all, contract)) {
      if ('pairs' in overlap) this.#judgeCrowd(overlap);
      else this.#judge(overlap);
    }
    const reported = [...this.#reported.values()].flatMap(({ first, longest = [] }) => [
      ...new Set([first, longest].flat()),
    ]);
    const findings = reported.sort(
      ({ overlap: one }, { overlap: other }) =>
        one.entering.enterLine - other.entering.enterLine ||
        endLineOf(one.inside) - endLineOf(other.inside),
    );
    const classCounts = OVERLAP_CLASSES.filter((name) => this.#countsByKind[name] > 0).map((name) =>
      countInWords(name, this.#countsByKind[name]),
    );
    // If faults that lasted too long explain all overlaps, the report blames the busy machine for
    // the inconclusive run.
    const isDueToOverlongFault =
      this.#inconclusiveCount > 0 &&
      findings.every(({ from = 0 }) => this.#overlongFaultAt(from) !== undefined);
    return {
      name: this.name,
      verdict: this.#verdict(),
      measured: {
        what: classCounts.length > 0 ? classCounts.join(', ') : 'holds compared',
        value: this.#summary(),
      },
      values: {
        holds: holds.all.length,
        ...this.#countsByKind,
        longestMillis: Math.round(this.#longestNanos / 1e6),
        ...(this.#absorbedCount > 0 && { absorbed: this.#absorbedCount }),
        ...(isDueToOverlongFault && { overlongFault: 1 }),
      },
      findings,
    } as const;
  }
}

const endLineOf = ({ end, endLine }: Hold): number =>
  end === 'open' ? Number.MAX_SAFE_INTEGER : endLine;

const lengthOf = ({ from = 0, to = 0 }: Finding): Nanos => to - from;
