/**
 * Finds the cause of an overlap. The result is plain data, such as `{ kind: 'failover', … }`. The
 * verdict uses it to tell a bug from a limit of the lock's kind, and explain/overlap.ts puts it
 * into words.
 *
 * The search starts from the overlap's class, which the mutual-exclusion check has set.
 */

import { type FaultSpan, longestOf } from '../../history/fault-spans.ts';
import { leaseEndAt } from '../../history/grant.ts';
import { hasLeaseOfRival } from '../../history/granted-entries.ts';
import type { Hold } from '../../history/hold.ts';
import { lapseOf, timedExpiryOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import { hasOneHolder } from '../../model/contract.ts';
import type { EventOf } from '../../model/event.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import { millisToNanos, type Nanos } from '../../model/time.ts';
import {
  ASSUMED_LEASE,
  RECORDING_LAG,
  ROUND_TRIP,
  renewalInterval,
  WAKING_TIME,
} from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import type { OverlapFinding } from '../checkers/hold-findings.ts';
import { serverFreezes } from '../checkers/hold-ups.ts';
import { isOneKey, mayHaveForgotten } from '../checkers/overlap/overlap-class.ts';
import type { Facts, KeyTheft } from './facts.ts';
import { type Failover, failoverBetween } from './failover.ts';
import { emptyReadingDuringLease, grantedOn, type Holder, holderOf } from './holder.ts';
import { type KeyLoss, keyLossOf } from './key-loss.ts';
import { type Reconnection, reconnectionOf } from './reconnections.ts';
import { type Removal, removalsOf } from './removals.ts';
import { type UngrantedEntry, ungrantedEntryOf } from './ungranted-entries.ts';

/**
 * What happened to the earlier holder's key: its server was replaced, or nodes lost it and granted
 * the lock again.
 */
type KeyFate = Failover | { readonly kind: 'keys-lost'; readonly losses: readonly KeyLoss[] };

/** The two holders of an overlap whose grants are both recorded. */
export interface Holders {
  readonly earlier: Holder;
  readonly later: Holder;
  /**
   * What happened to the earlier key. It decides whether a fault excuses the overlap, even if a
   * mistake of the lock is named as the cause.
   */
  readonly keyFate: KeyFate | undefined;
  /** The earlier holder's lock ended with its connection, and it worked on with a new one. */
  readonly reconnection: Reconnection | undefined;
}

interface Overrun {
  readonly kind: 'overrun';
  /** The end of the earlier lease or session. */
  readonly lostAt: Nanos;
  /** The pause that kept the holder from noticing the end of its lease. */
  readonly holderPause: EventOf<'gap'> | undefined;
  /** The fault that kept the holder from renewing its lease. */
  readonly serverFreeze: FaultSpan | undefined;
}

/**
 * The causes of an overlap whose two grants are recorded. These kinds have no further data:
 * - `expired-grant`: a lease was already over when it was granted.
 * - `one-key`: the servers had only one key for both holders, so one entered without its own.
 * - `same-token`: both used the same token, so the server could not tell them apart.
 * - `minority`: a holder had the lock on too few servers.
 * - `undetermined`: the history does not show whether the earlier lease had ended.
 * - `unexplained`: it had not ended, and nothing shows why the lock was free.
 */
export type CauseWithGrants =
  | KeyFate
  | {
      readonly kind:
        | 'expired-grant'
        | 'one-key'
        | 'same-token'
        | 'minority'
        | 'undetermined'
        | 'unexplained';
    }
  | { readonly kind: 'early-release'; readonly at: Nanos }
  | Overrun
  | { readonly kind: 'stolen-key'; readonly theft: KeyTheft }
  | { readonly kind: 'key-removed'; readonly removals: readonly Removal[] }
  | { readonly kind: 'key-never-set'; readonly observedAt: Nanos }
  /**
   * These two causes are guessed from the timing, and only for an `unseen` lock: a server was
   * killed between the grants, or the grants came close together.
   */
  | { readonly kind: 'server-killed'; readonly kill: FaultSpan }
  | { readonly kind: 'race'; readonly apart: Nanos };

/**
 * The causes of an overlap in which a grant is missing from the history.
 * - `self-driven`: the programs report only when they enter and leave.
 * - `late-entry`: a program entered after its lease had expired.
 * - `unrecorded`: the history does not say how they got the lock.
 */
export type CauseWithoutGrants =
  | { readonly kind: 'self-driven' | 'late-entry' | 'unrecorded' }
  | { readonly kind: 'error-as-grant'; readonly contender: string; readonly entry: UngrantedEntry }
  /**
   * A program entered without a key on any server. It had been acquiring between `from` and `to`.
   */
  | {
      readonly kind: 'entry-without-key';
      readonly contender: string;
      readonly from: Nanos;
      readonly to: Nanos;
    };

export type Cause = (CauseWithGrants & Holders) | CauseWithoutGrants;

/** An overlap that counts against the lock, with its cause. */
export interface DiagnosedOverlap extends OverlapFinding {
  readonly cause: Cause;
}

export const isDiagnosed = (finding: Finding): finding is DiagnosedOverlap => 'cause' in finding;

export const hasHolders = (cause: Cause): cause is CauseWithGrants & Holders => 'earlier' in cause;

export const reconnectionIn = (cause: Cause): Reconnection | undefined =>
  hasHolders(cause) ? cause.reconnection : undefined;

export const causeOf = (finding: OverlapFinding, facts: Facts): Cause => {
  if (facts.run.subject.isSelfDriven) return { kind: 'self-driven' };
  const { overlap } = finding;
  const holderIn = (hold: Hold): Holder | undefined => {
    if (!hold.grant || hasLeaseOfRival(hold, facts.run)) return undefined;
    const leaseEnd = leaseEndAt(hold.grant, overlap.entering.enterAt);
    // A lock may store a shorter lease in its key's value than the key's time to live. `lapseOf` is
    // when such a lease ran out, and is infinite otherwise.
    return holderOf(
      hold,
      hold.grant,
      Number.isFinite(leaseEnd) ? Math.min(leaseEnd, lapseOf(hold, facts.run)) : leaseEnd,
      facts,
    );
  };
  const earlier = holderIn(overlap.earlier);
  const later = holderIn(overlap.later);
  if (!earlier || !later) return causeWithoutGrants(finding, facts);
  const reconnection = reconnectionOf(earlier.hold, facts.run);
  const closedAt = reconnection?.closedAt ?? Number.POSITIVE_INFINITY;
  // A closed connection matters only if it preceded the later grant. It may be recorded a little
  // late.
  const closedBeforeLaterGrant = closedAt < later.grant.okAt + RECORDING_LAG;
  const holders = {
    earlier,
    later,
    keyFate: keyFateOf(earlier, later, facts),
    reconnection: closedBeforeLaterGrant ? reconnection : undefined,
  };
  return { ...holders, ...causeWithGrants(finding, holders, facts) };
};

const causeWithoutGrants = (
  { class: overlapClass, overlap: { inside, entering } }: OverlapFinding,
  facts: Facts,
): CauseWithoutGrants => {
  for (const hold of [inside, entering]) {
    const entry = ungrantedEntryOf(hold, facts.run);
    if (entry) return { kind: 'error-as-grant', contender: hold.contender, entry };
  }
  // If an overrun lacks a grant, that holder's lease had already ended when it entered.
  if (overlapClass === 'overrun') return { kind: 'late-entry' };
  const { contender, keylessSince, enterAt } =
    inside.keylessSince === undefined ? entering : inside;
  return keylessSince === undefined
    ? { kind: 'unrecorded' }
    : { kind: 'entry-without-key', contender, from: keylessSince, to: enterAt };
};

/**
 * Undefined if no server is known to have lost the key. In a consensus cluster, no single server's
 * loss frees the lock.
 */
const keyFateOf = (earlier: Holder, later: Holder, facts: Facts): KeyFate | undefined => {
  if (facts.run.servers.isReplicatedQuorum) return undefined;
  const sharedNodes = [...earlier.nodes.keys()].filter((node) => later.nodes.has(node));
  if (sharedNodes.length === 0) return failoverBetween(earlier, later, facts);
  const losses = sharedNodes.map((node) => keyLossOf(node, earlier, grantedOn(node, later), facts));
  // `gone` means that no fault explains the loss. The key may then still be there: a node may add a
  // holder to a semaphore's key, or replace a leader's record, while the key stays.
  const { contract } = facts.run;
  const mayStillHaveKey =
    (!hasOneHolder(contract) || contract.leader) && losses.every(({ how }) => how === 'gone');
  return mayStillHaveKey ? undefined : { kind: 'keys-lost', losses };
};

/**
 * Whether a fault removed the key, or replaced the server that had it. That excludes an unexplained
 * loss (`gone`), and an expiry on a node that a renewal had `missed`.
 */
export const wasKeyLostByFault = ({ keyFate }: Holders): boolean =>
  keyFate !== undefined &&
  (keyFate.kind === 'failover' ||
    keyFate.losses.some(({ how }) => how !== 'gone' && how !== 'missed'));

const hasMinority = ({ earlier, later }: Holders): boolean =>
  earlier.votes !== 'enough' || later.votes !== 'enough';

const causeWithGrants = (
  { class: overlapClass }: Finding,
  holders: Holders,
  facts: Facts,
): CauseWithGrants => {
  if (overlapClass === 'expired-grant') return { kind: 'expired-grant' };
  const { earlier, later } = holders;
  const { releaseInvokedAt = Number.POSITIVE_INFINITY, releaseConfirmedAt } = earlier.grant;
  const releasedWhileInside =
    Number.isFinite(releaseConfirmedAt) &&
    releaseInvokedAt < Math.min(earlier.leaseEnd, later.grant.okAt);
  if (releasedWhileInside) return { kind: 'early-release', at: releaseInvokedAt };
  if (overlapClass === 'overrun') return overrunOf(holders, facts);
  if (overlapClass !== 'chained' && overlapClass !== 'split-brain') return { kind: 'undetermined' };
  const deletion = deletionOf(holders, facts);
  const ofEqualTokens = deletion ? undefined : causeOfEqualTokens(holders, facts);
  if (ofEqualTokens) return ofEqualTokens;
  const theft = overlapClass === 'chained' ? (deletion ?? otherTheftOf(holders, facts)) : undefined;
  return theft ? { kind: 'stolen-key', theft } : splitBrainOf(holders, facts);
};

/** Equal tokens are named as the cause only if nothing else explains the overlap, or can. */
const causeOfEqualTokens = (holders: Holders, { run }: Facts): CauseWithGrants | undefined => {
  const { hold, grant: earlier } = holders.earlier;
  const later = holders.later.grant;
  if (earlier.token === '' || earlier.token !== later.token) return undefined;
  if (wasKeyLostByFault(holders) || hasMinority(holders)) return undefined;
  if (isOneKey(hold, earlier, later, run)) return { kind: 'one-key' };
  const mayHaveLostKey = mayHaveForgotten(earlier.invokeLine, later.okLine, run);
  return mayHaveLostKey ? undefined : { kind: 'same-token' };
};

const overrunOf = ({ earlier, later }: Holders, { run }: Facts): Overrun => {
  const { contender, incarnation, okAt, firstLeaseEnd } = earlier.grant;
  // A lock that is tied to a session has no lease end. It was lost by the later grant at the
  // latest, or sooner if a lease in its value (`lapseOf`) or a measured one (`timedExpiryOf`) ran
  // out.
  const lostAt = Number.isFinite(firstLeaseEnd)
    ? earlier.leaseEnd
    : Math.min(lapseOf(earlier.hold, run), timedExpiryOf(earlier.hold, run), later.grant.okAt);
  const pauses = run.pauses
    .of(contender)
    .filter((gap) => !gap.program && gap.incarnation === incarnation);
  const minPause = renewalInterval(
    run.lock.lease ?? run.lock.session ?? run.lock.hiddenLease ?? ASSUMED_LEASE,
  );
  // The pause must be long enough to cost a renewal, and end too late for the holder to leave in
  // time.
  const holderPause = pauses.find(
    ({ from, to }) =>
      to - Math.max(from, okAt) > minPause && from <= lostAt && to > lostAt - WAKING_TIME,
  );
  return { kind: 'overrun', lostAt, holderPause, serverFreeze: freezeBefore(lostAt, okAt, run) };
};

/**
 * A freeze of all servers that made a renewing holder miss its renewals. Clients renew after a
 * third of the timeout.
 */
const freezeBefore = (lostAt: Nanos, grantedAt: Nanos, run: RunState): FaultSpan | undefined => {
  const { timeout, renews, lease, evidence } = run.lock;
  // A session that the servers show is always kept alive by heartbeats. Any other lock must have
  // been seen to renew.
  const isVisibleSession = lease === undefined && evidence !== 'unseen';
  if (timeout === undefined || !(renews || isVisibleSession)) return undefined;
  const since = Math.max(grantedAt, lostAt - 2 * millisToNanos(timeout));
  return serverFreezes(run).findLast(
    (freeze) => longestOf([freeze], since, lostAt) > renewalInterval(millisToNanos(timeout)),
  );
};

/**
 * The release that removed the earlier holder's key from a node that then granted the lock to the
 * later one.
 */
const deletionOf = ({ earlier, later }: Holders, { keyThefts }: Facts): KeyTheft | undefined =>
  keyThefts.find(
    ({ victim, extended, at, nodes }) =>
      victim === earlier.hold &&
      !extended &&
      at <= later.grant.okAt &&
      (later.nodes.size === 0 || nodes.length === 0 || nodes.some((node) => later.nodes.has(node))),
  );

/** A theft of the later holder's key, or another contender's extension of the earlier holder's. */
const otherTheftOf = ({ earlier, later }: Holders, { keyThefts }: Facts): KeyTheft | undefined =>
  keyThefts.find(
    ({ victim, extended }) => victim === later.hold || (victim === earlier.hold && extended),
  );

/** The cause of an overlap in which both leases were running. */
const splitBrainOf = (holders: Holders, facts: Facts): CauseWithGrants => {
  const { earlier, later, keyFate } = holders;
  const { isReplicatedQuorum, grantsNeeded } = facts.run.servers;
  if (isReplicatedQuorum) return causeFromCircumstances(holders, facts);
  if (keyFate?.kind === 'failover') return keyFate;
  // If the earlier holder had a majority and a node lost its key, that loss is the better
  // explanation. The later holder may only seem to have a minority, because some of its keys were
  // lost too.
  const lostKeyOfMajority = keyFate !== undefined && earlier.nodes.size >= grantsNeeded;
  if (hasMinority(holders) && !lostKeyOfMajority) return { kind: 'minority' };
  // The earlier holder may have lost its own key, and then extended another contender's.
  const { contender, key, okAt } = earlier.grant;
  const theft = facts.keyThefts.find(
    ({ thief, extended, victim, at }) =>
      extended &&
      thief === processOf(contender) &&
      victim.key === key &&
      at > okAt &&
      at < later.grant.okAt,
  );
  if (theft) return { kind: 'stolen-key', theft };
  return keyFate ?? causeFromCircumstances(holders, facts);
};

/**
 * The last resort, if neither a failover nor a single server's loss of the key explains the
 * overlap.
 */
const causeFromCircumstances = ({ earlier, later }: Holders, facts: Facts): CauseWithGrants => {
  // If no server shows the lock, only the timing of the two grants can hint at a cause.
  if (facts.run.lock.evidence === 'unseen') {
    const from = earlier.grant.okAt;
    const to = later.grant.okAt;
    const kill = facts.faults.findLast(
      ({ kind, injectAt }) => effectsOf(kind).losesKeys && injectAt > from && injectAt < to,
    );
    if (kill) return { kind: 'server-killed', kill };
    const apart = Math.abs(to - from);
    if (apart < ROUND_TRIP && hasOneHolder(facts.run.contract)) return { kind: 'race', apart };
  }
  const removals = removalsOf(earlier.hold, later.grant.okAt, facts.run);
  if (removals.length > 0) return { kind: 'key-removed', removals };
  const emptyReading = emptyReadingDuringLease([earlier, later], facts);
  return emptyReading
    ? { kind: 'key-never-set', observedAt: emptyReading.at }
    : { kind: 'unexplained' };
};
