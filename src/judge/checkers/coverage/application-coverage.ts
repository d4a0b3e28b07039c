/**
 * Validity of a run of an application. Its requests cannot be told from its attempts, so a pass rests on time: a holder stayed inside through the
 * faults, for long enough that a rival would have entered, and a rival was at the servers meanwhile.
 */
import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/holds.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import { span } from '../../../model/phrases.ts';
import { isContenderName } from '../../../model/scenario.ts';
import { millis, type Nanos, nanos } from '../../../model/time.ts';
import type { CheckResult, CompleteCheckResult, Finding } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { mustMeet, neverInjected } from './required-faults.ts';
import { hasOverlap } from './service-keys.ts';

const copyOf = ({ contender }: Hold): string => processOf(contender);

/** The copies that a fault singles out. Empty for a fault of servers, or of all links. */
const victimsOf = (fault: FaultSpan): readonly string[] => [...ownersOfLinks(fault), ...fault.targets.filter(isContenderName)];

const meets = (fault: FaultSpan, hold: Hold): boolean => {
  const victims = victimsOf(fault);
  const acts = hold.endAt > fault.injectAt && hold.enterAt < (effectsOf(fault.kind).delaysLinks ? fault.healAt : fault.provedAt);
  return acts && (victims.length === 0 || victims.includes(copyOf(hold)));
};

export class ApplicationCoverage implements Checker {
  readonly name = 'coverage' as const;
  readonly #run: RunState;
  /** A free lock was taken within this time. */
  readonly #interval: Nanos;
  readonly #holds: Hold[] = [];
  /** The hold that the story kept last. The run is about it. */
  #kept: Hold | undefined;
  /** Holds that ended without an answer of the test, or without a line in the log. */
  readonly #abandoned = new Set<number>();
  readonly #replies: { readonly copy: string; readonly at: Nanos }[] = [];

  constructor(run: RunState) {
    this.#run = run;
    this.#interval = nanos(run.begin.application?.interval ?? 0);
  }

  readonly on: Handlers = {
    opened: (hold) => {
      this.#holds.push(hold);
    },
    kept: ({ op }) => {
      this.#kept = this.#holds.findLast((hold) => hold.op === op);
    },
    exit: ({ op, left }) => {
      if (left) this.#abandoned.add(op);
    },
    reply: ({ by, at, error }) => {
      if (!error) this.#replies.push({ copy: by, at });
    },
  };

  #successorOf(hold: Hold): Hold | undefined {
    return this.#holds.find((other) => other.key === hold.key && other.enterLine > hold.endLine && copyOf(other) !== copyOf(hold));
  }

  /** Why the subject proves nothing; undefined if it has tested the lock. */
  #whyUntested(hold: Hold, before: readonly CheckResult[]): string | undefined {
    const { begin, faults, servers, lock } = this.#run;
    const copy = copyOf(hold);
    const during = faults.all.filter(({ injectAt, healedAt }) => injectAt < hold.endAt && healedAt > hold.enterAt);
    const own = during.filter((fault) => victimsOf(fault).includes(copy));
    if (own.some(({ kind }) => effectsOf(kind).killsContender)) {
      const hasFailed = before.some(({ name, verdict }) => name === 'liveness' && verdict === 'fail');
      return hasFailed || this.#successorOf(hold) ? undefined : `No other copy took over ${hold.key}, although other work went on.`;
    }
    // It has noticed the fault, and has given up its work.
    const hasLeft = this.#endOf(hold) !== 'finished';
    if (hasLeft && during.some(({ kind }) => !effectsOf(kind).delaysLinks && !effectsOf(kind).cutsReplication)) return undefined;

    // To outlast the lease is the test of long work, and of a holder that is held up. Otherwise the test begins when the servers have settled.
    const stalls = own.filter(({ kind }) => effectsOf(kind).stallsHolder);
    const mustOutlast = begin.longWork === true || stalls.length > 0;
    const settledAt = (fault: FaultSpan): Nanos =>
      !stalls.includes(fault) && !effectsOf(fault.kind).delaysLinks && fault.healAt < hold.endAt ? fault.healAt : fault.provedAt;
    const from = Math.max(hold.enterAt, servers.promotion?.at ?? 0, ...during.map(settledAt));
    const needed = Math.max(this.#interval, mustOutlast ? (lock.session ?? lock.earliestExpiry) : 0);
    const isHandedOver = !mustOutlast && begin.witness !== 'work' && during.every(({ kind }) => effectsOf(kind).delaysLinks);
    if (
      isHandedOver &&
      this.#holds.some((one) => (this.#successorOf(one)?.enterAt ?? Number.POSITIVE_INFINITY) - one.endAt < (one.endAt - one.enterAt) / 2)
    )
      return undefined;
    if (hold.endAt - from < needed) return this.#tooShortInWords(hold, from, needed, hasLeft);
    const hasAsked = this.#replies.some((reply) => reply.copy !== copy && reply.at > from && reply.at < hold.endAt);
    // A waiter that blocks on the server sends nothing. It shows itself when it takes over.
    const hasWaited = this.#successorOf(hold) !== undefined && during.every(({ kind }) => !effectsOf(kind).silencesNode);
    return hasAsked || hasWaited
      ? undefined
      : `No server answered another copy while ${copy} held ${hold.key}, so no rival had its chance.`;
  }

  #tooShortInWords(hold: Hold, from: Nanos, needed: Nanos, hasLeft: boolean): string {
    const { begin, faults } = this.#run;
    const stay =
      hold.endAt > from ? `${span(from, hold.endAt)}${faults.all.length > 0 ? ' after the fault' : ''}` : 'no longer than the fault';
    const remedy =
      begin.witness !== 'work'
        ? 'Let its work call $WORK_URL/KEY, so that the test can keep it inside.'
        : hasLeft
          ? 'Its client gave up the call to the work address: raise that timeout.'
          : 'Its lease is not renewed, so the test could not keep it longer: use a longer lease.';
    return `${copyOf(hold)} stayed inside for ${stay}, and a rival needs ${span(0, needed)} to enter. ${remedy}`;
  }

  conclude(_: Nanos, before: readonly CheckResult[]): CompleteCheckResult {
    const { begin, faults } = this.#run;
    const required = faults.all.filter(({ step }) => mustMeet(begin.coverage, step));
    const unmet = required.filter((fault) => !this.#holds.some((hold) => meets(fault, hold)));
    const subject = this.#kept;
    const untested = subject && !hasOverlap(before) ? this.#whyUntested(subject, before) : undefined;
    const injected = required.map(({ step }) => step);
    const missing = [
      ...unmet.map(({ words }) => `"${words}" met no copy at work.`),
      ...neverInjected(begin.coverage, injected).map((step) => `The fault of step "${step}" never came, and it was to meet a holder.`),
    ];
    if (missing.length === 0) missing.push(...(subject ? [untested ?? []].flat() : ['No holder was tested.']));
    const successor = subject && this.#successorOf(subject);
    const stay = subject ? subject.endAt - subject.enterAt : 0;
    return {
      name: this.name,
      verdict: missing.length > 0 ? 'inconclusive' : 'pass',
      measured: { what: 'the tested holder was inside for', value: span(0, stay) },
      values: {
        grants: this.#holds.length,
        attempts: null,
        contended: Number(missing.length === 0),
        faults: required.length,
        met: required.length - unmet.length,
        injected: faults.all.length,
        lostUnmet: 0,
        stayMillis: Math.round(millis(stay)),
        ...(subject && { holder: copyOf(subject), key: subject.key, end: this.#endOf(subject) }),
        ...(subject && successor && { takeoverMillis: Math.round(millis(successor.enterAt - subject.endAt)) }),
      },
      findings: missing.map((text): Finding => ({ check: this.name, text, contenders: [], lines: [], counts: true })),
    };
  }

  /** A leader that stays is abandoned at the end of the run. One that steps down logs its exit. */
  #endOf({ end, op }: Hold): 'died' | 'left' | 'finished' {
    if (end === 'death') return 'died';
    return this.#abandoned.has(op) === (this.#run.begin.application?.leads === true) ? 'finished' : 'left';
  }
}
