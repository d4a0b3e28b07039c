/** Explains the failures of the trials that aim a failover at one write. */

import { lastingWrites, targetOf } from '../../history/call-effects.ts';
import { hasSucceeded, useOf, usesRows } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { namesKey } from '../../model/conversation.ts';
import { ignoreOptionFor } from '../../model/data-names.ts';
import { BREACHES } from '../../model/failures.ts';
import { duration, list } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { Interruption, LeaderChange } from '../../model/stored/interrupted-writes.ts';
import type { Diagnosis, Remark } from './call-mistake.ts';
import { bothCalls, type Interleaving, nameOf, type Race } from './interleaving.ts';
import { faultLines, queryInWords } from './proof-lines.ts';
import { adviceOnResentCommand, isToRedis } from './resent-command.ts';

const RETRY_ONLY_THE_REST =
  'A retry begins again after some of its writes have been committed. Put all writes into one transaction, or store an id of the request with them, under a unique index.';
const KEY_WITH_THE_WORK =
  'Store the idempotency key in the same transaction as the work, under a unique index. After an error the work may have been committed, so a key that is kept elsewhere cannot tell whether it is done.';
const FINISH_ON_RETRY =
  'The retry is taken for a duplicate, although the first request has not finished. Put all writes into one transaction, together with the idempotency key or the mark that says that the work is done.';
const WORK_ON_LOCK_CONNECTION =
  'An advisory lock ends with its connection, and a pool reconnects without it. Do the work on the connection that holds the lock, and ask for the lock again after any error.';
const CLAIM_THE_WORK =
  'Let the database refuse the second write: mark the work as done with a conditional UPDATE in the same transaction and stop if that changes no row, or add a unique index.';

const adviceOnDroppedRows = (names: readonly string[]): string =>
  `If your service gives this write up on purpose, as it may with an audit log, accept this problem, or add ${ignoreOptionFor(names)}.`;

const momentInWords = (race: Race, held: Exchange): string =>
  race.beforeReply
    ? `before the reply to ${queryInWords(held)}`
    : `before ${queryInWords(held)} arrives`;

const repeatDiagnosisOf = (
  { names = [], isByRetry }: Interruption,
  race: Race,
  calls: Interleaving,
  held: Exchange,
): Omit<Diagnosis, 'happened'> => {
  const unanswered = race.beforeReply ? held : undefined;
  const writes = lastingWrites(bothCalls(calls), unanswered);
  const repeats = writes.flatMap((repeat) => {
    const write = writes.find(({ shape }) => shape === repeat.shape) as Exchange;
    return repeat.line > held.line && write !== repeat ? { write, repeat } : [];
  });
  const isToTable = (query: Exchange): boolean => names.includes(targetOf(query) ?? '');
  const pair =
    repeats.find(({ write }) => write === held) ??
    repeats.findLast(({ write }) => isToTable(write)) ??
    repeats[0];
  const remarks: Remark[] = pair
    ? [
        [pair.write, ''],
        [pair.repeat, 'the same write again', 'write'],
      ]
    : [];
  const title = `A failover makes one request store its work in ${list(names)} twice`;
  if (isByRetry) {
    return {
      name: 'data:repeated-write',
      title: `After a failover, a client's retry stores the work in ${list(names)} twice`,
      advice: KEY_WITH_THE_WORK,
      remarks,
    };
  }
  if (!race.beforeReply) {
    return { name: 'data:repeated-write', title, advice: RETRY_ONLY_THE_REST, remarks };
  }
  const isResent = pair?.write === held && isToRedis(held) && !held.commits;
  return {
    name: 'data:lost-reply',
    title,
    ...(isResent && { advice: adviceOnResentCommand(held, pair.repeat) }),
    remarks,
  };
};

const blockDiagnosisOf = (
  { names: keys = [], unblockedAt = 0 }: Interruption,
  calls: Interleaving,
  held: Exchange,
): Omit<Diagnosis, 'happened'> => {
  const onLock = bothCalls(calls).filter((query) => keys.some((key) => namesKey(query, key)));
  const [acquire] = onLock;
  const refusal = onLock.findLast(({ at }) => at > held.at && at < unblockedAt);
  const grant = onLock.find(({ at }) => at > unblockedAt);
  const expiry = calls.profile?.requests.find(
    ({ shape, isLocked }) => isLocked && /^P?EXPIRE/.test(shape),
  );
  const when =
    acquire && expiry
      ? `between ${acquire.shape} and ${expiry.shape}`
      : 'that keeps a request from its release';
  const remarks: (Remark | undefined)[] = [
    acquire && [acquire, 'the key has no expiry', 'write'],
    refusal && [refusal, 'still kept out'],
    grant && [grant, 'gets the lock'],
  ];
  return {
    name: 'data:blocked-lock',
    title: `A failover ${when} blocks the lock for ever`,
    remarks: remarks.filter((remark) => remark !== undefined),
    isWholeProof: true,
  };
};

const interruptionDiagnosisOf = (
  interruption: Interruption,
  race: Race,
  calls: Interleaving,
  held: Exchange,
): Diagnosis => {
  const { harm, names = [], promotedAt, waited = 0, isByRetry } = interruption;
  const what = promotedAt === undefined ? 'The connection broke' : 'The primary died';
  const fault = `${what} ${momentInWords(race, held).replace(/ arrives$/, ' arrived')}.`;
  if (harm === 'repeated') {
    return { happened: fault, ...repeatDiagnosisOf(interruption, race, calls, held) };
  }
  if (harm === 'blocked') {
    return {
      happened: `${fault} ${list(names)} stayed without an expiry, and kept requests out for ${duration(waited)}, until the test deleted it.`,
      ...blockDiagnosisOf(interruption, calls, held),
    };
  }
  if (harm === 'missing') {
    const confirmed = isByRetry ? "The request failed, and its client's retry" : 'The request';
    return {
      name: 'data:dropped-work',
      title: `A ${isByRetry ? 'retry' : 'request'} is confirmed although a failover has cut off its work in ${list(names)}`,
      happened: `${fault} ${confirmed} was confirmed, and its work was still missing after ${duration(waited)}.`,
      advice: `${isByRetry ? FINISH_ON_RETRY : BREACHES['data:dropped-work'].advice} ${adviceOnDroppedRows(names)}`,
    };
  }
  return {
    name: 'data:half-done',
    title: 'A failover leaves the work of a request half done',
    happened: `${fault} Then the client sent its request again.`,
  };
};

const LOST_IN_FAILOVER = 'A failover took the lock from the background loop that held it';
const LOST_AGAIN = `${LOST_IN_FAILOVER}, whose write did not outlast the test's delay. So the test took the lock away again in a later round, by deleting its key`;

const leaderDiagnosisOf = (
  { grant: grantId, twin: twinId, deletedAt, repeats }: LeaderChange,
  calls: Interleaving,
  held: Exchange,
  { traffic }: RunState,
): Diagnosis => {
  const [grant, twin] = [grantId, twinId].map((id) => traffic.exchange(id));
  const [one, other] = [held, twin ?? held].map(({ by }) => nameOf(by, calls));
  const reads = [held, twin ?? held].flatMap(
    ({ by, line }) =>
      bothCalls(calls).findLast(
        (read) =>
          read.by === by && read.line < line && useOf(read) === 'read' && hasSucceeded(read),
      ) ?? [],
  );
  const writes = repeats?.flatMap((id) => traffic.exchange(id) ?? []) ?? [];
  const harmful = writes.at(-1) ?? held;
  const before = writes.length > 0 ? [held, ...writes.slice(0, -1)] : [twin];
  const isAdvisory = grant !== undefined && usesRows(grant);
  const remarks: (Remark | undefined)[] = [
    grant && [grant, 'gets the lock from the new primary'],
    ...reads.filter((read) => read !== grant).map((read): Remark => [read, 'finds the work']),
    ...before.map((write): Remark | undefined => write && [write, '']),
    [harmful, 'the same work again', 'write'],
  ];
  return {
    name: 'data:stale-holder',
    title: 'After a failover, two leaders do the same work',
    happened: `${deletedAt ? LOST_AGAIN : LOST_IN_FAILOVER}, and that loop went on. ${one} and ${other} then both sent ${queryInWords(harmful)} for one request.`,
    advice: isAdvisory ? `${WORK_ON_LOCK_CONNECTION} ${CLAIM_THE_WORK}` : CLAIM_THE_WORK,
    remarks: remarks.filter((remark) => remark !== undefined),
    isWholeProof: true,
  };
};

/** Undefined for any other kind of trial. */
export const aimedFailoverDiagnosisOf = (
  race: Race,
  calls: Interleaving,
  run: RunState,
): Diagnosis | undefined => {
  const { interruption, leaderChange } = race;
  const { held } = calls;
  if (held && interruption) return interruptionDiagnosisOf(interruption, race, calls, held);
  return held && leaderChange && leaderDiagnosisOf(leaderChange, calls, held, run);
};

/** The test's part in such a trial. The replication may have been cut before the first request. */
export const aimedFailoverLines = (race: Race, run: RunState): ProofLine[] => {
  const { promotedAt } = race.interruption ?? race.leaderChange ?? {};
  const { unblockedAt, names = [] } = race.interruption ?? {};
  // A real failover has the servers to itself, so all faults of the history are this trial's.
  const faults = faultLines(run, promotedAt === undefined ? race.from : 0, race.at);
  const lineAt = (at: number | undefined, text: string): ProofLine[] => {
    if (at === undefined) return [];
    const line = faults.findLast((fault) => fault.at <= at)?.line ?? 0;
    return [{ at, line, actor: 'test', text }];
  };
  return [
    ...faults,
    ...lineAt(promotedAt, 'the replica takes over'),
    ...lineAt(race.leaderChange?.deletedAt, "delete the lock's key, as that failover has done"),
    ...lineAt(unblockedAt, `delete ${list(names)}`),
  ];
};
