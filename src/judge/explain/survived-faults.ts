/**
 * Collects the evidence that a lock survived a fault of its nodes, for the explanation of a passed
 * run. It picks a holder whose key was on a node that a fault
 * hit, and counts the failed attempts of other contenders until that holder left.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { type Grant, type LeaseExtension, leaseEndAt } from '../../history/grant.ts';
import type { Hold } from '../../history/hold.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { list } from '../../model/phrases.ts';
import type { NodeAnswer } from '../../model/stored/contender-lines.ts';
import type { Nanos } from '../../model/time.ts';

/**
 * Such as `redis-1 and redis-2 went down`. If this kind of fault keeps a node from answering, its
 * effect `silencesNode` is a phrase such as "went down" or "froze".
 */
export const describeHit = (kind: string, nodes: readonly string[]): string =>
  effectsOf(kind).movesNodeClock
    ? `the clock of ${list(nodes)} jumped`
    : `${list(nodes)} ${effectsOf(kind).silencesNode ?? 'was cut off from the others'}`;

export interface SurvivedFault {
  readonly grant: Grant;
  /** The nodes that had the holder's key when the first fault was proved to act. */
  readonly nodes: readonly string[];
  readonly hits: readonly FaultSpan[];
  /** Attempts of other contenders until the end of the lease. None was granted. */
  readonly attempts: number;
  /** Attempts that no node answered. */
  readonly unanswered: number;
  /** Attempts that were refused by a node with the holder's key. */
  readonly refused: number;
  /** The nodes that refused others, and protected the holder to the end. */
  readonly stillRefusing: readonly string[];
  /** Undefined if only the end of the run ended the hold. */
  readonly ended: { readonly how: string; readonly at: Nanos } | undefined;
}

/**
 * Whether the node had an unexpired key of this grant at the time `when`. In a consensus cluster
 * (`isReplicatedQuorum`), what one node has granted or extended holds on all of them.
 */
const hadKey = (
  { answers, extensions, firstLeaseEnd }: Grant,
  node: string,
  when: Nanos,
  { servers: { isReplicatedQuorum } }: RunState,
): boolean => {
  // The last extension that is valid on this node. One that the node has missed does not keep its
  // key alive, and is skipped, unless it had ended by `when` anyway.
  const lastExtension = extensions.findLast(
    (extension) =>
      extension.sentAt <= when &&
      (extension.end <= when || isReplicatedQuorum || hasExtended(extension, node)),
  );
  if ((lastExtension?.end ?? firstLeaseEnd) <= when) return false;
  return answers.some(
    (answer) => (isReplicatedQuorum || answer.node === node) && answer.said === 'granted',
  );
};

/**
 * A node answers `1` if it has applied the extension. If the lock does not report its nodes'
 * answers, its own result (`confirmed`) stands for all of them.
 */
const hasExtended = ({ answers, confirmed }: LeaseExtension, node: string): boolean =>
  answers.length === 0
    ? confirmed
    : answers.some((answer) => answer.node === node && answer.said === '1');

const hitsNodes = ({ kind, provedAt }: FaultSpan): boolean => {
  const { silencesNode, movesNodeClock, isolatesPrimary } = effectsOf(kind);
  return provedAt < NEVER && Boolean(silencesNode ?? movesNodeClock ?? isolatesPrimary);
};

const endOf = (hold: Hold, { leaseEnd }: Grant, run: RunState): SurvivedFault['ended'] => {
  const { contender, certainAt, endAt, end } = hold;
  if (leaseEnd < certainAt) return { how: 'was past its lease', at: leaseEnd };
  if (end === 'exit') return { how: 'left', at: certainAt };
  return end === 'death' && !run.killedAtEnd.has(contender)
    ? { how: 'died', at: endAt }
    : undefined;
};

const survivalOf = (hold: Hold, grant: Grant, since: Nanos, run: RunState): SurvivedFault => {
  const until = hold.end === 'open' ? NEVER : hold.endAt;
  const hits = run.faults.all.filter(
    (fault) => hitsNodes(fault) && fault.provedAt >= since && fault.provedAt < until,
  );
  const attempts = run.grants.acquires
    .map(({ outcome }) => outcome)
    .filter(
      ({ type, writer, key }) => type !== 'ok' && writer !== hold.contender && key === hold.key,
    )
    .filter(({ at }) => at > since && at < until && at <= leaseEndAt(grant, at))
    .map(({ answers = [] }) => answers);
  // A node stops protecting the holder when a fault silences it, or it grants the lock to another.
  const lostAt = new Map<string, Nanos>();
  const losses = [
    ...hits
      .filter(({ kind }) => effectsOf(kind).silencesNode)
      .flatMap(({ nodes, provedAt: at }) => nodes.map((node) => ({ node, at }))),
    ...attempts.flat().filter(({ said, at }) => said === 'granted' && at >= since),
  ];
  for (const { node, at } of losses) lostAt.set(node, Math.min(at, lostAt.get(node) ?? at));
  // A refusal with a `detail` was a server error.
  const isDueToKey = ({ node, said, at, detail }: NodeAnswer): boolean =>
    said === 'refused' &&
    detail === undefined &&
    at >= since &&
    at < (lostAt.get(node) ?? NEVER) &&
    hadKey(grant, node, at, run);
  const isDecision = ({ said }: NodeAnswer): boolean => said === 'granted' || said === 'refused';
  const refusing = new Set(
    attempts
      .flat()
      .filter(isDueToKey)
      .map(({ node }) => node),
  );
  const nodes = run.servers.isReplicatedQuorum
    ? run.servers.nodes
    : grant.answers.flatMap(({ node }) => (hadKey(grant, node, since, run) ? node : []));
  return {
    grant,
    nodes,
    hits,
    attempts: attempts.length,
    unanswered: attempts.filter((answers) => answers.length > 0 && !answers.some(isDecision))
      .length,
    refused: attempts.filter((answers) => answers.some(isDueToKey)).length,
    stillRefusing: nodes.filter((node) => refusing.has(node) && !lostAt.has(node)),
    ended: endOf(hold, grant, run),
  };
};

/** The first holder whose key a fault has hit, and whose lock a rival has then asked for. */
export const survivedFaultIn = (run: RunState): SurvivedFault | undefined => {
  for (const { nodes, provedAt } of run.faults.all.filter(hitsNodes)) {
    const isHit = (grant: Grant): boolean =>
      Math.min(grant.releaseInvokedAt ?? NEVER, leaseEndAt(grant, provedAt)) > provedAt &&
      nodes.some((node) => hadKey(grant, node, provedAt, run));
    const hold = run.holds.all.find(
      ({ enterAt, end, endAt, grant }) =>
        enterAt < provedAt && (end === 'open' || endAt > provedAt) && grant && isHit(grant),
    );
    const survived = hold?.grant && survivalOf(hold, hold.grant, provedAt, run);
    if (survived?.attempts) return survived;
  }
  return undefined;
};
