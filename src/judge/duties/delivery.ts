/**
 * Deliver as promised: counts an application's jobs, and compares what became of them with its
 * promise. Without a promise, a loss or a repeat is only a caveat.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { dataLossIn, hasOutcome, jobsOf, type QueuedJob, waitOf } from '../../history/jobs.ts';
import type { RunState } from '../../history/run-state.ts';
import { type Piece, withEffect } from '../../history/work-record.ts';
import { forbidsLoss, forbidsRepeat } from '../../model/delivery.ts';
import type { ProofLine } from '../../model/duty.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { grouped } from '../../model/grouped.ts';
import { duration, plural, span } from '../../model/phrases.ts';
import { nanos } from '../../model/time.ts';
import { BACKOFF } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import type { Checker, Handlers } from '../checkers/checker.ts';
import { type Accusation, faultLine, findingOf } from './proof.ts';

interface Mishap extends Accusation {
  readonly harm: keyof typeof HARMS;
  /** The servers' loss of data that explains it. */
  readonly excuse?: FaultSpan | undefined;
}

const HARMS = {
  loss: { caveat: 'job overdue', isForbiddenBy: forbidsLoss, promise: 'at-least-once' },
  repeat: { caveat: 'job repeated', isForbiddenBy: forbidsRepeat, promise: 'at-most-once' },
} as const;

const ENDINGS = {
  open: 'works on',
  done: 'finishes',
  failed: 'fails',
  fenced: 'is fenced off from',
  interrupted: 'abandons',
} as const;

const linesOf = ({ copy: actor, key, began, ended, outcome }: Piece): ProofLine[] => [
  { ...began, actor, text: `begins job ${key}` },
  ...(ended ? [{ ...ended, actor, text: `${ENDINGS[outcome]} job ${key}` }] : []),
];

const overdue = (job: QueuedJob, run: RunState): Mishap[] => {
  const { work, faults, begin } = run;
  const { key, tries, known } = job;
  const wait = work.drained && waitOf(job, work.drained.at, run);
  if (!wait || !work.drained || !begin.jobs) return [];
  const excuse = dataLossIn(known.at, wait.to, run);
  const isLostWithServer =
    excuse !== undefined && wait.to === work.drained.at && wait.to - wait.from >= BACKOFF;
  if (wait.to - wait.from < nanos(begin.jobs.deadline) && !isLostWithServer) return [];
  const last = tries.findLast(({ began }) => began.at < wait.to);
  const fault = faults.all.findLast(({ injectAt }) => injectAt <= (last?.ended?.at ?? wait.from));
  const others = work.pieces.filter(
    ({ outcome, began }) =>
      outcome === 'done' && began.at > (last?.ended ?? known).at && began.at < wait.to,
  );
  const fate = last
    ? `${last.copy} broke off job ${key}${fault ? ` after "${fault.words}"` : ''}. The job did not run again`
    : `Job ${key} was accepted, and did not begin`;
  const limit = excuse
    ? span(wait.from, wait.to)
    : `${duration(begin.jobs.deadline)} (--job-deadline)`;
  return [
    {
      name: 'delivery:overdue',
      harm: 'loss',
      excuse,
      key,
      contenders: [last?.copy ?? begin.contenders[0] ?? ''],
      text: `${fate} within ${limit}, while ${plural(others.length, 'other')} ran.`,
      proof: [
        ...(last
          ? linesOf(last)
          : [{ at: known.at, line: known.line, actor: 'test', text: `submits job ${key}` }]),
        ...(fault ? [faultLine(fault)] : []),
        { ...work.drained, actor: 'test', text: 'stops waiting' },
      ],
    },
  ];
};

const repeated = ({ key, tries }: QueuedJob, run: RunState): Mishap[] => {
  const [first, second] = withEffect(tries);
  if (!first || !second) return [];
  const hasKeys = first.idempotency !== undefined && second.idempotency !== undefined;
  const slowness = run.faults.all.filter(({ kind }) => effectsOf(kind).slowsApproach);
  return [
    {
      name: hasKeys ? 'delivery:changing-key' : 'delivery:repeated',
      harm: 'repeat',
      key,
      excuse: dataLossIn(first.began.at, second.began.at, run),
      contenders: [first.copy, second.copy],
      text: `Job ${key} was done by ${first.copy}, and again by ${second.copy} ${span(first.began.at, second.began.at)} later${hasKeys ? ', with another Idempotency-Key' : ''}.`,
      proof: [...slowness.map(faultLine), ...linesOf(first), ...linesOf(second)],
    },
  ];
};

const sharedKeys = ({ work }: RunState): Mishap[] => {
  const keyed = work.pieces.filter(
    ({ outcome, idempotency }) => outcome === 'done' && idempotency !== undefined,
  );
  return [...grouped(keyed, ({ idempotency }) => idempotency).values()].flatMap(
    ([first, ...later]) =>
      later
        .filter(({ key }) => key !== first.key)
        .map(
          (other): Mishap => ({
            name: 'delivery:shared-key',
            harm: 'loss',
            key: other.key,
            contenders: [other.copy],
            text: `Jobs ${first.key} and ${other.key} had the same Idempotency-Key, so the second took no effect.`,
            proof: [...linesOf(first), ...linesOf(other)],
          }),
        ),
  );
};

/**
 * Empty if the promise allows the mishap. A useless idempotency key is named even then, and so is a
 * run that finished no job.
 */
const judged = (mishap: Mishap, count: number, run: RunState): Finding[] => {
  const { name, harm, excuse } = mishap;
  const { caveat, isForbiddenBy, promise: fitting } = HARMS[harm];
  const promise = run.begin.jobs?.promise;
  const isOfKey = name.endsWith('-key');
  const finding = findingOf(
    { ...mishap, text: `${mishap.text}${count > 1 ? ` That happened to ${count} jobs.` : ''}` },
    run,
  );
  if (isForbiddenBy(promise) && !excuse) return [finding];
  if (promise && !isForbiddenBy(promise) && !isOfKey && withEffect(run.work.pieces).length > 0) {
    return [];
  }
  const { breach: _, class: __, ...plain } = finding;
  const why = excuse
    ? 'the servers may have lost data in a restart or failover'
    : `only --delivery ${fitting} or exactly-once forbids it`;
  return [
    {
      ...plain,
      counts: false,
      why,
      caveat: excuse ? 'limit' : isOfKey ? 'wrong idempotency key' : caveat,
    },
  ];
};

/**
 * The run waits for at least two deadlines, and may stop while the backlog still moves. A job that
 * has not begun by then may be lost.
 */
const undrained = (jobs: readonly QueuedJob[], run: RunState): Finding[] => {
  const [{ drained }, { promise, deadline = 0 } = {}] = [run.work, run.begin.jobs];
  if (!drained || !forbidsLoss(promise)) return [];
  const job = jobs.find(
    ({ tries, known: { at } }) =>
      tries.length === 0 &&
      drained.at - at >= 2 * nanos(deadline) &&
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
    const late = jobs.flatMap((job) => overdue(job, run));
    const repeats = jobs.flatMap((job) => repeated(job, run));
    const kinds = grouped(
      [...late, ...repeats, ...sharedKeys(run)],
      ({ name, excuse }) => `${name} ${excuse !== undefined}`,
    );
    const findings = [...kinds.values()].flatMap((same) => judged(same[0], same.length, run));
    const doubts = late.length > 0 ? [] : undrained(jobs, run);
    const unbroken =
      doubts.length > 0
        ? 'inconclusive'
        : findings.length === 0 && run.begin.jobs?.promise
          ? 'pass'
          : 'info';
    const failed = jobs.filter((job) => hasOutcome(job, 'failed'));
    const effective = new Set(withEffect(run.work.pieces));
    const once = jobs.filter(
      (job) =>
        job.tries.filter((piece) => effective.has(piece)).length === 1 && !failed.includes(job),
    );
    const values = {
      jobs: jobs.length,
      submitted: run.work.submissions.length,
      once: once.length,
      repeated: repeats.length,
      overdue: late.length,
      failed: failed.length,
      retried: failed.filter(({ tries }) => tries.length > 1).length,
      absorbed: once.filter(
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
      verdict: findings.some(({ counts }) => counts) ? 'fail' : unbroken,
      measured: { what: plural(jobs.length, 'job'), value: value.join(', ') || 'none finished' },
      values,
      findings: [...findings, ...doubts],
    } as const;
  }
}
