/**
 * Recognises mistakes in the use of transactions and retries from the recorded queries of a trial.
 * Each function returns undefined unless the queries prove its mistake.
 */

import { isPollWithWork } from '../../history/background.ts';
import {
  commitAfter,
  doneAt,
  effectOf,
  lastingWrites,
  targetOf,
  touches,
  writesCache,
} from '../../history/call-effects.ts';
import { signatureOf, useOf, usesRows } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { CallMistake } from './call-mistake.ts';
import { CONDITION_IN_FILTER } from './document-remedies.ts';
import { bothCalls, countOfShape, type Interleaving, isUsual, type Race } from './interleaving.ts';
import { remedyInWords } from './remedies.ts';
import { adviceOnResentCommand, isToRedis } from './resent-command.ts';

/** One connection got a second BEGIN while its transaction was still open. */
export const sharedConnection = (race: Race, { traffic }: RunState): CallMistake | undefined => {
  const isOneInstance = race.first === race.rival;
  if (!isOneInstance) return undefined;
  const open = new Map<number, Exchange>();
  for (const query of traffic.sentBy(race.rival, race.from, race.at)) {
    const { traits, connection, commits } = query;
    if (commits || traits.transaction === 'rollback') open.delete(connection);
    if (traits.transaction !== 'begin' || traits.verb === 'MULTI') continue;
    const earlier = open.get(connection);
    if (earlier) {
      return {
        title: 'Two requests share one database connection',
        advice:
          'Requests that share a connection also share its transaction, so the database does not isolate them from each other. Let each request take a connection of its own from a pool.',
        remarks: [
          [earlier, 'begins a transaction'],
          [query, 'on the same connection, before that has ended'],
        ],
      };
    }
    open.set(connection, query);
  }
  return undefined;
};

/**
 * Each call wrote with one statement that may contain its own check, such as
 * `INSERT … WHERE NOT EXISTS (…)`, and the two overlapped.
 * @param write the statement that an experiment has singled out
 */
export const checkInOneStatement = (
  { first, rival }: Interleaving,
  write: Exchange | undefined,
): CallMistake | undefined => {
  const otherWrite = lastingWrites(rival).find(({ shape }) => shape === write?.shape);
  if (!write || !otherWrite) return undefined;
  const { hasUnknownEffects, hasSubquery, isOnDocuments, updatesOnConflict } = write.traits;
  // An upsert of SQL cannot exist without a unique index, but one on documents can.
  const isUpsertOfDocument = isOnDocuments && updatesOnConflict;
  const hasOwnCheck = hasUnknownEffects || hasSubquery || isUpsertOfDocument;
  const overlap =
    write.at < doneAt(effectOf(otherWrite, rival)) &&
    otherWrite.at < doneAt(effectOf(write, first));
  if (!hasOwnCheck || !overlap) return undefined;
  const [earlier, later] =
    doneAt(write) < doneAt(otherWrite) ? [write, otherWrite] : [otherWrite, write];
  return {
    title: 'The check inside a statement does not see the other request',
    advice: isUpsertOfDocument
      ? remedyInWords({ name: 'doubledUpsert', isOnDocuments, table: targetOf(write) ?? '' })
      : 'One statement does not see what another has yet to commit. Enforce the condition with a unique index or another constraint, as in INSERT … ON CONFLICT, or take a lock before the statement.',
    remarks: [
      [earlier, ''],
      [later, 'the conflicting write', 'write'],
    ],
  };
};

/**
 * A call wrote to another server, for example by pushing a job to Redis, while its database
 * transaction was still open. A query that usually finds the new row then ran before the COMMIT,
 * and found nothing.
 * @param suspect the query with which an experiment has seen the harm begin
 */
export const announcedBeforeCommit = (
  calls: Interleaving,
  suspect: Exchange,
): CallMistake | undefined => {
  const queries = bothCalls(calls);
  const writes = lastingWrites(queries);
  // A signature ends with the kind of reply, which is `empty` here and `done` in a usual call.
  const usuallyFinds = (read: Exchange): boolean =>
    !calls.usual.includes(signatureOf(read)) &&
    calls.usual.includes(signatureOf(read).replace(/empty$/, 'done'));
  for (const write of writes.filter(usesRows)) {
    const commit = commitAfter(write, queries);
    if (!commit) continue;
    const enqueue = writes.find(
      (candidate) =>
        effectOf(candidate, queries) === suspect &&
        candidate.by === write.by &&
        candidate.node !== write.node &&
        write.line < candidate.line &&
        candidate.line < commit.line &&
        !writesCache(candidate, queries),
    );
    const read = queries.find(
      (candidate) =>
        enqueue !== undefined &&
        candidate.line > enqueue.line &&
        doneAt(candidate) < doneAt(commit) &&
        useOf(candidate) === 'read' &&
        touches(candidate, targetOf(write)) &&
        usuallyFinds(candidate),
    );
    if (!enqueue || !read) continue;
    return {
      title: 'It enqueues a job before its transaction has committed',
      advice:
        'Enqueue the job after the commit. To survive a crash between the two as well, write the job into an outbox table in the same transaction.',
      remarks: [
        [write, 'not committed yet'],
        [enqueue, 'enqueues too early', 'write'],
        [read, 'does not find the row', 'read'],
        [commit, 'too late'],
      ],
    };
  }
  return undefined;
};

/**
 * The first call made its held write once more, although the server had carried it out, or was yet
 * to do so.
 */
export const repeatedWrite = ({ first, held, usual }: Interleaving): CallMistake | undefined => {
  const unanswered = held?.reply ? undefined : held;
  const writes = lastingWrites(first, unanswered);
  const write = writes.findLast((candidate) => effectOf(candidate, first) === held);
  if (!held || !write) return undefined;
  const alike = writes.filter(({ shape }) => shape === write.shape);
  const usualCount = countOfShape(usual, write.shape);
  const repeat = alike.find(({ line }) => line > held.line);
  if (!repeat || usualCount === 0 || alike.length <= usualCount) return undefined;
  return {
    ...(isToRedis(write) && { advice: adviceOnResentCommand(write, repeat) }),
    remarks: [
      [write, ''],
      [repeat, 'the same write again', 'write'],
    ],
  };
};

/**
 * The first call died inside its transaction, so all that remained of it were its queries to a
 * server whose protocol the test cannot read, such as an HTTP API. The retry sent those again.
 */
export const repeatedOutsideTransaction = (calls: Interleaving): CallMistake | undefined => {
  const { first, rival, held } = calls;
  const remains = lastingWrites(first);
  const isOutside = ({ topic, node }: Exchange): boolean =>
    topic === 'burst' && node !== held?.node;
  const query = remains.at(-1);
  const repeat = rival.findLast(
    (candidate) => isOutside(candidate) && candidate.node === query?.node,
  );
  if (!query || !repeat || !remains.every(isOutside)) return undefined;
  return {
    title: 'After a crash, a retry repeats a request to another service',
    advice:
      'No rollback undoes what another service has done. Send an idempotency key that is the same in every retry, such as the id of the order.',
    remarks: [
      [query, 'no rollback undoes this'],
      [repeat, 'the retry sends it again', 'write'],
    ],
  };
};

/**
 * After a call had been held up, a write that no usual call makes changed a table, as a job does
 * that cancels overdue orders. Then a call that was already under way wrote to that table.
 * @param isRace the call was held only for its rival, which may send an unusual write because of
 *   the race. So the write must be a timer's, and the call must change a row that exists.
 */
export const overtakenByTimeout = (
  calls: Interleaving,
  isRace: boolean,
): CallMistake | undefined => {
  const { first, rival, held, profile } = calls;
  if (!held || calls.usual.length === 0) return undefined;
  const unusual = lastingWrites(bothCalls(calls))
    .filter((write) => !isUsual(write, calls) && write.at > held.at)
    .filter((write) => !isRace || (profile !== undefined && isPollWithWork(write, profile)));
  // A rival that has waited behind the first call is late too.
  const lateWrites = [first, rival]
    .flatMap((call) => lastingWrites(call))
    .filter((write) => isUsual(write, calls) && doneAt(write) >= doneAt(held))
    .filter(({ traits }) => !isRace || traits.verb !== 'INSERT');
  for (const late of lateWrites) {
    const timeoutWrite = unusual.findLast(
      (write) => targetOf(write) === targetOf(late) && doneAt(write) < doneAt(late),
    );
    if (!timeoutWrite) continue;
    return {
      title: 'A slow request still writes after the application has given up on it',
      advice: late.traits.isOnDocuments
        ? CONDITION_IN_FILTER
        : "Make each later write depend on the state that the request expects, as in UPDATE … WHERE state = 'reserved', and stop if it changes no row.",
      remarks: [
        [timeoutWrite, 'sent by a background job or a timeout'],
        [late, 'comes too late', 'write'],
      ],
    };
  }
  return undefined;
};
