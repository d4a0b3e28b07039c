/**
 * Completes a row of the "What if" table with what the servers did to confirmed jobs. A lost job is
 * a limit that does not meet `--require`, and a failover earns its check mark only if it has met a
 * job that was waiting.
 */

import { WAITING_JOB } from '../../model/job-trials.ts';
import { caveatsIn, type Finding } from '../../model/verdict.ts';
import type { SkippedRun } from '../report.ts';
import { joined, saying } from './answer-parts.ts';
import type { Answer, QuestionAnswer } from './answers.ts';
import { hasPassed } from './question-evidence.ts';
import type { ScoredRun } from './scored-run.ts';

const JOB_IS_LOST = 'a confirmed job is lost';

const OUTBOX =
  'store each job in your database, in the transaction that causes it, and enqueue it again until it is marked as done (an outbox). That costs a table and a periodic task, and a job may then run twice';

const FAILOVER_REMEDY = `To lose no job in a failover, ${OUTBOX}. Or let the producer send WAIT for all replicas on the connection that enqueued the job, and fail unless all have it. That refuses new jobs while a replica lags or is down.`;

const isWaitingJobRun = ({ result }: ScoredRun): boolean => result.scenario === WAITING_JOB;

const lossOf = ({ result }: ScoredRun): Finding | undefined =>
  caveatsIn(result.checks).find(({ losesWork }) => losesWork);

/** What the scenario has shown, or why it has shown nothing, as a clause. */
const summaryOf = ({ result }: ScoredRun): string =>
  result.failure ?? result.checks.find(({ name }) => name === 'delivery')?.measured.value ?? '';

const withLoss = (answer: QuestionAnswer): QuestionAnswer => {
  const { hasOnlyCaveats, ...row } = answer;
  // A worse failure keeps its label.
  if (row.outcome !== 'limit' && row.outcome !== 'not-tested') return { ...row, losesWork: true };
  const hasOtherLimit = row.outcome === 'limit' && !hasOnlyCaveats;
  return {
    ...row,
    outcome: 'limit',
    colour: 'yellow',
    label: 'limit',
    effect: hasOtherLimit ? `${JOB_IS_LOST}, and ${row.effect}` : JOB_IS_LOST,
    losesWork: true,
  };
};

const withoutWaitingJob = (answer: QuestionAnswer, why: string): QuestionAnswer => {
  const { hasOnlyCaveats, ...row } = answer;
  const hasFailure = row.outcome !== 'survives' && !hasOnlyCaveats;
  const isOnlyGap = row.runs.some((run) => !isWaitingJobRun(run) && hasPassed(run));
  if (hasFailure && !(row.outcome === 'not-tested' && isOnlyGap)) return answer;
  const { effect, parts } = saying(`it is not known whether a waiting job is lost: ${why}`);
  return {
    ...row,
    outcome: 'not-tested',
    colour: 'grey',
    label: 'not tested',
    effect,
    parts: joined([parts, row.parts], '. '),
    isPartlyTested: true,
  };
};

/** @param skipped all skipped scenarios of the command */
export const withLostJobs = (
  answer: QuestionAnswer,
  skipped: readonly SkippedRun[],
): QuestionAnswer => {
  if (answer.runs.some(lossOf)) return withLoss(answer);
  if (answer.id !== 'failover') return answer;
  const trial = answer.runs.find(isWaitingJobRun);
  if (trial && hasPassed(trial)) {
    const effect = `${answer.effect}; ${summaryOf(trial)}`;
    return answer.outcome === 'survives' ? { ...answer, effect } : answer;
  }
  const skip = skipped.find(({ scenario }) => scenario === WAITING_JOB);
  const why = trial ? summaryOf(trial) : (skip?.inShort ?? skip?.reason);
  return why === undefined ? answer : withoutWaitingJob(answer, why);
};

/** For each row that loses jobs: the forgotten job, and then the remedies. */
export const lostJobNotesOf = (rows: readonly Answer[]): string[] =>
  rows.flatMap(({ losesWork, question, runs }) => {
    const [loss] = runs.flatMap((run) => lossOf(run) ?? []);
    if (!losesWork || !loss) return [];
    return [`When ${question}: ${loss.text} That is no bug: ${loss.why}.`, FAILOVER_REMEDY];
  });
