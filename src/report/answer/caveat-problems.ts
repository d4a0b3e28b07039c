/** Turns the caveats of runs into problems. A caveat fails no check, but may harm the user's work. */

import { PRECAUTIONS } from '../../model/failures.ts';
import type { Harm } from '../../model/harm.ts';
import { WAITING_JOB } from '../../model/job-trials.ts';
import { asSentence } from '../../model/phrases.ts';
import type { QuestionId } from '../../model/question.ts';
import {
  caveatsIn,
  type Finding,
  GIVES_UP,
  RESTARTED,
  type RunResult,
  SLOW,
} from '../../model/verdict.ts';
import { isCustomLock } from '../outcome/limits.ts';
import { classOf } from '../outcome/verdict-in-words.ts';
import type { CommandRuns } from '../report.ts';
import { hasPassed } from './evidence.ts';
import type { ExplainedProblem } from './problem.ts';
import { ifInWords, sightingIn } from './scenario-problems.ts';

const EFFECTS: Readonly<Partial<Record<Harm, string>>> = {
  lost: 'a confirmed job is lost',
  'not-done': 'a job is lost, or late',
  repeated: 'a job takes effect twice',
  blocked: 'no job runs until an instance is started',
  slow: 'the work goes on, but late',
};

const STANDBY = 'no-lasting-standby';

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

/** Any run may show a standby that gives up, but the harm comes when the leader dies. */
const problemOfStandby = (run: RunResult, finding: Finding): ExplainedProblem => {
  const problem = problemOfCaveat(run, finding);
  const situation = 'holder-dies';
  return {
    ...problem,
    id: STANDBY,
    cause: 'precaution',
    title: PRECAUTIONS[STANDBY].title,
    inShort: 'the standbys have given up, so nobody takes over',
    topic: undefined,
    situation,
    sightings: problem.sightings.map((sighting) => ({ ...sighting, where: situation })),
    advice: [{ text: PRECAUTIONS[STANDBY].advice() }],
  };
};

const noteOnRestart = (run: RunResult, finding: Finding): ExplainedProblem => ({
  ...problemOfCaveat(run, finding),
  id: RESTARTED,
  title: 'An instance ended by itself, and the test started it again, as a supervisor would',
  topic: undefined,
  seen: [],
  proof: undefined,
});

const endOf = ({ evidence }: Finding): string | undefined => evidence?.proof.at(-1)?.text;

const losesJob = ({ checks }: RunResult): boolean =>
  caveatsIn(checks).some(({ harm }) => harm === 'lost');

export const caveatProblemsOf = ({ runs: all }: CommandRuns): ExplainedProblem[] => {
  const isOfWaitingJob = ({ scenario }: RunResult): boolean => scenario === WAITING_JOB;
  // Only that scenario gives an outbox its whole deadline, and shows the write that was forgotten.
  const waiting = all.filter(isOfWaitingJob);
  const keepsJobs = waiting.some((run) => hasPassed(run) && !losesJob(run));
  const isReported = (run: RunResult, { harm }: Finding): boolean => {
    if (harm === 'lost') return !keepsJobs || run.asked?.question !== 'failover';
    // A job that runs twice during an overlap belongs to the problem of that overlap.
    return classOf(run) === undefined;
  };
  const runs = [...new Set([...waiting, ...all])].filter(isCustomLock);
  const caveats = runs.flatMap((run) => caveatsIn(run.checks).map((finding) => ({ run, finding })));
  // A standby that a fault has touched is not accused. If it ends in the same way, that is no news.
  const knownEnds = caveats.flatMap(({ finding }) =>
    finding.caveat === GIVES_UP ? endOf(finding) : [],
  );
  return caveats.flatMap(({ run, finding }) => {
    if (finding.caveat === GIVES_UP) return problemOfStandby(run, finding);
    if (finding.caveat === RESTARTED) {
      return knownEnds.includes(endOf(finding)) ? [] : noteOnRestart(run, finding);
    }
    return !run.recovery && isReported(run, finding) ? problemOfCaveat(run, finding) : [];
  });
};
