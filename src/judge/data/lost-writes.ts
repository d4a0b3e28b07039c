/**
 * Explains a trial in which a failover has forgotten writes that its primary had confirmed. For
 * example, `SET idempotency:7 NX` succeeds, the replica never gets it, and the client's retry pays
 * a second time.
 */

import { lastingWrites, targetOf } from '../../history/call-effects.ts';
import { deletesKeys, useOf, usesRows } from '../../history/call-queries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import { isShortfall } from '../../model/lost-writes.ts';
import { duration, list } from '../../model/phrases.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import type { LostWriteHarm, LostWrites } from '../../model/stored/lost-writes.ts';
import { WORK_NODE } from '../../model/work-route.ts';
import { WEB_INSTANCES } from '../../model/workers.ts';
import type { Diagnosis, Remark } from './call-mistake.ts';
import { preferring } from './conflict.ts';
import { bothCalls, type Interleaving, type Race } from './interleaving.ts';
import { faultLines, queryInWords } from './proof-lines.ts';

const ON_MISSING_REPLICA = {
  repeated:
    'undo that write and fail the request. While the first request waits, answer a duplicate with a status that makes its client retry, such as 503',
  number: 'fail the request, and leave its number unused',
  missing: 'fail the request, whose write may still take effect',
};

const waitForAll = (harm: keyof typeof ON_MISSING_REPLICA): string =>
  `Or follow the write with WAIT for all replicas. If one is missing, ${ON_MISSING_REPLICA[harm]}. That refuses work for as long as a replica lags or is down, and WAIT for fewer replicas does not help.`;

const IF_HARMLESS = 'If the difference does no harm, as in a log, pass its table to --ignore.';

const SYNCHRONOUS_STANDBY =
  'To keep every commit, make the standby synchronous, with synchronous_standby_names on PostgreSQL or semi-synchronous replication on MySQL. Each commit then waits for it. While it is down, PostgreSQL confirms no commit, and MySQL stops waiting for it after a timeout.';

const REMEDIES = {
  repeated:
    'Store the key in your database, in the same transaction as the work and under a unique index. That costs one more row or column for each request.',
  consumed:
    'Keep the token in your database, and mark it as used in the same transaction as the work, with an UPDATE that changes it only once. That costs a row for each token.',
  call: 'Send the API an idempotency key that is derived from the order, so that every try has the same key.',
  number:
    'Draw the number from a sequence of your database, which may leave gaps. A unique index alone would refuse the second request.',
  job: 'Store the job in your database, in the same transaction as the request, and enqueue it again until it is done (an outbox). That needs a periodic task, and a job that can run twice. If your application already does that, give it more time with --job-deadline.',
  late: 'If a periodic task of yours finds such rows and enqueues their jobs again, give it more time with --job-deadline. If none does, the work is never done, so add one, and let the job be safe to run twice.',
  missing: 'Keep this data in your database, which costs a commit for each request.',
} as const;

const TITLES: Readonly<Record<LostWriteHarm, string>> = {
  missing: 'A failover loses confirmed work',
  late: 'Confirmed work is not done after a failover',
  repeated: 'A confirmed request takes effect again after a failover',
  number: 'A number is given out twice after a failover',
};

const FAILS_HALFWAY: Omit<Diagnosis, 'happened'> = {
  name: 'data:half-done',
  title: 'A request that fails while a replica lags leaves its work half done',
  advice:
    'Let a failure of Redis undo the earlier writes of the request, or store the rest of its work in the same transaction, so that a periodic task can finish it (an outbox).',
};

const isCall = ({ node }: Exchange): boolean => node === WORK_NODE;

const removesKeys = (write: Exchange): boolean =>
  deletesKeys(write) ||
  write.traits.verb === 'GETDEL' ||
  (write.changes.length > 0 && write.changes.every(({ what }) => what === 'deleted'));

const remedyOfSurplus = (
  harm: 'repeated' | 'number',
  forgotten: readonly Exchange[],
  repeats: readonly Exchange[],
): string => {
  const calls = repeats.filter(isCall);
  const isOfRows = calls.length < repeats.length || calls.length === 0;
  // A request that has deleted a token, and then fails at WAIT, would have destroyed it.
  const isConsumed = harm === 'repeated' && forgotten.every(removesKeys);
  return [
    isOfRows && REMEDIES[isConsumed ? 'consumed' : harm],
    calls.length > 0 && REMEDIES.call,
    !isConsumed && waitForAll(harm),
    isOfRows && IF_HARMLESS,
  ]
    .filter(Boolean)
    .join(' ');
};

const remedyOf = (
  harm: LostWriteHarm,
  forgotten: readonly Exchange[],
  { repeats, hasStoredRows }: { repeats: readonly Exchange[]; hasStoredRows: boolean },
  { profile }: Interleaving,
): string => {
  if (forgotten.some(usesRows)) {
    return repeats.some(isCall) ? `${REMEDIES.call} ${SYNCHRONOUS_STANDBY}` : SYNCHRONOUS_STANDBY;
  }
  if (harm === 'late') return REMEDIES.late;
  if (harm !== 'missing') return remedyOfSurplus(harm, forgotten, repeats);
  const remedyOfLoss = profile?.isAsync ? REMEDIES.job : REMEDIES.missing;
  // A request that fails at WAIT would leave its earlier rows behind, without their job.
  return hasStoredRows ? remedyOfLoss : `${remedyOfLoss} ${waitForAll(harm)}`;
};

/**
 * Work was found missing before the follow-up, which therefore has no part in that proof. Nor has a
 * try of the follow-up that the test has undone.
 */
const queriesInProof = (lostWrites: LostWrites, calls: Interleaving): Exchange[] => {
  const { harm, promotedAt, followedUpAt = promotedAt } = lostWrites;
  return bothCalls(calls).filter(
    ({ at }) => at < promotedAt || (!isShortfall(harm) && at >= followedUpAt),
  );
};

/**
 * A request may rightly make some writes again, such as that to an audit log. If no write names a
 * harmed table, as with a function, or those tables are unknown, any of them may be to blame.
 */
const harmfulAmong = (
  writes: readonly Exchange[],
  { tables = [] }: LostWrites,
): readonly Exchange[] => {
  const names = tables.flatMap((table) => table.split('.'));
  return preferring(writes, (write) => names.includes(targetOf(write) ?? ''));
};

export const lostWriteDiagnosisOf = (
  lostWrites: LostWrites,
  calls: Interleaving,
  { traffic }: RunState,
): Diagnosis => {
  const { writes, deciding, isConfirmed, promotedAt, harm, waited } = lostWrites;
  const forgotten = writes.flatMap((id) => traffic.exchange(id) ?? []);
  const blamed = forgotten.filter(({ id }) => id === (deciding ?? id));
  const queries = queriesInProof(lostWrites, calls);
  const isLikeBlamed = (query: Exchange): boolean =>
    blamed.some((one) => one.shape === query.shape && targetOf(one) === targetOf(query));
  // A worker's scripts manage its queue, and run just the same without a job.
  const isOfWork = (write: Exchange): boolean =>
    useOf(write) === 'write' || usesRows(write) || WEB_INSTANCES.includes(write.by);
  const kept = lastingWrites(queries)
    .filter(isOfWork)
    .filter((write) => !forgotten.some(({ shape }) => shape === write.shape));
  const madeAgain = kept.filter(
    ({ at, shape }) =>
      at > promotedAt && kept.some((one) => one.at < promotedAt && one.shape === shape),
  );
  const repeats = harmfulAmong(madeAgain, lostWrites);
  const commentOn = (write: Exchange): string =>
    harm === 'repeated' && repeats.includes(write) ? 'takes effect again' : '';
  const remarks = [
    ...queries
      .filter(
        (query) => query.traits.verb === 'WAIT' || (query.at > promotedAt && isLikeBlamed(query)),
      )
      .map((query): Remark => [query, '']),
    ...kept.map((write): Remark => [write, commentOn(write)]),
    ...blamed.map((write): Remark => {
      const comment = 'but the replica never got it';
      return harm && write.id === deciding ? [write, comment, 'write'] : [write, comment];
    }),
  ];
  const proof = { remarks, isWholeProof: true } as const;

  if (!isConfirmed) {
    const happened =
      'The request did not succeed while a replica lagged, and then the primary died.';
    return { ...FAILS_HALFWAY, happened, ...proof };
  }
  const what = list([...new Set(blamed.map(queryInWords))].slice(0, 2));
  const hasStoredRows = kept.some((write) => write.at < promotedAt && usesRows(write));
  const stillMissing =
    waited && isShortfall(harm)
      ? ` The work was ${harm === 'late' ? 'not done' : 'still missing'} after ${duration(waited)}.`
      : '';
  return {
    name: 'data:lost-write',
    happened: `The primary confirmed ${what}, and died before its replica had that.${stillMissing}`,
    ...(harm && {
      title: TITLES[harm],
      advice: remedyOf(harm, blamed, { repeats, hasStoredRows }, calls),
    }),
    ...proof,
  };
};

const FOLLOW_UPS_IN_WORDS = {
  retry: 'the client sends its request again',
  new: 'a new request comes',
} as const;

/** The test's part in the trial. It began before the first request, with the cut. */
export const failoverLines = (
  { from, at }: Race,
  lostWrites: LostWrites,
  calls: Interleaving,
  run: RunState,
): ProofLine[] => {
  const { promotedAt, followUp = 'retry' } = lostWrites;
  const cut = run.faults.all.findLast(
    ({ kind, injectAt }) => kind === 'cut-replication' && injectAt <= from,
  );
  const faults = faultLines(run, cut?.injectAt ?? from, at);
  const hasFollowUp = queriesInProof(lostWrites, calls).some(
    (query) => query.at > promotedAt && WEB_INSTANCES.includes(query.by),
  );
  const promotion = {
    at: promotedAt,
    line: faults.findLast((fault) => fault.at <= promotedAt)?.line ?? 0,
    actor: 'test',
    text: `the replica takes over${hasFollowUp ? `, and ${FOLLOW_UPS_IN_WORDS[followUp]}` : ''}`,
  };
  return [...faults, promotion];
};
