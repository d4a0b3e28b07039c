/**
 * Decides whether a rival has challenged a hold after a fault, which needs one of two things:
 * - Enough servers to decide its attempt answered it while the holder was inside.
 * - The holder had left, and its keys still kept the rival out. The keys themselves are not seen.
 *   The evidence is that a server refused the rival before it had granted the lock to anybody else.
 */

import type { FaultSpan } from '../../../history/fault-spans.ts';
import { type Grant, grantingNodes } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { SpanIndex } from '../../../history/span-index.ts';
import { NEVER, type TimeSpan } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { Outcome } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import type { NodeAnswer } from '../../../model/stored/contender-lines.ts';
import type { Nanos } from '../../../model/time.ts';
import { wasContended } from './contention.ts';

/** Stands for all nodes, if they decide as one or the lock does not report which of them answered. */
const EVERYWHERE = '';

export interface Attempt extends TimeSpan {
  readonly outcome: Outcome;
  readonly line: number;
  readonly answers: readonly NodeAnswer[];
}

/**
 * For a lease that is stored in a PostgreSQL row, the reply to a SQL statement may show a refusal.
 * The test records no answer if the row looks free by the server's clock. But a lock that uses its
 * clients' clocks may still be refused then.
 */
const answersTo = (outcome: Outcome, since: Nanos, run: RunState): readonly NodeAnswer[] => {
  const { type, writer, key, at, answers } = outcome;
  if (type !== 'fail' || answers?.length !== 0 || lockNameOf(key)?.form !== 'lease-row') {
    return answers ?? [];
  }
  const queries = run.traffic.lockQueriesOf(processOf(writer), since, at);
  const reply = queries.findLast((query) => query.reply?.refused)?.reply;
  return reply ? [{ node: reply.node, said: 'refused', at: reply.at }] : [];
};

/** By key: the attempts that can challenge a hold. */
export const attemptsIn = (run: RunState): SpanIndex<Attempt> => {
  const attempts = new SpanIndex<Attempt>();
  for (const { invoked, outcome, line } of run.grants.acquires) {
    // A semaphore or a read-write lock that grants a place while it has room has not been tested.
    const mayHaveHadRoom = outcome.type === 'ok' && !hasOneHolder(run.contract);
    if (mayHaveHadRoom && !(invoked && wasContended(invoked, line, run))) continue;
    const from = invoked?.event.at ?? outcome.at;
    const answers = answersTo(outcome, from, run);
    attempts.add(outcome.key, { outcome, line, answers, from, to: outcome.at });
  }
  return attempts;
};

/** Whether a failed attempt without recorded answers was refused by the servers. */
const isRefusal = (outcome: Outcome, { grant }: Hold, { servers }: RunState): boolean => {
  // No refusal can be assumed if the outcome is unknown, if too few servers are up, or if the
  // program still waits: it may hang on a dead connection.
  if (outcome.type !== 'fail' || outcome.waits || !servers.hadEnoughAt(outcome.at)) return false;
  // If nobody has looked at the servers, the program's report is all that there is. An empty list
  // means that they were checked and showed no blocking key. If they did show the holder's key at
  // its grant, then something else made the program give up.
  return outcome.answers === undefined || !grant?.answers.length;
};

/**
 * The grants and refusals that an attempt got from the servers after the fault had begun. If none
 * is recorded, its outcome stands for one answer of all servers.
 */
const decisionsOn = (attempt: Attempt, hold: Hold, fault: FaultSpan, run: RunState) => {
  const { outcome, answers } = attempt;
  const { isReplicatedQuorum, areIndependent } = run.servers;
  const isGranted = outcome.type === 'ok';
  if (answers.length === 0 && (isGranted || isRefusal(outcome, hold, run))) {
    return [{ node: EVERYWHERE, at: outcome.at, isGranted, isEvidence: true }];
  }
  // A refusal with a `detail` was a server error, and says nothing about the key.
  return answers
    .filter(
      ({ said, detail }) => said === 'granted' || (said === 'refused' && detail === undefined),
    )
    .filter(({ at }) => at > fault.injectAt)
    .map(({ node, said, at }) => ({
      node: areIndependent ? node : EVERYWHERE,
      at,
      isGranted: said === 'granted',
      // Before the fault was proved, the nodes that it hits may have answered normally.
      isEvidence: at > fault.provedAt || !(isReplicatedQuorum || fault.nodes.includes(node)),
    }));
};

interface Answered {
  readonly attempt: Attempt;
  readonly decisions: ReturnType<typeof decisionsOn>;
  /** The decisions on a rival's attempt that show how the lock behaves under the fault. */
  readonly evidence: ReturnType<typeof decisionsOn>;
}

/**
 * Whether this many answers were needed to decide the attempt. For example, with five servers,
 * three refusals prevent a majority (`refusalsToBlock`). If the attempt has three other answers,
 * those alone may have decided it, and the result is false.
 */
const wasDecidedBy = (count: number, { outcome, answers }: Attempt, run: RunState): boolean => {
  const { areIndependent, refusalsToBlock } = run.servers;
  if (count === 0) return false;
  // The lock needs no majority, or it does not report which servers answered.
  if (refusalsToBlock === undefined || answers.length === 0) return true;
  if (answers.length - count >= refusalsToBlock) return false;
  if (!areIndependent || outcome.type === 'ok') return true;
  // A server without a recorded answer had no key that could refuse the attempt. If that is true
  // of most servers, they refused nobody, whatever the program reports.
  return answers.filter(({ said }) => said !== 'granted').length >= refusalsToBlock;
};

/** Without recorded answers, the key of a grant may be on any node. */
const mayHaveKey = (grant: Grant, node: string, at: Nanos): boolean =>
  at < grant.leaseEnd &&
  (node === EVERYWHERE || grant.answers.length === 0 || grantingNodes(grant).includes(node));

/** Whether enough servers refused rivals because of this grant's keys. */
const keptOut = (grant: Grant, answered: readonly Answered[], run: RunState): boolean => {
  const { areIndependent, refusalsToBlock = 1 } = run.servers;
  // By node: the start of the first attempt that was granted there. Later refusals may be due to
  // that attempt's key.
  const grantedSince = new Map<string, Nanos>();
  for (const { attempt, decisions } of answered) {
    const nodes = decisions.flatMap(({ node, isGranted }) => (isGranted ? node : []));
    if (attempt.outcome.type === 'ok') nodes.push(EVERYWHERE);
    for (const node of nodes) grantedSince.getOrInsert(node, attempt.from);
  }
  const isBeforeGrants = (node: string, at: Nanos): boolean =>
    [node, EVERYWHERE].every((place) => at < (grantedSince.get(place) ?? NEVER));
  // Refusals by independent servers add up over several attempts. Where the servers decide as one,
  // a refusal counts only if it decided the attempt.
  const refusing = answered
    .filter(
      ({ attempt, evidence }) => areIndependent || wasDecidedBy(evidence.length, attempt, run),
    )
    .flatMap(({ evidence }) => evidence)
    .filter(
      ({ node, at, isGranted }) =>
        !isGranted && mayHaveKey(grant, node, at) && isBeforeGrants(node, at),
    )
    .map(({ node }) => node);
  return new Set(refusing).size >= refusalsToBlock || refusing.includes(EVERYWHERE);
};

export const wasChallenged = (
  hold: Hold,
  fault: FaultSpan,
  attempts: SpanIndex<Attempt>,
  run: RunState,
): boolean => {
  const { key, contender, grant, enterAt, insideUntil, next } = hold;
  const keysGoneAt = Math.min(grant?.leaseEnd ?? 0, next?.enterAt ?? NEVER);
  const answered = attempts
    .touching(key, enterAt, Math.max(insideUntil.at, keysGoneAt))
    .filter(({ line }) => line > Math.max(hold.enterLine, fault.injectLine))
    .map((attempt): Answered => {
      const decisions = decisionsOn(attempt, hold, fault, run);
      const isRival = attempt.outcome.writer !== contender;
      return {
        attempt,
        decisions,
        evidence: decisions.filter(({ isEvidence }) => isRival && isEvidence),
      };
    });
  const wasAnsweredInHold = answered.some(({ attempt, evidence }) => {
    const inHold = evidence.filter(({ at }) => at >= enterAt && at <= insideUntil.at);
    return wasDecidedBy(inHold.length, attempt, run);
  });
  return wasAnsweredInHold || (grant !== undefined && keptOut(grant, answered, run));
};
