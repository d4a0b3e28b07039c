/**
 * Follows the commands with which an instance waits for replicas. A new primary has none while the
 * failed server stays down, so a service that insists on one rightly refuses its work until then.
 */

import type { RunSubject } from '../../model/run-subject.ts';
import type { Nanos } from '../../model/time.ts';
import { STEADY_WORK } from '../../model/tolerances.ts';
import type { Exchange, Traffic } from '../traffic.ts';

interface Work {
  readonly instance: string;
  readonly at: Nanos;
}

/** What these functions need of a `FailoverRecord`. */
interface Watched {
  readonly subject: Pick<RunSubject, 'kind'>;
  readonly traffic: Traffic;
  readonly servers: { readonly newPrimaries: readonly string[] };
  readonly faultAt: Nanos;
  readonly failedLoads: readonly Work[];
  readonly holds: readonly Work[];
}

const waitsOf = (instance: string, record: Watched, from: Nanos, to: Nanos): Exchange[] =>
  record.traffic.sentBy(instance, from, to).filter(({ replicas }) => replicas !== undefined);

const isMet = ({ replicas = 0, reply }: Exchange): boolean => (reply?.replicas ?? -1) >= replicas;

export const hasFoundReplicas = (
  instance: string,
  record: Watched,
  from: Nanos,
  to: Nanos,
): boolean => waitsOf(instance, record, from, to).some(isMet);

/** When it first waited in vain on a new primary. A WAIT without a timeout just gets no reply. */
export const firstVainWaitOf = (
  instance: string,
  record: Watched,
  now: Nanos,
): Nanos | undefined => {
  const isVain = (wait: Exchange): boolean =>
    wait.reply ? !wait.reply.error && !isMet(wait) : now - wait.at > STEADY_WORK;
  return waitsOf(instance, record, record.faultAt, now).find(
    (wait) => record.servers.newPrimaries.includes(wait.node) && isVain(wait),
  )?.at;
};

/** Whether it had its replicas before the fault, and has failed its work since it lacks them. */
export const lacksReplica = (instance: string, record: Watched, now: Nanos): boolean => {
  const since = firstVainWaitOf(instance, record, now);
  if (since === undefined || now - since < STEADY_WORK) return false;
  const isOwn = (work: Work): boolean => work.instance === instance && work.at > since;
  const hasFailed =
    record.subject.kind === 'data' ? record.failedLoads.some(isOwn) : !record.holds.some(isOwn);
  return hasFailed && hasFoundReplicas(instance, record, 0, record.faultAt);
};
