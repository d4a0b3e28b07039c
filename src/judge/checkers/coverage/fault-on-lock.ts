/**
 * Decides whether one injected fault has tested a lock whose attempts are recorded. It has met the
 * lock if it came while a lease that it can affect was running. It has tested the lock if another
 * contender then had a real chance to get in beside the holder.
 *
 * For example, a server that is killed and restarted during a hold has met the lock. It has tested
 * the lock only if a rival reached the restarted server before the holder left.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import { type Grant, grantingNodes, leaseEndAt } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { SpanIndex } from '../../../history/span-index.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { holderIncarnation, processOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { type Attempt, wasChallenged } from './challenges.ts';
import { type FaultOutcome, gapAt, hasCheckFailed, remedyForIdleFault } from './coverage-rule.ts';
import { endedWithConnection } from './ended-with-connection.ts';
import { releasedEarly } from './unready-servers.ts';

/**
 * Whether the holder still relies on this grant. It does so while its lease runs, even after a
 * fault has removed its key. A lock without a lease ends with its key, or with its process.
 */
const isLive = (grant: Grant, at: Nanos, run: RunState): boolean => {
  const { contender, okAt, releasedAt = NEVER, firstLeaseEnd, hold } = grant;
  if (Math.min(releasedAt, leaseEndAt(grant, at)) <= at) return false;
  if (firstLeaseEnd !== NEVER) return true;
  const diedAt = run.turns.firstDeathAfter(processOf(contender), okAt)?.at ?? NEVER;
  return Math.min(diedAt, (hold && lossOf(hold, run)?.at) ?? NEVER) > at;
};

/** Without recorded answers, a key may be on any node, or on the new primary after a failover. */
const canAffect = (fault: FaultSpan, grant: Grant | undefined, { servers }: RunState): boolean => {
  const { nodes, kind, injectLine } = fault;
  if (!grant) return false;
  // A fault of a contender names no nodes, and in a consensus cluster every node has every key.
  if (nodes.length === 0 || servers.isReplicatedQuorum) return true;
  if (grant.answers.length > 0) return grantingNodes(grant).some((node) => nodes.includes(node));
  const primary = servers.primaryAt(Math.max(injectLine, grant.okLine));
  return !effectsOf(kind).silencesNode || primary === undefined || nodes.includes(primary);
};

/**
 * A holder that leaves because its lock reports a possible loss passes the test without any rival,
 * since no overlap can follow.
 */
export const hasLeftInTime = (fault: FaultSpan, run: RunState): boolean =>
  run.holds.all.some(
    ({ lossReported, endAt, grant }) =>
      lossReported && endAt > fault.injectAt && canAffect(fault, grant, run),
  );

/** The steps before which the lock refused every acquire, so that nobody held it at their faults. */
export const refusedStepsIn = ({ controlLines }: RunState): string[] =>
  controlLines.of('milestone').flatMap(({ what, step }) => (what === 'refused' ? step : []));

/**
 * An unseen holder does not mean that the servers hide the lock. A key with several holders stays
 * visible, unless the servers' protocol is unknown (`other`).
 */
const isInvisibleOnServers = ({ lock, begin }: RunState): boolean =>
  lock.isHolderUnseen && (hasOneHolder(begin.contract) || begin.topology === 'other');

const hasMetLease = (fault: FaultSpan, run: RunState): boolean => {
  const { earlier = [], later = [] } = Object.groupBy(run.grants.all, ({ okLine }) =>
    okLine < fault.injectLine ? 'earlier' : 'later',
  );
  const latest = new Map(
    earlier.map((grant) => [`${holderIncarnation(grant)} ${grant.key}`, grant]),
  );
  const live = [...latest.values()].filter((grant) => isLive(grant, fault.injectAt, run));
  // If nothing shows which server granted a lock, and the lock was refused before the fault, then
  // later grants say nothing about that fault.
  const isBlind = isInvisibleOnServers(run) && refusedStepsIn(run).includes(fault.step);
  const during = isBlind ? [] : later.filter(({ okAt }) => okAt < fault.healAt);
  return [...live, ...during].some((grant) => canAffect(fault, grant, run));
};

/** The contenders whose own links the fault hit, if none of them had a turn while it acted. */
const bystandersOf = (fault: FaultSpan, { turns }: RunState): readonly string[] => {
  const owners = ownersOfLinks(fault);
  const hadTurn = (owner: string): boolean =>
    turns.ofProcess(owner, fault.injectAt, fault.healAt).length > 0;
  return owners.some(hadTurn) ? [] : owners;
};

/**
 * If the remaining servers can grant the lock, any later hold can test it under the fault. If the
 * fault takes away the only server, the primary or a majority, only a hold that it hit can.
 */
const holdsUnder = (fault: FaultSpan, run: RunState): Hold[] => {
  const leavesEnoughServers = run.servers.hadEnoughAt(fault.injectAt);
  return run.holds.all.filter(
    ({ end, endLine, enterAt, grant }) =>
      (end === 'open' || endLine > fault.injectLine) &&
      (leavesEnoughServers || (enterAt < fault.healAt && canAffect(fault, grant, run))),
  );
};

const whyUntested = (
  fault: FaultSpan,
  attempts: SpanIndex<Attempt>,
  run: RunState,
): string | undefined => {
  // After a SIGTERM, a holder may die at once, before any rival has asked.
  if (effectsOf(fault.kind).terminates) return undefined;
  const holds = holdsUnder(fault, run);
  // If the first holder's process ended with its connection, no rival could meet it. Later holds
  // need no test: its successor may merely have entered while the fault still lasted.
  if (holds[0] && endedWithConnection(holds[0], fault.injectAt, run)) return undefined;
  const early = isInvisibleOnServers(run) && releasedEarly(fault, run);
  if (early) {
    return `After "${fault.words}" nothing showed that the servers were ready before ${early.contender} had to leave. Give the lock a longer lease with --ttl, and let it print \`refused\` when another has it.`;
  }
  const isTested =
    hasLeftInTime(fault, run) || holds.some((hold) => wasChallenged(hold, fault, attempts, run));
  if (isTested) return undefined;
  const holders = [...new Set(holds.map(({ contender }) => contender))];
  const during = holders.length > 0 ? `while ${list(holders)} held the lock` : 'during a hold';
  return `After "${fault.words}" no other instance reached a server ${during}, so the fault tested nothing. Try a longer --ttl, or \`detain\` in a scenario file.`;
};

const whyUnmet = (
  { words }: FaultSpan,
  bystanders: readonly string[],
  run: RunState,
): string | undefined => {
  // A fault cannot meet a lock that refuses everybody, so that is no gap.
  if (refusedStepsIn(run).length > 0) return undefined;
  const who = bystanders.length > 0 ? `: ${list(bystanders)} neither held nor asked for it` : '';
  return `"${words}" came while the lock was not in use${who}. ${remedyForIdleFault(run)}`;
};

export const faultOnLock = (
  fault: FaultSpan,
  attempts: SpanIndex<Attempt>,
  run: RunState,
  before: readonly CheckResult[],
): FaultOutcome => {
  const bystanders = bystandersOf(fault, run);
  const met = bystanders.length === 0 && hasMetLease(fault, run);
  // A lock that lets nobody in, and an unproved fault, are reported elsewhere.
  if (met && (hasCheckFailed(before, 'liveness') || fault.provedAt === NEVER)) return { met };
  const text = met ? whyUntested(fault, attempts, run) : whyUnmet(fault, bystanders, run);
  return { met, gap: text && gapAt([fault.injectLine], text) };
};
