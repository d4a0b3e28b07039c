/**
 * Coverage of an application. Unless its lock was found, no request is known to be an attempt, so a
 * pass rests on time: a holder stayed inside through the faults, for long enough that a rival would
 * have entered, and a rival was at the servers meanwhile.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/holds.ts';
import { isRedis } from '../../../history/quorum.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Turn } from '../../../history/turns.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import { keyInProse, span } from '../../../model/phrases.ts';
import { isContenderName } from '../../../model/scenario.ts';
import { millis, type Nanos, nanos } from '../../../model/time.ts';
import { BUSY_DELAY, renewalInterval } from '../../../model/tolerances.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import {
  type Assessment,
  type CoverageRule,
  type FaultCoverage,
  type FaultOutcome,
  hasCheckFailed,
} from './coverage-rule.ts';
import { isPromptHandover } from './handovers.ts';

const copyOf = ({ contender }: Hold): string => processOf(contender);

/** The copies that a fault singles out. Empty for a fault of servers, or of all links. */
const victimsOf = (fault: FaultSpan): readonly string[] => [
  ...ownersOfLinks(fault),
  ...fault.targets.filter(isContenderName),
];

const meets = (fault: FaultSpan, hold: Hold): boolean => {
  const victims = victimsOf(fault);
  const acts =
    hold.endAt > fault.injectAt &&
    hold.enterAt < (effectsOf(fault.kind).delaysLinks ? fault.healAt : fault.provedAt);
  // A rival's clock threatens the lock of any holder.
  return (
    acts &&
    (victims.length === 0 ||
      effectsOf(fault.kind).movesContenderClock === true ||
      victims.includes(copyOf(hold)))
  );
};

/** The first hold of another copy that followed each hold on its key. */
const successorsIn = (holds: readonly Hold[]): ReadonlyMap<Hold, Hold> => {
  const successors = new Map<Hold, Hold>();
  // By key and copy: the holds that have no successor yet.
  const waiting = new Map<string, Map<string, Set<Hold>>>();
  for (const hold of holds) {
    const ofKey = waiting.get(hold.key) ?? new Map<string, Set<Hold>>();
    waiting.set(hold.key, ofKey);
    for (const [copy, earlier] of ofKey) {
      if (copy === copyOf(hold)) continue;
      for (const one of earlier) {
        if (one.endLine < hold.enterLine && earlier.delete(one)) successors.set(one, hold);
      }
    }
    ofKey.set(copyOf(hold), (ofKey.get(copyOf(hold)) ?? new Set<Hold>()).add(hold));
  }
  return successors;
};

/** The hold that the run is about, and what happened around it. */
interface TestedHold {
  readonly hold: Hold;
  readonly successors: ReadonlyMap<Hold, Hold>;
  /** The faults that acted during the hold. */
  readonly during: readonly FaultSpan[];
  /** The faults that singled out its copy. */
  readonly own: readonly FaultSpan[];
}

export class ApplicationCoverage implements CoverageRule {
  readonly target = 'a holder';
  readonly #run: RunState;
  /** A free lock was taken within this time. */
  readonly #interval: Nanos;
  /**
   * The holds that the story detained. The run is about the last one, and about each that lost a
   * server.
   */
  readonly #detained: Hold[] = [];
  readonly #replies: { readonly copy: string; readonly at: Nanos }[] = [];
  /**
   * A leader stays beyond the last step, and so through the healing of the faults that the story
   * has left in place.
   */
  #lastStepAt: Nanos = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#interval = nanos(run.begin.application?.interval ?? 0);
  }

  readonly on: Handlers = {
    kept: ({ op }) => {
      const hold = this.#run.holds.all.findLast((one) => one.op === op);
      if (hold) this.#detained.push(hold);
    },
    milestone: ({ what, at }) => {
      if (what === 'triggered') this.#lastStepAt = at;
    },
    reply: ({ by, at, error }) => {
      if (!error) this.#replies.push({ copy: by, at });
    },
  };

  outcomeOf(fault: FaultSpan): FaultOutcome {
    const met = (effectsOf(fault.kind).silencesNode ? this.#detained : this.#run.holds.all).some(
      (hold) => meets(fault, hold),
    );
    return { met, gap: met ? undefined : `"${fault.words}" came while no copy was working.` };
  }

  /** Undefined if the hold has tested the lock. */
  #whyUntested(
    hold: Hold,
    successors: ReadonlyMap<Hold, Hold>,
    before: readonly CheckResult[],
  ): string | undefined {
    if (hasCountingOverlap(before)) return undefined;
    const during = this.#run.faults.all.filter(
      ({ injectAt, healedAt }) => injectAt < hold.endAt && healedAt > hold.enterAt,
    );
    const own = during.filter((fault) => victimsOf(fault).includes(copyOf(hold)));
    // These stories end only when the work has gone on, or the slow copy has had its turn.
    if (this.#run.work.of(hold)?.outcome === 'failed' || this.#hasSlowCopy) return undefined;
    if (own.some(({ kind }) => effectsOf(kind).killsContender)) {
      return hasCheckFailed(before, 'liveness') || this.#run.begin.jobs || successors.has(hold)
        ? undefined
        : `No other copy took over ${keyInProse(hold.key)}, although other work went on.`;
    }
    const tested = { hold, successors, during, own };
    // If rivals ask seldom, another run would end alike. It passes, and `leftFirst` keeps it from
    // answering its question.
    if (this.#hasLeftFirst(hold) && this.#interval < renewalInterval(this.#run.lock.session ?? 0)) {
      return `${copyOf(hold)} gave up its work before a rival asked, so only luck may have kept them apart. Use a longer lease.`;
    }
    if (this.#hasYielded(tested) || this.#hasPromptHandover(tested)) return undefined;
    if (this.#hasLostLock(tested)) {
      return `The servers no longer had ${copyOf(hold)}'s lock, so something else kept its rivals out, such as an older lock.`;
    }
    const from = this.#testBeganAt(tested);
    const { session, earliestExpiry } = this.#run.lock;
    const needed = Math.max(
      this.#sawRefusal(hold, from) ? 0 : this.#interval,
      this.#mustOutlastLease(tested) ? (session ?? earliestExpiry) : 0,
    );
    if (hold.endAt - from < needed) return this.#tooShortInWords(hold, from, needed);
    return this.#hadRival(tested, from)
      ? undefined
      : `No server answered another copy while ${copyOf(hold)} held ${hold.key}, so none could have taken the lock.`;
  }

  get #hasSlowCopy(): boolean {
    return this.#run.faults.all.some(({ kind }) => effectsOf(kind).slowsApproach);
  }

  /** The holder noticed a fault, and gave up its work. No overlap can follow. */
  #hasYielded({ hold, during }: TestedHold): boolean {
    return (
      this.#endOf(hold) !== 'finished' &&
      during.some(({ kind }) => !effectsOf(kind).delaysLinks && !effectsOf(kind).cutsReplication)
    );
  }

  /**
   * The story held the holder's renewals back, so that a rival would be first at servers that may
   * have lost the lock. The holder left before that.
   */
  #hasLeftFirst(hold: Hold): boolean {
    const { faults, holds } = this.#run;
    const effects = faults.all
      .filter((fault) => meets(fault, hold))
      .map(({ kind }) => effectsOf(kind));
    const hadHeadStart =
      effects.some(({ stallsHolder }) => stallsHolder) &&
      effects.some((one) => one.losesKeys || one.movesNodeClock);
    const next = holds.all.find(({ key, enterAt }) => key === hold.key && enterAt > hold.enterAt);
    return (
      hadHeadStart &&
      this.#endOf(hold) === 'left' &&
      next !== undefined &&
      next.enterAt > hold.endAt
    );
  }

  /**
   * The replicas never got it, or Redis restarted without it. A queue loses the job in that restart
   * too, so no copy can repeat it.
   */
  #hasLostLock({ hold, during }: TestedHold): boolean {
    const { begin, servers, holds } = this.#run;
    if (
      servers.promotion &&
      during.some(
        ({ kind, injectAt }) => effectsOf(kind).cutsReplication && injectAt < hold.enterAt,
      )
    ) {
      return true;
    }
    const hasRestarted =
      isRedis(begin) &&
      during.some(({ kind, healAt }) => effectsOf(kind).losesKeys && healAt < hold.endAt);
    return (
      hasRestarted &&
      holds.all.some(({ key, enterAt }) => key === hold.key && enterAt > hold.enterAt)
    );
  }

  /** Long work and a stalled holder test what happens when the lease ends. */
  #mustOutlastLease({ own }: TestedHold): boolean {
    return (
      this.#run.begin.longWork === true || own.some(({ kind }) => effectsOf(kind).stallsHolder)
    );
  }

  /**
   * Without a work address, the test cannot keep a holder inside. Under latency at most, a rival
   * that was waiting for any hold is test enough.
   */
  #hasPromptHandover(tested: TestedHold): boolean {
    if (this.#mustOutlastLease(tested) || this.#run.begin.witness === 'work') return false;
    const isPrompt = ([hold, next]: [Hold, Hold]): boolean =>
      isPromptHandover(hold.enterAt, hold.endAt, next.enterAt);
    return (
      tested.during.every(({ kind }) => effectsOf(kind).delaysLinks) &&
      [...tested.successors].some(isPrompt)
    );
  }

  /**
   * A stall or latency tests the lock while it lasts. After any other fault, the test begins when
   * the servers have settled.
   */
  #testBeganAt({ hold, during, own }: TestedHold): Nanos {
    const beginOf = (fault: FaultSpan): Nanos => {
      const { stallsHolder, delaysLinks } = effectsOf(fault.kind);
      const lasts = fault.healAt >= Math.min(hold.endAt, this.#lastStepAt);
      return (stallsHolder && own.includes(fault)) || delaysLinks || lasts
        ? fault.provedAt
        : fault.healAt;
    };
    return Math.max(hold.enterAt, this.#run.servers.promotion?.at ?? 0, ...during.map(beginOf));
  }

  /** The record shows a whole attempt of a rival, so no time need stand in for one. */
  #sawRefusal(hold: Hold, since: Nanos): boolean {
    const { turns, traffic } = this.#run;
    const { key, process } = turns.of(hold);
    const isAnswered = (rival: Turn): boolean =>
      traffic
        .lockRequestsOf(rival.process, rival.from, rival.to)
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

  #hadRival({ hold, successors, during }: TestedHold, from: Nanos): boolean {
    const hasLostServer = during.some(({ kind }) => effectsOf(kind).silencesNode);
    // A reply in an unknown protocol may be an error. Only work shows that the servers were able to
    // grant a lock.
    if (hasLostServer && this.#run.begin.topology === 'other') {
      return this.#run.holds.all.some(
        ({ enterAt }) => enterAt > from && enterAt < hold.endAt + this.#interval + BUSY_DELAY,
      );
    }
    const hasAsked = this.#replies.some(
      ({ copy, at }) => copy !== copyOf(hold) && at > from && at < hold.endAt,
    );
    // A waiter that blocks on the server sends nothing. It shows itself when it takes over, or by
    // the reply that it had to wait for.
    return hasAsked || (!hasLostServer && (successors.has(hold) || this.#hasBlockedRival(hold)));
  }

  /**
   * Another copy's request waited for longer than a busy server needs, and was answered only after
   * the hold.
   */
  #hasBlockedRival(hold: Hold): boolean {
    const { begin, traffic, faults } = this.#run;
    const isHeldUp = (copy: string): boolean =>
      faults
        .disturbing(copy, 'links', hold.enterAt, hold.endAt)
        .some(({ kind }) => effectsOf(kind).stallsHolder);
    return begin.contenders
      .filter((copy) => copy !== copyOf(hold) && !isHeldUp(copy))
      .flatMap((copy) => traffic.sentBy(copy, 0, hold.endAt - BUSY_DELAY))
      .some(({ reply }) => reply !== undefined && !reply.error && reply.at >= hold.endAt);
  }

  #tooShortInWords(hold: Hold, from: Nanos, needed: Nanos): string {
    const { begin, faults } = this.#run;
    const stay =
      hold.endAt > from
        ? `${span(from, hold.endAt)}${faults.all.length > 0 ? ' after the fault' : ''}`
        : 'no longer than the fault';
    const remedy =
      begin.witness !== 'work'
        ? 'Let its work call $WORK_URL/KEY, so that the test can prolong it.'
        : this.#endOf(hold) !== 'finished'
          ? 'Its client gave up the call to the work address: raise that timeout.'
          : 'Its lease is not renewed, so the test could not keep it longer: use a longer lease.';
    return `${copyOf(hold)} stayed inside for ${stay}, and a rival needs ${span(0, needed)} to enter. ${remedy}`;
  }

  assess(faults: FaultCoverage, before: readonly CheckResult[]): Assessment {
    const { all } = this.#run.holds;
    const subject = this.#detained.at(-1) ?? (this.#hasSlowCopy ? all[0] : undefined);
    const successors = successorsIn(all);
    const ofFaults = [...faults.gaps, ...faults.neverInjected];
    const losses = this.#run.faults.all.filter(({ kind }) => effectsOf(kind).silencesNode);
    const tested = this.#detained.filter(
      (hold) => hold === subject || losses.some((fault) => meets(fault, hold)),
    );
    const untested = subject
      ? tested.flatMap((hold) => this.#whyUntested(hold, successors, before) ?? [])
      : ['No holder was tested.'];
    const gaps = ofFaults.length > 0 ? ofFaults : untested;
    const successor = subject && successors.get(subject);
    const length = subject ? subject.endAt - subject.enterAt : 0;
    return {
      measured: { what: 'the tested holder was inside for', value: span(0, length) },
      values: {
        grants: all.length,
        attempts: null,
        contended: Number(gaps.length === 0),
        stayMillis: Math.round(millis(length)),
        ...(subject && {
          holder: copyOf(subject),
          line: subject.enterLine,
          key: subject.key,
          end: this.#endOf(subject),
        }),
        ...(subject && this.#hasLeftFirst(subject) && { leftFirst: 1 }),
        ...(subject &&
          successor && { takeoverMillis: Math.round(millis(successor.enterAt - subject.endAt)) }),
      },
      gaps,
    };
  }

  /** A leader that stays is abandoned at the end of the run. One that steps down logs its exit. */
  #endOf({ end, abandoned }: Hold): 'died' | 'left' | 'finished' {
    if (end === 'death') return 'died';
    return (abandoned !== undefined) === (this.#run.begin.application?.leads === true)
      ? 'finished'
      : 'left';
  }
}
