/**
 * States what must have happened in a trial `lost-write` for it to be able to fail. Correct data
 * counts only with such a witness. There are two:
 *
 * - The request has met the lagging replica, and was not confirmed.
 * - The request was confirmed, and the new primary lacks its writes. Its job was still waiting then.
 *   The follow-up was the first to meet the missing keys, and has ended without an error. It has done
 *   no less harm than in the rehearsal, unless the application has put those keys back by itself.
 */

import type { Exchange } from '../../../../history/traffic.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { LossWitness } from '../../../../model/stored/lost-writes.ts';
import { hasArrived, type Try } from '../../play/failovers/client.ts';
import {
  blamedNamesOf,
  type Forgotten,
  type IsReplicated,
  isUsualWrite,
  repairsAmong,
} from '../../play/failovers/forgotten.ts';
import { familiesOfWrite, isOnAny } from '../../play/failovers/forgotten-keys.ts';
import type { Rehearsed } from './rehearsal.ts';

export interface Setting {
  readonly forgotten: Pick<Forgotten, 'writes' | 'blamed' | 'isConfirmed' | 'job'>;
  /** Undefined if the data cannot be restored, or there is no Redis. */
  readonly rehearsed: Rehearsed | undefined;
  readonly isReplicated: IsReplicated;
}

export interface PlayedTrial extends Setting {
  readonly request: Try;
  /** The queries of a usual request. */
  readonly places: readonly CallQuery[];
  /** Set if only this one of two replicas was cut off. */
  readonly laggingReplica: string | undefined;
  readonly successors: readonly string[];
  /** The try that was judged. Undefined if none was sent. */
  readonly followUp: Try | undefined;
  /** What the instances have sent to the new primary, apart from the tries that were undone. */
  readonly onSuccessor: readonly Exchange[];
  /** Some check has found work that is repeated or missing. */
  readonly hasHarm: boolean;
}

/** Says why correct data would prove nothing. */
export interface NoWitness {
  readonly kind: 'none';
  readonly why: string;
}

export const REFUSED_ANYWAY =
  'the request was refused before its writes, as by a rate limit, so there was nothing to forget';

const none = (why: string): NoWitness => ({ kind: 'none', why });

const NO_FOLLOW_UP = none(
  'after the failover, the request kept failing or did not reach the forgotten keys; see the group recovery',
);

const isShortOfReplicas = ({ replicas = 0, reply }: Exchange): boolean =>
  (reply?.replicas ?? replicas) < replicas;

/**
 * Whether a write has lost its reply, and was sent again on another connection. Sentinel causes that
 * when it closes the connections to its new primary. Only the first copy has met the missing key.
 */
const isResent = ({ shape, reply, connection, at }: Exchange, queries: readonly Exchange[]) =>
  !reply &&
  queries.some((copy) => copy.shape === shape && copy.at > at && copy.connection !== connection);

/**
 * A failure is the service's own answer to the missing key if the rehearsal has got it too, or if a
 * database has stopped the request, as a unique index does.
 */
const hasEnded = ({ reply, queries }: Try, { rehearsed, isReplicated }: Setting): boolean => {
  if (reply?.outcome === 'accepted') return true;
  if (queries.some(isShortOfReplicas)) return false;
  return (
    reply !== undefined &&
    (reply.outcome === 'refused' ||
      reply.inShort === rehearsed?.reply ||
      queries.some((query) => query.reply?.error && !isReplicated(query)))
  );
};

/** Whether this try of the follow-up has met the missing keys, and has then ended without an error. */
export const hasMetLoss = (attempt: Try, setting: Setting): boolean => {
  const { queries } = attempt;
  const met = queries.filter(({ reply }) => reply && !reply.error).flatMap(familiesOfWrite);
  return (
    (setting.rehearsed?.decidingKeysMet ?? []).every((family) => met.includes(family)) &&
    !queries.some((query) => isUsualWrite(query, setting.forgotten) && isResent(query, queries)) &&
    hasEnded(attempt, setting)
  );
};

const witnessOfRefusal = (trial: PlayedTrial): LossWitness | NoWitness => {
  const { request, places, isReplicated, laggingReplica } = trial;
  const isWait = ({ shape }: Exchange): boolean => shape.startsWith('WAIT');
  const lagged = request.queries
    .filter(isReplicated)
    .find((query) => isWait(query) || !query.reply || query.reply.error !== undefined);
  const hasMadeUsualWrites = places.every(
    ({ worker, writes, shape }) =>
      worker || !writes || request.queries.some((query) => query.shape === shape),
  );
  if (!lagged && !hasMadeUsualWrites) return none(REFUSED_ANYWAY);
  // The replica that was not cut off should have confirmed that write, but a busy machine delays it.
  const needsOneReplica = request.queries.some(
    (one) => one.replicas === 1 && isShortOfReplicas(one),
  );
  if (laggingReplica !== undefined && needsOneReplica) {
    return none(
      'the replica that was not cut off did not confirm the WAIT in time, so there was nothing to forget',
    );
  }
  return { kind: 'not-confirmed', ...(lagged && { query: lagged.id }) };
};

const witnessOfFollowUp = (trial: PlayedTrial): LossWitness | NoWitness => {
  const { forgotten, rehearsed, followUp, hasHarm } = trial;
  const meeting = followUp?.queries.find((query) => isOnAny(query, blamedNamesOf(forgotten)));
  const witness = { kind: 'followed-up', ...(meeting && { query: meeting.id }) } as const;
  if (hasHarm) return witness;
  if (!followUp || !hasMetLoss(followUp, trial)) return NO_FOLLOW_UP;
  // The rehearsal lets the job finish, so it says nothing about a trial that has lost the job too.
  if (!rehearsed?.showsBug || forgotten.job === 'forgotten') return witness;
  const [repair] = repairsAmong(trial.onSuccessor, forgotten);
  return repair
    ? { kind: 'repaired', query: repair.id }
    : none('undoing its keys without a failover has harmed the data, but the failover has not');
};

export const witnessOf = (trial: PlayedTrial): LossWitness | NoWitness => {
  const { forgotten, rehearsed, laggingReplica, successors, followUp } = trial;
  if (!forgotten.isConfirmed) {
    const isRetryStuck = followUp !== undefined && !hasArrived(followUp);
    return isRetryStuck ? NO_FOLLOW_UP : witnessOfRefusal(trial);
  }
  if (forgotten.writes.length === 0) {
    const usuallyWrites = forgotten.job === 'not-enqueued' || rehearsed?.changesKeys === true;
    return usuallyWrites
      ? none(
          'the request did not make its usual writes while the replica lagged, so there was nothing to forget',
        )
      : { kind: 'nothing-written' };
  }
  if (laggingReplica !== undefined && !successors.includes(laggingReplica)) {
    return none(
      'the sentinels promoted the replica that was not cut off, so nothing was forgotten',
    );
  }
  return forgotten.job === 'escaped'
    ? none('the test could not keep the job waiting until the primary had died')
    : witnessOfFollowUp(trial);
};
