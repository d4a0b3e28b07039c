/**
 * The check `delivery`, for applications that process a queue of jobs. It finds jobs that were
 * lost, late or done twice, and compares that with the promise that the user stated with
 * `--delivery`. For example, a job that ran twice breaks `at-most-once`, but not `at-least-once`.
 *
 * If the user stated no promise, or a server's loss of data explains the violation, it is reported
 * as a caveat.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import {
  dataLossIn,
  hasOutcome,
  jobsOf,
  mayHaveTimedOut,
  type QueuedJob,
  waitOf,
} from '../../history/jobs.ts';
import { resentInWords, resentQueryBefore } from '../../history/resent-query.ts';
import type { RunState } from '../../history/run-state.ts';
import { type JobAttempt, withEffect } from '../../history/work-record.ts';
import { forbidsLoss, forbidsRepeat, REPEAT_AFTER_CRASH } from '../../model/delivery.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { grouped } from '../../model/grouped.ts';
import type { Harm } from '../../model/harm.ts';
import { duration, plural, span } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import { millisToNanos } from '../../model/time.ts';
import { BACKOFF } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import type { Checker, Handlers } from '../checkers/checker.ts';
import { deathInMaintenanceBefore } from '../evidence/death-in-maintenance.ts';
import { type Accusation, exchangeLine, faultLine, findingOf } from './proof.ts';

interface DeliveryViolation extends Accusation {
  readonly harm: keyof typeof HARMS;
  /** A restart or failover in which the servers may have lost data. It excuses the violation. */
  readonly dataLoss?: FaultSpan | undefined;
  /**
   * Set if the job was repeated because its instance never got the answer to its call to the work
   * address.
   */
  readonly isUnanswered?: true;
  /** The job may have ended with an error of its own, after which a queue need not repeat it. */
  readonly mayHaveFailed?: boolean;
}

/** For each kind of harm: its label as a caveat, and the weakest promise that forbids it. */
const HARMS = {
  loss: { caveat: 'job overdue', isForbiddenBy: forbidsLoss, promise: 'at-least-once' },
  repeat: { caveat: 'job repeated', isForbiddenBy: forbidsRepeat, promise: 'at-most-once' },
} as const;

const UNANSWERED_ADVICE =
  "A rollback does not undo a call to an API. Send an idempotency key that is derived from the job's data, such as the id of its order, so that every try has the same key.";

const RESENT_ADVICE =
  "Give each job an id that is derived from its data, such as the id of its order, so that the queue can refuse a second copy. If the queue cannot do that, send that id as the work's idempotency key.";

const STANDSTILL_ADVICE =
  'No instance took any job for a long time, so this job may not be lost. Find out first why the workers stood still: look for the last errors in their output.';

const PRODUCER_ADVICE =
  'The job was submitted while its server was down, so it may never have been stored. Let the producer wait for the reply to its write, and fail if that write fails.';

const OUTCOME_VERBS = {
  open: 'works on',
  done: 'finishes',
  failed: 'fails',
  fenced: 'is fenced off from',
  interrupted: 'abandons',
} as const;

export const attemptLines = (attempt: JobAttempt, noun = 'job'): ProofLine[] => {
  const { instance: actor, key, began, ended, outcome, isUnanswered } = attempt;
  const text = isUnanswered
    ? 'does not learn that its call has taken effect'
    : `${OUTCOME_VERBS[outcome]} ${noun} ${key}`;
  return [
    { ...began, actor, text: `begins ${noun} ${key}` },
    ...(ended ? [{ ...ended, actor, text }] : []),
  ];
};

/** Empty unless the job never began, and was submitted while a server was down. */
const adviceForProducer = ({ key, tries }: QueuedJob, { work, faults }: RunState) => {
  const { began, ended } = work.offers.find(({ job }) => job === key) ?? {};
  if (tries.length > 0 || !began || !ended) return {};
  const isInOutage = faults.all.some(
    ({ kind, injectAt, healAt }) =>
      effectsOf(kind).losesKeys && injectAt < ended.at && began.at < healAt,
  );
  return isInOutage ? { advice: PRODUCER_ADVICE } : {};
};

/**
 * One violation if the job waited for an attempt beyond its deadline; otherwise none. The job's
 * `known` is when it was submitted or first seen, and `work.drained` is when the test stopped
 * waiting for jobs.
 */
const overdueViolations = (job: QueuedJob, run: RunState): DeliveryViolation[] => {
  const { work, faults, begin, subject } = run;
  const { key, tries, known } = job;
  // Only a job that never began, or whose attempt was interrupted, has a wait. The wait counts from
  // the end of the last fault at the earliest.
  const wait = work.drained && waitOf(job, work.drained.at, run);
  if (!wait || !work.drained || !subject.jobs) return [];
  const dataLoss = dataLossIn(known.at, wait.to, run);
  // After a loss of data the deadline need not have passed. It is enough that the job had still not
  // run at the end, although a worker had had time to retry (`BACKOFF`).
  const isLostWithServer =
    dataLoss !== undefined && wait.to === work.drained.at && wait.to - wait.from >= BACKOFF;
  const isWithinDeadline = wait.to - wait.from < millisToNanos(subject.jobs.deadline);
  if (isWithinDeadline && !isLostWithServer) return [];
  const lastTry = tries.findLast(({ began }) => began.at < wait.to);
  const fault = faults.all.findLast(
    ({ injectAt }) => injectAt <= (lastTry?.ended?.at ?? wait.from),
  );
  const jobsDoneMeanwhile = work.attempts.filter(
    ({ outcome, began }) =>
      outcome === 'done' && began.at > (lastTry?.ended ?? known).at && began.at < wait.to,
  );
  const fate = lastTry
    ? `${lastTry.instance} broke off job ${key}${fault ? ` after "${fault.words}"` : ''}. The job did not run again`
    : `Job ${key} was accepted, and did not begin`;
  const limit = dataLoss
    ? span(wait.from, wait.to)
    : `${duration(subject.jobs.deadline)} (--job-deadline)`;
  return [
    {
      name: 'delivery:overdue',
      harm: 'loss',
      dataLoss,
      mayHaveFailed: lastTry !== undefined && mayHaveTimedOut(lastTry, run),
      key,
      contenders: [lastTry?.instance ?? begin.contenders[0] ?? ''],
      text: `${fate} within ${limit}, while ${plural(jobsDoneMeanwhile.length, 'other')} ran.`,
      ...adviceForProducer(job, run),
      ...deathInMaintenanceBefore(lastTry, run),
      ...(run.stallWaits.gaveUpDuring(wait) && { advice: STANDSTILL_ADVICE }),
      proof: [
        ...(lastTry
          ? attemptLines(lastTry)
          : [{ at: known.at, line: known.line, actor: 'test', text: `submits job ${key}` }]),
        ...(fault ? [faultLine(fault)] : []),
        { ...work.drained, actor: 'test', text: 'stops waiting' },
      ],
    },
  ];
};

/** One violation if two attempts at the job both took effect; otherwise none. */
const repeatViolations = ({ key, tries }: QueuedJob, run: RunState): DeliveryViolation[] => {
  // An attempt takes effect if it finishes, and no earlier one had the same idempotency key.
  const [first, second] = withEffect(tries);
  if (!first || !second) return [];
  const hasIdempotencyKeys = first.idempotency !== undefined && second.idempotency !== undefined;
  // The faults that may have provoked the repeat: by delaying an instance before it took its lock,
  // or by losing an answer.
  const causes = run.faults.all.filter(
    ({ kind }) =>
      effectsOf(kind).slowsApproach || (first.isUnanswered && effectsOf(kind).failsWork),
  );
  const hasDied = run.turns.deaths.some(
    ({ contender, at }) =>
      contender === first.instance && at > first.began.at && at < second.began.at,
  );
  const isAfterCrash = first.isUnanswered && hasDied;
  const fate = isAfterCrash ? 'died before it could record that' : 'never got the answer';
  const aside = first.isUnanswered ? `, which ${fate}` : '';
  // Unless a lost answer explains the repeat, look for a query that may have enqueued the job
  // twice, because the client sent it again after a lost connection.
  const resent = first.isUnanswered
    ? undefined
    : resentQueryBefore(first.began.at, second.began.at, run);
  const reason = resent ? ` Before that, ${resentInWords(resent)}.` : '';
  const resentLines = resent ? [exchangeLine(resent.unanswered), exchangeLine(resent.repeat)] : [];
  return [
    {
      name: hasIdempotencyKeys ? 'delivery:changing-key' : 'delivery:repeated',
      harm: 'repeat',
      key,
      dataLoss: dataLossIn(first.began.at, second.began.at, run),
      contenders: [first.instance, second.instance],
      text: `Job ${key} was done by ${first.instance}${aside}, and again by ${second.instance} ${span(first.began.at, second.began.at)} later${hasIdempotencyKeys ? ', with another Idempotency-Key' : ''}.${reason}`,
      proof: [
        ...causes.map(faultLine),
        ...resentLines,
        ...[first, second].flatMap((attempt) => attemptLines(attempt)),
      ],
      ...(resent && !hasIdempotencyKeys && { advice: RESENT_ADVICE }),
      ...(first.isUnanswered && { isUnanswered: true }),
      ...(first.isUnanswered && !hasIdempotencyKeys && { advice: UNANSWERED_ADVICE }),
      ...(isAfterCrash && !hasIdempotencyKeys && { title: REPEAT_AFTER_CRASH }),
    },
  ];
};

/**
 * A violation for each job that took no effect because an earlier job had used its idempotency key.
 */
const sharedKeyViolations = ({ work }: RunState): DeliveryViolation[] => {
  const attemptsWithIdempotencyKey = work.attempts.filter(
    ({ outcome, idempotency }) => outcome === 'done' && idempotency !== undefined,
  );
  return [
    ...grouped(attemptsWithIdempotencyKey, ({ idempotency }) => idempotency).values(),
  ].flatMap(([first, ...later]) =>
    later
      .filter(({ key }) => key !== first.key)
      .map(
        (other): DeliveryViolation => ({
          name: 'delivery:shared-key',
          harm: 'loss',
          key: other.key,
          contenders: [other.instance],
          text: `Jobs ${first.key} and ${other.key} had the same Idempotency-Key, so the second took no effect.`,
          proof: [...attemptLines(first), ...attemptLines(other)],
        }),
      ),
  );
};

/** Turns a violation that happened to `count` jobs into a failure, a caveat, or nothing. */
const findingsFor = (violation: DeliveryViolation, count: number, run: RunState): Finding[] => {
  const { name, harm, dataLoss, isUnanswered, mayHaveFailed } = violation;
  const { caveat, isForbiddenBy, promise: forbiddingPromise } = HARMS[harm];
  const promise = run.subject.jobs?.promise;
  const isAboutIdempotencyKey = name === 'delivery:changing-key' || name === 'delivery:shared-key';
  const finding = findingOf(
    {
      ...violation,
      text: `${violation.text}${count > 1 ? ` That happened to ${count} jobs.` : ''}`,
    },
    run,
  );
  if (isForbiddenBy(promise) && !dataLoss && !mayHaveFailed) return [finding];
  // What the stated promise allows is not reported, with three exceptions: an idempotency key that
  // does not work, a repeat after a lost answer from the work address, and a run that finished no
  // job at all.
  const isAllowedByPromise = promise !== undefined && !isForbiddenBy(promise);
  const isWorthTelling =
    isAboutIdempotencyKey || isUnanswered || withEffect(run.work.attempts).length === 0;
  if (isAllowedByPromise && !isWorthTelling) return [];
  // A caveat is no bug, so the fields with the bug's name and proof are dropped.
  const { breach: _breach, class: _class, ...plainFinding } = finding;
  const harmAs = (named: Harm) => ({ counts: false, ...(!isAllowedByPromise && { harm: named }) });
  if (dataLoss) {
    const why = 'the servers may have lost data in a restart or failover';
    return [
      { ...plainFinding, ...harmAs(harm === 'loss' ? 'lost' : 'repeated'), why, caveat: 'limit' },
    ];
  }
  if (mayHaveFailed) {
    const why = 'its worker lived on, so the job may have failed by its own timeout';
    return [{ ...plainFinding, counts: false, why, caveat }];
  }
  return [
    {
      ...plainFinding,
      ...harmAs(harm === 'loss' ? 'not-done' : 'repeated'),
      why: `only --delivery ${forbiddingPromise} or exactly-once forbids it`,
      caveat: isAboutIdempotencyKey ? 'wrong idempotency key' : caveat,
    },
  ];
};

/**
 * A finding that makes the check inconclusive, if a job had still not begun when the test stopped
 * waiting. The test waits for at least twice the job deadline, but may then stop while the workers
 * are still busy with other jobs. Nobody can tell whether that job is lost.
 */
const undrainedQueueFindings = (jobs: readonly QueuedJob[], run: RunState): Finding[] => {
  const { drained } = run.work;
  const { promise, deadline = 0 } = run.subject.jobs ?? {};
  if (!drained || !forbidsLoss(promise)) return [];
  const job = jobs.find(
    ({ tries, known: { at } }) =>
      tries.length === 0 &&
      drained.at - at >= 2 * millisToNanos(deadline) &&
      !dataLossIn(at, drained.at, run),
  );
  if (!job) return [];
  const text = `Job ${job.key} had not begun after ${span(job.known.at, drained.at)}, and the queue had not drained. Raise --job-deadline.`;
  return [
    {
      check: 'delivery',
      text,
      contenders: [],
      lines: [job.known.line, drained.line],
      counts: false,
    },
  ];
};

/** A pass needs a stated promise and no caveat. Otherwise the check only informs. */
const verdictOf = (
  findings: readonly Finding[],
  inconclusiveFindings: readonly Finding[],
  run: RunState,
) => {
  if (findings.some(({ counts }) => counts)) return 'fail';
  if (inconclusiveFindings.length > 0) return 'inconclusive';
  return findings.length === 0 && run.subject.jobs?.promise ? 'pass' : 'info';
};

/** It needs no event handlers, because it reads the complete record of the jobs at the end. */
export class DeliveryCheck implements Checker {
  readonly name = 'delivery';
  readonly on: Handlers = {};
  readonly #run: RunState;

  constructor(run: RunState) {
    this.#run = run;
  }

  conclude() {
    const run = this.#run;
    const jobs = jobsOf(run);
    const overdue = jobs.flatMap((job) => overdueViolations(job, run));
    const repeats = jobs.flatMap((job) => repeatViolations(job, run));
    // Each kind of violation is reported once. Those with an excuse form groups of their own, so
    // that they do not hide one that counts.
    const violationsByKind = grouped(
      [...overdue, ...repeats, ...sharedKeyViolations(run)],
      ({ name, dataLoss, mayHaveFailed }) =>
        `${name} ${dataLoss !== undefined} ${!dataLoss && mayHaveFailed}`,
    );
    const findings = [...violationsByKind.values()].flatMap((violationsOfKind) =>
      findingsFor(violationsOfKind[0], violationsOfKind.length, run),
    );
    const inconclusiveFindings = overdue.length > 0 ? [] : undrainedQueueFindings(jobs, run);
    const jobsMadeToFail = jobs.filter((job) => hasOutcome(job, 'failed'));
    const effective = new Set(withEffect(run.work.attempts));
    const doneOnce = jobs.filter(
      (job) =>
        job.tries.filter((attempt) => effective.has(attempt)).length === 1 &&
        !jobsMadeToFail.includes(job),
    );
    const values = {
      jobs: jobs.length,
      submitted: run.work.submissions.length,
      once: doneOnce.length,
      repeated: repeats.length,
      overdue: overdue.length,
      failed: jobsMadeToFail.length,
      retried: jobsMadeToFail.filter(({ tries }) => tries.length > 1).length,
      // These jobs were done again, but their idempotency key kept the repeat from taking effect.
      absorbed: doneOnce.filter(
        ({ tries }) => tries.filter(({ outcome }) => outcome === 'done').length > 1,
      ).length,
    };
    const counts = {
      'done once': values.once,
      'done again': values.repeated,
      overdue: values.overdue,
      'made to fail': values.failed,
    };
    const value = Object.entries(counts).flatMap(([what, count]) =>
      count > 0 ? `${count} ${what}` : [],
    );
    return {
      name: this.name,
      verdict: verdictOf(findings, inconclusiveFindings, run),
      measured: { what: plural(jobs.length, 'job'), value: value.join(', ') || 'none finished' },
      values,
      findings: [...findings, ...inconclusiveFindings],
    } as const;
  }
}
