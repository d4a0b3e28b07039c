/**
 * Decides whether a run has really tested an application's lock.
 *
 * The test keeps one instance in its critical section while it injects faults. That is the *tested
 * hold*. Unless the lock was found on the servers, no query is known to be an attempt to take it.
 * So a pass rests on time: the holder stayed through the faults for long enough that a rival would
 * have entered, and a rival was talking to the servers meanwhile.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import { grantedEntriesOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import { isRedis } from '../../../history/quorum.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Turn } from '../../../history/turn.ts';
import { canEndLeases, effectsOf } from '../../../model/fault-kinds.ts';
import { keyInProse, span } from '../../../model/phrases.ts';
import { isContenderName } from '../../../model/scenario.ts';
import { millisToNanos, type Nanos, nanosToMillis } from '../../../model/time.ts';
import { BUSY_DELAY, renewalInterval } from '../../../model/tolerances.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import {
  type Assessment,
  type CoverageRule,
  type FaultOutcome,
  faultCoverageOf,
  hasCheckFailed,
} from './coverage-rule.ts';
import { instanceOf, isPrompt } from './handovers.ts';

/** The instances that a fault singles out. Empty for a fault of servers, or of all links. */
const victimsOf = (fault: FaultSpan): readonly string[] => [
  ...ownersOfLinks(fault),
  ...fault.targets.filter(isContenderName),
];

/** Whether the fault acted during this hold, and concerned its holder. */
const faultMeetsHold = (fault: FaultSpan, hold: Hold): boolean => {
  const victims = victimsOf(fault);
  // A slow network also tests holds that begin while it lasts. Any other fault must find the holder
  // inside.
  const acts =
    hold.endAt > fault.injectAt &&
    hold.enterAt < (effectsOf(fault.kind).delaysLinks ? fault.healAt : fault.provedAt);
  // A rival's clock threatens the lock of any holder.
  return (
    acts &&
    (victims.length === 0 ||
      effectsOf(fault.kind).movesContenderClock === true ||
      victims.includes(instanceOf(hold)))
  );
};

/** The first hold of another instance that followed each hold on its key. */
const successorsIn = (holds: readonly Hold[]): ReadonlyMap<Hold, Hold> => {
  const successors = new Map<Hold, Hold>();
  // By key and instance: the holds that have no successor yet.
  const unfollowed = new Map<string, Map<string, Set<Hold>>>();
  for (const hold of holds) {
    const ofKey = unfollowed.getOrInsert(hold.key, new Map());
    for (const [instance, earlierHolds] of ofKey) {
      if (instance === instanceOf(hold)) continue;
      const ended = [...earlierHolds].filter(({ endLine }) => endLine < hold.enterLine);
      for (const earlier of ended) {
        earlierHolds.delete(earlier);
        successors.set(earlier, hold);
      }
    }
    ofKey.getOrInsert(instanceOf(hold), new Set()).add(hold);
  }
  return successors;
};

/** The hold that the run is about, and what happened around it. */
interface TestedHold {
  readonly hold: Hold;
  readonly successors: ReadonlyMap<Hold, Hold>;
  readonly faultsDuring: readonly FaultSpan[];
  /** The faults that singled out its instance. */
  readonly ownFaults: readonly FaultSpan[];
}

class ApplicationCoverage {
  readonly #run: RunState;
  /** Before the run, the application was seen to take a free lock within this time. */
  readonly #takeoverInterval: Nanos;
  /**
   * The holds in which the scenario kept the holder inside. The last one is judged, and so is each
   * during which a server was lost.
   */
  readonly #detained: readonly Hold[];
  /**
   * When the scenario's last step began. A fault that is healed only after this counts as lasting
   * to the end, although a leader's hold goes on beyond that healing.
   */
  readonly #lastStepAt: Nanos;

  constructor(run: RunState) {
    this.#run = run;
    this.#takeoverInterval = millisToNanos(run.subject.timing?.interval ?? 0);
    this.#detained = run.controlLines
      .of('kept')
      .flatMap(
        ({ op, line }) =>
          run.holds.all.findLast((hold) => hold.op === op && hold.enterLine < line) ?? [],
      );
    this.#lastStepAt =
      run.controlLines.of('milestone').findLast(({ what }) => what === 'triggered')?.at ?? 0;
  }

  #outcomeOf(fault: FaultSpan): FaultOutcome {
    // The loss of a server tests something only if a holder is kept inside through it.
    const candidates = effectsOf(fault.kind).silencesNode ? this.#detained : this.#run.holds.all;
    const met = candidates.some((hold) => faultMeetsHold(fault, hold));
    return { met, gap: met ? undefined : `"${fault.words}" came while no instance was working.` };
  }

  /** Why this hold has not tested the lock; undefined if it has. */
  #whyUntested(
    hold: Hold,
    successors: ReadonlyMap<Hold, Hold>,
    before: readonly CheckResult[],
  ): string | undefined {
    // A run that has found two holders at once needs no further proof.
    if (hasCountingOverlap(before)) return undefined;
    const faultsDuring = this.#run.faults.all.filter(
      ({ injectAt, healedAt }) => injectAt < hold.endAt && healedAt > hold.enterAt,
    );
    const ownFaults = faultsDuring.filter((fault) => victimsOf(fault).includes(instanceOf(hold)));
    // Three kinds of scenario need no rival:
    // - The work is made to fail. The run then ends only when the work has gone on.
    // - The holder gets no answer from the work address. The only question is whether its job comes
    //   again.
    // - An instance is delayed. The run then ends only when it has asked for the lock.
    const { outcome, isUnanswered } = this.#run.work.of(hold) ?? {};
    if (outcome === 'failed' || isUnanswered || this.#hasSlowInstance) return undefined;
    if (ownFaults.some(({ kind }) => effectsOf(kind).killsContender)) {
      // After a kill, the question is whether the work goes on. A failed liveness check or a
      // successor answers it, and so does a run that follows each job (`subject.jobs`).
      const isOutcomeKnown =
        hasCheckFailed(before, 'liveness') || this.#run.subject.jobs || successors.has(hold);
      if (isOutcomeKnown) return undefined;
      return `No other instance took over ${keyInProse(hold.key)}, although other work went on.`;
    }
    const tested = { hold, successors, faultsDuring, ownFaults };
    // If the holder left before a rival asked, the run is worth repeating only if rivals ask more
    // often than the holder renews. Otherwise another run would end in the same way, so this one
    // passes, and the value `leftFirst` tells the report that it proved little.
    const rivalsAskOften = this.#takeoverInterval < renewalInterval(this.#run.lock.session ?? 0);
    if (this.#hasLeftFirst(hold) && rivalsAskOften) {
      return `${instanceOf(hold)} gave up its work before another instance asked for it, so only luck may have kept them apart. Use a longer lease.`;
    }
    if (this.#hasYielded(tested) || this.#hasPromptHandover(tested)) return undefined;
    if (this.#hasLostLock(tested)) {
      return `The servers no longer had ${instanceOf(hold)}'s lock, so something else kept the other instances out, such as an older lock.`;
    }
    return this.#whyNoRivalCouldEnter(tested);
  }

  /** Undefined if the hold lasted long enough for a rival to enter, and a rival was there. */
  #whyNoRivalCouldEnter(tested: TestedHold): string | undefined {
    const { hold } = tested;
    const from = this.#testBeganAt(tested);
    const { session, earliestExpiry } = this.#run.lock;
    // The hold must last until a rival asks, and in some scenarios for a whole lease.
    const needed = Math.max(
      this.#sawRefusal(hold, from) ? 0 : this.#takeoverInterval,
      this.#mustOutlastLease(tested) ? (session ?? earliestExpiry) : 0,
    );
    if (hold.endAt - from < needed) return this.#tooShortInWords(hold, from, needed);
    return this.#hadRival(tested, from)
      ? undefined
      : `No server answered another instance while ${instanceOf(hold)} held ${hold.key}, so none could have taken the lock.`;
  }

  /**
   * The test can keep a holder inside only if it calls the work address, by delaying the answer.
   */
  get #callsWorkAddress(): boolean {
    return this.#run.subject.holdsAreCalls;
  }

  /** Whether the scenario delayed an instance's query on its way to the lock. */
  get #hasSlowInstance(): boolean {
    return this.#run.faults.all.some(({ kind }) => effectsOf(kind).slowsApproach);
  }

  /**
   * The holder noticed a fault, and gave up its work. No overlap can follow. Latency and a cut of
   * the replication do not count as such a fault.
   */
  #hasYielded({ hold, faultsDuring }: TestedHold): boolean {
    return (
      this.#endOf(hold) !== 'finished' &&
      faultsDuring.some(
        ({ kind }) => !effectsOf(kind).delaysLinks && !effectsOf(kind).cutsReplication,
      )
    );
  }

  /**
   * Whether the holder left before a rival had its chance. The scenario holds the holder's renewals
   * back, so that a rival is the first to reach servers that may have lost the lock.
   */
  #hasLeftFirst(hold: Hold): boolean {
    const { faults } = this.#run;
    const kinds = faults.all.filter((fault) => faultMeetsHold(fault, hold)).map(({ kind }) => kind);
    const rivalHadHeadStart =
      kinds.some((kind) => effectsOf(kind).stallsHolder) && kinds.some(canEndLeases);
    return (
      rivalHadHeadStart && this.#endOf(hold) === 'left' && (hold.next?.enterAt ?? 0) > hold.endAt
    );
  }

  /**
   * Whether the servers must have lost the lock: the promoted replica never got it, or Redis
   * restarted without it. A restart counts only if the key was worked on again, because a queue
   * loses the job too, and no instance can repeat it then.
   */
  #hasLostLock({ hold, faultsDuring }: TestedHold): boolean {
    const { begin, servers } = this.#run;
    if (
      servers.promotion &&
      faultsDuring.some(
        ({ kind, injectAt }) => effectsOf(kind).cutsReplication && injectAt < hold.enterAt,
      )
    ) {
      return true;
    }
    const hasRestarted =
      isRedis(begin) &&
      faultsDuring.some(({ kind, healAt }) => effectsOf(kind).losesKeys && healAt < hold.endAt);
    return hasRestarted && !this.#hasKeptKey(hold) && hold.next !== undefined;
  }

  /** Whether each server that granted the lock was seen to restart with it, from its disk. */
  #hasKeptKey(hold: Hold): boolean {
    const { entries } = this.#run;
    const granted = grantedEntriesOf(hold, this.#run);
    return (
      granted.length > 0 &&
      granted.every(({ node, key, created }) => {
        const restartedAt = entries.watchedSince(node, hold.endAt);
        const found = [
          ...entries.ofKey(key, restartedAt, hold.endAt),
          ...entries.copiesOn(node, key, restartedAt, hold.endAt),
        ];
        return (
          restartedAt > hold.enterAt &&
          restartedAt < hold.endAt &&
          found.some(
            (entry) =>
              entry.node === node &&
              entry.created.by === undefined &&
              entry.created.value === created.value,
          )
        );
      })
    );
  }

  /**
   * Two kinds of scenario test what happens when the lease ends: work that is longer than the
   * lease, and a fault that keeps the holder from renewing it.
   */
  #mustOutlastLease({ ownFaults }: TestedHold): boolean {
    return (
      this.#run.begin.longWork === true ||
      ownFaults.some(({ kind }) => effectsOf(kind).stallsHolder)
    );
  }

  /**
   * Whether a rival took over so soon that it must have been waiting. That is enough only if the
   * test cannot keep the holder inside, and there was no fault other than latency.
   */
  #hasPromptHandover(tested: TestedHold): boolean {
    if (this.#mustOutlastLease(tested) || this.#callsWorkAddress) return false;
    return (
      tested.faultsDuring.every(({ kind }) => effectsOf(kind).delaysLinks) &&
      [...tested.successors].some(([hold, next]) => isPrompt(hold, next))
    );
  }

  /**
   * When the last fault began to test the lock. Latency, a fault that stalls the holder, and a
   * fault that lasts to the end do so once they are proved. Any other fault does so once it is
   * healed.
   */
  #testBeganAt({ hold, faultsDuring, ownFaults }: TestedHold): Nanos {
    const testStartOf = (fault: FaultSpan): Nanos => {
      const { stallsHolder, delaysLinks } = effectsOf(fault.kind);
      const lastsToTheEnd = fault.healAt >= Math.min(hold.endAt, this.#lastStepAt);
      return (stallsHolder && ownFaults.includes(fault)) || delaysLinks || lastsToTheEnd
        ? fault.provedAt
        : fault.healAt;
    };
    return Math.max(
      hold.enterAt,
      this.#run.servers.promotion?.at ?? 0,
      ...faultsDuring.map(testStartOf),
    );
  }

  /**
   * Whether a whole refused attempt of a rival was recorded. The hold then need not last for
   * `#takeoverInterval`.
   */
  #sawRefusal(hold: Hold, since: Nanos): boolean {
    const { turns, traffic } = this.#run;
    // `asked` is set if the attempt itself is known. A rival's turn that began and ended within
    // this hold was refused.
    const { key, process } = hold.turn;
    const isAnswered = (rival: Turn): boolean =>
      traffic
        .lockQueriesOf(rival.process, rival.from, rival.to)
        .every(({ reply }) => reply && !reply.error);
    return turns.all.some(
      (turn) =>
        turn.asked &&
        turn.key === key &&
        turn.process !== process &&
        turn.from > since &&
        turn.to < hold.endAt &&
        isAnswered(turn),
    );
  }

  /**
   * Whether another instance was in a position to take the lock between `from` and the end of the
   * hold.
   */
  #hadRival({ hold, successors, faultsDuring }: TestedHold, from: Nanos): boolean {
    const hasLostServer = faultsDuring.some(({ kind }) => effectsOf(kind).silencesNode);
    // A reply in an unknown protocol may be an error. Only work shows that the servers were able to
    // grant a lock.
    const isProtocolUnknown = this.#run.begin.topology === 'other';
    if (hasLostServer && isProtocolUnknown) {
      return this.#run.holds.all.some(
        ({ enterAt }) =>
          enterAt > from && enterAt < hold.endAt + this.#takeoverInterval + BUSY_DELAY,
      );
    }
    const { begin, traffic } = this.#run;
    const hasAsked = begin.contenders
      .filter((instance) => instance !== instanceOf(hold))
      .flatMap((instance) => [
        ...traffic.sentBy(instance, 0, hold.endAt).flatMap(({ reply }) => reply ?? []),
        ...traffic.notificationsTo(instance, from, hold.endAt),
      ])
      .some(({ at, error }) => !error && at > from && at < hold.endAt);
    // A waiter that blocks on the server sends nothing. It shows itself when it takes over, or by
    // the reply that it had to wait for.
    return (
      hasAsked ||
      this.#hasListeningRival(hold) ||
      (!hasLostServer && (successors.has(hold) || this.#hasBlockedRival(hold)))
    );
  }

  /** An instance is no rival if a fault kept it from asking for the lock during this hold. */
  #unhinderedRivalsOf(hold: Hold): string[] {
    const { begin, faults } = this.#run;
    const isHeldUp = (instance: string): boolean =>
      faults
        .disturbing(instance, 'links', hold.enterAt, hold.endAt)
        .some(({ kind }) => effectsOf(kind).stallsHolder);
    return begin.contenders.filter(
      (instance) => instance !== instanceOf(hold) && !isHeldUp(instance),
    );
  }

  /** An instance that watches the lock is a rival, although it sends no command while it waits. */
  #hasListeningRival(hold: Hold): boolean {
    const { traffic, faults, contract } = this.#run;
    return this.#unhinderedRivalsOf(hold).some((instance) => {
      const watch = traffic.subscriptionOf(instance, hold.certainAt);
      // If the lock was not found, no query is known to be about it. But a candidate in a leader
      // election waits for nothing else.
      if (!watch || !(watch.topic === 'lock' || contract.leader)) return false;
      return !faults
        .disturbing(instance, 'servers', hold.certainAt, hold.certainAt)
        .some(({ kind, nodes }) => effectsOf(kind).silencesNode && nodes.includes(watch.node));
    });
  }

  /**
   * Another instance's query waited for longer than a busy server needs, and was answered only
   * after the hold.
   */
  #hasBlockedRival(hold: Hold): boolean {
    return this.#unhinderedRivalsOf(hold)
      .flatMap((instance) => this.#run.traffic.sentBy(instance, 0, hold.endAt - BUSY_DELAY))
      .some(({ reply }) => reply !== undefined && !reply.error && reply.at >= hold.endAt);
  }

  #tooShortInWords(hold: Hold, from: Nanos, needed: Nanos): string {
    const { faults } = this.#run;
    const stay =
      hold.endAt > from
        ? `${span(from, hold.endAt)}${faults.all.length > 0 ? ' after the fault' : ''}`
        : 'no longer than the fault';
    return `${instanceOf(hold)} stayed inside for ${stay}, and another instance needs ${span(0, needed)} to enter. ${this.#remedyForShortHold(hold)}`;
  }

  #remedyForShortHold(hold: Hold): string {
    if (!this.#callsWorkAddress) {
      return 'Let its work call $WORK_URL/KEY, so that the test can prolong it.';
    }
    if (this.#endOf(hold) !== 'finished') {
      return 'Its client gave up the call to the mock API: raise that timeout.';
    }
    return 'Its lease is not renewed, so the test could not keep it longer: use a longer lease.';
  }

  assess(before: readonly CheckResult[]): Assessment {
    const faults = faultCoverageOf(this.#run, 'a holder', (fault) => this.#outcomeOf(fault));
    const { all } = this.#run.holds;
    // A scenario that delays an instance may keep nobody inside. Its first hold is judged then.
    const testedHold = this.#detained.at(-1) ?? (this.#hasSlowInstance ? all[0] : undefined);
    const successors = successorsIn(all);
    const faultGaps = [...faults.gaps, ...faults.neverInjected];
    const serverLosses = this.#run.faults.all.filter(({ kind }) => effectsOf(kind).silencesNode);
    const judgedHolds = this.#detained.filter(
      (hold) => hold === testedHold || serverLosses.some((fault) => faultMeetsHold(fault, hold)),
    );
    const holdGaps = testedHold
      ? judgedHolds.flatMap((hold) => this.#whyUntested(hold, successors, before) ?? [])
      : ['No holder was tested.'];
    const gaps = faultGaps.length > 0 ? faultGaps : holdGaps;
    const successor = testedHold && successors.get(testedHold);
    const length = testedHold ? testedHold.endAt - testedHold.enterAt : 0;
    return {
      faults,
      measured: { what: 'the tested holder was inside for', value: span(0, length) },
      values: {
        grants: all.length,
        attempts: null,
        contended: Number(gaps.length === 0),
        stayMillis: Math.round(nanosToMillis(length)),
        ...(testedHold && {
          holder: instanceOf(testedHold),
          line: testedHold.enterLine,
          key: testedHold.key,
          end: this.#endOf(testedHold),
        }),
        ...(testedHold && this.#hasLeftFirst(testedHold) && { leftFirst: 1 }),
        ...(testedHold &&
          successor && {
            takeoverMillis: Math.round(nanosToMillis(successor.enterAt - testedHold.endAt)),
          }),
      },
      gaps,
    };
  }

  /**
   * `finished` if the hold ended as planned, and `left` if its holder gave up early. `abandoned`
   * means that the program did not report the end of its work. A worker has then given up. For a
   * leader it is the other way round: it reports an end only if it steps down.
   */
  #endOf({ end, abandoned }: Hold): 'died' | 'left' | 'finished' {
    if (end === 'death') return 'died';
    const wasAbandoned = abandoned !== undefined;
    const isLeader = this.#run.subject.leadership.isLogged;
    return wasAbandoned === isLeader ? 'finished' : 'left';
  }
}

export const applicationCoverage: CoverageRule = (run, before) =>
  new ApplicationCoverage(run).assess(before);
