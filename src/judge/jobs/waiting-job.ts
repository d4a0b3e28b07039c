/**
 * Works out what became of the jobs that were submitted while the replica lagged, in the scenario
 * `failover-waiting-job`. The servers are blamed only for a job whose write the dead primary had
 * confirmed, and only if the worker did get a job that the replica had.
 */

import { triesOf } from '../../history/failover/missing-jobs.ts';
import type { FaultSpan } from '../../history/fault-spans.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Promotion } from '../../history/server-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { JobOffer } from '../../history/work-record.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { PRODUCER } from '../../model/job-trials.ts';
import type { Nanos } from '../../model/time.ts';

export interface LaggingFailover {
  readonly cut: FaultSpan;
  readonly kill: FaultSpan;
  readonly promotion: Promotion;
}

export interface LostJobs {
  readonly kind: 'lost';
  readonly jobs: readonly [JobOffer, ...JobOffer[]];
  /** The writes of the first job's producer, as far as the proxy has recorded them. */
  readonly writes: readonly Exchange[];
  readonly failover: LaggingFailover;
}

export type WaitingJobOutcome =
  | LostJobs
  /** The new primary lacked them, and they were done all the same. */
  | { readonly kind: 'redone' }
  /** The producer confirmed no job while the replica lagged. */
  | { readonly kind: 'refused' }
  /** The producer keeps its jobs elsewhere. */
  | { readonly kind: 'unused' }
  /** `why` is a clause. */
  | { readonly kind: 'open'; readonly why: string };

const open = (why: string): WaitingJobOutcome => ({ kind: 'open', why });

const failoverIn = ({ faults, servers: { promotion } }: RunState): LaggingFailover | undefined => {
  const cut = faults.all.find(({ kind }) => effectsOf(kind).cutsReplication);
  const kill = faults.all.find(({ kind }) => effectsOf(kind).losesKeys);
  return cut && kill && promotion && { cut, kill, promotion };
};

/** What a script does is unknown, so it counts as a write. */
const mayWrite = ({ traits: { use }, replicas, reply }: Exchange): boolean =>
  (use === 'write' || use === 'unknown') && replicas === undefined && reply?.error === undefined;

const writesOf = (offer: JobOffer, kill: FaultSpan, { traffic }: RunState): Exchange[] =>
  traffic
    .sentBy(PRODUCER, offer.began.at, offer.ended?.at ?? NEVER)
    .filter((query) => kill.nodes.includes(query.node) && mayWrite(query));

const waitsAt = (offer: JobOffer, at: Nanos, run: RunState): boolean =>
  triesOf(offer.job, run).every(({ began }) => began.at > at);

/** A job that has begun was not lost, however its attempt has ended. */
const hasBegun = (offer: JobOffer, run: RunState): boolean => triesOf(offer.job, run).length > 0;

const isConfirmed = ({ outcome }: JobOffer): boolean => outcome === 'confirmed';

const outcomeOfLag = (
  offers: readonly JobOffer[],
  failover: LaggingFailover,
  run: RunState,
): WaitingJobOutcome => {
  const { cut, kill, promotion } = failover;
  const duringLag = offers.filter(
    ({ began }) => began.at > cut.injectAt && began.at < kill.injectAt,
  );
  // Only a cluster has other primaries. Elsewhere, the proxy may have left the write out.
  const isOnPrimary = (offer: JobOffer): boolean =>
    run.begin.topology !== 'cluster' || writesOf(offer, kill, run).length > 0;
  const waiting = duringLag.filter(
    (offer) => isConfirmed(offer) && waitsAt(offer, kill.injectAt, run) && isOnPrimary(offer),
  );
  if (waiting.length === 0) {
    // A producer that has neither failed nor written may just have been slow to start.
    const isRefused = (offer: JobOffer): boolean =>
      offer.outcome === 'failed' ||
      (offer.outcome === 'open' && writesOf(offer, kill, run).length > 0);
    return duringLag.some(isRefused) && !duringLag.some(isConfirmed)
      ? { kind: 'refused' }
      : open('no job could be kept waiting on the primary');
  }
  if (!cut.nodes.includes(promotion.node)) return open('a replica that did not lag took over');
  const [lost, ...alsoLost] = waiting.filter((offer) => !hasBegun(offer, run));
  if (!lost) return { kind: 'redone' };
  if (!run.work.drained) return open('the run ended before the deadline of the waiting job');
  if (!run.work.attempts.some(({ began }) => began.at > promotion.at)) {
    return open('the worker took no job after the failover, not even one that the replica had');
  }
  return { kind: 'lost', jobs: [lost, ...alsoLost], writes: writesOf(lost, kill, run), failover };
};

export const waitingJobOutcome = (run: RunState): WaitingJobOutcome => {
  const failover = failoverIn(run);
  if (!failover) return open('the failover did not take place');
  const offers = run.work.offers.filter(({ instance }) => instance === PRODUCER);
  // Without this control, a producer that always fails would seem to be careful.
  if (!offers.some((offer) => isConfirmed(offer) && offer.began.at < failover.cut.injectAt)) {
    return open('no job could be kept waiting, since --load submits none without a running worker');
  }
  const usesServers = run.traffic.connectionsOf(PRODUCER, 0, NEVER).length > 0;
  return usesServers ? outcomeOfLag(offers, failover, run) : { kind: 'unused' };
};
