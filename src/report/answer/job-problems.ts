/** Turns the caveats of runs into problems. A caveat fails no check, but may harm the user's jobs. */

import type { Harm } from '../../model/harm.ts';
import { WAITING_JOB } from '../../model/job-trials.ts';
import { asSentence } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import { caveatsIn, type Finding, type RunResult, SLOW } from '../../model/verdict.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { classOf } from '../outcome/verdict-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { hasPassed } from './evidence.ts';
import type { ExplainedProblem } from './problem.ts';
import { ifInWords, joinedByCause, sightingIn } from './scenario-problems.ts';

const EFFECTS: Readonly<Partial<Record<Harm, string>>> = {
  lost: 'a confirmed job is lost',
  'not-done': 'a job is lost, or late',
  repeated: 'a job takes effect twice',
  blocked: 'no job runs until an instance is started',
  slow: 'the work goes on, but late',
};

const OUTBOX =
  'store each job in your database, in the transaction that causes it, and enqueue it again until it is marked as done (an outbox). That costs a table and a periodic task, and a job may then run twice';

const AGAINST_LOSS: Readonly<Partial<Record<QuestionId, string>>> = {
  failover: `To lose no job in a failover, ${OUTBOX}. Or let the producer send WAIT for all replicas on the connection that enqueued the job, and fail unless all have it. That refuses new jobs while a replica lags or is down.`,
  'server-restart': `To lose no job in a restart, let the server keep its data, which in Redis takes \`appendonly yes\` and \`appendfsync always\`, and slows its writes. Or ${OUTBOX}. If you have an outbox, state with --job-deadline how long it needs.`,
};

const ADVICE: Readonly<Partial<Record<Harm, string>>> = {
  'not-done':
    'Remove a job from its queue only when it is done, and let another worker take it over after a timeout. If that takes longer than the test has waited, state it with --job-deadline. If a job may be lost, say so with --delivery at-most-once.',
  repeated:
    'To make it harmless that a job runs twice, use an idempotency key. If a job may take effect twice, say so with --delivery at-least-once.',
};

/** A job's UUID is shortened to its first part, which is enough to find it in the run's events. */
const UUID = /\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g;

const problemOfCaveat = (run: RunResult, finding: Finding): ExplainedProblem => {
  const { caveat = '', text, why, harm = caveat === SLOW ? 'slow' : 'none' } = finding;
  const sighting = sightingIn(run, harm);
  const effect = EFFECTS[harm] ?? caveat;
  const question = run.asked?.question;
  const advice = (harm === 'lost' && question && AGAINST_LOSS[question]) || ADVICE[harm];
  return {
    id: `${harm === 'none' ? caveat.replaceAll(' ', '-') : harm}:${sighting.where}`,
    cause: finding.harm && (caveat === 'limit' ? 'limit' : 'cause-unknown'),
    title: `${asSentence(effect)}${ifInWords(run)}`,
    inShort: effect,
    topic: question === 'failover' ? 'work' : undefined,
    sightings: [sighting],
    effects: [text.replaceAll(UUID, '$1…')],
    seen: why === undefined ? [] : [`That proves no bug: ${why}.`],
    proof: finding.evidence,
    finding,
    advice: advice ? [{ text: advice }] : [],
    offers: [],
    runs: [run],
  };
};

const losesJob = ({ checks }: RunResult): boolean =>
  caveatsIn(checks).some(({ harm }) => harm === 'lost');

export const jobProblemsOf = ({ runs: all }: CommandRuns): ExplainedProblem[] => {
  const isOfWaitingJob = ({ scenario }: RunResult): boolean => scenario === WAITING_JOB;
  // Only that scenario gives an outbox its whole deadline, and shows the write that was forgotten.
  const waiting = all.filter(isOfWaitingJob);
  const keepsJobs = waiting.some((run) => hasPassed(run) && !losesJob(run));
  const isReported = (run: RunResult, { harm }: Finding): boolean => {
    if (harm === 'lost') return !keepsJobs || run.asked?.question !== 'failover';
    // A job that runs twice during an overlap belongs to the problem of that overlap.
    return classOf(run) === undefined;
  };
  const runs = [...new Set([...waiting, ...all])].filter(
    (run) => isCustomLock(run) && !run.recovery,
  );
  return joinedByCause(
    runs.flatMap((run) =>
      caveatsIn(run.checks)
        .filter((finding) => isReported(run, finding))
        .map((finding) => problemOfCaveat(run, finding)),
    ),
  );
};
