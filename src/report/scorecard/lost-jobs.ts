/**
 * Completes a row of the "What if" table with what the servers did to confirmed jobs. A lost job is
 * a limit that does not meet `--require`, and a failover earns its check mark only if it has met a
 * job that was waiting.
 */

import { WAITING_JOB } from '../../model/job-trials.ts';
import type { SituationId } from '../../model/question.ts';
import { caveatsIn, type Finding } from '../../model/verdict.ts';
import type { SkippedRun } from '../report.ts';
import type { Answer, QuestionAnswer } from './answer.ts';
import { joined, saying } from './answer-parts.ts';
import { hasPassed } from './question-evidence.ts';
import type { ScoredRun } from './scored-run.ts';

const JOB_IS_LOST = 'a confirmed job is lost';

const OUTBOX =
  'store each job in your database, in the transaction that causes it, and enqueue it again until it is marked as done (an outbox). That costs a table and a periodic task, and a job may then run twice';

const FAILOVER_REMEDY = `To lose no job in a failover, ${OUTBOX}. Or let the producer send WAIT for all replicas on the connection that enqueued the job, and fail unless all have it. That refuses new jobs while a replica lags or is down.`;

const RESTART_REMEDY = `To lose no job in a restart, let the server keep its data, which in Redis takes \`appendonly yes\` and \`appendfsync always\`, and slows its writes. Or ${OUTBOX}. If you have an outbox, state with --job-deadline how long it needs.`;

const REMEDIES: Partial<Record<SituationId, string>> = {
  failover: FAILOVER_REMEDY,
  'server-restart': RESTART_REMEDY,
};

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
  const trial = answer.runs.find(isWaitingJobRun);
  // That scenario decides, since the others do not give an outbox its whole deadline.
  const losesNoJob = trial !== undefined && hasPassed(trial) && !lossOf(trial);
  if (!losesNoJob && answer.runs.some(lossOf)) return withLoss(answer);
  if (answer.id !== 'failover') return answer;
  if (losesNoJob) {
    const effect = `${answer.effect}; ${summaryOf(trial)}`;
    return answer.outcome === 'survives' ? { ...answer, effect } : answer;
  }
  const skip = skipped.find(({ scenario }) => scenario === WAITING_JOB);
  const why = trial ? summaryOf(trial) : (skip?.inShort ?? skip?.reason);
  return why === undefined ? answer : withoutWaitingJob(answer, why);
};

/** For each row that loses jobs: the forgotten job, and then the remedies. */
export const lostJobNotesOf = (rows: readonly Answer[]): string[] =>
  rows.flatMap(({ question, runs }) => {
    // Only the scenario with a waiting job can show the write that was forgotten.
    const losing = runs.filter(lossOf);
    const run = losing.find(isWaitingJobRun) ?? losing[0];
    const loss = run && lossOf(run);
    if (!loss) return [];
    const remedy = run.result.asked && REMEDIES[run.result.asked.question];
    return [`When ${question}: ${loss.text} That is no bug: ${loss.why}.`, remedy ?? []].flat();
  });
