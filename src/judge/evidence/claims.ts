/**
 * Finds the queries with which an instance claimed a job, so that a report can show how a job came
 * to run twice, or who had it when it got stuck.
 *
 * If the lock of the job is known, the claim is the query that took it. Otherwise the history does
 * not say which reply had the job, because it has none of the user's values. The claim is then
 * among the last queries that got an answer before the work began, and those are shown.
 */

import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { JobAttempt } from '../../history/work-record.ts';
import { keyInWords } from '../../model/postgres-lock.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Nanos } from '../../model/time.ts';
import { BUSY_DELAY } from '../../model/tolerances.ts';
import { exchangeLine } from '../duties/proof.ts';

/** A claim may need several queries, such as a SELECT … FOR UPDATE and an UPDATE. */
const QUERIES_SHOWN = 3;
/**
 * These commands only set up or end a connection, a transaction or a statement, so they claim
 * nothing.
 */
const FRAMING =
  /^(?:BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|MULTI|SCRIPT LOAD|connect|prepare)\b/;

/** These commands only add to a queue, so they neither hand out a job nor mark one as taken. */
const ENQUEUES = /^(?:[LR]PUSHX?|XADD|S?PUBLISH)\b/;

const answeredAt = ({ reply }: Exchange): Nanos => reply?.at ?? Number.POSITIVE_INFINITY;

/** The query that took the lock for this attempt. Empty if the lock is not known. */
const grantLineOf = ({ began }: JobAttempt, { subject, holds, entries }: RunState): ProofLine[] => {
  if (!subject.foundLock) return [];
  const turn = holds.all.find(({ enterLine }) => enterLine === began.line)?.turn;
  if (!turn) return [];
  const entry = entries
    .ofTurn(turn, turn.from - BUSY_DELAY, began.at + BUSY_DELAY)
    .findLast(({ created }) => created.exchange && created.earliestAt <= began.at);
  const query = entry?.created.exchange;
  return query ? [exchangeLine(query, `and it has ${keyInWords(entry.created.key)}`)] : [];
};

/** Whether the server may have handed out a job in its reply to this query. */
const mayClaim = ({ topic, text, reply }: Exchange): boolean =>
  (topic === 'lock' || topic === 'other') &&
  !FRAMING.test(text) &&
  !ENQUEUES.test(text) &&
  !reply?.error;

/** The last queries that were answered before the attempt began, one of each shape. */
const lastAnsweredBefore = (
  { instance, began }: JobAttempt,
  { traffic }: RunState,
): ProofLine[] => {
  // A query that blocks until there is a job may have been sent long before its reply.
  const answered = traffic
    .sentBy(instance, 0, began.at)
    .filter((query) => mayClaim(query) && answeredAt(query) <= began.at)
    .toSorted((one, other) => answeredAt(other) - answeredAt(one));
  // An empty reply (`refused`) usually says that there was no job.
  const answeredWithData = answered.filter(({ reply }) => !reply?.refused);
  const latestDataAt = answeredWithData[0]?.reply?.at ?? Number.NEGATIVE_INFINITY;
  return [
    // Some claims succeed with an empty reply, as GETSET does. So if no other reply is recent, the
    // very last one is shown too.
    ...(began.at - latestDataAt > BUSY_DELAY ? answered.slice(0, 1) : []),
    ...answeredWithData.filter((query) => latestDataAt - answeredAt(query) < BUSY_DELAY),
  ]
    .filter(({ shape }, index, all) => all.findIndex((other) => other.shape === shape) === index)
    .slice(0, QUERIES_SHOWN)
    .map((query) => exchangeLine(query));
};

/** Empty if the test cannot read the queries to these servers. */
export const claimOf = (attempt: JobAttempt, run: RunState): ProofLine[] => {
  const grant = grantLineOf(attempt, run);
  return grant.length > 0 ? grant : lastAnsweredBefore(attempt, run);
};
